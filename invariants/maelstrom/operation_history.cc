#include "invariants/maelstrom/operation_history.h"

#include <string>
#include <vector>

namespace invariants {
namespace {

consistency::Function FunctionInHistory(facts::OperationCalled::Function function) {
  using Function = facts::OperationCalled::Function;
  if (function == Function::kWrite) return consistency::Function::kWrite;
  if (function == Function::kCas) return consistency::Function::kCas;
  return function == Function::kAdd ? consistency::Function::kAdd : consistency::Function::kRead;
}

consistency::Outcome OutcomeInHistory(facts::OperationEnded::Outcome outcome) {
  using Outcome = facts::OperationEnded::Outcome;
  if (outcome == Outcome::kOk) return consistency::Outcome::kOk;
  return outcome == Outcome::kMismatch ? consistency::Outcome::kFailed : consistency::Outcome::kRefused;
}

}  // namespace

void OperationHistory::On(const facts::OperationCalled& f, core::TrueTime now) {
  core::Absorb(heard_, f);
  const auto [key, is_new] = keys_.try_emplace(f.key, static_cast<std::uint32_t>(keys_.size()));
  if (is_new) history_.keys.push_back("k" + std::to_string(f.key));
  consistency::Operation operation{.process = core::Number(f.request.client),
                                   .function = FunctionInHistory(f.function),
                                   .outcome = consistency::Outcome::kUnknown,
                                   .key = key->second,
                                   .called = ++sequence_,
                                   .called_ns = now.time_since_epoch().count(),
                                   .line = static_cast<std::uint32_t>(history_.operations.size() + 1)};
  if (operation.function != consistency::Function::kRead) operation.argument = history_.values.Integer(f.value);
  if (operation.function == consistency::Function::kCas) operation.expected = history_.values.Integer(f.expected);
  open_[f.request] = history_.operations.size();
  history_.operations.push_back(operation);
}

void OperationHistory::On(core::NodeId node, const facts::OperationEnded& f, core::TrueTime now) {
  core::Absorb(heard_, f);
  consistency::Operation& operation = history_.operations[open_.at(f.request)];
  open_.erase(f.request);
  operation.outcome = OutcomeInHistory(f.outcome);
  operation.returned = ++sequence_;
  operation.returned_ns = now.time_since_epoch().count();
  operation.replica = static_cast<std::int32_t>(core::Number(node));
  if (operation.function != consistency::Function::kRead || operation.outcome != consistency::Outcome::kOk) return;
  std::vector<consistency::ValueId> values;
  values.reserve(f.values.size());
  for (const std::int64_t value : f.values) values.push_back(history_.values.Integer(value));
  if (model_ == consistency::ModelKind::kSet) {
    operation.result = history_.values.List(values);
  } else if (!values.empty()) {
    operation.result = values.front();
  }
}

}  // namespace invariants
