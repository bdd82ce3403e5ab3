#include "tools/findings/failure.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "invariants/traits.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/seed_file.h"
#include "sim/programs/report.h"
#include "sim/programs/wire_log.h"

namespace tools {
namespace failures {
namespace {

// "t: /src/t.cc:*: a == b" becomes "t:t.cc:*:a==b".
std::string WithoutFoldersAndSpaces(const std::string& text) {
  std::string rest;
  for (const absl::string_view word : absl::StrSplit(text, ' '))
    absl::StrAppend(&rest, word.substr(word.rfind('/') + 1));
  return rest;
}

bool NamesItsCheck(const Failure& failure) {
  return !failure.tests.empty() || !failure.assertion.empty() || !failure.Condition().empty();
}

bool FailsNamedCheck(const Failure& recorded, const Failure& now) {
  if (!recorded.tests.empty()) return std::ranges::count(now.tests, recorded.tests.front()) > 0;
  if (!recorded.assertion.empty()) return recorded.assertion == now.assertion;
  return !recorded.Condition().empty() && recorded.Condition() == now.Condition();
}

// A build without debug information names no function. Nor does a file of an earlier release.
bool HaveFunctions(const Failure& one, const Failure& other) {
  return !one.function.empty() && !other.function.empty();
}

bool HaveOneKey(Failure one, Failure other) {
  if (!HaveFunctions(one, other)) one.function = other.function = "";
  return one.Key() == other.Key();
}

}  // namespace
}  // namespace failures

// The signature of a bad address is only the last line that the program happened to log.
std::string Failure::Name() const {
  if (!function.empty() && tests.empty()) return invariant + ": in " + function;
  return signature.empty() ? invariant : invariant + ": " + signature;
}

// The words are those of glibc (assert/assert.c).
std::string Failure::Condition() const {
  constexpr std::string_view kBefore = "Assertion `";
  const std::size_t begin = signature.find(kBefore), end = signature.find("' failed", begin);
  if (end == std::string::npos) return "";
  std::string condition = signature.substr(0, end).substr(begin + kBefore.size());
  std::erase(condition, ' ');
  return condition;
}

// The name of a test may have slashes too.
std::string Failure::Key() const {
  return failures::NamesItsCheck(*this) && Condition().empty() ? Name() : failures::WithoutFoldersAndSpaces(Name());
}

bool Failure::IsWrongRead() const { return invariants::HasTraits(invariant, invariants::kOfReadValues); }

std::optional<Failure> FailureOf(const sim::Report& report) {
  if (!report.violation) return std::nullopt;
  const core::Details& details = report.violation->details;
  // As a seed file has these words.
  std::vector<std::string> tests(details.tests.size());
  std::ranges::transform(details.tests, tests.begin(),
                         [](const std::string& test) { return scenarios::Printable(test); });
  const auto& traces = sim::programs::ReportOf(report).traces;
  return Failure{report.violation->monitor,
                 scenarios::Printable(details.signature),
                 std::move(tests),
                 scenarios::Printable(details.assertion),
                 report.violation->kind,
                 !report.known_gap.empty(),
                 false,
                 scenarios::FaultingFunction(*report.violation),
                 traces && std::ranges::count(traces->signatures, details.signature) > 0};
}

bool IsRecorded(const Failure& recorded, const std::optional<Failure>& now) {
  if (!now || now->invariant != recorded.invariant) return false;
  return !failures::NamesItsCheck(recorded) || !failures::NamesItsCheck(*now) ||
         failures::FailsNamedCheck(recorded, *now);
}

bool RefutesFix(const Failure& recorded, const std::optional<Failure>& now) {
  if (now && recorded.tests.empty() && failures::HaveFunctions(recorded, *now))
    return recorded.function == now->function;
  return IsRecorded(recorded, now) || (now && !now->is_known_gap && recorded.IsWrongRead() && now->IsWrongRead());
}

bool FailsSameCheck(const Failure& original, const std::optional<Failure>& now) {
  return now && failures::HaveOneKey(original, *now) && now->kind == original.kind;
}

bool FailsAlike(const Failure& original, const std::optional<Failure>& now) {
  return now && now->is_known_gap == original.is_known_gap &&
         (failures::HaveOneKey(original, *now) || (original.IsWrongRead() && now->IsWrongRead()));
}

bool IsFoundAgain(const Failure& recorded, const std::optional<Failure>& now) {
  if (now && now->names_only_service && now->invariant == recorded.invariant && !now->is_known_gap) return true;
  // A file of 0.4.0 names a test without its suites.
  const auto has_longer_name = [&](const std::string& test) { return test.ends_with(" > " + recorded.tests.front()); };
  if (now && !recorded.tests.empty() && std::ranges::any_of(now->tests, has_longer_name)) return true;
  return FailsAlike(recorded, now) ||
         (now && (failures::FailsNamedCheck(recorded, *now) ||
                  (failures::HaveFunctions(recorded, *now) && recorded.function == now->function)));
}

}  // namespace tools
