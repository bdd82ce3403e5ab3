#include "tools/binding/witness/witness.h"

#include <algorithm>
#include <array>
#include <deque>
#include <vector>

#include "invariants/panel.h"
#include "protocols/collector/tiers/messages.h"
#include "protocols/core/check.h"
#include "protocols/machines/span_store.h"
#include "protocols/replication/replica.h"
#include "tools/binding/witness/collector_account.h"
#include "tools/binding/witness/export_attempts.h"
#include "tools/binding/witness/sdk_account.h"
#include "tools/binding/witness/service_account.h"
#include "tools/binding/witness/stored_spans.h"
#include "tools/binding/witness/tier_repeats.h"

namespace tools::witness {

// The timers of one process. One that is set for a range counts with its longest time.
class Timetable {
 public:
  Moment Enter(const Step& step, invariants::Panel& panel) {
    const LocalTime now = step.context->clocks->Local();
    if (step.Is(sim::Lifecycle::kStart)) *this = {};
    if (now > next_) lateness_ += now - next_;
    is_draining_ |= step.Is(sim::Lifecycle::kDrain);
    if (step.cause == Step::Cause::kTimer) Set(step.timer, kNever);
    for (const auto& [timer, after] : step.timers) Set(timer, after ? now + after->max : kNever);
    LocalTime wakes = kNever;
    for (const LocalTime due : timers_) wakes = std::min(wakes, due);
    next_ = std::max(wakes, now);
    // A stop at the deadline excuses all waits. A process that declares itself drained has no timer left to end them.
    if (step.Is(sim::Lifecycle::kStopAtDeadline)) wakes = now;
    if (step.Is(sim::Lifecycle::kStopDrained)) wakes = kNever;
    return {step, panel, now, wakes, lateness_, is_draining_};
  }

 private:
  void Set(std::uint32_t timer, LocalTime due) {
    if (timer >= timers_.size()) timers_.resize(timer + 1, kNever);
    timers_[timer] = due;
  }

  core::List<LocalTime> timers_;
  LocalTime next_ = kNever;  // from then on, the node is late
  Duration lateness_{};
  bool is_draining_ = false;
};

namespace {

// How many traces may begin while a slow operation runs and its span waits for an export. Each has at least one span.
std::size_t TracesOfLateSpan(const collector::Traffic& traffic) {
  const collector::GeneratedConfig& generated = traffic.generated;
  const Duration work = generated.slow > 0 || generated.slow_traces > 0 ? generated.slow_work.max : generated.work.max;
  const auto wait = std::chrono::ceil<std::chrono::seconds>(work + traffic.exporter.schedule_delay);
  return generated.spans_per_second * static_cast<std::size_t>(wait.count());
}

}  // namespace

struct ApplicationAccount {
  std::optional<ServiceAccount> service;
  std::optional<SdkAccount> sdk;
  ExportAttempts attempts;
};

class Witness::Accounts {
 public:
  Accounts(const collector::Traffic& traffic, const collector::Assignment& assignment, std::uint32_t backend)
      : traffic_(traffic),
        assignment_(assignment),
        backend_(backend),
        stored_(traffic, meant_),
        timetables_(traffic.tiers.nodes + assignment.applications()),
        applications_(assignment.applications()) {
    if (!traffic.tiers.topology) return;
    collectors_.reserve(traffic.tiers.nodes);
    for (const tiers::Tier& tier : traffic.tiers.topology->tiers) {
      TierTraces* const traces =
          tier.tail_sampling || tier.assemble ? &tier_traces_.emplace_back(tier, TracesOfLateSpan(traffic)) : nullptr;
      for (std::uint32_t member = 0; member < tier.nodes.count; ++member) collectors_.emplace_back(tier, traces);
      repeats_of_.insert(repeats_of_.end(), tier.nodes.count, &tier_repeats_.emplace_back(tier));
    }
  }

  void Judge(const Step& step, invariants::Panel& panel) {
    if (core::Number(step.context->self) < backend_) return JudgeBackend({step, panel});
    const std::uint32_t place = core::Number(step.context->self) - backend_;
    CHECK(place < timetables_.size());
    const Moment moment = timetables_[place].Enter(step, panel);
    if (place >= traffic_.tiers.nodes) return JudgeApplication(place - traffic_.tiers.nodes, moment);
    collectors_[place].Judge(moment);
    repeats_of_[place]->Judge(moment);
    // A damaged span may be sampled out for its damage, and then never reach a store.
    if (step.cause == Step::Cause::kExport && collectors_[place].samples_by_content())
      stored_.Judge(step.request.batch, moment);
    for (const tiers::TierRecord* record : step.records) {
      const auto* const entry = EntryOf(record);
      if (const auto* filed = std::get_if<tiers::Filed>(entry)) stored_.Judge(filed->batch, moment);
      if (const auto* update = std::get_if<tiers::Update>(entry)) stored_.Judge(update->batch, moment);
    }
  }

  void CountEarlyDecisions(sim::TierCounts& counts) const {
    for (const TierTraces& traces : tier_traces_) traces.CountEarlyDecisions(counts);
  }

 private:
  // The cluster stores an export as one value, without reading or changing its bytes.
  void JudgeBackend(const Moment& moment) {
    if (moment.step.refusals.empty()) {
      stored_.Judge(moment.step.request.batch, moment);
      moment.Tell(ArrivalOf(moment.step));
    }
    for (const auto& [to, refusal] : moment.step.refusals)
      moment.Tell(facts::RefusalSeen{refusal->permanent, GroundOfInjected(*refusal, moment.step)});
  }

  // Names the export as the protocols do. Each connection of a tier's collector is a client of its own (collector.h).
  [[nodiscard]] facts::ExportArrived ArrivalOf(const Step& step) const {
    constexpr std::uint32_t kNextConnection = 1'000'000;
    const auto& [sequence, batch] = step.request;
    const bool is_of_tier = core::Number(step.from) - backend_ < traffic_.tiers.nodes;
    const auto connection = static_cast<std::uint32_t>(is_of_tier ? sequence % tiers::kConnections : 0);
    const core::RequestId id{core::ClientId{connection * kNextConnection + core::Number(step.from)}, sequence};
    return {replication::FingerprintOf(replication::Proposal<machines::SpanStore>{id, {}, batch}),
            machines::SpanStore::Subject(batch)};
  }

  void JudgeApplication(std::uint32_t number, const Moment& moment) {
    ApplicationAccount& account = applications_[number];
    if (moment.step.Is(sim::Lifecycle::kStart)) Start(number, account);
    if (account.service) account.service->Judge(moment);
    if (account.sdk) account.sdk->Judge(moment);
    if (!traffic_.tiers.topology) account.attempts.Judge(moment, traffic_.exporter.timeout);
  }

  void Start(std::uint32_t number, ApplicationAccount& account) {
    account.attempts = {};
    const bool is_service = number >= assignment_.replaying;
    if (is_service) account.service.emplace(traffic_.generated, number - assignment_.replaying, meant_);
    // An export without spans ends without any sign.
    const auto is_empty = [&](std::uint32_t recorded) { return traffic_.recorded[recorded].batch.spans().empty(); };
    if (std::ranges::any_of(assignment_.recorded[number], is_empty)) return;
    const auto& [topology, nodes, entries, regions, has_service] = traffic_.tiers;
    tiers::Nodes collectors =
        topology ? tiers::Nodes{backend_ + number % regions, entries, regions} : tiers::Nodes{0, backend_};
    if (!traffic_.homes.empty()) {
      const collector::Home& home = traffic_.homes[number % traffic_.homes.size()];
      collectors = {home.first, home.count, home.step};
    }
    const bool fails_over = collectors.count > 1 && !has_service && !(topology && traffic_.exporter.one_endpoint);
    account.sdk.emplace(traffic_.exporter, SdkAccount::Role{collectors, is_service, fails_over});
  }

  const collector::Traffic& traffic_;
  const collector::Assignment& assignment_;
  std::uint32_t backend_;
  MeantSpans meant_;
  StoredSpans stored_;
  std::vector<Timetable> timetables_;  // of the collectors of tiers, then of the applications
  std::vector<ApplicationAccount> applications_;
  std::deque<TierTraces> tier_traces_;
  std::vector<CollectorAccount> collectors_;
  std::deque<TierRepeats> tier_repeats_;
  std::vector<TierRepeats*> repeats_of_;  // by collector
};

namespace {

template <class Claim>
struct ClaimedFacts;
template <class... F>
struct ClaimedFacts<std::variant<const F*...>> {
  using Type = std::variant<F...>;
};

// A tier has one timer.
std::uint32_t NumberOf(const core::Any& timer) {
  const auto* own = timer.If<collector::ApplicationTimer>();
  return own != nullptr ? static_cast<std::uint32_t>(own->kind) : 0;
}
bool IsOfReader(const core::Any& timer) { return timer.If<collector::ReaderTimer>() != nullptr; }

template <class M>
void Collect(const core::Effects::Sent& sent, core::List<Step::Sent<M>>& list) {
  if (const M* message = sent.message.If<M>()) list.push_back({sent.to, message});
}

}  // namespace

Witness::Witness(const collector::Traffic& traffic, const collector::Assignment& assignment, std::uint32_t backend,
                 std::span<const invariants::FactTag> facts)
    : backend_(backend), accounts_(std::make_unique<Accounts>(traffic, assignment, backend)) {
  const auto claim = [](const auto& fact, Step& step, [[maybe_unused]] const invariants::LogViews& logs) {
    step.claims.emplace_back(&fact);
    if constexpr (requires { logs.Prefetch(fact); }) logs.Prefetch(fact);  // while the witness works
  };
  claims_.reserve(facts.size());
  for (const invariants::FactTag tag : facts)
    claims_.push_back(
        core::HandlerAmong<ClaimedFacts<Step::Claim>::Type, Step&, const invariants::LogViews&>(tag, claim));
}
Witness::~Witness() = default;

// Of the cluster's steps, only the arrival of an export matters. A reader has no part in exporting.
void Witness::See(const sim::ObservedStep& seen, invariants::Panel& panel) {
  const core::Any* const value = seen.cause.value;
  if (core::Number(seen.context.self) < backend_ && (value == nullptr || value->If<collector::Export>() == nullptr))
    return;
  NoteCause(seen.cause);
  if (step_.cause == Step::Cause::kReading) return;
  step_.context = &seen.context;
  step_.injected = seen.injected;
  step_.is_killed = seen.is_killed;
  NoteEffects(seen.effects, panel.logs());
  panel.OnSupplied(seen.context.self, std::variant_size_v<facts::OfWitness>, &step_);
  accounts_->Judge(step_, panel);
  step_.claims.clear();
  step_.calls.clear();
  step_.exports.clear();
  step_.refusals.clear();
  step_.answers.clear();
  step_.records.clear();
  step_.timers.clear();
}

void Witness::NoteCause(const sim::StepCause& cause) {
  using Kind = sim::StepCause::Kind;
  step_.cause = Step::Cause::kOther;
  if (cause.kind == Kind::kOther) return;
  if (cause.kind == Kind::kLifecycle) {
    step_.cause = Step::Cause::kLifecycle;
    step_.lifecycle = cause.lifecycle;
  } else if (cause.kind == Kind::kTimer) {
    step_.cause = IsOfReader(*cause.value) ? Step::Cause::kReading : Step::Cause::kTimer;
    step_.timer = NumberOf(*cause.value);
  } else if (const auto* call = cause.value->If<collector::Call>()) {
    step_.cause = Step::Cause::kCall;
    step_.call = call;
  } else if (const auto* request = cause.value->If<collector::Export>()) {
    step_.cause = Step::Cause::kExport;
    step_.from = cause.from;
    step_.request = *request;
  } else if (const auto* answer = cause.value->If<collector::ExportAnswer>()) {
    step_.cause = Step::Cause::kAnswer;
    step_.from = cause.from;
    step_.answer = *answer;
  } else if (const auto* refusal = cause.value->If<collector::ExportRefused>()) {
    step_.cause = Step::Cause::kRefusal;
    step_.refusal = *refusal;
  } else if (cause.value->If<collector::TraceAnswer>() != nullptr) {
    step_.cause = Step::Cause::kReading;
  }
}

void Witness::NoteEffects(const core::Effects& effects, const invariants::LogViews& logs) {
  for (const core::Any& fact : effects.announced) {
    if (const auto claim = claims_[fact.place()]) claim(fact.value(), step_, logs);
  }
  for (const auto* list : {&effects.sent_unsynced, &effects.sent}) {
    for (const core::Effects::Sent& sent : *list) {
      Collect(sent, step_.calls);
      Collect(sent, step_.exports);
      Collect(sent, step_.refusals);
      Collect(sent, step_.answers);
    }
  }
  for (const core::Any& record : effects.written) {
    if (const auto* own = record.If<tiers::TierRecord>()) step_.records.push_back(own);
    if (record.If<tiers::QueuesEmptied>() != nullptr) step_.records.push_back(nullptr);
  }
  for (const core::Effects::TimerChange& change : effects.timers) {
    if (IsOfReader(change.timer.value())) continue;
    // Field by field: a copy of the whole would wait for the node's stores.
    Step::TimerChange& seen = step_.timers.emplace_back();
    seen.timer = NumberOf(change.timer.value());
    if (change.after) seen.after = core::Between{change.after->min, change.after->max};
  }
}

void Witness::CountEarlyDecisions(sim::TierCounts& counts) const { accounts_->CountEarlyDecisions(counts); }

}  // namespace tools::witness
