#include "tools/reports/text/junit.h"

#include <cstddef>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/xml.h"

namespace tools {
namespace {

// `end` separates the lines. Attributes need an entity, since XML parsers turn a bare line break there into a space.
std::string XmlLines(std::string_view text, const char* end) {
  std::vector<std::string> lines = absl::StrSplit(std::string(text), '\n');
  if (lines.size() > 1 && lines.back().empty()) lines.pop_back();
  for (std::string& line : lines) line = XmlEscaped(line);
  return absl::StrJoin(lines, end);
}

std::string XmlAttribute(std::string_view name, std::string_view value) {
  return " " + std::string(name) + "=\"" + XmlLines(value, "&#10;") + "\"";
}

std::string XmlSeconds(std::chrono::milliseconds took) {
  const std::string rest = std::to_string(took.count() % 1000 + 1000);
  return std::to_string(took.count() / 1000) + "." + rest.substr(1);
}

std::string XmlElement(const std::string& name, std::string_view message, std::string_view text) {
  return "    <" + name + XmlAttribute("message", message) + ">" + XmlLines(text, "\n") + "</" + name + ">\n";
}

std::string CaseText(const TestCase& test) {
  std::string text = "  <testcase" + XmlAttribute("classname", test.suite) + XmlAttribute("name", test.name) +
                     XmlAttribute("time", XmlSeconds(test.took)) + ">\n";
  if (!test.error.empty()) {
    text += XmlElement("error", test.error.substr(0, test.error.find('\n')), test.error);
  } else if (!test.failure.empty()) {
    text += XmlElement("failure", test.failure, test.details + (test.details.empty() ? "" : "\n") + test.failure);
  } else if (!test.skipped.empty()) {
    text += XmlElement("skipped", test.skipped, test.skipped);
  }
  if (!test.details.empty()) text += "    <system-out>" + XmlLines(test.details, "\n") + "</system-out>\n";
  return text + "  </testcase>\n";
}

}  // namespace

void AddUnsupported(const std::string& suite, const std::map<std::string, std::uint64_t>& runs,
                    std::vector<TestCase>& cases) {
  for (const auto& [reason, count] : runs)
    cases.push_back({suite, "unsupported", "", "unsupported in " + Count(count, "run") + ": " + reason, ""});
}

std::string JUnitText(const std::vector<TestCase>& cases, std::chrono::milliseconds took) {
  std::size_t errors = 0, failures = 0, skipped = 0;
  std::string text;
  for (const TestCase& test : cases) {
    text += CaseText(test);
    if (!test.error.empty()) {
      ++errors;
    } else if (!test.failure.empty()) {
      ++failures;
    } else if (!test.skipped.empty()) {
      ++skipped;
    }
  }
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"faultline\" tests=\"" +
         std::to_string(cases.size()) + "\" failures=\"" + std::to_string(failures) + "\" errors=\"" +
         std::to_string(errors) + "\" skipped=\"" + std::to_string(skipped) + "\" time=\"" + XmlSeconds(took) +
         "\">\n" + text + "</testsuite>\n";
}

}  // namespace tools
