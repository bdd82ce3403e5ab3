#include "sim/liveness/time_bounds.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>

namespace sim {
namespace {

using core::Duration;

// No run is this long, and a sum of a few dozen such times cannot overflow.
constexpr Duration kBeyondAnyRun = std::chrono::hours(24 * 365);

Duration Times(std::uint64_t count, Duration each) {
  const __int128 product = static_cast<__int128>(count) * each.count();
  return Duration{static_cast<std::int64_t>(std::min<__int128>(product, kBeyondAnyRun.count()))};
}

Duration ShareOf(Ratio share, Duration whole) {
  return Duration{
      static_cast<std::int64_t>(static_cast<__int128>(whole.count()) * share.parts_per_billion / Ratio::kBillion)};
}

Duration MeanOf(const Latency& latency) {
  const Duration middle = (latency.min + latency.max) / 2;
  switch (latency.shape) {
    case Latency::Shape::kConstant:
      return latency.min;
    case Latency::Shape::kUniform:
      return middle;
    case Latency::Shape::kBimodal:
      return middle + ShareOf(latency.slow_share, (latency.slow.min + latency.slow.max) / 2 - middle);
    default:
      return std::max(latency.min, std::min(latency.mean, latency.max));
  }
}

// The sending time of this many small packets, entries or spans.
Duration SendingTime(const LinkPlan& link, std::uint64_t items) {
  constexpr std::uint64_t kItemBytes = 200;
  return link.bandwidth == 0 ? Duration{} : Times(items, TimeToSend(kItemBytes, link.bandwidth));
}

bool HasClients(const Plan& plan) { return plan.workload.clients > 0; }
Duration WaitAt(const LinkPlan& link, const Plan& plan) {
  return link.bandwidth == 0 ? Duration{} : LongestShortWait(plan);
}

// Until a caller without an answer tries the next node.
Duration AskAgain(const Plan& plan) {
  return HasClients(plan) ? plan.workload.timeout + plan.workload.think.max : plan.ask_again;
}

// Until the cluster works again. An attempt that began during the storm may fail, and so may an election after it.
Duration Recovery(const Plan& plan) {
  const std::uint64_t attempts = plan.elects ? 3 : 2;
  return Times(IsLossy(plan.peer) ? 2 * attempts : attempts, plan.patience + 2 * MeanOf(plan.clock.timer_slack));
}

// The closing phase, a fifth of the settle time, must hold two round trips. Before it, a node needs two to rejoin.
Duration Convergence(const Plan& plan) { return Recovery(plan) + Times(5 * 2 + 2, AnswerOf(plan).longest); }

// A caller loses one attempt to the storm, one to the recovery, and one to each node that stays down. A client may
// also be refused twice, which costs only its think time.
Duration Attempts(const Plan& plan) {
  constexpr std::uint64_t kAttemptsUnderLoss = 6;
  const std::uint32_t dispensable = plan.owes_service ? plan.nodes - 1 : (plan.nodes - 1) / 2;
  const std::uint32_t silent = plan.core == Core::kQuorum ? dispensable : 0;
  const Duration lossless = Times(silent + 2, AskAgain(plan)) + Times(2, plan.workload.think.max);
  if (!IsLossy(plan.peer) && !IsLossy(CallersLink(plan))) return lossless;
  return std::max(lossless,
                  Times(silent + kAttemptsUnderLoss, HasClients(plan) ? AskAgain(plan) : plan.exports.first_retry));
}

// Nothing can lose a request or depose a leader once the cluster has started.
bool IsUndisturbed(const Plan& plan) {
  const OperationMix& mix = plan.workload.mix;
  return plan.faults.empty() && (!plan.windows || plan.windows->empty()) && plan.core == Core::kAll &&
         mix.changes == Ratio{} && mix.transfers == Ratio{} && !IsLossy(plan.peer) && !IsLossy(CallersLink(plan));
}

// Until every caller has an answer. The cluster keeps working on a request after its client has timed out.
Duration Serving(const Plan& plan) {
  const Duration usual =
      std::max(Recovery(plan), plan.exports.batching) + std::max(Attempts(plan), Times(3, plan.needs.request));
  if (!IsUndisturbed(plan) || plan.storm < Recovery(plan) || plan.needs.request != Duration{}) return usual;
  // Only an attempt from before the first election may still have to time out.
  const Duration next = Times(2, plan.workload.think.max + RequestOf(plan).longest);
  return next < AskAgain(plan) / 10 ? plan.exports.batching + AskAgain(plan) + next : usual;
}

// A node that missed everything needs a snapshot or the log, and shows no progress while they travel.
Duration CatchUp(const Plan& plan, LoadSoFar load) {
  const std::uint64_t keys_and_sessions = std::min<std::uint64_t>(load.requests, plan.workload.mix.keys) +
                                          std::min<std::uint64_t>(load.requests, plan.workload.clients);
  const std::uint64_t pieces = keys_and_sessions + load.spans;
  const std::uint64_t chunks = plan.needs.chunk == 0 ? 0 : pieces / plan.needs.chunk;
  return Times(chunks, 2 * DelayOf(plan.peer, plan).typical) + SendingTime(plan.peer, load.requests + load.spans) +
         SendingTime(plan.exporter, load.spans);
}

// A step of a protocol: a timer fires late, and a member answers.
Duration Step(const Plan& plan) { return QueuedAnswerOf(plan) + plan.clock.timer_slack.Longest(); }

// The round trips in which a member fetches the whole state, and shows no progress.
std::uint64_t ChunksOfState(const Plan& plan) {
  const std::uint64_t pieces = std::uint64_t{plan.workload.mix.keys} + plan.workload.clients;
  return plan.needs.chunk == 0 ? 0 : pieces / plan.needs.chunk + 1;
}
// With siblings, each member may have written a version of each key. A lost chunk waits for a heartbeat.
Duration FetchingChunk(const Plan& plan) {
  return Step(plan) + (IsLossy(plan.peer) ? plan.needs.heartbeat : Duration{});
}
Duration FetchingState(const Plan& plan) { return Times(plan.nodes * ChunksOfState(plan), FetchingChunk(plan)); }
Duration PerSpan(Duration per_chunk, const Plan& plan) {
  return plan.needs.chunk == 0 ? Duration{} : per_chunk / plan.needs.chunk + Duration{1};
}

// How long timers of this total length may take in true time, if none is shorter than the protocol's bound on answers.
Duration Stretched(Duration length, const Plan& plan) {
  const Duration shortest = std::max(plan.needs.answer.value_or(length), Duration{1});
  const auto timers = static_cast<std::uint64_t>(length / shortest) + 1;
  const Duration drift = ShareOf(Ratio{plan.clock.max_drift_ppb}, 2 * length);
  return length + drift + Times(timers, 2 * MeanOf(plan.clock.timer_slack)) + 2 * Step(plan);
}

}  // namespace

Delay DelayOf(const LinkPlan& link, const Plan& plan) {
  Delay far;
  for (const RegionLink& between : plan.region_links)
    far = {std::max(far.typical, MeanOf(between.latency)), std::max(far.longest, between.latency.Longest())};
  const Duration always = link.base_latency.max + plan.schedule.quantum + SendingTime(link, 1);
  const Duration held = link.reorder == Ratio{} ? Duration{} : link.reorder_delay;
  return {always + far.typical + MeanOf(link.latency) + (link.jitter + ShareOf(link.reorder, held)) / 2,
          always + far.longest + link.latency.Longest() + link.jitter + held};
}

Delay AnswerOf(const Plan& plan) {
  const Delay packet = DelayOf(plan.peer, plan);
  const Latency& sync = plan.disk.sync_latency;
  return {2 * (packet.typical + MeanOf(sync)), 2 * (packet.longest + sync.Longest())};
}

Duration SlowestAllowedAnswer(const Plan& plan) {
  if (plan.needs.slowest_answer && !plan.quirks.ignores_slowest_answer) return *plan.needs.slowest_answer;
  return plan.answer_within.value_or(plan.needs.answer.value_or(kBeyondAnyRun));
}

// A node may pass the request on to the leader, which replicates it.
Delay RequestOf(const Plan& plan) {
  const Delay packet = DelayOf(CallersLink(plan), plan), answer = AnswerOf(plan);
  Duration far{};
  for (const FarLink& link : plan.far_links) far = std::max(far, link.delay);
  return {2 * (packet.typical + far + answer.typical), 2 * (packet.longest + far + answer.longest)};
}

bool IsLossy(const LinkPlan& link) {
  const bool overflows = link.queue != 0 && link.overflow != Overflow::kBackpressure;
  return link.loss != Ratio{} || link.loss_burst != LossBurst{} || link.corrupt != Ratio{} || overflows;
}

const LinkPlan& CallersLink(const Plan& plan) { return HasClients(plan) ? plan.client : plan.exporter; }
std::uint32_t CallersOf(const Plan& plan) {
  return HasClients(plan) ? plan.workload.clients : plan.exports.applications;
}
Duration CallersTimeout(const Plan& plan) {
  return plan.exports.applications > 0 ? plan.exports.timeout : plan.workload.timeout;
}

Duration SettleNeeded(const Plan& plan) { return std::max(Serving(plan) + plan.exports.pipeline, Convergence(plan)); }

facts::TimeToSettle SettleAfter(const Plan& plan, LoadSoFar load, Duration aftermath) {
  if (plan.settle_needed == Duration{}) return {.given = plan.settle};
  const Duration catch_up = CatchUp(plan, load);
  // Catching up is part of the recovery, during which a caller loses one attempt anyway.
  const Duration served = plan.settle_needed + std::max(catch_up - AskAgain(plan), Duration{});
  const Duration needed = std::max(served, std::min(plan.settle_needed, Convergence(plan)) + catch_up);
  // Without the time for its callers, the core may get new work just before the closing phase.
  const Duration to_converge = std::min(needed, Times(3, Convergence(plan)) + catch_up);
  return {aftermath + needed, plan.settle, aftermath + to_converge, plan.workload.clients};
}

bool HasFifoLink(const Plan& plan) { return plan.peer.fifo || plan.client.fifo || plan.exporter.fifo; }

Duration HeldUpBy(const ActiveFault& active, const Plan& plan) {
  const FaultKind& kind = *FaultKinds()[active.kind];
  if (kind.traits.outlasts_by.empty() || (kind.traits.delays_only_copies && !HasFifoLink(plan))) return {};
  const auto parameter = std::ranges::find(kind.parameters, kind.traits.outlasts_by, &FaultParameter::name);
  const std::int64_t most = active.values[static_cast<std::size_t>(parameter - kind.parameters.begin())].max;
  if (parameter->form == FaultParameter::Form::kDuration) return Duration{most};
  const Duration usual =
      kind.traits.holds_packets ? DelayOf(plan.peer, plan).typical : plan.disk.sync_latency.Longest();
  return Times(static_cast<std::uint64_t>(most), usual);
}

Duration AftermathOf(const ActiveFault& active, const Plan& plan, const Physics& physics) {
  if (physics.effects[active.kind] == 0) return {};
  return HeldUpBy(active, plan) + plan.disk.read_latency.Longest();  // a victim may have to restart
}

// Attempts allows for the nodes outside a core that is only a quorum.
Duration DetourAround(std::uint64_t halted, const Plan& plan) {
  return HasClients(plan) || plan.core == Core::kQuorum ? Duration{} : Times(halted, AskAgain(plan));
}

// The next closing phase, a fifth of the whole, cannot begin before the last one has ended.
Duration LongerSettle(const facts::TimeToSettle& settle) {
  const Duration most = std::min<Duration>(settle.needed, std::chrono::hours(24));
  if (settle.given >= most) return {};
  return std::chrono::ceil<std::chrono::seconds>(std::clamp(most, settle.given + settle.given / 4, 2 * settle.given));
}

// With heavy loss or hasty timeouts, recovery may fail many times.
const Assumption* BrokenForSpread(const Plan& plan) {
  if (!kModerateLoss.is_met(plan)) return &kModerateLoss;
  if (!kNoObstacle.is_met(plan)) return &kNoObstacle;
  return SlowestAllowedAnswer(plan) < QueuedAnswerOf(plan) ? &kLongestAnswerInTime : nullptr;
}

Duration SpreadWithin(const Plan& plan, LoadSoFar load) {
  if (!plan.knows_convergence || plan.settle_needed == Duration{} || BrokenForSpread(plan) != nullptr) return {};
  return Times(3, Convergence(plan)) + CatchUp(plan, load);
}

Duration LongestStall(const Plan& plan, LoadSoFar load) {
  return std::max(plan.settle, SettleAfter(plan, load, {}).needed);
}

// Tiers may refuse exports even if the cluster is healthy, and a caller that stays may know no node of the majority.
const Assumption* BrokenForService(const Plan& plan) {
  if (plan.serve_within != Duration{}) return nullptr;
  return FirstBroken(plan, {&kDirectCallers, &kCallersMoveOn, &kKnownRecoveryTimeout});
}

// "Fully functional as long as any majority of the servers are operational and can communicate with each other and with
// clients" (Raft, §2), with a time bound. Elections may fail a few times, and each step of one takes a round trip and a
// sync. A client may try every other node before it reaches the leader.
Duration ServeWithin(const Plan& plan, LoadSoFar load) {
  constexpr std::uint64_t kAttempts = 10;
  if (plan.serve_within != Duration{}) return plan.serve_within;
  if (BrokenForService(plan) != nullptr || AskAgain(plan) == Duration{}) return {};
  return Times(kAttempts, plan.patience + AnswerOf(plan).longest) +
         std::max(Times(plan.nodes, AskAgain(plan)), Attempts(plan)) + CatchUp(plan, load);
}

Duration LongestShortWait(const Plan& plan) {
  constexpr std::chrono::milliseconds kWithoutTimeout{100};
  return plan.needs.answer.value_or(kWithoutTimeout) / 10;
}

Duration QueuedAnswerOf(const Plan& plan) { return AnswerOf(plan).longest + 2 * WaitAt(plan.peer, plan); }

Duration QueuedRequestOf(const Plan& plan) {
  return RequestOf(plan).longest + 2 * WaitAt(CallersLink(plan), plan) + 4 * WaitAt(plan.peer, plan);
}

// Once a burst has begun, only its end lets an exchange succeed.
std::uint32_t AttemptsUnderLoss(const LinkPlan& link, std::uint32_t packets_of_exchange) {
  constexpr std::uint32_t kMostAttempts = 1000;
  const auto unless = [](Ratio chance, std::uint64_t parts) {
    return parts * (Ratio::kBillion - chance.parts_per_billion) / Ratio::kBillion;
  };
  const bool has_bursts = link.loss_burst != LossBurst{};
  std::uint64_t succeeds = has_bursts ? link.loss_burst.ends.parts_per_billion : Ratio::kBillion;
  for (std::uint32_t packet = 0; packet < packets_of_exchange; ++packet)
    succeeds = unless(link.loss, unless(link.corrupt, unless(link.loss_burst.begins, succeeds)));
  std::uint64_t all_fail = Ratio::kBillion;
  for (std::uint32_t attempts = 1; attempts <= kMostAttempts; ++attempts) {
    all_fail = unless(Ratio{static_cast<std::uint32_t>(succeeds)}, all_fail);
    if (all_fail == 0) return attempts;
  }
  return 0;
}

std::uint32_t AttemptsOfRequest(const Plan& plan) {
  return std::max(AttemptsUnderLoss(plan.peer), AttemptsUnderLoss(CallersLink(plan)));
}

// A member may have to start again with another donor.
Duration FetchingSpan(const Plan& plan) { return PerSpan(Times(plan.nodes, FetchingChunk(plan)), plan); }

// A member must find its leader, and the end of their common log. It may then get a snapshot that was already on its
// way, one that the log has outrun meanwhile, and a third. A batch that overtakes another costs two more round trips,
// and a lost one costs a timeout.
facts::CatchUpPromised CatchUpBounds(const Plan& plan) {
  constexpr std::uint64_t kSnapshots = 3;
  constexpr std::uint64_t kRoundsToJoin = 4;
  const auto join = [&](Duration round) { return plan.patience + Times(kRoundsToJoin, round); };
  const bool is_lossy = IsLossy(plan.peer);
  const Duration lossless_round = 3 * Step(plan);
  const Duration round = lossless_round + (is_lossy ? plan.patience : Duration{});
  const std::uint64_t chunks = std::max<std::uint64_t>(ChunksOfState(plan), 1);
  return {.recovery = plan.patience,
          .within = Times(AttemptsUnderLoss(plan.peer), join(round)),
          .round = round,
          .batch = plan.needs.catch_up_batch,
          .snapshots = Times(kSnapshots * chunks, round),
          .per_span = PerSpan(Times(kSnapshots, round), plan),
          .lossless_within = is_lossy ? join(lossless_round) : Duration{},
          .lossless_round = is_lossy ? lossless_round : Duration{}};
}

facts::DetectionPromised DetectionBounds(const Plan& plan) {
  return {Stretched(plan.needs.probe, plan), Stretched(plan.needs.suspicion, plan),
          Times(AttemptsUnderLoss(plan.peer), Stretched(plan.patience, plan))};
}

Duration ExchangeWithin(const Plan& plan) {
  return Times(AttemptsUnderLoss(plan.peer) + 1, plan.patience + Times(2 * plan.nodes + 4, Step(plan))) +
         FetchingState(plan);
}

// Twice the time of a packet and of the two syncs that may hold it up, since either has a tail beyond its "longest".
Duration DeliveryWithin(const Plan& plan) {
  Duration far{};
  for (const FarLink& link : plan.far_links) far = std::max(far, link.delay);
  return 2 * (DelayOf(CallersLink(plan), plan).longest + WaitAt(CallersLink(plan), plan) + far +
              2 * plan.disk.sync_latency.Longest());
}

// A message that is overtaken or lost may have to wait for a heartbeat, on the way to the leader and back.
Duration AnswerWithin(const Plan& plan) {
  return Times(3, QueuedRequestOf(plan) + plan.clock.timer_slack.Longest()) +
         Times(std::uint64_t{2} * std::max(AttemptsUnderLoss(plan.peer), 1U), plan.needs.heartbeat) +
         plan.needs.request;
}

Duration FinishWithin(const Plan& plan) {
  return Times(AttemptsUnderLoss(plan.peer) + 1, Convergence(plan)) + FetchingState(plan);
}

}  // namespace sim
