#include "sim/observers/wait_ledger.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <span>
#include <string>
#include <utility>

#include "protocols/core/text.h"
#include "sim/liveness/time_bounds.h"

namespace sim {
namespace wait_ledger {
namespace {

constexpr std::uint32_t kKinds = 3;  // any, reads and writes

// It ignores the protocol's timers, so that protocols can be compared.
core::Duration ThresholdOf(const Plan& plan) {
  constexpr int kRoundTrips = 4;  // to a member, to its leader, to a quorum, and one to spare
  const core::Duration request = kRoundTrips * AnswerOf(plan).longest + 2 * CallersLink(plan).latency.Longest();
  return plan.normal_gap.value_or(std::max<core::Duration>(std::chrono::milliseconds(500), request));
}

std::string NameOfReceiver(const HopPlan& hop, std::uint32_t member, const Physics& physics) {
  return hop.first < physics.members ? core::Text(core::NodeId{hop.first + member})
                                     : hop.name + "/" + std::to_string(member);
}

// Callers that wait long after a chance loss would not notice a blackout meanwhile. So a fault ends that excuse.
bool OutlastsItsLuck(WaitStep step, core::TrueTime since, const Troubles& troubles, const Physics& physics) {
  constexpr core::Duration kLongWait = std::chrono::seconds(5);
  if (step.reason.culprit != Culprit::kChance || physics.now - since <= kLongWait) return false;
  step.reason.culprit = Culprit::kNone;
  troubles.Blame(step, since, physics);
  return IsFault(step.reason.culprit);
}

// An export may be retried for hours. Its steps then lose their order, but keep their sums.
void Append(const WaitStep& step, std::vector<WaitStep>& steps) {
  constexpr std::size_t kMostInOrder = 64;
  const auto alike =
      steps.size() < kMostInOrder ? steps.end() : std::ranges::find(steps, step.reason, &WaitStep::reason);
  if (alike == steps.end()) return steps.push_back(step);
  alike->length += step.length;
}

}  // namespace
}  // namespace wait_ledger

// --- groups ----------------------------------------------------------------------------------------

WaitLedger::WaitLedger(const Plan& plan, const Physics& physics)
    : plan_(&plan),
      threshold_(wait_ledger::ThresholdOf(plan)),
      usual_(2 * AnswerOf(plan).longest),
      regions_(plan.regions.size() > 1 ? static_cast<std::uint32_t>(plan.regions.size()) : 0),
      callers_(physics.network.endpoints()),
      troubles_(physics.network.endpoints()) {
  const Plan::Servers servers = plan.servers.value_or(Plan::Servers{0, physics.members});
  HopPlan cluster{std::string(kHopOfClients), servers.first, servers.nodes, plan.needs.write_quorum};
  cluster.pins_callers = plan.workload.sticky && !plan.programs;
  AddHop(plan.hops.empty() ? cluster : plan.hops.front(), true, RequestKind::kAny, physics);
  for (std::size_t hop = 1; hop < plan.hops.size(); ++hop) AddHop(plan.hops[hop], false, RequestKind::kAny, physics);
  if (plan.readers)
    AddHop({plan.programs ? cluster.name : "backend", 0, physics.members}, true, RequestKind::kQuery, physics);
}

// Each kind of all callers comes first, then each kind of each region, each receiver, and each sender.
void WaitLedger::AddHop(const HopPlan& plan, bool is_first, RequestKind kind, const Physics& physics) {
  hops_.push_back({plan, static_cast<std::uint32_t>(groups_.size())});
  core::Duration threshold = threshold_;
  for (const FarLink& link : plan_->far_links)
    threshold = std::max(threshold, threshold_ + (is_first ? 0 : 2) * link.delay);
  for (std::uint32_t region = 0; region <= regions_; ++region) {
    for (const RequestKind own : {kind, RequestKind::kRead, RequestKind::kWrite})
      groups_.emplace_back(ServiceGroup{plan.name, is_first, own, region == 0 ? "" : plan_->regions[region - 1].name},
                           threshold);
  }
  for (std::uint32_t member = 0; plan.pins_callers && member < plan.nodes; ++member) {
    const std::string name = wait_ledger::NameOfReceiver(plan, member, physics);
    groups_.emplace_back(ServiceGroup{plan.name, is_first, kind, "", name}, threshold);
  }
  if (plan.senders.size() > 1 || (plan.senders.size() == 1 && plan.senders.front().nodes > 1))
    AddSenders(threshold, physics);
}

// A balancer's own group is followed by that of its queue for each member.
void WaitLedger::AddSenders(core::Duration threshold, const Physics& physics) {
  Hop& hop = hops_.back();
  hop.groups_of_senders.resize(physics.first_application());
  for (const TierPlan& tier : plan_->tiers) {
    const auto senders = std::ranges::find(hop.senders, tier.first, &HopPlan::Senders::first);
    for (std::uint32_t member = 0; senders != hop.senders.end() && member < tier.nodes; ++member) {
      hop.groups_of_senders[tier.first + member] = static_cast<std::uint32_t>(groups_.size());
      const std::string region = regions_ == 0 ? "" : plan_->regions[physics.network.region(tier.first + member)].name;
      ServiceGroup group{hop.name, false, RequestKind::kAny, region, "", tier.name + "/" + std::to_string(member)};
      groups_.emplace_back(group, threshold);
      for (std::uint32_t receiver = 0; senders->balances && receiver < hop.nodes; ++receiver) {
        group.receiver = wait_ledger::NameOfReceiver(hop, receiver, physics);
        groups_.emplace_back(group, threshold);
      }
    }
  }
}

WaitLedger::Groups WaitLedger::GroupsOf(const Work& work, const Physics& physics) const {
  const Hop& hop = hops_[work.hop];
  Groups groups;
  const auto add_kinds = [&](std::uint32_t first) {
    groups.push_back(first);
    if (work.kind == RequestKind::kRead || work.kind == RequestKind::kWrite)
      groups.push_back(first + static_cast<std::uint32_t>(work.kind));
  };
  add_kinds(hop.first_group);
  if (regions_ > 0) add_kinds(hop.first_group + (wait_ledger::kKinds * (1 + physics.network.region(work.caller))));
  const bool has_own_receiver = work.is_pinned && hop.nodes > 1 && work.receiver - hop.first < hop.nodes;
  if (has_own_receiver)
    groups.push_back(hop.first_group + (wait_ledger::kKinds * (1 + regions_)) + work.receiver - hop.first);
  if (hop.groups_of_senders.empty()) return groups;
  groups.push_back(hop.groups_of_senders[work.caller]);
  if (has_own_receiver) groups.push_back(hop.groups_of_senders[work.caller] + 1 + work.receiver - hop.first);
  return groups;
}

bool WaitLedger::IsRequest(const Work& work) const {
  return work.kind == RequestKind::kQuery || plan_->workload.clients > 0;
}

bool WaitLedger::CouldOthersServe(const Work& work, const Physics& physics) const {
  const Hop& hop = hops_[work.hop];
  const core::NeededNodes needed = work.kind == RequestKind::kRead ? plan_->needs.read_quorum : hop.quorum;
  const auto stands = [&](std::uint32_t node) { return physics.processes[node].stands(); };
  std::uint32_t standing = 0;
  bool has_choice = false;
  for (std::uint32_t node = hop.first; node < hop.first + hop.nodes; ++node) {
    standing += stands(node) ? 1 : 0;
    has_choice |=
        stands(node) && (!hop.is_regional || physics.network.region(node) == physics.network.region(work.caller));
  }
  return !work.is_pinned && has_choice && standing >= needed.nodes &&
         (!needed.majority_of_voters || Troubles::HasMajority(physics, stands));
}

// --- the steps of a piece of work --------------------------------------------------------------------

WaitLedger::Work* WaitLedger::Find(std::uint32_t caller, std::uint64_t Work::*name, std::uint64_t value,
                                   bool is_query) {
  const Caller& of = callers_[caller];
  for (const std::uint32_t place : is_query ? std::span(of.queries) : std::span(of.works.data(), of.works.size())) {
    if (works_[place].*name == value) return &works_[place];
  }
  return nullptr;
}

// Null for a packet of an earlier attempt.
WaitLedger::Work* WaitLedger::Find(core::Exchange exchange, std::uint32_t from, std::uint32_t to) {
  if (exchange.is_answer) std::swap(from, to);
  Work* const work = Find(from, &Work::sequence, exchange.sequence, exchange.is_query);
  return work != nullptr && work->phase != Phase::kBacksOff && (work->receiver == to || work->phase == Phase::kUnsent)
             ? work
             : nullptr;
}

// An export that begins as another one ends has waited for that one. A culprit that took little of the time in which
// the caller was busy does not explain its queue.
WaitLedger::Work& WaitLedger::Begin(std::uint32_t caller, std::uint32_t hop, RequestKind kind, std::uint64_t request,
                                    core::TrueTime now) {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(works_.size()));
    works_.emplace_back();
  }
  Caller& of = callers_[caller];
  kind == RequestKind::kQuery ? of.queries.push_back(free_.back()) : of.works.push_back(free_.back());
  Work& work = works_[free_.back()];
  free_.pop_back();
  work.kind = kind;
  work.is_pinned = hops_[hop].pins_callers && (plan_->workload.clients == 0 || now < storm_ends_);
  work.has_failed = false;
  work.caller = caller;
  work.hop = hop;
  work.request = request;
  work.since = work.wait.began = now;
  work.wait.steps.clear();
  if (IsRequest(work)) return work;
  work.wait.queued_since = of.free_at == now ? of.busy_since : now;
  work.wait.queue = of.free_at == now ? of.held_up : WaitStep{};
  if (10 * work.wait.queue.length < now - work.wait.queued_since) work.wait.queue = {};
  work.wait.resumed_at = of.is_stopped ? now : of.resumed_at;
  work.wait.stop = of.stop;
  return work;
}

// The packets of a program pass through its kernel, and so cannot be told apart.
void WaitLedger::Attempt(Work& work, std::uint64_t sequence, std::uint32_t receiver, const Physics& physics) {
  work.receiver = plan_->programs ? kUnknown : receiver;
  Enter(work, {{plan_->programs ? WaitState::kReceiver : WaitState::kNetwork}, work.receiver}, physics);
  work.phase = plan_->programs ? Phase::kLost : Phase::kUnsent;
  work.sequence = sequence;
  work.attempted = physics.now;
  work.is_detour = work.is_at_home = false;
  work.worst = {};
}

WaitStep WaitLedger::StepUntilNow(const Work& work, const Physics& physics) const {
  WaitStep step = work.step;
  step.length = physics.now - work.since;
  if (step.reason.state == WaitState::kReceiver && step.length > usual_) troubles_.Blame(step, work.since, physics);
  return step;
}

void WaitLedger::Enter(Work& work, const WaitStep& next, const Physics& physics) {
  if (physics.now > work.since) {
    const WaitStep step = StepUntilNow(work, physics);
    wait_ledger::Append(step, work.wait.steps);
    if (step.reason.culprit != Culprit::kNone && step.length > work.worst.length) work.worst = step;
  }
  work.step = next;
  work.since = physics.now;
}

// --- the end of an attempt ---------------------------------------------------------------------------

void WaitLedger::EndAttempt(Work& work, bool is_served, const WaitStep& next, const Physics& physics) {
  Enter(work, next, physics);
  work.phase = Phase::kBacksOff;
  if (export_observer_ != nullptr && !IsRequest(work)) export_observer_->OnExport(work.caller, work.wait, physics.now);
  if (attempt_observer_ == nullptr || work.kind == RequestKind::kQuery) return;
  using Outcome = ServiceObserver::Attempt::Outcome;
  attempt_observer_->OnAttempt({hops_[work.hop].name, work.hop == 0, work.kind, physics.network.region(work.caller),
                                work.attempted.time_since_epoch(), physics.now.time_since_epoch(),
                                is_served ? Outcome::kServed : Outcome::kFailed});
}

// An attempt that is still open counts once a fault has delayed it.
void WaitLedger::NoteStuck(std::uint32_t group, const Physics& physics) {
  for (const Work& work : works_) {
    if (work.phase == Phase::kFree || work.is_detour || work.is_at_home) continue;
    if (work.attempted < hops_[work.hop].started_at || std::ranges::count(GroupsOf(work, physics), group) == 0)
      continue;
    const WaitStep step = StepUntilNow(work, physics);
    const bool is_worst = step.reason.culprit != Culprit::kNone && step.length >= work.worst.length;
    const WaitStep& worst = is_worst ? step : work.worst;
    if (IsFault(worst.reason.culprit) ||
        (IsRequest(work) && wait_ledger::OutlastsItsLuck(worst, work.attempted, troubles_, physics)))
      groups_[group].Unserved(work.attempted, physics.now);
  }
}

// A balancer stops asking a member that has left its list. So that member's outage ends with the last work that waited.
void WaitLedger::EndOutageIfAbandoned(std::uint32_t group, const Physics& physics) {
  Outages& outages = groups_[group];
  if (outages.level().is_first || outages.level().receiver.empty()) return;
  const auto has_waited = [&](const Work& work) {
    return work.phase != Phase::kFree && work.wait.began <= outages.unserved_at() &&
           std::ranges::count(GroupsOf(work, physics), group) > 0;
  };
  if (std::ranges::none_of(works_, has_waited)) outages.Served(outages.unserved_at());
}

void WaitLedger::Serve(Work& work, const Physics& physics) {
  EndAttempt(work, true, {}, physics);
  if (Hop& hop = hops_[work.hop]; hop.started_at > physics.now) {
    hop.started_at = physics.now;
    const bool is_slow = groups_.front().level().failed > 0 || physics.now - work.attempted > threshold_;
    if (work.hop == 0 && is_slow && groups_.front().MayBeOut(physics.now)) slow_start_ = physics.now.time_since_epoch();
  }
  for (const std::uint32_t place : GroupsOf(work, physics)) {
    Outages& group = groups_[place];
    if (group.MayBeOut(physics.now)) {
      NoteStuck(place, physics);
      EndOutageIfAbandoned(place, physics);
    }
    group.Served(physics.now);
    ++group.level().answered;
    group.level().latency.Add(physics.now - work.attempted);
  }
  callers_[work.caller].detours.clear();
  callers_[work.caller].has_failed = false;
  Finish(work, true, physics);
}

// Ends the current step. Without an answer, it was a wait for the timeout.
WaitStep WaitLedger::CauseOfFailure(Work& work, const Physics& physics) {
  const Hop& hop = hops_[work.hop];
  WaitStep cause{{}, work.receiver, {}, physics.now};
  if (work.phase == Phase::kUnsent) {  // a refused connection, or gRPC's back-off after one
    for (std::uint32_t node = hop.first; node < hop.first + hop.nodes; ++node) {
      if (work.receiver != kUnknown && work.receiver != node) continue;
      cause.reason.culprit = std::max(cause.reason.culprit, troubles_.HindranceOf(node, physics));
    }
    if (cause.reason.culprit == Culprit::kNone) return callers_[work.caller].last_failure;
    work.is_detour = work.receiver != kUnknown && CouldOthersServe(work, physics);
    return cause;
  }
  if (work.phase != Phase::kAnswered) {
    work.step = StepUntilNow(work, physics);
    WaitState& state = work.step.reason.state;
    if (state == WaitState::kNetwork || state == WaitState::kReceiver) state = WaitState::kTimeout;
  }
  Enter(work, work.step, physics);
  if (work.phase == Phase::kAnswered && !physics.rejections[work.receiver].empty()) {
    cause.reason.culprit = CulpritOfFault(physics.rejections[work.receiver].back().kind);
    return cause;
  }
  if (work.worst.reason.culprit != Culprit::kNone || work.phase != Phase::kAnswered) return work.worst;
  // A member refuses until it has heard of the leader, which may be a while after the fault.
  const bool is_member = work.receiver < physics.members;
  WaitStep blamed = cause = troubles_.StepAt(work.receiver, physics);
  troubles_.Blame(blamed, work.attempted - std::chrono::seconds(is_member ? 1 : 0), physics);
  if (!is_member || IsFault(blamed.reason.culprit)) cause = blamed;
  const bool awaits_first_leader = is_member && plan_->needs.keeps_leader && !troubles_.TimeWithoutLeader(physics.now);
  if (cause.reason.culprit == Culprit::kNone)
    cause.reason.culprit = awaits_first_leader ? Culprit::kElection : Culprit::kRefusal;
  return cause;
}

// A member may also lose a request by chance that it passes on. That excuses only the first failure in a row, or a
// cluster that never answers would pass on any lossy network.
void WaitLedger::Fail(Work& work, const Physics& physics) {
  constexpr std::size_t kMostTimesKept = 4096;
  constexpr int kTimeoutsOfStart = 4;  // split votes may repeat the first election
  Caller& caller = callers_[work.caller];
  Hop& hop = hops_[work.hop];
  const Phase phase = work.phase;
  const WaitStep cause = caller.last_failure = CauseOfFailure(work, physics);
  const bool is_starting = work.attempted < hop.started_at &&
                           work.attempted.time_since_epoch() <= kTimeoutsOfStart * plan_->patience &&
                           !IsFault(cause.reason.culprit);
  const bool is_on_link = phase == Phase::kToReceiver || phase == Phase::kToCaller;
  const bool is_inside = cause.reason.state != WaitState::kNetwork && !caller.has_failed;
  const bool is_unlucky = cause.reason.culprit == Culprit::kChance && (is_on_link || is_inside) &&
                          !(IsRequest(work) && wait_ledger::OutlastsItsLuck(cause, work.attempted, troubles_, physics));
  const bool is_excused = is_starting || is_unlucky || work.is_at_home || work.is_detour;
  EndAttempt(work, false, {{WaitState::kBackOff, cause.reason.culprit}, work.caller, {}, cause.struck_at}, physics);
  work.has_failed = true;
  caller.has_failed = !(is_unlucky && is_on_link);
  const Groups groups = GroupsOf(work, physics);
  for (const std::uint32_t place : groups) {
    ServiceLevel& level = groups_[place].level();
    ++level.failed;
    if (!IsRequest(work)) continue;
    ++level.excused;
    if (is_excused && level.excused_at.size() < kMostTimesKept)
      level.excused_at.push_back(physics.now.time_since_epoch());
  }
  if (work.is_detour || !is_excused) caller.detours.push_back({groups, work.attempted, IsRequest(work)});
  work.is_at_home = true;
  if (is_excused) return;
  if (!groups_[hop.first_group].level().is_first) hop.started_at = std::min(hop.started_at, work.attempted);
  for (const Detour& failure : caller.detours) {
    for (const std::uint32_t place : failure.groups) {
      if (failure.began >= hop.started_at) groups_[place].Unserved(failure.began, physics.now);
      groups_[place].level().excused -= failure.is_request ? 1 : 0;
      groups_[place].level().given_up += failure.is_request ? 1 : 0;
    }
  }
  caller.detours.clear();
}

void WaitLedger::Finish(Work& work, bool is_served, const Physics& physics) {
  Caller& caller = callers_[work.caller];
  const auto place = static_cast<std::uint32_t>(&work - works_.data());
  const core::Duration length = physics.now - work.wait.began;
  Enter(work, {}, physics);
  work.phase = Phase::kFree;
  free_.push_back(place);
  if (work.kind == RequestKind::kQuery) return static_cast<void>(std::erase(caller.queries, place));
  caller.works.erase(std::ranges::find(caller.works, place));
  if (IsRequest(work)) {
    of_requests_.Add(length, work.wait.steps);
    if (longest_request_ && length <= longest_request_->length) return;
    const core::RequestId id{core::ClientId{work.caller - physics.network.nodes()}, work.request};
    longest_request_ = Wait{work.wait.began.time_since_epoch(), length, work.wait.steps, std::nullopt, id, is_served};
    return;
  }
  for (const std::uint32_t group : is_served || !work.has_failed ? Groups{} : GroupsOf(work, physics)) {
    ++groups_[group].level().given_up;
    groups_[group].Unserved(core::TrueTime::min(), physics.now);
  }
  caller.free_at = physics.now;
  caller.busy_since = work.wait.queued_since;
  caller.held_up = work.wait.queue;
  for (const WaitStep& step : work.wait.steps) {
    if (step.reason.culprit == Culprit::kNone) continue;
    const core::Duration sum = caller.held_up.length + step.length;
    if (step.length >= caller.held_up.length) caller.held_up = step;
    caller.held_up.length = sum;
  }
}

// --- applications, collectors, readers and clients ---------------------------------------------------

void WaitLedger::EndExport(std::uint32_t application, bool is_served, const Physics& physics) {
  Work& work = works_[callers_[application].works.front()];
  if (is_served) return Serve(work, physics);
  if (work.phase != Phase::kBacksOff) Fail(work, physics);
  Finish(work, false, physics);
}

void WaitLedger::Learn(std::uint32_t application, const facts::ExporterLevel& f, const Physics& physics) {
  const auto& works = callers_[application].works;
  if (!works.empty() && (!f.waits || works_[works.front()].request != f.sequence))
    EndExport(application, true, physics);  // an export without spans
  if (!f.waits) return;
  const bool is_new = works.empty();
  Work& work = is_new ? Begin(application, 0, RequestKind::kAny, f.sequence, physics.now) : works_[works.front()];
  if (is_new || f.retried) Attempt(work, f.sequence, core::Number(f.receiver), physics);
  if (f.pauses && work.phase != Phase::kBacksOff) Fail(work, physics);
}

void WaitLedger::Learn(std::uint32_t application, const facts::SpanDropped& f, const Physics& physics) {
  const auto& works = callers_[application].works;
  if (works.empty() || f.reason == facts::DropReason::kQueueFull) return;
  if (f.reason == facts::DropReason::kShutdown) return Finish(works_[works.front()], false, physics);
  EndExport(application, f.reason == facts::DropReason::kRejected, physics);
}

// A balancer has a queue for each receiver in its region.
void WaitLedger::Learn(std::uint32_t collector, const facts::QueueChanged& f, const Physics& physics) {
  using Change = facts::QueueChanged::Change;
  if (f.change == Change::kRejected && f.failure == facts::DiscardReason::kQueueFull)
    troubles_.Note(collector, Culprit::kFullQueue, physics.now, physics);
  if (f.change != Change::kAttempted && f.change != Change::kEnded) return;
  Work* work = Find(collector, &Work::request, f.request, false);
  if (f.change == Change::kEnded) return work == nullptr ? void() : Finish(*work, false, physics);
  for (std::uint32_t place = 1; place < hops_.size(); ++place) {
    const Hop& hop = hops_[place];
    for (const HopPlan::Senders& senders : hop.senders) {
      if (collector - senders.first >= senders.nodes || senders.exporter != f.exporter || f.queue >= senders.queues)
        continue;
      if (work == nullptr) work = &Begin(collector, place, RequestKind::kAny, f.request, physics.now);
      work->is_pinned = senders.balances;
      const std::uint32_t step = senders.balances ? hop.nodes / senders.queues : 1;
      const std::uint32_t receiver = hop.first + ((collector + step - (hop.first % step)) % step) + (f.queue * step);
      return Attempt(*work, f.sequence, senders.balances ? receiver : kUnknown, physics);
    }
  }
}

void WaitLedger::Learn(std::uint32_t collector, const facts::AttemptEnded& f, const Physics& physics) {
  Work* const work = Find(collector, &Work::request, f.request, false);
  if (work == nullptr) return;
  const bool is_served =
      f.outcome == facts::ExportOutcome::kSuccess || f.outcome == facts::ExportOutcome::kPartialSuccess;
  is_served ? Serve(*work, physics) : Fail(*work, physics);
}

// A reader does not wait for its answers, so nothing marks a timeout.
void WaitLedger::ExpireQueries(const Physics& physics) {
  if (physics.now <= next_expiry_) return;
  next_expiry_ = core::TrueTime::max();
  for (Work& work : works_) {
    if (work.phase == Phase::kFree || work.kind != RequestKind::kQuery) continue;
    if (physics.now - work.attempted <= plan_->readers->timeout) {
      next_expiry_ = std::min(next_expiry_, work.attempted + plan_->readers->timeout);
      continue;
    }
    Fail(work, physics);
    Finish(work, false, physics);
  }
}

// The audit repeats its queries until they succeed, and no user waits for them.
void WaitLedger::Learn(std::uint32_t reader, const facts::TraceQueried& f, const Physics& physics) {
  if (f.is_audit || !plan_->readers) return;
  ExpireQueries(physics);
  Work& work = Begin(reader, static_cast<std::uint32_t>(hops_.size()) - 1, RequestKind::kQuery, f.query, physics.now);
  Attempt(work, f.query, core::Number(f.node), physics);
  next_expiry_ = std::min(next_expiry_, physics.now + plan_->readers->timeout);
}

void WaitLedger::Learn(std::uint32_t reader, const facts::QueryAnswered& f, const Physics& physics) {
  ExpireQueries(physics);
  Work* const work = Find(reader, &Work::request, f.query, true);
  if (work == nullptr) return;
  if (!f.has_failed) return Serve(*work, physics);
  Fail(*work, physics);
  Finish(*work, false, physics);
}

void WaitLedger::Asked(std::uint32_t client, std::uint64_t sequence, std::uint32_t receiver, const Physics& physics) {
  if (!callers_[client].works.empty()) Ended(client, false, physics);
  Work& work = Begin(client, 0, RequestKind::kAny, sequence, physics.now);
  Attempt(work, sequence, receiver, physics);
  if (!plan_->programs) work.phase = Phase::kToReceiver;
}

void WaitLedger::Ended(std::uint32_t client, bool is_served, const Physics& physics) {
  if (!callers_[client].works.empty()) EndExport(client, is_served, physics);
}

// --- packets and faults ------------------------------------------------------------------------------

// An application that shuts down may export without announcing its level.
void WaitLedger::Sent(core::Exchange exchange, std::uint32_t from, std::uint32_t to, const Physics& physics) {
  if (!exchange.is_answer && !exchange.is_query && from >= physics.first_application() && callers_[from].works.empty())
    Attempt(Begin(from, 0, RequestKind::kAny, exchange.sequence, physics.now), exchange.sequence, to, physics);
  Work* const work = Find(exchange, from, to);
  if (work == nullptr || work->phase != (exchange.is_answer ? Phase::kAtReceiver : Phase::kUnsent)) return;
  work->phase = exchange.is_answer ? Phase::kToCaller : Phase::kToReceiver;
  work->receiver = exchange.is_answer ? from : to;
  Enter(*work, {{WaitState::kNetwork}, work->receiver}, physics);
}

// A packet that arrives about as soon as it would have anyway has no culprit.
void WaitLedger::Arrived(core::Exchange exchange, std::uint32_t from, std::uint32_t to, const Physics& physics) {
  Work* const work = Find(exchange, from, to);
  if (work == nullptr || work->phase != (exchange.is_answer ? Phase::kToCaller : Phase::kToReceiver)) return;
  if (work->step.reason.culprit != Culprit::kNone &&
      physics.now - work->since <= physics.network.LongestLatencyOf(from, to) * 11 / 10)
    work->step.reason.culprit = Culprit::kNone;
  if (exchange.is_answer) {
    work->phase = Phase::kAnswered;
    if (callers_[to].is_stopped) Enter(*work, callers_[to].stop, physics);
    return;
  }
  const Process& process = physics.processes[to];
  work->phase = process.up() ? Phase::kAtReceiver : Phase::kLost;
  work->is_detour = (!process.up() || process.drains > 0) && CouldOthersServe(*work, physics);
  Enter(*work, troubles_.StepAt(to, physics), physics);
}

void WaitLedger::Struck(const std::optional<core::Exchange>& exchange, std::uint32_t from, std::uint32_t to,
                        Culprit culprit, const Physics& physics) {
  if (!exchange) {
    troubles_.Note(from, culprit, physics.now, physics);
    return troubles_.Note(to, culprit, physics.now, physics);
  }
  troubles_.Note(exchange->is_answer ? to : from, culprit, physics.now, physics);  // a collector's callers may wait too
  Work* const work = Find(*exchange, from, to);
  if (work == nullptr || work->step.reason.state != WaitState::kNetwork || IsFault(work->step.reason.culprit)) return;
  work->step.reason.culprit = culprit;
  work->step.struck_at = physics.now;
}

void WaitLedger::FaultActs(const ActiveFault& active, const Physics& physics) {
  troubles_.FaultActs(active);
  for (Hop& hop : hops_) hop.started_at = std::min(hop.started_at, physics.now);
}

void WaitLedger::Look(const Physics& physics) {
  troubles_.LookAtLeader(physics);
  for (std::uint32_t node = 0; node < physics.processes.size(); ++node) {
    Caller& caller = callers_[node];
    const bool is_stopped = !physics.processes[node].up() || physics.processes[node].pauses > 0;
    if (is_stopped && !caller.is_stopped) caller.stop = troubles_.StepAt(node, physics);
    if (!std::exchange(caller.is_stopped, is_stopped)) continue;
    caller.resumed_at = physics.now;
    troubles_.Note(node, caller.stop.reason.culprit, physics.now, physics);
  }
  for (Work& work : works_) {
    if (work.phase == Phase::kFree) continue;
    work.is_at_home |= callers_[work.caller].is_stopped;
    if (work.phase != Phase::kAtReceiver) continue;
    const WaitStep step = troubles_.StepAt(work.receiver, physics);
    if (step.reason != work.step.reason) Enter(work, step, physics);
    if (step.reason.state != WaitState::kTimeout) continue;
    work.phase = Phase::kLost;
    work.is_detour = CouldOthersServe(work, physics);
  }
}

void WaitLedger::WentDown(std::uint32_t node, const Physics& physics) {
  Caller& caller = callers_[node];
  while (!caller.works.empty()) Finish(works_[caller.works.back()], true, physics);
  while (!caller.queries.empty()) Finish(works_[caller.queries.back()], true, physics);
  Look(physics);
}

// --- the end -----------------------------------------------------------------------------------------

// A hop that has never served anyone was out for the whole run, whatever lost its requests.
void WaitLedger::Measure(const Physics& physics, ServiceLevels& levels, ServiceReport& report) && {
  attempt_observer_ = nullptr;
  ExpireQueries(physics);
  for (const Work& work : works_) {
    for (const std::uint32_t group : work.phase == Phase::kFree ? Groups{} : GroupsOf(work, physics))
      groups_[group].Unserved(core::TrueTime::min(), physics.now);
  }
  const ServiceLevel* whole = nullptr;
  for (std::uint32_t place = 0; place < groups_.size(); ++place) {
    Outages& group = groups_[place];
    if (std::ranges::count(hops_, place, &Hop::first_group) > 0) whole = &group.level();
    if (whole != nullptr && whole->answered == 0 && group.level().failed > 0)
      group.Unserved(core::TrueTime{}, physics.now);
    NoteStuck(place, physics);
    group.End(std::min(physics.now, storm_ends_).time_since_epoch(), physics.now);
    if (place == 0 || group.level().is_measured()) levels.services.push_back(group.level());
  }
  levels.without_leader = troubles_.TimeWithoutLeader(physics.now);
  levels.waits = std::move(of_requests_);
  levels.told_wait = std::move(longest_request_);

  const ServiceLevel& worst = *levels.WorstOfFirstHop();
  report.storm = worst.storm;
  report.unserved = worst.unserved;
  for (const ServiceLevel& level : levels.services) {
    if (!level.is_first || level.Longest().length() <= report.longest) continue;
    report.longest = level.Longest().length();
    report.longest_from = level.Longest().from;
  }
  report.slow_start = slow_start_;
  report.threshold = threshold_;
  report.excused_failures = levels.services.front().excused;
}

}  // namespace sim
