#include "tools/explaining/released_recordings.h"

#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "tools/explaining/explanation.h"

namespace tools {

std::vector<std::vector<sim::Entry>> EntriesOfRecording(const sim::Report& report) {
  std::vector<std::vector<sim::Entry>> entries(report.causes.size() + 1);
  for (const std::string& line : report.recording) {  // "204 1.230000s  n1 announces Committed{i3}"
    const std::pair<std::string, std::string> halves = absl::StrSplit(line, absl::MaxSplits("  ", 1));
    const std::pair<std::string, std::string> fact = absl::StrSplit(halves.second, absl::MaxSplits(" announces ", 1));
    std::uint64_t event = 0;
    if (!absl::SimpleAtoi(line.substr(0, line.find(' ')), &event) || event >= entries.size()) continue;
    if (std::uint32_t node = 0; !fact.second.empty() && absl::SimpleAtoi(fact.first.substr(1), &node)) {
      entries[event].push_back({.kind = sim::Entry::Kind::kFact, .node = core::NodeId{node}, .content = fact.second});
    } else {
      entries[event].push_back({.content = InWords(halves.second)});
    }
  }
  return entries;
}

std::string InWords(const std::string& text) {
  const std::size_t arrow = text.find("->"), space = text.find(' ');
  if (arrow == std::string::npos || space == std::string::npos || arrow > space) return text;
  return text.substr(arrow + 2, space - arrow - 2) + " hears from " + text.substr(0, arrow) + ":" + text.substr(space);
}

}  // namespace tools
