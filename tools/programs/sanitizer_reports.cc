#include "tools/programs/sanitizer_reports.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "sim/pattern.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

constexpr const char* kRaceOfGo = "WARNING: DATA RACE";

// "a.cc:3:12: runtime error: …". Go's panics have the same words, but no line and column before them.
bool IsReportOfUbsan(const std::string& line) {
  const std::size_t words = line.find(": runtime error: ");
  if (words == std::string::npos) return false;
  const std::string place = line.substr(0, words);
  const std::string numbers = place.substr(place.find_last_not_of("0123456789:") + 1);
  const std::string name = place.substr(place.rfind(' ') + 1);  // it may follow an unfinished line
  return numbers.starts_with(':') && std::ranges::count(numbers, ':') == 2 &&
         name.find_first_of("./") != std::string::npos;
}

bool BeginsReport(const std::string& line) {
  return line == kRaceOfGo || line.starts_with("WARNING: ThreadSanitizer: ") ||
         (line.starts_with("==") && (sim::MatchesPattern("==ERROR: *Sanitizer: ", line) ||
                                     absl::StrContains(line, "==WARNING: MemorySanitizer: ")));
}

}  // namespace

bool SanitizerReports::Read(const std::string& line) {
  constexpr std::size_t kMostLines = 7, kLongestLine = 200;
  if (is_complete_) return false;
  if (!has_begun()) {
    is_complete_ = IsReportOfUbsan(line);
    if (is_complete_ || (BeginsReport(line) && !absl::StrContains(line, "memory layout")))
      lines_.push_back(Excerpt(line, kLongestRemark));
    return is_complete_;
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
