#include "tools/findings/failure.h"

#include <algorithm>
#include <utility>

#include "invariants/traits.h"
#include "scenarios/format/text.h"

namespace tools {
namespace failures {
namespace {

bool NamesItsCheck(const Failure& failure) { return !failure.tests.empty() || !failure.assertion.empty(); }

bool FailsNamedCheck(const Failure& recorded, const Failure& now) {
  if (!recorded.tests.empty()) return std::ranges::count(now.tests, recorded.tests.front()) > 0;
  return !recorded.assertion.empty() && recorded.assertion == now.assertion;
}

}  // namespace
}  // namespace failures

bool Failure::IsWrongRead() const { return invariants::HasTraits(invariant, invariants::kOfReadValues); }

std::optional<Failure> FailureOf(const sim::Report& report) {
  if (!report.violation) return std::nullopt;
  const core::Details& details = report.violation->details;
  // As a seed file has these words.
  std::vector<std::string> tests(details.tests.size());
  std::ranges::transform(details.tests, tests.begin(),
                         [](const std::string& test) { return scenarios::Printable(test); });
  return Failure{report.violation->monitor, scenarios::Printable(details.signature),
                 std::move(tests),          scenarios::Printable(details.assertion),
                 report.violation->kind,    !report.known_gap.empty()};
}

bool IsRecorded(const Failure& recorded, const std::optional<Failure>& now) {
  if (!now || now->invariant != recorded.invariant) return false;
  return !failures::NamesItsCheck(recorded) || !failures::NamesItsCheck(*now) ||
         failures::FailsNamedCheck(recorded, *now);
}

bool RefutesFix(const Failure& recorded, const std::optional<Failure>& now) {
  return IsRecorded(recorded, now) || (now && !now->is_known_gap && recorded.IsWrongRead() && now->IsWrongRead());
}

bool FailsSameCheck(const Failure& original, const std::optional<Failure>& now) {
  return now && now->Name() == original.Name() && now->kind == original.kind;
}

bool FailsAlike(const Failure& original, const std::optional<Failure>& now) {
  return now && now->is_known_gap == original.is_known_gap &&
         (now->Name() == original.Name() || (original.IsWrongRead() && now->IsWrongRead()));
}

bool IsFoundAgain(const Failure& recorded, const std::optional<Failure>& now) {
  return FailsAlike(recorded, now) || (now && failures::FailsNamedCheck(recorded, *now));
}

}  // namespace tools
