#include "tools/running/verdicts/evidence.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "protocols/core/text.h"
#include "sim/faults/fault.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "sim/results/promise_counts.h"
#include "sim/results/service_levels.h"
#include "tools/running/verdicts/demands.h"
#include "tools/support/number_text.h"

namespace tools::verdicts {
namespace {

using sim::Demand;
using sim::programs::Evidence;

std::string WithError(const std::string& text, const Evidence& evidence) {
  return evidence.commonest_error.empty() ? text : text + "; the commonest error: " + evidence.commonest_error;
}

std::string WhyUnanswered(const Evidence& evidence) {
  const std::string& subject = evidence.subject;
  const std::string succeeded = subject == sim::programs::kQueryOperation ? " was answered" : " was acknowledged";
  switch (evidence.kind) {
    case Evidence::Kind::kOperatorsWork:
      return evidence.commonest_error;
    case Evidence::Kind::kAfterHealing:
      return WithError("no " + subject + succeeded + " after healing", evidence);
    case Evidence::Kind::kRollCall:
      return WithError("no " + subject + " was served after healing", evidence);
    case Evidence::Kind::kMember:
      return WithError(subject + " did not serve", evidence);
    default:
      return WithError("no " + subject + succeeded, evidence);
  }
}

class Counter {
 public:
  Counter(const sim::Plan& plan, const sim::Report& report)
      : plan_(plan), report_(report), programs_(sim::programs::ReportOf(report)) {}

  std::vector<Demand> Count() && {
    counted_.reserve(report_.monitors.size() + plan_.faults.size());
    for (const Demand& demand : DemandsOf(plan_)) CountOne(demand);
    return std::move(counted_);
  }

 private:
  void CountOne(const Demand& demand) {
    switch (demand.kind) {
      case Demand::Kind::kCheck:
        return CountChecks(demand);
      case Demand::Kind::kAnswer:
        return CountAnswers(demand);
      case Demand::Kind::kStoredSpan:
        return CountSpans(demand);
      case Demand::Kind::kFaultEffect:
        return CountEffects(demand);
      case Demand::Kind::kOperation:
        return CountOperations(demand);
      case Demand::Kind::kPromise:
        return CountPromises(demand);
      case Demand::Kind::kTest:
        return CountTest(demand);
      case Demand::Kind::kFact:
        return CountFacts(demand);
      case Demand::Kind::kViolation:
        Add(demand, report_.violation ? 1 : 0, "it was not violated");  // a known gap may come first
    }
  }

  Demand& Add(const Demand& demand, std::uint64_t met, const std::string& obstacle) {
    CHECK(met > 0 || !obstacle.empty());
    Demand& added = counted_.emplace_back(demand);
    added.met = met;
    if (met == 0) added.obstacle = obstacle;
    return added;
  }
  Demand& AddOf(const std::string& subject, const Demand& demand, std::uint64_t met, const std::string& obstacle) {
    return Add({demand.kind, subject, demand.scope}, met, obstacle);
  }

  // --- invariants ---

  void CountChecks(const Demand& demand) {
    const auto& monitors = report_.monitors;
    if (demand.subject.empty()) {
      const auto held = std::ranges::count(monitors, sim::Outcome::kHolds, &sim::MonitorReport::outcome);
      Add(demand, static_cast<std::uint64_t>(held), "no invariant made a check");
    } else if (demand.subject == kEach) {
      for (const sim::MonitorReport& monitor : monitors) {
        const bool is_expected = monitor.name == plan_.violates && !plan_.violates_in_some_run;
        if (!is_expected && (!monitor.no_occasion || LostItsCore(report_, monitor.name))) CountMonitor(demand, monitor);
      }
    } else if (const auto named = std::ranges::find(monitors, demand.subject, &sim::MonitorReport::name);
               named != monitors.end()) {
      CountMonitor(demand, *named);
    } else {
      Add(demand, 0, "not applicable");
    }
  }

  // No other run makes up for a check that this one left unfinished.
  void CountMonitor(const Demand& demand, const sim::MonitorReport& monitor) {
    const bool is_decided = monitor.outcome != sim::Outcome::kInconclusive;
    const std::uint64_t checks = is_decided ? std::max<std::uint64_t>(monitor.judged, 1) : 0;
    static const std::string nothing(sim::kJudgedNothing);
    Demand& added = AddOf(monitor.name, demand, checks, monitor.explanation.empty() ? nothing : monitor.explanation);
    added.is_unfinished = monitor.undecided;
    added.is_hopeless = monitor.is_hopeless;
    if (!is_decided && (monitor.undecided || LostItsCore(report_, monitor.name))) added.scope = Demand::Scope::kEachRun;
  }

  // --- work ---

  void CountAnswers(const Demand& demand) {
    if (demand.subject == kRequests) {
      if (OwesAnswers()) Add(demand, report_.requests->answered, "no request was answered").is_unfinished = true;
    } else if (demand.subject == kEachKindOfRequest) {
      if (OwesAnswers() && report_.levels && !plan_.programs) CountKinds(demand);
    } else if (demand.subject == kOutput) {
      const std::string why = WhyProgramsIdled();
      Add(demand, why.empty() ? 1 : 0, why).is_unfinished = true;
    } else {
      for (const Evidence& one : programs_.evidence) {
        if (one.tried == 0 || one.is_of_faults() || one.subject == sim::programs::kTestOperation) continue;
        Demand& added = AddOf(one.subject, demand, one.shown, one.missing() ? WhyUnanswered(one) : "");
        added.is_unfinished = true;
        added.is_after_healing = one.kind != Evidence::Kind::kOperation;
      }
    }
  }

  [[nodiscard]] bool OwesAnswers() const {
    return report_.requests && std::ranges::any_of(report_.monitors, [](const sim::MonitorReport& monitor) {
             return invariants::HasTraits(monitor.name, invariants::kOfHealedCore | invariants::kOfService);
           });
  }

  void CountKinds(const Demand& demand) {
    for (const sim::ServiceLevel& level : report_.levels->services) {
      if (level.kind == sim::RequestKind::kAny || level.kind == sim::RequestKind::kQuery || !level.region.empty())
        continue;
      if (level.answered + level.failed + level.excused == 0) continue;
      const std::string kind(sim::kRequestKindNames.at(static_cast<std::size_t>(level.kind)));
      AddOf(kind, demand, level.answered, "no " + kind + " were answered");
    }
  }

  [[nodiscard]] bool HasWorkload() const { return !std::ranges::all_of(programs_.evidence, &Evidence::is_of_faults); }

  [[nodiscard]] std::string WhyProgramsIdled() const {
    if (std::ranges::all_of(programs_.nodes, &sim::programs::NodeReport::left_early))
      return "every program exited with status 0 before any fault";
    if (!HasWorkload() && programs_.assertions.empty() && !programs_.has_written && report_.messages.sent == 0)
      return "no program sent, wrote or asserted anything, error messages aside; add workload.client or workload.test";
    return "";
  }

  void CountFacts(const Demand& demand) {
    for (const auto& [name, times] : programs_.occasional_facts)
      AddOf(name, demand, times, "no node has announced `" + name + "`");
  }

  void CountTest(const Demand& demand) {
    const auto test = std::ranges::find(programs_.evidence, demand.subject, &Evidence::subject);
    const bool has_run = test != programs_.evidence.end();
    Add(demand, has_run ? test->shown : 0, "the test " + (has_run ? test->commonest_error : "did not run"))
        .is_unfinished = true;
  }

  void CountSpans(const Demand& demand) {
    if (!report_.spans) return;
    const sim::SpanCounts& spans = *report_.spans;
    const std::uint64_t stored = spans.stored +
                                 (report_.tiers ? report_.tiers->destinations.front().stored : spans.acknowledged) +
                                 (spans.account ? spans.account->unknown : 0);
    const bool applies = demand.scope == Demand::Scope::kEachRun ? !MayStoreNothing(spans)
                         : demand.subject == kAsTyped            ? spans.lost > 0 || spans.emitted == 0
                                                                 : spans.lost > 0;
    const bool is_each_run = demand.scope == Demand::Scope::kEachRun;
    // A drawn limit may discard all spans of one of many runs. Some other run must then store one.
    const bool is_untested = is_each_run && stored == 0 &&
                             (applies ? plan_.pooled && spans.in_flight == 0 : spans.dropped.contains("gave_up"));
    if (is_untested) {
      Add({demand.kind, demand.subject, Demand::Scope::kTestedRun}, 0, "no span was stored");
    } else if (stored > 0 || applies) {
      Demand& added = Add(demand, stored, "no span was stored");
      added.is_unfinished = true;
      added.is_hopeless = spans.emitted > 0 && spans.in_flight == 0;
    }
  }

  // Samplers may drop every span. In one of many runs, there may be no span, or faults may destroy the few that there
  // are. But an exporter that gave up may have met a backend that never answers, so that run is at best untested.
  [[nodiscard]] bool MayStoreNothing(const sim::SpanCounts& spans) const {
    const bool is_sampled_out = spans.dropped.contains("sampled_out") && !spans.dropped.contains("gave_up");
    const bool is_by_chance = plan_.pooled && (spans.emitted == 0 || EffectsOfAllFaults() > 0);
    return spans.in_flight == 0 && (is_sampled_out || is_by_chance);
  }

  // --- faults ---

  // Programs that serve clients without any packet across a partition have withstood it.
  [[nodiscard]] std::uint64_t EffectsOf(const std::string& kind, std::uint64_t windows, std::uint64_t effects) const {
    const int place = effects == 0 && HasWorkload() && plan_.nodes > 1 ? sim::FindFaultKind(kind) : -1;
    return place >= 0 && sim::FaultKinds()[static_cast<std::size_t>(place)]->cuts_links ? windows : effects;
  }

  [[nodiscard]] std::uint64_t EffectsOfAllFaults() const {
    std::uint64_t effects = 0;
    for (const sim::FaultReport& fault : report_.faults) effects += EffectsOf(fault.kind, fault.windows, fault.effects);
    return effects;
  }

  // The user cannot make a withheld fault strike, so it is no demand. But a scenario without any other tests nothing.
  void CountEffects(const Demand& demand) {
    if (demand.subject.empty()) {
      std::string why = "no fault had an effect";
      if (plan_.typed_faults > 0)
        why += ": give " + SubjectOfFault(plan_, 0) + " another kind, other targets or more time";
      Add(demand, EffectsOfAllFaults(), why);
      return;
    }
    const std::size_t place = next_fault_++;
    CHECK(demand.subject == SubjectOfFault(plan_, place));
    const auto fault = place < report_.typed_faults.size() ? report_.typed_faults[place] : sim::TypedFaultReport{};
    if (!fault.is_withheld) {
      Add(demand, EffectsOf(plan_.faults[place].kind, fault.windows, fault.effects), "it had no effect");
    } else if (place == 0 && std::ranges::all_of(report_.typed_faults, &sim::TypedFaultReport::is_withheld)) {
      AddOf(std::string(kSomeTypedFault), demand, 0, "all are withheld");
    }
  }

  void CountOperations(const Demand& demand) {
    for (const Evidence& one : programs_.evidence) {
      if (demand.subject.empty() && one.kind == Evidence::Kind::kUntested) Add(demand, 0, one.commonest_error);
      if (demand.subject == kEach && one.kind == Evidence::Kind::kOperated && one.shown + one.times_of_error > 0)
        AddOf(one.subject, demand, one.shown, "it failed");
    }
  }

  void CountPromises(const Demand& demand) {
    if (report_.beyond_promise) return void(Add(demand, 0, WhyBeyondPromise(report_)));
    if (const auto& counts = report_.promises)
      Add(demand, counts->kept,
          counts->kept > 0 ? "" : "the faults tested no acknowledged write: " + WhyUntested(*counts));
  }

  [[nodiscard]] std::string WhyUntested(const sim::PromiseCounts& counts) const {
    const std::string before = core::Texts(" before ", counts.fault, " at ", core::TrueTime{counts.at});
    if (counts.acknowledged > 0 && counts.unused.empty()) return "no later result showed a change from" + before;
    if (counts.acknowledged > 0) {
      return counts.unused + " had read no request" + before +
             "; let that fault come later, or spare the node if it is a standby";
    }
    const auto& programs = plan_.programs;
    if (programs != nullptr && programs->attacks_first_start)
      return "no change was acknowledged" + before +
             ", since run.first_start lets faults come before the cluster is ready";
    const bool may_await_ready =
        programs != nullptr && report_.requests && !programs->awaits_ready && programs->maelstrom.empty();
    return "no change was acknowledged" + before + "; " + (may_await_ready ? "give the program `ready {}`, or " : "") +
           "let a fault come after a change";
  }

  const sim::Plan& plan_;
  const sim::Report& report_;
  const sim::programs::ProgramsReport& programs_;
  std::vector<Demand> counted_;
  std::size_t next_fault_ = 0;
};

}  // namespace

std::string WhyBeyondPromise(const sim::Report& report) {
  return "at " + Rounded(report.beyond_promise.value()) +
         ", more nodes had crashed than the promise allows (traces.readers.crashes)";
}

bool LostItsCore(const sim::Report& report, const std::string& monitor) {
  return !report.excused.empty() && invariants::HasTraits(monitor, invariants::kOfHealedCore);
}

std::vector<sim::Demand> CountEvidence(const sim::Plan& plan, const sim::Report& report) {
  return Counter(plan, report).Count();
}

}  // namespace tools::verdicts
