#include "tools/findings/signature.h"

#include <chrono>
#include <vector>

#include "invariants/traits.h"
#include "sim/fault.h"

namespace tools {

std::string SignatureOf(const sim::Violation& violation) {
  const std::string& signature = violation.details.signature;
  return signature.empty() ? violation.monitor : violation.monitor + ": " + signature;
}

bool JudgesReads(std::string_view monitor) { return invariants::HasTraits(monitor, invariants::kOfReadValues); }

bool IsSameFailure(const sim::Violation& one, const sim::Violation& other) {
  return (JudgesReads(one.monitor) && JudgesReads(other.monitor)) || SignatureOf(one) == SignatureOf(other);
}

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
