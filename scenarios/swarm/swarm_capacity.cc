#include "scenarios/swarm/swarm_capacity.h"

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>

#include "scenarios/swarm/swarm_stream.h"
#include "sim/model/distribution.h"

namespace scenarios {
namespace swarm_capacity {
namespace {

using namespace std::chrono_literals;
using core::Duration;

// A sum of many such times is still a valid timer, and no product of the counts overflows.
constexpr Duration kLongestSending = 1min;
constexpr std::uint64_t kMostSpans = 1'000'000'000;

std::optional<std::uint64_t> CountIn(const std::vector<core::Parameter>& config, std::string_view key) {
  const auto found = std::ranges::find(config, key, &core::Parameter::key);
  if (found == config.end()) return std::nullopt;
  const absl::StatusOr<std::uint64_t> count = core::ParseCount(found->value);
  return count.ok() ? std::optional(*count) : std::nullopt;
}

// In bytes per second. 0: all links are unlimited.
std::uint64_t LeastBandwidth(std::initializer_list<const faultline::scenarios::Link*> links) {
  std::uint64_t least = 0;
  for (const auto* link : links) {
    const std::uint64_t rate = link->bandwidth().empty() ? 0 : core::ParseByteRate(link->bandwidth()).value_or(0);
    if (rate > 0 && (least == 0 || rate < least)) least = rate;
  }
  return least;
}

Duration TimeOf(std::uint64_t items, Duration per_item) {
  if (per_item == Duration{}) return {};
  const auto most = static_cast<std::uint64_t>(kLongestSending / per_item) + 1;
  return per_item * static_cast<std::int64_t>(std::min(items, most));
}

// An operation makes half of its most calls on average, rounded up.
std::uint64_t SpansPerTrace(const faultline::scenarios::Generated& generated) {
  const std::uint32_t depth = generated.depth() > 0 ? generated.depth() : kDefaultDepth;
  const std::uint64_t fan_out = generated.fan_out() > 0 ? generated.fan_out() : kDefaultFanOut;
  std::uint64_t spans = 0;
  for (std::uint64_t level = 0, width = 1; level <= depth && spans < kMostSpans; ++level, width *= (fan_out + 1) / 2)
    spans += width;
  return std::min(spans, kMostSpans);
}

// 0 if the rate is left to the swarm.
std::uint64_t SpansPerSecond(const faultline::scenarios::Generated& generated) {
  if (generated.spans_per_second() > 0 || generated.every().empty()) return generated.spans_per_second();
  const core::Between every = core::ParseBetween(generated.every()).value_or(core::Between{1s, 1s});
  const auto mean = static_cast<std::uint64_t>(std::max<Duration>((every.min + every.max) / 2, 1us).count());
  return std::clamp<std::uint64_t>(SpansPerTrace(generated) * Duration(1s).count() / mean, 1, kMostSpans);
}

// After an outage, one export may hold all spans of an application, or of a tier.
std::uint64_t SpansPerExport(const faultline::scenarios::Traces& traces, std::uint64_t spans) {
  constexpr std::uint64_t kDefaultBatch = 512, kFewestServicesOfRate = 8;
  if (!traces.tiers().empty()) return std::max<std::uint64_t>(spans, 1);
  std::uint64_t services = traces.generated().services();
  if (services == 0) services = traces.generated().spans_per_second() > 0 ? kFewestServicesOfRate : 1;
  const std::uint64_t batch = traces.exporter().max_batch() > 0 ? traces.exporter().max_batch() : kDefaultBatch;
  return std::min(spans / services + 1, batch);
}

bool HasFault(const Scenario& scenario, std::string_view kind) {
  return std::ranges::any_of(scenario.faults(), [kind](const auto& fault) { return fault.kind() == kind; });
}

bool ExceedsDrift(const DrawnCluster& drawn) {
  if (drawn.needs.drift) return drawn.drift >= *drawn.needs.drift;
  return drawn.drift > StatedDrift(drawn.config).value_or(drawn.drift);
}

// A lease is safe only while all nodes have the same timers.
bool HasUnsafeLease(const DrawnCluster& drawn, const Scenario& given) {
  return given.swarm().explore() && drawn.needs.drift && !drawn.given_needs.drift &&
         HasFault(given, "change_parameter");
}

// Clients wait for at most as many turns as drawn clients do. Exports use at most half of the room, so that the backlog
// of an outage shrinks (Little's law).
std::uint64_t RoomFor(const GivenLoad& load, Duration round_trip) {
  const auto milliseconds = static_cast<std::uint64_t>(std::min<Duration>(round_trip, 1h) / 1ms);
  const std::uint64_t for_spans = 2 * load.spans_per_second * milliseconds / 1000 / load.spans_per_export;
  return std::max((load.clients + kMostDrawnClients - 1) / kMostDrawnClients, for_spans);
}

// Drawn timers wait for a backlog, so it drains unless the spans alone fill the link. Given timers that expire sooner
// add copies to it, and those need most of the link.
bool OverloadsLink(const DrawnCluster& drawn, const GivenLoad& load, Duration sending) {
  constexpr int kWithCopies = 4;
  const bool is_hasty = drawn.allowed_round_trip && drawn.round_trip + sending > *drawn.allowed_round_trip;
  return load.TimeToSend(load.spans_per_second) * (is_hasty ? kWithCopies : 1) > 1s;
}

// ZAB ends an epoch after `counter_limit` transactions, and refuses the requests that still wait.
bool HasShortEpochs(const DrawnCluster& drawn, const GivenLoad& load) {
  constexpr std::uint64_t kFewestRounds = 2;
  const std::optional<std::uint64_t> limit = CountIn(drawn.config, "counter_limit");
  return limit && load.clients > kMostDrawnClients && *limit < kFewestRounds * load.clients;
}

// Local reads are only sequentially consistent, and the search for such an order grows quickly with the clients.
bool OutgrowsChecker(const DrawnCluster& drawn, const GivenLoad& load) {
  constexpr std::uint64_t kMostClients = 100;
  return load.clients > kMostClients && std::ranges::count(drawn.config, core::Parameter{"reads", "local"}) > 0;
}

// A snapshot has a piece for each key and for each client's session.
bool HasLongTransfers(const core::Needs& needs, const faultline::scenarios::Workload& workload) {
  constexpr std::uint64_t kMostChunks = 64 + kMostDrawnClients;  // as with the most keys that a swarm draws
  return needs.chunk > 0 && (std::uint64_t{workload.keys()} + workload.clients()) / needs.chunk > kMostChunks;
}

}  // namespace
}  // namespace swarm_capacity

GivenLoad GivenLoad::Of(const Scenario& given) {
  using namespace std::chrono_literals;
  constexpr std::uint64_t kRequestBytes = 100;            // with the headers of a packet
  constexpr std::uint64_t kSpanBytes = 200, kRich = 400;  // with a resource; for events, links and attributes
  constexpr std::uint64_t kMostDrawnTraces = 100;
  const faultline::scenarios::Generated& generated = given.traces().generated();
  GivenLoad load{.clients = given.workload().clients(),
                 .storm = core::ParseDuration(given.run().duration()).value_or(10s)};
  std::uint64_t bytes = kRequestBytes;
  if (given.has_traces()) {
    const auto seconds = static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::seconds>(load.storm).count());
    load.spans_per_second = swarm_capacity::SpansPerSecond(generated);
    load.spans_per_trace = swarm_capacity::SpansPerTrace(generated);
    load.spans = load.spans_per_second > 0 ? load.spans_per_second * seconds : kMostDrawnTraces * load.spans_per_trace;
    load.spans_per_export = swarm_capacity::SpansPerExport(given.traces(), load.spans);
    bytes += std::max<std::uint64_t>(generated.span_size(), kSpanBytes + (generated.rich() ? kRich : 0));
  }
  const auto time_at = [bytes](std::uint64_t bandwidth) {
    return bandwidth == 0 ? core::Duration{} : std::max(sim::TimeToSend(bytes, bandwidth), core::Duration{1});
  };
  const faultline::scenarios::Cluster& cluster = given.cluster();
  load.per_item = time_at(swarm_capacity::LeastBandwidth({&cluster.network(), &cluster.clients(), &cluster.exports()}));
  load.per_item_between_nodes = time_at(swarm_capacity::LeastBandwidth({&cluster.network()}));
  return load;
}

core::Duration GivenLoad::TimeToSend(std::uint64_t items) const { return swarm_capacity::TimeOf(items, per_item); }

core::Duration GivenLoad::TimeBetweenNodes(std::uint64_t items) const {
  return swarm_capacity::TimeOf(items, per_item_between_nodes);
}

// A sender that hears nothing for a round sends its items again. If the first copies still wait for the link, each
// round adds to the queue. All clients may ask at once, and a node that lags gets full batches or chunks.
core::Duration GivenLoad::TimeOfRound(const std::vector<core::Parameter>& config, const core::Needs& needs) const {
  const bool has_window = needs.room < core::Needs{}.room;
  // Without a window, a link carries a node's own updates, its repairs, and its answers to the peer's repairs.
  constexpr std::uint64_t kBatchesPerRound = 4;
  const std::uint64_t batch = std::min(swarm_capacity::CountIn(config, "max_batch").value_or(0), needs.room);
  std::uint64_t items = has_window ? needs.room : kBatchesPerRound * batch;
  items = std::max<std::uint64_t>(items, needs.chunk);
  // Without a window, the whole backlog of an outage enters the link at once. That matters if a node awaits an answer.
  const bool awaits_backlog = !has_window && (needs.write_quorum.nodes > 1 || needs.answer);
  const bool holds_all = awaits_backlog || items > spans / spans_per_export;
  if (spans > 0) return TimeBetweenNodes(holds_all ? spans : items * spans_per_export);
  return TimeBetweenNodes(items + std::max(clients, kMostDrawnClients));
}

std::int64_t GivenLoad::Turns(std::uint64_t room) const {
  room = std::max<std::uint64_t>(room, 1);
  if (clients > kMostDrawnClients) return static_cast<std::int64_t>((clients + room - 1) / room);
  return static_cast<std::int64_t>(kMostDrawnClients / std::min(room, kMostDrawnClients));
}

// A batch that another overtakes may wait for the next heartbeat, and the later turns of a crowd wait with it.
core::Duration GivenLoad::TimeOfReply(const core::Needs& needs, core::Duration round_trip) const {
  const std::int64_t turns = Turns(needs.room), held_up = clients > kMostDrawnClients ? turns - 1 : 0;
  constexpr int kItemsOfReply = 4;  // on the caller's link: a request and its reply, each after a copy
  const core::Duration own_link = kItemsOfReply * (per_item - per_item_between_nodes);
  return RoundTripsOfReply(turns) * round_trip + 2 * held_up * needs.heartbeat + own_link;
}

std::string GivenLoad::ShareOfOrders(const std::string& drawn) const {
  if (clients <= kMostDrawnClients) return drawn;
  const std::uint64_t parts = core::ParsePartsPerBillion(drawn).value_or(0) * kMostDrawnClients / clients;
  return core::FormatPartsPerBillion(static_cast<std::uint32_t>(Rounded(parts)));
}

std::optional<std::uint32_t> StatedDrift(const std::vector<core::Parameter>& config) {
  const std::optional<std::uint64_t> bound = swarm_capacity::CountIn(config, "max_drift");
  if (!bound) return std::nullopt;
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(*bound, std::numeric_limits<std::uint32_t>::max()));
}

Shortfall ShortfallOf(const DrawnCluster& drawn, const Scenario& given, const GivenLoad& load) {
  // Timers that allow for a longer round would leave the storm too few rounds to show anything.
  constexpr int kFewestRounds = 50;
  constexpr std::uint64_t kFewExports = 4;
  const core::Needs& needs = drawn.needs;
  const core::Duration sending = load.TimeOfRound(drawn.config, needs), round_trip = drawn.round_trip + sending;
  const core::Duration timeout = core::ParseDuration(given.workload().timeout()).value_or(core::Duration::max());
  const bool is_crowded = load.clients > kMostDrawnClients || sending > core::Duration{};
  const core::Duration reply = is_crowded ? load.TimeOfReply(needs, round_trip) : core::Duration{};
  const std::uint64_t room = swarm_capacity::RoomFor(load, round_trip + needs.heartbeat);
  core::Duration most_sending =
      std::max(load.storm / kFewestRounds, load.TimeBetweenNodes(kFewExports * load.spans_per_export));
  if (drawn.allowed_round_trip) most_sending = *drawn.allowed_round_trip - drawn.round_trip;
  return {
      .is_invalid = !drawn.is_valid,
      .forbids_given_fault = !drawn.can_remove && swarm_capacity::HasFault(given, "remove_member"),
      .has_unsafe_lease = swarm_capacity::HasUnsafeLease(drawn, given),
      .exceeds_drift = swarm_capacity::ExceedsDrift(drawn),
      // A given timer may not suit the drawn ones.
      .has_obstacle = given.swarm().explore() && !needs.obstacle.empty() && drawn.given_needs.obstacle.empty(),
      .lacks_sessions = needs.clients && load.clients > *needs.clients,
      .has_short_epochs = swarm_capacity::HasShortEpochs(drawn, load),
      .outgrows_checker = swarm_capacity::OutgrowsChecker(drawn, load),
      .misses_timeout = std::max(needs.request, reply) > timeout,
      .overloads_link = swarm_capacity::OverloadsLink(drawn, load, sending),
      .lacks_room_for_tiers = drawn.has_tiers && needs.room < kRoomForTiers,
      .lacking_room = room - std::min(room, needs.room),
      .excess_sending = sending - std::clamp(most_sending, core::Duration{}, sending),
      .has_long_transfers = swarm_capacity::HasLongTransfers(needs, given.workload()),
  };
}

}  // namespace scenarios
