#include "tools/programs/sanitizer_reports.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "sim/faults/pattern.h"
#include "tools/programs/console.h"
#include "tools/programs/runners/failed_tests.h"

namespace tools::programs {
namespace {

constexpr const char* kRaceOfGo = "WARNING: DATA RACE";

// Its place is "a.cc:3:12", "a.cc:3", "<unknown>" or "(a.out+0x1f)". Go's panics have the same words after no place.
bool IsReportOfUbsan(const std::string& line) {
  const std::size_t words = line.find(": runtime error: ");
  if (words == std::string::npos) return false;
  const std::string before = line.substr(0, words), place = before.substr(before.rfind(' ') + 1);
  const std::size_t numbers = place.find_last_not_of("0123456789:") + 1;
  return (numbers > 0 && place.substr(numbers).starts_with(':')) || place.ends_with("<unknown>") ||
         sim::MatchesPattern("+0x*)", place);
}

// A report may follow an unfinished line of the program.
std::optional<Component> SanitizerThatBegins(const std::string& line) {
  const auto has = [&](const char* words) { return absl::StrContains(line, words); };
  if (IsReportOfUbsan(line)) return Component::kUndefinedBehaviorSanitizer;
  if (has("memory layout")) return std::nullopt;
  if (line == kRaceOfGo || has("WARNING: ThreadSanitizer: ") || has("==ERROR: ThreadSanitizer: "))
    return Component::kThreadSanitizer;
  if (has("==ERROR: AddressSanitizer: ")) return Component::kAddressSanitizer;
  if (has("==ERROR: LeakSanitizer: ")) return Component::kLeakSanitizer;
  if (has("==WARNING: MemorySanitizer: ") || has("==ERROR: MemorySanitizer: ")) return Component::kMemorySanitizer;
  if (has("==ERROR: UndefinedBehaviorSanitizer: ")) return Component::kUndefinedBehaviorSanitizer;
  return std::nullopt;
}

}  // namespace

bool SanitizerReports::Read(const std::string& printed, Components& components) {
  constexpr std::size_t kMostLines = 7, kLongestLine = 200;
  if (is_complete_) return false;
  const std::string line = WithoutColours(printed);
  if (!has_begun()) {
    const std::optional<Component> sanitizer = SanitizerThatBegins(line);
    if (!sanitizer || !components.Has(*sanitizer)) return false;
    lines_.push_back(Excerpt(line, kLongestRemark));
    return is_complete_ = IsReportOfUbsan(line);
  }
  const std::string text = Excerpt(std::string(absl::StripAsciiWhitespace(line)), kLongestLine);
  const bool is_of_go = lines_.front() == kRaceOfGo, is_summary = line.starts_with("SUMMARY: ");
  const bool is_access = !text.starts_with("Location") && (sim::MatchesPattern(" at 0x* thread", line) ||
                                                           sim::MatchesPattern(" at 0x* goroutine", line));
  if (is_summary || ((is_access || frames_to_quote_ > 0) && lines_.size() < kMostLines)) {
    if (is_of_go && frames_to_quote_ == 2) functions_.insert(std::ranges::upper_bound(functions_, text), text);
    frames_to_quote_ = !is_access ? frames_to_quote_ - 1 : is_of_go ? 2 : 1;  // Go gives the file a line of its own
    lines_.push_back(text);
  }
  is_complete_ = is_summary || line.starts_with("==================");
  return is_complete_;
}

std::string SanitizerReports::Text() const { return "prints a sanitizer's report | " + absl::StrJoin(lines_, " | "); }

// A summary has the kind of the bug, its line and its function. UBSan's only line also has values.
std::string SanitizerReports::Signature() const {
  if (!functions_.empty()) return "data race of " + absl::StrJoin(functions_, " and ");
  if (IsReportOfUbsan(lines_.front()))
    return "undefined behaviour at " + lines_.front().substr(0, lines_.front().find(": "));
  return lines_.back().starts_with("SUMMARY: ") ? lines_.back() : sim::ShapeOf(lines_.front());
}

}  // namespace tools::programs
