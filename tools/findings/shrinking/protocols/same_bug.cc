#include "tools/findings/shrinking/protocols/same_bug.h"

#include <algorithm>
#include <set>
#include <utility>

#include "invariants/traits.h"
#include "protocols/core/quorum.h"
#include "sim/faults/fault.h"
#include "tools/findings/shrinking/protocols/trials.h"
#include "tools/running/verdicts/verdict.h"

namespace tools::trials {
namespace same_bug {
namespace {

// Any change may hide a failure by chance, so a cure must work for this many seeds, all of which fail without it.
constexpr std::uint64_t kSeedsOfCure = 4;
constexpr std::uint64_t kDivisorForCures = 4;  // of the budget
constexpr std::uint64_t kEventsForCure = 400;  // a version of fewer events is tried with several seeds
constexpr std::size_t kMostCures = 2;          // each costs a further run of every version that fails

SeedFile WithoutFaults(SeedFile file) {
  file.clear_windows();
  file.mutable_scenario()->clear_faults();
  return file;
}

SeedFile WithParameter(SeedFile file, const core::Parameter& parameter) {
  auto& config = *file.mutable_scenario()->mutable_cluster()->mutable_config();
  const auto old =
      std::find_if(config.begin(), config.end(), [&](const auto& one) { return one.key() == parameter.key; });
  faultline::scenarios::Parameter& changed = old != config.end() ? *old : *config.Add();
  changed.set_key(parameter.key);
  changed.set_value(parameter.value);
  return file;
}

std::vector<const sim::FaultWindow*> StopsOf(const sim::Report& report) {
  std::vector<const sim::FaultWindow*> stops;
  for (const sim::FaultWindow& window : report.windows) {
    const bool is_before = !report.violation || window.begin <= report.violation->time;
    if (is_before && sim::TraitsOf(window.kind).stop != sim::FaultTraits::Stop::kNone) stops.push_back(&window);
  }
  return stops;
}

std::size_t StoppedNodes(const sim::Report& report) {
  std::size_t count = 0;
  for (const sim::FaultWindow* window : StopsOf(report)) count += window->nodes.size();
  return count;
}

bool LosesSpans(const sim::Report& report) { return report.spans && report.spans->lost > 0; }

// Replication protects spans and writes. Another bug may well need only one node.
bool IsAboutData(const sim::Violation& violation) {
  return violation.details.span || invariants::HasTraits(violation.monitor, invariants::kOfReadValues) ||
         invariants::HasTraits(violation.monitor, invariants::kOfWrites);
}

}  // namespace
}  // namespace same_bug

bool StopsMajority(const sim::Report& report, std::uint32_t members) {
  const std::vector<const sim::FaultWindow*> stops = same_bug::StopsOf(report);
  // The most members are down just as some window begins.
  return std::ranges::any_of(stops, [&](const sim::FaultWindow* latest) {
    std::set<core::NodeId> down;
    for (const sim::FaultWindow* window : stops) {
      if (window != latest && (window->begin > latest->begin || window->end <= latest->begin)) continue;
      for (const core::NodeId node : window->nodes) {
        if (core::Number(node) < members) down.insert(node);
      }
    }
    return members - down.size() < core::Majority(members);
  });
}

SameBug::SameBug(const ShrinkOutcome& outcome, std::uint64_t budget) : monitor_(outcome.monitor) {
  const SeedFile& file = outcome.first.file;
  if (!file.has_scenario()) return;
  const absl::StatusOr<sim::Report> report = RunFile(file, UINT64_MAX);
  if (!Violates(report, monitor_)) return;
  if (!file.scenario().traces().tiers().empty()) allowed_flaws_ = StopFlawsOf(*report);
  const std::uint32_t members = file.scenario().cluster().nodes();
  const bool can_lose_one = core::Majority(members) < members;
  keeps_majority_ = can_lose_one && same_bug::IsAboutData(*report->violation) && !StopsMajority(*report, members);
  if (keeps_majority_) most_stopped_ = same_bug::StoppedNodes(*report);
  // Any correct pipeline loses spans once it is too small for its load.
  const bool is_of_losses = invariants::HasTraits(monitor_, invariants::kOfLosses);
  loses_no_span_ = !is_of_losses && !file.scenario().traces().tiers().empty() && !same_bug::LosesSpans(*report);
  needs_faults_ = is_of_losses && !file.windows().empty() &&
                  !Violates(RunFile(same_bug::WithoutFaults(file), UINT64_MAX), monitor_);
  FindCures(outcome.first, budget / same_bug::kDivisorForCures);
}

// A parameter that is a choice of words usually turns one mechanism on or off.
void SameBug::FindCures(const Shrunk& original, std::uint64_t budget) {
  const std::uint64_t most = 2 * original.events + kEventsToBegin;
  const auto all_seeds = [&](const SeedFile& file, bool violate) {
    for (std::uint64_t i = 0; i < same_bug::kSeedsOfCure; ++i) {
      if (budget < most) return false;
      const absl::StatusOr<sim::Report> report = RunFile(WithSeed(file, SeedOf(file) + i), most);
      budget -= report.ok() ? std::min(report->events, most) : 0;
      if (!report.ok() || (violate ? !Violates(report, monitor_) : report->violation.has_value())) return false;
    }
    return true;
  };
  const std::vector<Parameter>& parameters = EntryFor(original.file).parameters;
  const auto is_choice = [](const Parameter& parameter) { return !parameter.words.empty(); };
  if (std::ranges::none_of(parameters, is_choice) || !all_seeds(original.file, true)) return;
  for (const Parameter& parameter : parameters) {
    for (const std::string& word : parameter.words) {
      if (cures_.size() < same_bug::kMostCures &&
          all_seeds(same_bug::WithParameter(original.file, {parameter.name, word}), false))
        cures_.push_back({parameter.name, word});
    }
  }
}

bool SameBug::IsKeptBy(const SeedFile& version, const sim::Report& report, std::uint64_t most,
                       std::uint64_t& events) const {
  if (StopFlawsOf(report).Exceeds(allowed_flaws_) || (loses_no_span_ && same_bug::LosesSpans(report))) return false;
  if (keeps_majority_ && StopsMajority(report, version.scenario().cluster().nodes())) return false;
  if (same_bug::StoppedNodes(report) > most_stopped_) return false;
  // A run without its fault, or with a cure, may take more events.
  const auto holds = [&](SeedFile changed) {
    const absl::StatusOr<sim::Report> again = RunFile(std::move(changed), 2 * most);
    if (again.ok()) events += again->events;
    return !Violates(again, monitor_);
  };
  if (needs_faults_ && !holds(same_bug::WithoutFaults(version))) return false;
  const std::uint64_t seeds =
      std::clamp<std::uint64_t>(same_bug::kEventsForCure / (report.events + 1), 1, 2 * same_bug::kSeedsOfCure);
  for (std::uint64_t i = 0; i < seeds; ++i) {
    for (const core::Parameter& cure : cures_) {
      if (!holds(same_bug::WithParameter(WithSeed(version, SeedOf(version) + i), cure))) return false;
    }
  }
  return true;
}

}  // namespace tools::trials
