// Capacity: whether a drawn configuration can carry the load that a scenario gives.
//
// An overloaded cluster answers late, its callers retry, and the retries keep it overloaded (Bronson et al.,
// "Metastable Failures in Distributed Systems", 2021). That is a misconfiguration and no bug, so a swarm draws again.
// A swarm's own loads have at most kMostDrawnClients clients and unlimited links, and suit every configuration.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/needs.h"
#include "protocols/core/params.h"
#include "protocols/core/types.h"
#include "scenarios/format/load.h"

namespace scenarios {

inline constexpr std::uint64_t kMostDrawnClients = 8;
// Drawn tiers export on dozens of connections. A backend with less room would make them time out and retry, and the
// retries could overload it forever.
inline constexpr std::uint64_t kRoomForTiers = 64;
// Generated call trees stay within the default size if a bandwidth is given.
inline constexpr std::uint32_t kDefaultDepth = 3, kDefaultFanOut = 2;

// The load that a scenario gives. An item is a request or a span.
struct GivenLoad {
  static GivenLoad Of(const Scenario& given);

  // The time for the thinnest link to send this many items. 0 without a bandwidth.
  [[nodiscard]] core::Duration TimeToSend(std::uint64_t items) const;
  // The same for a link between two nodes. Each caller has links of its own, which carry no rounds.
  [[nodiscard]] core::Duration TimeBetweenNodes(std::uint64_t items) const;
  // The longest time for which the items of one round may delay an answer under this configuration.
  [[nodiscard]] core::Duration TimeOfRound(const std::vector<core::Parameter>& config, const core::Needs& needs) const;
  // How many rounds a request may wait for its turn, if the protocol has room for so many requests. At least 1.
  [[nodiscard]] std::int64_t Turns(std::uint64_t room) const;
  // The time after which a request has waited for its turn and been answered.
  [[nodiscard]] core::Duration TimeOfReply(const core::Needs& needs, core::Duration round_trip) const;
  // Each change of the members or the leader holds up all clients. So a crowd gives no more orders than drawn clients.
  [[nodiscard]] std::string ShareOfOrders(const std::string& drawn) const;

  std::uint64_t clients = 0;           // 0: drawn
  std::uint64_t spans_per_second = 0;  // 0: drawn, or none
  std::uint64_t spans_per_trace = 0;
  std::uint64_t spans_per_export = 1;  // at most. A protocol treats an export as one entry or update
  std::uint64_t spans = 0;             // of the whole storm
  core::Duration storm{};              // estimated, unless it is given
  core::Duration per_item{}, per_item_between_nodes{};
};

// One draw of a protocol's configuration, and the cluster that it would run on.
struct DrawnCluster {
  std::vector<core::Parameter> config;
  core::Needs needs;
  core::Needs given_needs;  // of the given parameters alone, if the scenario is explored
  bool is_valid = true;
  bool can_remove = true;
  bool has_tiers = false;
  std::uint32_t drift = 0;      // of the clocks, in parts per million
  core::Duration round_trip{};  // without the time to send
  // The longest round trip that the given timers allow for. Empty: all timers are drawn.
  std::optional<core::Duration> allowed_round_trip{};
};

// The needs that a draw does not meet, the gravest first. So the lesser of two shortfalls belongs to the better draw.
struct Shortfall {
  bool is_invalid = false;
  bool forbids_given_fault = false;
  bool has_unsafe_lease = false;
  bool exceeds_drift = false;
  bool has_obstacle = false;
  bool lacks_sessions = false;
  bool has_short_epochs = false;
  bool outgrows_checker = false;
  bool misses_timeout = false;
  bool overloads_link = false;  // the backlog of an outage would keep a link full
  bool lacks_room_for_tiers = false;
  std::uint64_t lacking_room = 0;  // in requests
  core::Duration excess_sending{};
  bool has_long_transfers = false;

  auto operator<=>(const Shortfall&) const = default;
};

// Shortfall{} if the cluster can carry the given load, and keeps the assumptions of all given settings.
Shortfall ShortfallOf(const DrawnCluster& drawn, const Scenario& given, const GivenLoad& load);

// The bound on drift that the parameter `max_drift` states, in parts per million.
std::optional<std::uint32_t> StatedDrift(const std::vector<core::Parameter>& config);

// The round trips that a reply may take after so many turns. It takes up to five without waiting, and some are slow.
constexpr std::int64_t RoundTripsOfReply(std::int64_t turns) { return 5 + 2 * (turns - 1); }

}  // namespace scenarios
