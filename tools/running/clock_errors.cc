#include "tools/running/clock_errors.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/faults/fault.h"
#include "sim/programs/plan.h"

namespace tools::internal {
namespace clock_errors {
namespace {

using core::Duration;

// Errors of up to a day are left out. A thousand of them fit between the limit and 1970.
constexpr Duration kSmallError = std::chrono::hours(24);
constexpr Duration kRoomForSmallErrors = 1000 * kSmallError;

struct Error {
  std::string field;
  Duration size{}, begin{}, end{};
};

// Only the parameters that move a clock may be longer than a day. 0: the error is small.
Duration ErrorOf(const std::string& kind, const std::vector<core::Parameter>& params) {
  Duration most{};
  for (const core::Parameter& parameter : params)
    most = std::max(most, core::ParseBetween(parameter.value).value_or(core::Between{}).max);
  return sim::TraitsOf(kind).moves_clocks && most > kSmallError && most <= sim::kMostClockError ? most : Duration{};
}

std::vector<Error> ErrorsOf(const std::vector<sim::FaultWindow>& windows) {
  std::vector<Error> errors;
  for (std::size_t place = 0; place < windows.size(); ++place) {
    const sim::FaultWindow& window = windows[place];
    if (const Duration size = ErrorOf(window.kind, window.params); size > Duration{})
      errors.push_back({absl::StrCat("windows[", place, "]"), size, window.begin, window.end});
  }
  return errors;
}

std::vector<Error> ErrorsOf(const std::vector<sim::FaultPlan>& faults) {
  std::vector<Error> errors;
  for (std::size_t place = 0; place < faults.size(); ++place) {
    const sim::FaultPlan& fault = faults[place];
    const Duration size = ErrorOf(fault.kind, fault.params);
    if (size == Duration{}) continue;
    errors.push_back({absl::StrCat("faults[", place, "]"), size, fault.at.value_or(Duration{}),
                      fault.at ? *fault.at + fault.lasts.Longest() : Duration::max()});
    // A window that has waited long for its trigger may still be open when the next one begins.
    if (fault.when && fault.every) errors.push_back(errors.back());
  }
  return errors;
}

}  // namespace
}  // namespace clock_errors

std::optional<ClockErrorExcess> ExcessOfClockErrors(const sim::Plan& plan) {
  using clock_errors::Error;
  core::Duration most = sim::kMostClockError;
  if (plan.programs) most = std::min<core::Duration>(most, plan.programs->date - clock_errors::kRoomForSmallErrors);
  core::Duration sum = plan.clock.max_offset > clock_errors::kSmallError ? plan.clock.max_offset : core::Duration{};
  if (sum > most) return ClockErrorExcess{"cluster.clock.offset", sum, most};
  std::vector<Error> errors =
      plan.windows ? clock_errors::ErrorsOf(*plan.windows) : clock_errors::ErrorsOf(plan.faults);
  std::ranges::stable_sort(errors, {}, &Error::begin);
  std::multimap<core::Duration, core::Duration> open;  // the sizes of errors, by their end
  for (const Error& error : errors) {
    for (; !open.empty() && open.begin()->first <= error.begin; open.erase(open.begin())) sum -= open.begin()->second;
    open.emplace(error.end, error.size);
    sum += error.size;
    if (sum > most) return ClockErrorExcess{error.field, sum, most};
  }
  return std::nullopt;
}

}  // namespace tools::internal
