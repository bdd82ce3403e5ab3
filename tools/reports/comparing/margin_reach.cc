#include "tools/reports/comparing/margin_reach.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "tools/binding/parameter_limits.h"

namespace tools {
namespace {

core::Duration UpperEnd(const sim::Latency& length) { return std::max({length.min, length.max, length.slow.max}); }

// Adds the parameters of faults whose effect ends with their window, in nanoseconds.
std::vector<CountLimit> LimitsOfQuantities(const Experiment& experiment) {
  const sim::Plan& plan = experiment.scenario.plan;
  std::vector<CountLimit> limits = CountLimits(*experiment.protocol, plan);
  for (std::size_t i = 0; i < plan.faults.size(); ++i) {
    const sim::FaultPlan& fault = plan.faults[i];
    const core::Duration window = std::min(UpperEnd(fault.lasts), plan.storm - fault.at.value_or(core::Duration{}));
    for (const char* name : {"deadline", "down"}) {
      limits.push_back({absl::StrCat("faults[", i, "].params.", name), 0, static_cast<std::uint64_t>(window.count()),
                        absl::StrCat("the window ends then (faults[", i, "].lasts, run.duration)")});
    }
  }
  return limits;
}

}  // namespace

std::optional<VariedFault> VariedFault::At(const std::string& path) {
  constexpr std::string_view kList = "faults[";
  const std::size_t end = path.find("].");
  if (!path.starts_with(kList) || end == std::string::npos) return std::nullopt;
  const absl::StatusOr<std::uint64_t> index = core::ParseCount(path.substr(kList.size(), end - kList.size()));
  if (!index.ok()) return std::nullopt;
  return VariedFault{*index, path.substr(end + 2)};
}

core::Duration VariedFault::FirstEnd(const sim::Plan& plan, core::Duration value) const {
  const sim::FaultPlan& fault = plan.faults[place];
  core::Duration begin = field == "at" ? value : fault.at.value_or(core::Duration{});
  if (fault.every) begin = plan.warm_up + (field == "every" ? value : fault.every->Longest());
  if (fault.when) begin = std::max(begin, fault.when->since) + fault.when->after;
  // A scenario may give a huge length to mean "until the storm ends". A window of length 0 must still begin.
  const core::Duration length = field == "lasts" ? value : std::min(fault.lasts.Longest(), plan.storm);
  return begin + std::max(length, core::Duration{1});
}

// A longer storm ends after the window, because `core: "quorum"` never heals some faults that last until its end.
std::optional<core::Duration> VariedFault::StormFor(const sim::Plan& plan, core::Duration value,
                                                    core::Duration delay) const {
  if (!moves_windows()) return std::nullopt;
  const core::Duration end = delay + FirstEnd(plan, value);
  if (end <= plan.storm) return std::nullopt;
  return std::min<core::Duration>(std::chrono::floor<std::chrono::seconds>(end) + std::chrono::seconds(1),
                                  kLongestStorm);
}

std::string VariedFault::WhyUntested(const sim::Plan& plan, const sim::Report& report) const {
  const sim::FaultPlan& fault = plan.faults[place];
  std::optional<core::Duration> longest;
  for (const sim::FaultWindow& window : report.windows) {
    const core::Duration length = window.end - window.begin;
    const bool same_start =
        window.when.has_value() == fault.when.has_value() && window.begin == fault.at.value_or(window.begin);
    if (same_start && window.kind == fault.kind && window.params == fault.params && length <= UpperEnd(fault.lasts))
      longest = std::max(longest.value_or(length), length);
  }
  if (!longest) return absl::StrCat("faults[", place, "] never began");
  if (field != "lasts" || *longest >= fault.lasts.min) return "";
  return absl::StrCat("faults[", place, "] was cut to ", core::FormatDuration(*longest), " by ",
                      plan.quiet && fault.every ? "run.quiet" : "run.duration");
}

std::string SkipDefaultZero(MarginRange& range) {
  const std::string& path = range.path;
  if (range.low != 0) return "";
  if (path.ends_with(".max_elapsed_time")) {
    range.low = 1'000'000;
    return "0s means no limit in " + path + ", so the range begins at " + range.Text(range.low);
  }
  // Parameters are texts, in which 0 differs from no value.
  if (!range.unit.empty() || path.starts_with("cluster.config") || path.starts_with("faults[")) return "";
  range.low = path.ends_with(".queue") ? 2 : 1;
  return "0 selects the default of " + path + ", so the range begins at " + range.Text(range.low);
}

std::string SkipClamped(const Experiment& experiment, MarginRange& range) {
  const std::vector<CountLimit> limits = LimitsOfQuantities(experiment);
  const auto limit = std::ranges::find(limits, range.path, &CountLimit::path);
  if (limit == limits.end() || (limit->least <= range.low && range.high <= limit->most)) return "";
  std::string values = range.low < limit->least ? "below " + range.Text(limit->least) : "";
  if (range.high > limit->most)
    absl::StrAppend(&values, values.empty() ? "" : " and ", "above ", range.Text(limit->most));
  range.low = std::max(range.low, limit->least);
  range.high = std::min(range.high, limit->most);
  return absl::StrCat("values of ", range.path, " ", values, " are left out: ", limit->reason);
}

}  // namespace tools
