#include "tools/programs/runners/junit_file.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <pugixml.hpp>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sim/programs/capture.h"
#include "tools/programs/console.h"
#include "tools/programs/runners/test_roll.h"

namespace tools::programs {
namespace junit_file {
namespace {

constexpr std::uint64_t kLargestFile = 64 << 20;
constexpr std::size_t kDeepest = 100;

std::string TextOf(pugi::xml_node element, const char* attribute) {
  return Excerpt(absl::StrReplaceAll(element.attribute(attribute).value(), {{"\n", " "}}), kLongestRemark);
}

bool IsSuite(std::string_view name) { return name == "testsuites" || name == "testsuite"; }

// CTest repeats the name as the class, and Node.js gives every test the class "test".
JUnitCase CaseOf(pugi::xml_node element, const std::string& suites) {
  const std::string name = TextOf(element, "name"), group = TextOf(element, "classname");
  const std::string status = TextOf(element, "status");
  return {.name = group.empty() || group == name || group == "test" ? name : group + "." + name,
          .is_skipped = status == "disabled" || status == "notrun",
          .suites = Excerpt(suites, kLongestRemark),
          .has_class = !group.empty() && group != "test"};
}

void ReadResults(pugi::xml_node element, JUnitCase& one) {
  bool may_fail = false;
  for (const pugi::xml_node result : element) {
    const std::string_view name = result.name();
    const bool is_flaky = name == "flakyFailure" || name == "flakyError";
    if (name == "skipped") {
      one.is_skipped = true;
      may_fail = TextOf(result, "type") == "todo";
    } else if (is_flaky || name == "failure" || name == "error") {
      if (!one.has_failed && !one.was_retried) one.message = TextOf(result, "message");
      (is_flaky ? one.was_retried : one.has_failed) = true;
    }
    // Node.js lets a test that is marked "todo" fail, and gives it both children. For others, the failure counts.
    if (one.has_failed && one.is_skipped) (may_fail ? one.has_failed : one.is_skipped) = false;
  }
}

// `suites` has the names of those around the element. False: it is nested too deeply.
bool ReadCases(pugi::xml_node element, std::string suites, std::size_t depth, std::vector<JUnitCase>& cases) {
  const std::string_view name = element.name();
  if (name == "testcase") ReadResults(element, cases.emplace_back(CaseOf(element, suites)));
  if (const std::string own = name == "testsuite" ? TextOf(element, "name") : ""; !own.empty()) suites += own + " > ";
  for (const pugi::xml_node child : element) {
    if (depth == kDeepest || !ReadCases(child, suites, depth + 1, cases)) return false;
  }
  return true;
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
  pugi::xml_document tree;
  std::vector<JUnitCase> cases;
  if (!tree.load_buffer(xml.data(), xml.size()) || !junit_file::IsSuite(tree.document_element().name()) ||
      !junit_file::ReadCases(tree.document_element(), "", 0, cases))
    return std::nullopt;
  return cases;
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
