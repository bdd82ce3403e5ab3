#include "tools/reports/text/assertion_report.h"

#include "absl/strings/str_cat.h"
#include "scenarios/format/printable.h"

namespace tools {
namespace {

constexpr std::string_view kSatisfied = "satisfied";

std::string_view StateOfAssertion(const std::string& kind, const sim::AssertionCount& count) {
  if (count.failed > 0 && kind != "sometimes") return "failed";
  if (count.held > 0 || kind.ends_with("unreachable")) return kSatisfied;
  return count.failed > 0 ? "never true" : "never reached";
}

}  // namespace

std::string AssertionLines(const sim::AssertionCounts& counts) {
  constexpr std::size_t kMostLines = 10;
  constexpr const char* kIndent = "              ";
  if (counts.empty()) return "";
  std::string lines;
  std::size_t open = 0;
  for (const auto& [assertion, count] : counts) {
    const std::string state(StateOfAssertion(assertion.first, count));
    if (state == kSatisfied || ++open > kMostLines) continue;
    absl::StrAppend(&lines, kIndent, state, ": ", scenarios::Printable(assertion.first + " \"" + assertion.second),
                    "\"\n");
  }
  if (open > kMostLines) absl::StrAppend(&lines, kIndent, open - kMostLines, " more with --format json\n");
  return absl::StrCat("  asserted    ", counts.size() - open, " of ", counts.size(), " satisfied\n", lines);
}

void AddAssertionCases(const sim::AssertionCounts& counts, bool are_required, std::vector<TestCase>& cases) {
  if (counts.empty() && are_required) cases.push_back({"assertions", "any", UnmetAssertion(counts), "", ""});
  for (const auto& [assertion, count] : counts) {
    TestCase& test = cases.emplace_back(TestCase{"assertions", assertion.first + ": " + assertion.second, "", "",
                                                 absl::StrCat("true ", count.held, ", false ", count.failed)});
    const std::string_view state = StateOfAssertion(assertion.first, count);
    if (state != kSatisfied) (state == "failed" || are_required ? test.failure : test.skipped) = state;
  }
}

std::string UnmetAssertion(const sim::AssertionCounts& counts) {
  for (const auto& [assertion, count] : counts) {
    const std::string state(StateOfAssertion(assertion.first, count));
    if (state.starts_with("never")) return absl::StrCat(assertion.first, " \"", assertion.second, "\" was ", state);
  }
  return counts.empty() ? "no program asserted anything" : "";
}

void WriteAssertions(const sim::AssertionCounts& counts, FieldWriter& out) {
  if (counts.empty()) return;
  out.Key("assertions");
  out.BeginArray();
  for (const auto& [assertion, count] : counts) {
    out.BeginObject();
    out.Text("kind", assertion.first);
    out.Text("name", assertion.second);
    out.Text("state", StateOfAssertion(assertion.first, count));
    out.Whole("true", count.held);
    out.Whole("false", count.failed);
    out.Whole("runs_true", count.runs);
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace tools
