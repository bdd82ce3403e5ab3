#include "scenarios/format/calls.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "scenarios/format/printable.h"

namespace scenarios {
namespace {

absl::StatusOr<core::ClientCall::Function> ParseFunctionOfCall(const std::string& name) {
  const auto* const found = std::ranges::find(core::ClientCall::kNames, name);
  if (found == core::ClientCall::kNames.end())
    return absl::InvalidArgumentError("no operation \"" + Printable(name) + "\"");
  return static_cast<core::ClientCall::Function>(found - core::ClientCall::kNames.begin());
}

}  // namespace

std::string ModelOf(const faultline::scenarios::Workload& workload) {
  if (workload.maelstrom() == "kafka") return "stream";
  if (workload.maelstrom() == "txn-list-append" || workload.maelstrom() == "txn-rw-register")
    return workload.maelstrom();
  return workload.model() == "register" && workload.has_client() ? "" : workload.model();
}

absl::StatusOr<core::ClientCall> ParseCall(const faultline::scenarios::Call& stored) {
  using Function = core::ClientCall::Function;
  const absl::StatusOr<Function> function = ParseFunctionOfCall(stored.f());
  if (!function.ok()) return function.status();
  core::ClientCall call{*function, stored.key(), stored.amount(), stored.to()};
  if (*function != Function::kTransfer && (stored.amount() != 0 || stored.to() != 0))
    return absl::InvalidArgumentError("only a transfer has `amount` and `to`");
  if (call.has_steps() == stored.steps().empty() ||
      std::size(stored.steps()) > static_cast<int>(core::ClientCall::kMostSteps))
    return absl::InvalidArgumentError(
        call.has_steps() ? absl::StrCat("want 1 to ", core::ClientCall::kMostSteps, " steps") : "want no steps");
  for (const auto& step : stored.steps()) {
    const absl::StatusOr<Function> of_step = ParseFunctionOfCall(step.f());
    if (!of_step.ok()) return of_step.status();
    if ((*of_step == *function) == (*function == Function::kTxn))
      return absl::InvalidArgumentError(absl::StrCat("a ", stored.f(), " has no step ", step.f()));
    call.steps.push_back({*of_step, step.key()});
  }
  return call;
}

faultline::scenarios::Call StoredCall(const core::ClientCall& call) {
  faultline::scenarios::Call stored;
  stored.set_f(std::string(core::ClientCall::NameOf(call.function)));
  stored.set_key(static_cast<std::uint32_t>(call.key));
  stored.set_amount(static_cast<std::uint32_t>(call.value));
  stored.set_to(static_cast<std::uint32_t>(call.second));
  for (const core::ClientCall::Step& step : call.steps) {
    auto& added = *stored.add_steps();
    added.set_f(std::string(core::ClientCall::NameOf(step.function)));
    added.set_key(static_cast<std::uint32_t>(step.key));
  }
  return stored;
}

}  // namespace scenarios
