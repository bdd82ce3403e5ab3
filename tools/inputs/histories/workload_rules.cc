#include "tools/inputs/histories/workload_rules.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "invariants/consistency/words.h"
#include "invariants/workloads/workload.h"

namespace tools {
namespace workload_rules {
namespace {

using consistency::Function;
using consistency::History;
using consistency::ModelKind;
using consistency::Operation;
using consistency::Outcome;
using consistency::Refused;
using consistency::ValueId;
using Kind = consistency::Values::Kind;

constexpr std::int64_t kLastAccount = 9999;
constexpr std::int64_t kLargestAmount = 1'000'000'000;  // so that no sum overflows

bool IsSuccessfulRead(const History& history, const Operation& operation) {
  const Function function = operation.function;
  const auto reads = [](const consistency::Step& step) { return step.function == Function::kRead; };
  if (operation.outcome != Outcome::kOk) return false;
  if (function == Function::kTransaction) return std::ranges::all_of(history.StepsOf(operation), reads);
  return function == Function::kRead || function == Function::kDequeue || function == Function::kPoll;
}

// The element or holder that no other operation may introduce.
std::optional<ValueId> UniqueValueOf(const Operation& operation, ModelKind model) {
  if (operation.function == Function::kEnqueue || (model == ModelKind::kSet && operation.function == Function::kAdd))
    return operation.argument;
  const bool holds = operation.function == Function::kAcquire && operation.outcome == Outcome::kOk;
  return holds && model == ModelKind::kMutex ? std::optional(operation.result) : std::nullopt;
}

// The value that the workload would have had. Null: this one fits.
const char* WantedValue(const History& history, const Operation& operation, ModelKind model) {
  const consistency::Values& values = history.values;
  const auto is_within = [&](ValueId value, std::int64_t least, std::int64_t most) {
    return values.kind(value) == Kind::kInteger && values.integer(value) >= least && values.integer(value) <= most;
  };
  if (model == ModelKind::kCounter && operation.function == Function::kAdd)
    return is_within(operation.argument, 1, 1) ? nullptr : "adds of 1";
  if (operation.function == Function::kTransfer) {
    const std::vector<ValueId>& parts = values.list(operation.argument);
    const bool fits = is_within(parts[0], 0, kLastAccount) && is_within(parts[1], 0, kLastAccount) &&
                      is_within(parts[2], 0, kLargestAmount) && history.keys.size() == 1;
    return fits ? nullptr : "one bank, with accounts from 0 to 9999 and amounts from 0 to 10^9";
  }
  if (operation.outcome != Outcome::kOk) return nullptr;
  const ValueId holder = operation.function == Function::kAcquire ? operation.result : operation.argument;
  if (model == ModelKind::kMutex && values.kind(holder) != Kind::kInteger) return "the holder, an integer";
  const auto is_null = [&](const consistency::Step& step) { return values.kind(step.value) == Kind::kNull; };
  const bool wants_lists = model == ModelKind::kTxnListAppend && operation.is_final;
  return wants_lists && std::ranges::any_of(history.StepsOf(operation), is_null) ? "[] for an empty list" : nullptr;
}

absl::Status ValidateOperation(const History& history, const Operation& operation, ModelKind model) {
  if (operation.function == Function::kRemove || operation.function == Function::kDrain)
    return Refused(operation.line, "f",
                   consistency::Words("the workload's rules have no ", NameOf(operation.function)));
  if (const char* wanted = WantedValue(history, operation, model))
    return Refused(operation.line, "value", std::string("the workload's rules need ") + wanted);
  if (operation.is_final && IsSuccessfulRead(history, operation) && operation.replica < 0)
    return Refused(operation.line, "replica", "missing; want the server of a final read");
  const bool is_timed =
      operation.called_ns >= 0 && (operation.outcome == Outcome::kUnknown || operation.returned_ns >= 0);
  if (history.lease_ns > 0 && !is_timed)
    return Refused(operation.line, operation.called_ns < 0 ? "start_ns" : "end_ns",
                   "missing; --lease needs true times");
  return absl::OkStatus();
}

}  // namespace
}  // namespace workload_rules

std::vector<std::string_view> ConsistenciesOfWorkload(std::string_view model) {
  const auto* const workload = invariants::workloads::FindWorkload(model);
  return workload != nullptr ? workload->consistencies : std::vector<std::string_view>();
}

std::vector<std::string_view> WorkloadsWith(std::string_view level) {
  std::vector<std::string_view> models;
  for (const auto& workload : invariants::workloads::Workloads()) {
    if (std::ranges::count(workload.consistencies, level) > 0) models.push_back(workload.name);
  }
  return models;
}

absl::Status ValidateForWorkload(const consistency::History& history, const consistency::Model& model) {
  std::map<consistency::ValueId, std::uint32_t> lines;
  for (const consistency::Operation& operation : history.operations) {
    if (absl::Status valid = workload_rules::ValidateOperation(history, operation, model.kind); !valid.ok())
      return valid;
    const std::optional<consistency::ValueId> value = workload_rules::UniqueValueOf(operation, model.kind);
    if (!value || lines.try_emplace(*value, operation.line).second) continue;
    return consistency::Refused(
        operation.line, "value",
        consistency::Words("line ", lines[*value],
                           " has it already; the workload's rules need each value once, over all keys"));
  }
  return absl::OkStatus();
}

consistency::Judgement JudgeByWorkload(const consistency::History& history, const consistency::Model& model,
                                       std::string_view level) {
  const auto& workload = *invariants::workloads::FindWorkload(model.name);
  consistency::Judgement judgement = workload.check(history, model, level);
  if (judgement.verdict == consistency::Verdict::kViolated || workload.find_loss == nullptr) return judgement;
  for (const consistency::Operation& read : history.operations) {
    if (!read.is_final || !workload_rules::IsSuccessfulRead(history, read)) continue;
    if (auto loss = workload.find_loss(history, read))
      return invariants::workloads::JudgementOf(history, std::move(loss));
  }
  return judgement;
}

consistency::Judgement DoubtLastReads(const consistency::History& history, const consistency::Model& model,
                                      consistency::Judgement judgement) {
  const auto find_loss = invariants::workloads::FindWorkload(model.name)->find_loss;
  if (judgement.verdict != consistency::Verdict::kHolds || find_loss == nullptr) return judgement;
  std::map<std::uint32_t, const consistency::Operation*> last;  // by key
  for (const consistency::Operation& read : history.operations) {
    if (workload_rules::IsSuccessfulRead(history, read)) last[read.key] = &read;
  }
  const auto lacking =
      std::ranges::find_if(last, [&](const auto& one) { return find_loss(history, *one.second).has_value(); });
  if (!last.empty() && lacking == last.end()) return judgement;
  judgement.verdict = consistency::Verdict::kInconclusive;
  judgement.reason =
      last.empty() ? "no read succeeded"
                   : consistency::Words(
                         "line ", lacking->second->line,
                         " is the last read of its key and lacks an acknowledged change, but is not marked final");
  return judgement;
}

}  // namespace tools
