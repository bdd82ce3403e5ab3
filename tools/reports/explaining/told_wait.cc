#include "tools/reports/explaining/told_wait.h"

#include <algorithm>
#include <tuple>

#include "sim/results/service_levels.h"
#include "tools/binding/availability.h"

namespace tools::story {

// A step knows only the kind of its fault, and when it struck. That may be after the window, as for a silent
// connection.
std::vector<const sim::FaultWindow*> FaultsThatTouched(const sim::Wait& wait,
                                                       const std::vector<sim::FaultWindow>& windows) {
  std::vector<const sim::FaultWindow*> touching;
  for (const sim::WaitStep& step : wait.steps) {
    const core::Duration at = step.struck_at.time_since_epoch();
    const auto fit_of = [&](const sim::FaultWindow& window) {
      const bool is_open = at <= window.end;
      return std::tuple(window.kind == sim::NameOf(step.reason.culprit) && window.begin <= at, is_open,
                        is_open && std::ranges::count(window.nodes, core::NodeId{step.node}) > 0, window.begin);
    };
    const auto best = std::ranges::max_element(windows, {}, fit_of);
    if (best != windows.end() && std::get<0>(fit_of(*best)) && std::ranges::count(touching, &*best) == 0)
      touching.push_back(&*best);
  }
  return touching;
}

bool IsAboutDelay(const sim::Report& report) {
  if (!report.levels || !report.levels->told_wait) return false;
  if (!report.violation) return true;
  const std::optional<sim::LateSpans>& late = report.levels->late_spans;
  return report.violation->monitor == kSpanDelay && late && late->stage == sim::SpanStage::kStored &&
         late->vanished == 0;
}

void KeepFaultsOfWait(const sim::Report& report, Story& story) {
  const std::vector<const sim::FaultWindow*> touching = FaultsThatTouched(*report.levels->told_wait, report.windows);
  for (Line& line : story.lines) {
    const bool is_of_process = line.kind == Kind::kStop || line.kind == Kind::kStart || line.kind == Kind::kRole;
    if (line.kind != Kind::kFault && line.kind != Kind::kLoss && !is_of_process) continue;
    const auto has_line = [&](const sim::FaultWindow* window) {
      if (line.kind != Kind::kFault) return window->begin <= line.time && line.time <= window->end;
      return (line.time == window->begin || line.time == window->end) &&
             line.text.find(window->kind) != std::string::npos;
    };
    if (std::ranges::none_of(touching, has_line)) line.rank = 0;
  }
}

}  // namespace tools::story
