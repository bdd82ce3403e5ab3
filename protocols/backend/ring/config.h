// The settings of the ring. The defaults are those of Grafana Tempo 2.10, weaknesses included.
#pragma once

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "protocols/backend/backend.h"

namespace ring::inline shipped {

enum class Ack : std::uint8_t { kMemory, kDisk };
enum class LateWrites : std::uint8_t { kCancel, kFinish };
enum class Heartbeats : std::uint8_t { kWallClock, kCounter };
enum class Switch : std::uint8_t { kOff, kOn };

struct Config {
  static constexpr std::uint32_t kMostTokens = 512;

  std::uint32_t nodes = 3;
  std::uint32_t replication = 3;
  std::optional<std::uint32_t> zones;
  std::uint32_t tokens = 128;
  Ack ack = Ack::kMemory;
  core::Between flush{std::chrono::seconds(5), std::chrono::seconds(15)};
  LateWrites late_writes = LateWrites::kCancel;
  Switch extend_writes = Switch::kOn;
  Switch unregister = Switch::kOn;
  std::optional<std::uint32_t> forget_after;
  Heartbeats heartbeats = Heartbeats::kWallClock;
  core::Duration heartbeat_period = std::chrono::seconds(5);
  core::Duration heartbeat_timeout = std::chrono::minutes(5);
  core::Duration gossip_interval = std::chrono::seconds(1);
  core::Duration timeout = std::chrono::seconds(5);

  template <class F>
  static void ForEachParameter(F&& f) {
    f("replication", &Config::replication, "members that own a trace; at most all members, or all zones");
    f("zones", &Config::zones, "equal groups of consecutive members, each with at most one owner of a trace");
    f("tokens", &Config::tokens, "places of each member on the ring");
    f("ack", &Config::ack, "where an owner has a span when it acknowledges it; a crash empties the memory");
    f("flush", &Config::flush, "with ack=memory: time until an owner writes a span to its disk");
    f("late_writes", &Config::late_writes, "the fate of the writes that are still open when a quorum has answered");
    f("extend_writes", &Config::extend_writes, "an owner that is leaving adds a further one, which raises the quorum");
    f("unregister", &Config::unregister, "a member that stops gracefully leaves the ring until it returns");
    f("forget_after", &Config::forget_after, "heartbeat timeouts after which a silent member is removed from the ring");
    f("heartbeats", &Config::heartbeats, "the stamp that orders a member's entries; a counter ages from its arrival");
    f("heartbeat_period", &Config::heartbeat_period, "time between two heartbeats of a member");
    f("heartbeat_timeout", &Config::heartbeat_timeout, "age of a heartbeat at which its member is unhealthy");
    f("gossip_interval", &Config::gossip_interval, "time between two rounds of gossip about the ring");
    f("timeout", &Config::timeout, "how long an export or a query waits for its quorum");
  }

  [[nodiscard]] std::string_view WhyInvalid() const {
    constexpr std::chrono::milliseconds kShortest{1};
    if (tokens > kMostTokens) return "tokens: want 1..512";
    if (heartbeat_period < std::chrono::seconds(1)) return "heartbeat_period: want at least 1s, the unit of heartbeats";
    if (heartbeat_timeout <= heartbeat_period) return "heartbeat_timeout: want more than heartbeat_period";
    return std::min(gossip_interval, timeout) < kShortest ? "gossip_interval and timeout: want at least 1ms" : "";
  }

  // Without zones, each member counts as a zone of its own.
  [[nodiscard]] std::uint32_t Zones() const { return std::min(zones.value_or(nodes), nodes); }
  [[nodiscard]] std::uint32_t Replication() const { return std::min(replication, Zones()); }
  [[nodiscard]] std::uint32_t ZoneOf(core::NodeId member) const { return core::Number(member) * Zones() / nodes; }

  // A heartbeat must spread to all members, and an open request must end.
  [[nodiscard]] core::Duration RecoveryTimeout() const {
    return heartbeat_period + gossip_interval * (static_cast<std::int64_t>(std::bit_width(nodes)) + 2) + timeout;
  }

  // A write quorum and a read quorum share a member, but only while that one is in the ring and remembers the span.
  [[nodiscard]] backend::Promise Promise() const {
    const bool may_lack_members = forget_after || (unregister == Switch::kOn && ack == Ack::kDisk);
    const bool all_own_each_trace = !zones && nodes <= replication;
    return {.whole_within = may_lack_members ? backend::Promise::kInTheEnd : backend::Promise::kAtOnce,
            .crashes = ack == Ack::kDisk ? backend::Promise::kAny : 0,
            .lost_nodes = may_lack_members ? 0 : (Replication() - 1) / 2,
            .survives_wrong_clocks = heartbeats == Heartbeats::kCounter,
            .whole_during_stops = unregister == Switch::kOff || all_own_each_trace};
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    using std::chrono::seconds;
    constexpr seconds kMostSkew{12};  // between two clocks of a swarm, and by rounding
    const auto times = [&](std::uint64_t least, std::uint64_t most) {
      return static_cast<std::int64_t>(least + draw(most - least + 1));
    };
    const auto either = [&](auto usual, auto other) { return draw(3) == 0 ? other : usual; };
    replication = draw(4) == 0 ? static_cast<std::uint32_t>(times(1, 5)) : 3;
    if (draw(3) == 0) zones = static_cast<std::uint32_t>(times(2, 4));
    tokens = std::uint32_t{1} << draw(8);
    ack = either(Ack::kDisk, Ack::kMemory);
    late_writes = either(LateWrites::kCancel, LateWrites::kFinish);
    extend_writes = either(Switch::kOn, Switch::kOff);
    unregister = either(Switch::kOff, Switch::kOn);
    heartbeats = either(Heartbeats::kCounter, Heartbeats::kWallClock);
    const auto unit = std::chrono::ceil<std::chrono::milliseconds>(round_trip);
    gossip_interval = unit + std::chrono::milliseconds(100) * times(2, 5);
    timeout = unit * times(10, 20) + std::chrono::milliseconds(200);
    heartbeat_period = std::chrono::ceil<seconds>(gossip_interval) * times(1, 2);
    flush.min = heartbeat_period * times(1, 3);
    flush.max = 3 * flush.min;
    heartbeat_timeout = kMostSkew + (heartbeat_period + gossip_interval) * times(10, 30);
    if (draw(5) == 0) forget_after = static_cast<std::uint32_t>(times(1, 2));
  }
};

}  // namespace ring::inline shipped
