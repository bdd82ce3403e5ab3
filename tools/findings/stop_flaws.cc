#include "tools/findings/stop_flaws.h"

#include <chrono>
#include <vector>

#include "sim/faults/fault.h"

namespace tools {

StopFlaws StopFlawsOf(const sim::Report& report) {
  constexpr std::chrono::milliseconds kBrief{500};
  StopFlaws flaws;
  if (!report.tiers || !report.violation) return flaws;
  std::vector<const sim::FaultWindow*> stops;
  std::uint64_t ended = 0;
  for (const sim::FaultWindow& window : report.windows) {
    if (sim::TraitsOf(window.kind).stop != sim::FaultTraits::Stop::kShutdown || window.begin > report.violation->time)
      continue;
    for (const sim::FaultWindow* other : stops) flaws.overlap |= window.begin < other->end && other->begin < window.end;
    stops.push_back(&window);
    if (window.end > report.violation->time) continue;
    ended += window.nodes.size();
    flaws.brief |= window.end - window.begin < kBrief;
  }
  std::uint64_t drained = 0;
  for (const auto& [fact, count] : report.announced) drained += fact == "CollectorDrained" ? count : 0;
  flaws.cut_short = drained < ended;
  return flaws;
}

}  // namespace tools
