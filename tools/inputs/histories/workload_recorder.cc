#include "tools/inputs/histories/workload_recorder.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"

namespace tools {

std::string_view WorkloadOf(std::span<const invariants::FactTag> facts) {
  const std::array<std::pair<invariants::FactTag, std::string_view>, 4> workloads{
      {{invariants::TagOf<facts::ResourceAccessed>(), "resource"},
       {invariants::TagOf<facts::BalancesRead>(), "bank"},
       {invariants::TagOf<facts::StepApplied>(), "saga"},
       {invariants::TagOf<facts::PartyPassed>(), "barrier"}}};
  for (const auto& [fact, name] : workloads) {
    if (std::ranges::find(facts, fact) != facts.end()) return name;
  }
  return "";
}

std::uint32_t WorkloadRecorder::KeyOf(const std::string& name) {
  const auto [place, is_new] = keys_.try_emplace(name, static_cast<std::uint32_t>(history_.keys.size()));
  if (is_new) history_.keys.push_back(name);
  return place->second;
}

void WorkloadRecorder::Call(const facts::UniqueId& id, Function function, const std::string& key,
                            consistency::ValueId argument, core::TrueTime now) {
  open_[id] = history_.operations.size();
  history_.operations.push_back({.process = core::Number(id.node),
                                 .function = function,
                                 .outcome = Outcome::kUnknown,
                                 .key = KeyOf(key),
                                 .argument = argument,
                                 .called = ++sequence_,
                                 .called_ns = now.time_since_epoch().count(),
                                 .line = static_cast<std::uint32_t>(history_.operations.size() + 1)});
}

consistency::Operation* WorkloadRecorder::Return(const facts::UniqueId& id, Outcome outcome, core::TrueTime now) {
  const auto open = open_.find(id);
  if (open == open_.end()) return nullptr;
  consistency::Operation& operation = history_.operations[open->second];
  open_.erase(open);
  operation.outcome = outcome;
  operation.returned = ++sequence_;
  operation.returned_ns = now.time_since_epoch().count();
  return &operation;
}

consistency::History WorkloadRecorder::Take() { return std::move(history_); }

// --- resource --------------------------------------------------------------------------

void WorkloadRecorder::On(core::NodeId, const facts::ResourceAccessed& f, core::TrueTime now) {
  Call(f.holder, Function::kAccess, absl::StrCat("lock", f.lock), history_.values.String(core::Text(f.holder)), now);
  Return(f.holder, Outcome::kOk, now);
}

void WorkloadRecorder::On(core::NodeId, const facts::AccessRefused& f, core::TrueTime now) {
  Call(f.holder, Function::kAccess, absl::StrCat("lock", f.lock), history_.values.String(core::Text(f.holder)), now);
  Return(f.holder, Outcome::kFailed, now);
}

// --- bank ------------------------------------------------------------------------------

void WorkloadRecorder::On(core::NodeId, const facts::TransferBegun& f, core::TrueTime now) {
  consistency::Values& values = history_.values;
  const std::array elements{values.Integer(f.from), values.Integer(f.to), values.Integer(f.amount)};
  Call(f.id, Function::kTransfer, "", values.List(elements), now);
}

void WorkloadRecorder::On(core::NodeId, const facts::AuditBegun& f, core::TrueTime now) {
  Call(f.id, Function::kRead, "", consistency::kNull, now);
}

void WorkloadRecorder::On(core::NodeId, const facts::BalancesRead& f, core::TrueTime now) {
  std::vector<consistency::ValueId> balances;
  balances.reserve(f.balances.size());
  for (const std::int64_t balance : f.balances) balances.push_back(history_.values.Integer(balance));
  if (consistency::Operation* read = Return(f.id, Outcome::kOk, now)) read->result = history_.values.List(balances);
}

// An audit returns with its balances.
void WorkloadRecorder::On(core::NodeId, const facts::CommitAnswered& f, core::TrueTime now) {
  const auto open = open_.find(f.id);
  if (open != open_.end() && history_.operations[open->second].function == Function::kTransfer)
    Return(f.id, Outcome::kOk, now);
}

void WorkloadRecorder::On(core::NodeId, const facts::TransactionAborted& f, core::TrueTime now) {
  if (is_bank_) Return(f.id, Outcome::kFailed, now);
}

// --- saga ------------------------------------------------------------------------------

void WorkloadRecorder::Effect(const facts::SagaId& saga, Function function, std::uint32_t value, bool recovered,
                              core::TrueTime now) {
  if (!effects_.emplace(saga, function, value).second && recovered) return;
  Call(saga, function, core::Text(saga), history_.values.Integer(value), now);
  Return(saga, Outcome::kOk, now);
}

void WorkloadRecorder::On(core::NodeId, const facts::OrchestratorRecovered& f, core::TrueTime) {
  for (const facts::SagaBegun& open : f.open) steps_[open.saga] = open.steps;
}

void WorkloadRecorder::On(core::NodeId, const facts::StepApplied& f, core::TrueTime now) {
  Effect(f.saga, Function::kStep, f.step, f.recovered, now);
}

void WorkloadRecorder::On(core::NodeId, const facts::StepCompensated& f, core::TrueTime now) {
  if (f.undone) Effect(f.saga, Function::kCompensate, f.step, f.recovered, now);
}

void WorkloadRecorder::On(core::NodeId, const facts::SagaEnded& f, core::TrueTime now) {
  Effect(f.saga, Function::kFinish, f.completed ? steps_[f.saga] : 0, false, now);
}

// --- barrier ---------------------------------------------------------------------------

// The generation is known once the party is counted.
void WorkloadRecorder::On(core::NodeId, const facts::PartyArrived& f, core::TrueTime now) {
  Call(f.session, Function::kAwait, "uncounted", history_.values.Integer(f.parties), now);
}

void WorkloadRecorder::On(core::NodeId, const facts::PartyCounted& f, core::TrueTime) {
  const auto open = open_.find(f.session);
  if (open != open_.end()) history_.operations[open->second].key = KeyOf(absl::StrCat("generation", f.generation));
}

void WorkloadRecorder::On(core::NodeId, const facts::PartyPassed& f, core::TrueTime now) {
  if (consistency::Operation* wait = Return(f.session, Outcome::kOk, now))
    wait->key = KeyOf(absl::StrCat("generation", f.generation));
}

void WorkloadRecorder::On(core::NodeId, const facts::PartyGaveUp& f, core::TrueTime now) {
  Return(f.session, Outcome::kFailed, now);
}

}  // namespace tools
