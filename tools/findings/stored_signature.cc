#include "tools/findings/stored_signature.h"

#include <algorithm>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/engine/node_crash.h"
#include "sim/faults/pattern.h"
#include "tools/findings/log_lines.h"

namespace tools {
namespace {

// `text` follows the node's name.
std::string SignatureOfStoredCrash(const std::string& text) {
  const bool of_contract = text.ends_with(sim::kSignatureOfContract);
  const std::size_t place = text.rfind(of_contract ? sim::kSignatureOfContract : sim::kSignatureInHandler);
  if (place == std::string::npos) return "";
  if (text.starts_with("fails ") || text.starts_with("has undefined ")) return text;
  return sim::ShapeOf(text.substr(0, place)) + text.substr(place);
}

std::string SignatureOfStoredLog(const std::string& quoted) {
  constexpr std::string_view kGap = " | ... | ";
  const std::size_t gap = quoted.find(kGap);
  programs::LogExcerpt log;
  if (gap != std::string::npos) log.headline = quoted.substr(0, gap);
  log.lines = absl::StrSplit(gap == std::string::npos ? quoted : quoted.substr(gap + kGap.size()), " | ");
  return sim::ShapeOf(log.FatalLine());
}

}  // namespace

std::string StoredSignatureOf(const faultline::scenarios::Expected& expected) {
  constexpr std::string_view kBeforeLog = "; its log ends with | ";
  if (!expected.signature().empty()) return expected.signature();
  const std::string text = expected.explanation().substr(expected.explanation().find(' ') + 1);
  if (expected.monitor() == "assertions") return text.substr(0, text.find("; details: "));
  if (expected.monitor() == sim::kNoCrash) {
    if (std::string crash = SignatureOfStoredCrash(text); !crash.empty()) return crash;
  }
  const std::size_t log = text.find(kBeforeLog);
  return log == std::string::npos ? "" : SignatureOfStoredLog(text.substr(log + kBeforeLog.size()));
}

Failure RecordedFailureOf(const faultline::scenarios::Expected& expected) {
  Failure failure{expected.monitor(),
                  StoredSignatureOf(expected),
                  {expected.failed_tests().begin(), expected.failed_tests().end()},
                  expected.assertion()};
  failure.function = expected.function();
  failure.is_unreachable = failure.signature.starts_with("reaches the unreachable");
  if (failure.invariant != "assertions" || !failure.tests.empty() || !failure.assertion.empty()) return failure;
  absl::string_view rest = failure.signature;
  if (absl::ConsumePrefix(&rest, "fails its assertion \"") ||
      absl::ConsumePrefix(&rest, "reaches the unreachable \"")) {
    failure.assertion = std::string(rest.substr(0, std::min(rest.rfind("\" in "), rest.rfind('"'))));
  } else if (absl::ConsumePrefix(&rest, "fails ") && !absl::StartsWith(rest, "the test: ") &&
             !absl::StartsWith(rest, "its test: ")) {
    failure.tests.emplace_back(rest);
  }
  return failure;
}

Failure RecordedFailureOf(const scenarios::Expected& expected) {
  faultline::scenarios::Expected stored;
  stored.set_monitor(expected.monitor);
  stored.set_explanation(expected.explanation);
  stored.set_signature(expected.signature);
  stored.mutable_failed_tests()->Add(expected.failed_tests.begin(), expected.failed_tests.end());
  stored.set_assertion(expected.assertion);
  stored.set_function(expected.function);
  return RecordedFailureOf(stored);
}

}  // namespace tools
