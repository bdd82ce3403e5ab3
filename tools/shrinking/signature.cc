#include "tools/shrinking/signature.h"

#include <chrono>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "invariants/traits.h"
#include "sim/fault.h"
#include "sim/node_crash.h"
#include "sim/pattern.h"

namespace tools {
namespace {

// `quoted` is from Console::LastLines. Most of its lines tell of earlier work, which varies.
std::string FatalLine(const std::string& quoted) {
  const std::size_t gap = quoted.find(" | ... | ");
  const std::vector<std::string> lines = absl::StrSplit(quoted.substr(0, gap), " | ");
  // Python ends a traceback with the message, whereas other languages begin with it.
  if (lines.back().starts_with("Traceback") && gap != quoted.npos) return quoted.substr(quoted.rfind(" | ") + 3);
  for (const char* word : {"panic", "fatal", "exception"}) {
    for (const std::string& line : lines) {
      if (!line.starts_with(' ') && absl::AsciiStrToLower(line).find(word) != line.npos) return line;
    }
  }
  return lines.back();
}

}  // namespace

std::string SignatureOf(const sim::Violation& violation) {
  constexpr std::string_view kBeforeLog = "; its log ends with | ";
  const std::string& text = violation.explanation;
  if (violation.monitor == "assertions") {
    const std::size_t after_node = text.find(' ') + 1;
    return violation.monitor + ": " + text.substr(after_node, text.find("; details: ") - after_node);
  }
  if (const std::string crash = sim::ShapeOfCrash(violation); !crash.empty()) return violation.monitor + ": " + crash;
  const std::size_t log = text.find(kBeforeLog);
  if (log == text.npos) return violation.monitor;
  return violation.monitor + ": " + sim::ShapeOf(FatalLine(text.substr(log + kBeforeLog.size())));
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
