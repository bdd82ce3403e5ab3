#include "tools/reports/explaining/build_comparison.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/observers/causality.h"

namespace tools {

absl::StatusOr<BuildComparison> CompareBuilds(const Experiment& experiment, const Explanation& told,
                                              const std::string& name, const StepRecording& baseline) {
  const std::uint64_t seed = told.report.seed;
  if (!baseline.is_plain && baseline.seed != seed)
    return absl::InvalidArgumentError(
        absl::StrCat(name, " has the run of seed ", baseline.seed, ", not of seed ", seed));
  const absl::StatusOr<RecordedSteps> own = RecordSteps(experiment, seed, baseline.is_plain);
  if (!own.ok()) return own.status();
  const StepRecording& now = own->recording;
  // The last events may have no line in a plain recording.
  const std::uint64_t last = std::min<std::uint64_t>({told.last_event, own->causes.size(), now.steps.size() - 1});
  const sim::Causality causality(own->causes);
  std::vector<std::uint64_t> past = told.past_events;
  const bool has_violation = told.report.violation.has_value();
  // A check of the whole cluster depends on every step.
  if (has_violation &&
      (past.empty() || (!told.report.violation->node && told.last_event == told.report.violation->event))) {
    past.resize(told.last_event);
    for (std::size_t i = 0; i < past.size(); ++i) past[i] = i + 1;
  }
  BuildComparison found{
      .baseline = name,
      .result_then = baseline.result,
      .result_now = now.result,
      .parting = FindParting(baseline, now, past),
      .has_violation = has_violation,
      .is_plain = baseline.is_plain,
      .is_cut = now.is_cut || (baseline.is_cut && baseline.steps.back().time <= now.steps.back().time),
      .has_other_scenario = !baseline.is_plain && baseline.scenario != now.scenario};
  const StepDifference* const suspect = found.parting.suspect();
  if (suspect == nullptr || suspect->event == 0 || last != told.last_event || suspect->event > last) return found;
  if (suspect->event < last && causality.Compare(suspect->event, last) != clocks::Order::kBefore) return found;
  std::vector<std::uint64_t> links = causality.Chain(suspect->event, last);
  if (links.empty() || links.back() != last) links.push_back(last);
  for (const std::uint64_t event : links) {
    const RecordedStep& step = now.steps[event];
    found.chain.push_back({step.event, step.time, step.places, step.input});
  }
  return found;
}

}  // namespace tools
