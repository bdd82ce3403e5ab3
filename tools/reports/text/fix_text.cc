#include "tools/reports/text/fix_text.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "tools/support/number_text.h"

namespace tools {
namespace fix_text {
namespace {

// Rounded up, to a tenth or to a hundredth of a percent.
std::string Percent(std::uint64_t share) {
  constexpr std::uint64_t kOfAPercent = kAllRuns / 100;
  const std::uint64_t parts = share < kOfAPercent ? 100 : 10;
  const std::uint64_t number = (share * parts + kOfAPercent - 1) / kOfAPercent;
  const std::string fraction = number % parts == 0 ? "" : "." + std::to_string(parts + number % parts).substr(1);
  return absl::StrCat(number / parts, fraction, " %");
}

std::string Where(const FixCheck::Sighting& found, const scenarios::LoadedSeed& seed) {
  std::string text = absl::StrCat("seed ", found.seed, " instead of ", seed.seed);
  if (found.delay > core::Duration{})
    return text + ", with the faults, the requests and the end of the fault phase " +
           core::FormatDuration(found.delay) + " later";
  if (!found.extended_storm) return text;
  absl::StrAppend(&text, ", with run.duration ", core::FormatDuration(*found.extended_storm), ", run.settle auto");
  return seed.scenario.plan.workload.sent ? text + " and no `requests` block" : text;
}

std::string OldRate(const Rate& rate) {
  if (rate.runs() == 0) return "the file has no measured rate, so " + Percent(kAssumedShare) + " is assumed";
  return absl::StrCat("the recorded rate is ", Grouped(rate.violated()), " in ", Grouped(rate.runs()));
}

// With a margin, and with one significant digit.
std::uint64_t EnoughEvents(const FixCheck& check) {
  const std::uint64_t events = check.spent / std::max<std::uint64_t>(check.held, 1) * check.needed * 3 / 2;
  std::uint64_t unit = 1;
  while (events / unit >= 10) unit *= 10;
  return (events / unit + 1) * unit;
}

}  // namespace
}  // namespace fix_text

Clauses FixText(const FixCheck& check, const scenarios::LoadedSeed& seed) {
  std::string text;
  switch (check.result) {
    case FixCheck::Result::kRecurs:
      return {fix_text::Where(*check.violation, seed)};
    case FixCheck::Result::kOtherViolations:
      text = "the recorded violation is gone, but the same bug may have another name now";
      break;
    case FixCheck::Result::kUnfinished:
      text = absl::StrCat("the run with seed ", seed.seed + check.seeds, " may hide the violation: ", check.doubt);
      break;
    case FixCheck::Result::kFixed:
      text = absl::StrCat(Grouped(check.held), " runs of this file with other seeds hold, which rules out rates of ",
                          fix_text::Percent(ShareRuledOutBy(check.held)), " or more with 99 % confidence (",
                          fix_text::OldRate(seed.rate), ")");
      break;
    case FixCheck::Result::kOutOfBudget:
      text = absl::StrCat("the budget ended after ", Grouped(check.held), " of the ", Grouped(check.needed),
                          " runs that must hold (", fix_text::OldRate(seed.rate), ")");
      break;
    case FixCheck::Result::kUntested:
      text = absl::StrCat(Grouped(check.seeds - check.held), " of ", Grouped(check.seeds),
                          " runs with other seeds tested nothing: ", check.doubt);
      break;
  }
  Clauses clauses{text};
  if (check.result == FixCheck::Result::kOutOfBudget) {
    clauses.push_back(absl::StrCat("raise it with --max-events ", fix_text::EnoughEvents(check)));
    if (2 * check.held < check.seeds)
      clauses.push_back("that may not help, since most runs tested nothing: " + check.doubt);
  }
  if (check.untriggered > 0)
    clauses.push_back("a fault's trigger never fired in " + Grouped(check.untriggered) + " of the runs");
  if (check.violation) {
    clauses.push_back(absl::StrCat("another failure shows in ", Grouped(check.violated), " of ", Grouped(check.seeds),
                                   " runs, first ", FailureText(check.violation->failure), " with ",
                                   fix_text::Where(*check.violation, seed)));
  }
  return clauses;
}

Clauses SearchText(const SearchCheck& check) {
  constexpr const char* kLimit = ", so only this file's own faults and load were tested";
  Clauses clauses;
  switch (check.result) {
    case SearchCheck::Result::kAbsent:
      return {absl::StrCat("the file does not keep the search that found it", kLimit)};
    case SearchCheck::Result::kEdited:
      return {absl::StrCat("the file's scenario was edited and that of its search was not", kLimit),
              "--set changes both"};
    case SearchCheck::Result::kUnusable:
      return {absl::StrCat("the search that found it cannot run", kLimit, ": ", check.error)};
    case SearchCheck::Result::kFoundAgain:
      return {absl::StrCat("this file no longer fails, but its search fails again with seed ", check.seed)};
    case SearchCheck::Result::kOutOfBudget:
      clauses = {absl::StrCat("the budget ended the search that found it after ", Grouped(check.runs), " of ",
                              Grouped(check.needed), " runs, without this failure"),
                 "--max-events lets it go further"};
      break;
    case SearchCheck::Result::kClean:
      clauses = {absl::StrCat("the search that found it was repeated with ", Grouped(check.runs),
                              " runs, and none had this failure")};
      break;
  }
  if (check.others > 0) {
    clauses.push_back(absl::StrCat(
        Grouped(check.others), " of those runs ended at another failure, first ",
        FailureText(*check.failure) == check.failure->invariant ? check.failure->Name() : FailureText(*check.failure),
        " with seed ", check.seed));
  }
  if (check.errors > 0) clauses.push_back(Grouped(check.errors) + " of those runs tested nothing: " + check.error);
  return clauses;
}

std::string FailureText(const Failure& failure) {
  if (!failure.tests.empty()) return absl::StrCat(failure.invariant, " (the test ", failure.tests.front(), ")");
  if (!failure.assertion.empty()) return absl::StrCat(failure.invariant, " (\"", failure.assertion, "\")");
  if (!failure.Condition().empty()) return absl::StrCat(failure.invariant, " (assert ", failure.Condition(), ")");
  if (!failure.function.empty()) return absl::StrCat(failure.invariant, " (in ", failure.function, ")");
  return failure.invariant;
}

}  // namespace tools
