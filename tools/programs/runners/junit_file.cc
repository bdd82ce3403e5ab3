// A runner's file need not be well-formed: Node.js 20 leaves a NUL in a name. pugixml 1.13 stops there, or at a bare
// "<", and a later failure would pass unseen. So this file looks only for the tags that it knows.
#include "tools/programs/runners/junit_file.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/programs/capture.h"
#include "tools/programs/console.h"
#include "tools/programs/runners/test_roll.h"

namespace tools::programs {
namespace junit_file {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";
constexpr std::uint64_t kLargestFile = 64 << 20;

// A tag of XML 1.0, §3.1. The name of an end tag begins with a slash.
struct Tag {
  std::string_view name{};
  std::map<std::string_view, std::string_view> attributes{};
  bool is_empty = false;  // <a/>

  [[nodiscard]] std::string Text(std::string_view attribute) const {
    const auto found = attributes.find(attribute);
    if (found == attributes.end()) return "";
    return Excerpt(absl::StrReplaceAll(std::string(found->second), {{"&lt;", "<"},
                                                                    {"&gt;", ">"},
                                                                    {"&quot;", "\""},
                                                                    {"&apos;", "'"},
                                                                    {"&amp;", "&"},
                                                                    {"&#10;", " "},
                                                                    {"\n", " "}}),
                   kLongestRemark);
  }
};

std::string_view TakeBefore(std::size_t end, std::string_view& text) {
  const std::string_view taken = text.substr(0, end);
  text.remove_prefix(taken.size());
  return taken;
}

void SkipPast(std::string_view mark, std::string_view& text) {
  TakeBefore(text.find(mark), text);
  TakeBefore(mark.size(), text);
}

// The text follows the tag's "<". Nothing: the tag is malformed.
std::optional<Tag> TakeTag(std::string_view& text) {
  Tag tag{TakeBefore(text.find_first_of(" \t\r\n/>", 1), text)};
  while (true) {
    TakeBefore(text.find_first_not_of(kBlanks), text);
    tag.is_empty = text.starts_with("/>");
    if (tag.is_empty || text.starts_with('>')) return tag;
    const std::string_view name = TakeBefore(text.find_first_of(" \t\r\n="), text);
    TakeBefore(text.find_first_not_of(" \t\r\n="), text);
    const std::string_view quote = TakeBefore(1, text);
    if (quote != "\"" && quote != "'") return std::nullopt;
    tag.attributes[name] = TakeBefore(text.find(quote), text);
    TakeBefore(1, text);
  }
}

// Skips text, comments, sections of character data and declarations.
std::optional<Tag> TakeNextTag(std::string_view& text) {
  for (SkipPast("<", text); text.starts_with('!') || text.starts_with('?'); SkipPast("<", text))
    SkipPast(text.starts_with("!--") ? "-->" : text.starts_with("![CDATA[") ? "]]>" : ">", text);
  return TakeTag(text);
}

// CTest repeats the name as the class, and Node.js gives every test the class "test".
JUnitCase CaseOf(const Tag& tag, const std::vector<std::string>& suites) {
  const std::string name = tag.Text("name"), group = tag.Text("classname"), status = tag.Text("status");
  return {.name = group.empty() || group == name || group == "test" ? name : group + "." + name,
          .is_skipped = status == "disabled" || status == "notrun",
          .suites = Excerpt(absl::StrJoin(suites, ""), kLongestRemark),
          .has_class = !group.empty() && group != "test"};
}

// `tag` lies within the case.
void ReadResult(const Tag& tag, JUnitCase& one, bool& may_fail) {
  const bool is_flaky = tag.name == "flakyFailure" || tag.name == "flakyError";
  if (tag.name == "skipped") {
    one.is_skipped = true;
    may_fail = tag.Text("type") == "todo";
  } else if (is_flaky || tag.name == "failure" || tag.name == "error") {
    if (!one.has_failed && !one.was_retried) one.message = tag.Text("message");
    (is_flaky ? one.was_retried : one.has_failed) = true;
  }
  // Node.js lets a test that is marked "todo" fail, and gives it both children. For others, the failure counts.
  if (one.has_failed && one.is_skipped) (may_fail ? one.has_failed : one.is_skipped) = false;
}

class Finder final : public sim::programs::DiskVisitor {
 public:
  explicit Finder(const std::vector<std::string>& command) : command_(command) {}

  bool Visit(const sim::programs::DiskEntry& entry) override {
    EndFile();
    name_ = entry.path.substr(entry.path.rfind('/') + 1);
    return entry.size <= kLargestFile && (name_.ends_with(".xml") || IsNamed());
  }
  void VisitData(std::uint64_t /*offset*/, std::string_view bytes) override { text_ += bytes; }

  std::optional<JUnitResults> Take() && {
    EndFile();
    return std::move(results_);
  }

 private:
  // "--output-junit a.xml", "--junitxml=out/a.xml", or either within a script.
  [[nodiscard]] bool IsNamed() const {
    return std::ranges::any_of(command_, [this](const std::string& word) {
      const std::string spaced =
          " " + absl::StrReplaceAll(word, {{"=", " "}, {"/", " "}, {":", " "}, {";", " "}, {">", " "}}) + " ";
      return spaced.find(" " + name_ + " ") != std::string::npos;
    });
  }

  void EndFile() {
    std::optional<std::vector<JUnitCase>> cases = ReadJUnit(std::exchange(text_, {}));
    if (!cases) return;
    const bool is_named = IsNamed();
    if (!results_ || (is_named && !results_->is_named)) results_ = JUnitResults{.is_named = is_named};
    if (is_named != results_->is_named) return;
    for (JUnitCase& one : *cases) {
      if (one.has_failed || one.was_retried || results_->cases.size() < TestRoll::kMostTests)
        results_->cases.push_back(std::move(one));
    }
  }

  const std::vector<std::string>& command_;
  std::string name_, text_;  // of the current file
  std::optional<JUnitResults> results_;
};

}  // namespace
}  // namespace junit_file

std::optional<std::vector<JUnitCase>> ReadJUnit(std::string_view xml) {
  constexpr std::size_t kMostSuites = 100;
  std::vector<JUnitCase> cases;
  std::vector<std::string> suites;  // that are open
  bool is_in_case = false, may_fail = false;
  bool has_report = false;  // a whole one; a script may have appended others
  while (const std::optional<junit_file::Tag> tag = junit_file::TakeNextTag(xml)) {
    const std::string_view name = tag->name;
    if (name == "testsuites" || name == "testsuite") {
      const std::string own = name == "testsuite" ? tag->Text("name") : "";
      if (!tag->is_empty) suites.push_back(own.empty() ? "" : own + " > ");
      if (suites.size() > kMostSuites) return std::nullopt;
    } else if (suites.empty()) {
      break;
    } else if (name == "/testsuites" || name == "/testsuite") {
      suites.pop_back();
    } else if (name == "testcase" || name == "/testcase") {
      if (name == "testcase") cases.push_back(junit_file::CaseOf(*tag, suites));
      is_in_case = name == "testcase" && !tag->is_empty;
      may_fail = false;
    } else if (is_in_case) {
      junit_file::ReadResult(*tag, cases.back(), may_fail);
    }
    has_report = has_report || suites.empty();
  }
  return has_report ? std::optional(std::move(cases)) : std::nullopt;
}

void CompleteNames(std::vector<JUnitCase>& cases) {
  std::map<std::string, std::set<std::string>> suites_of_name;
  for (const JUnitCase& one : cases) suites_of_name[one.name].insert(one.suites);
  std::map<std::string, std::pair<JUnitCase*, std::size_t>> seen;  // the first case of each name, and their number
  for (JUnitCase& one : cases) {
    if (!one.has_class || suites_of_name[one.name].size() > 1) one.name.insert(0, one.suites);
    auto& [first, count] = seen.try_emplace(one.name, &one, 0).first->second;
    if (++count == 1) continue;
    one.name += " (" + std::to_string(count) + ")";
    if (first->has_failed && !one.has_failed && !one.is_skipped) first->was_retried = true;
  }
}

std::optional<JUnitResults> FindJUnitResults(const sim::programs::Machine& machine,
                                             const sim::programs::MachinePlan& plan) {
  if (plan.kernel.quirks.ignores_junit_files) return std::nullopt;
  junit_file::Finder finder(plan.command);
  machine.VisitWrittenFiles(finder);
  std::optional<JUnitResults> results = std::move(finder).Take();
  if (results && !plan.kernel.quirks.short_test_names) CompleteNames(results->cases);
  return results;
}

}  // namespace tools::programs
