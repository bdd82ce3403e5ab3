// Workload recorder: turns the facts of locks, transfers, sagas and barriers into a history for `faultline check`.
//
// Operations are observed where they happen: at the resource, the coordinator, the service or the party. The process of
// an operation is the requesting node. Times are the facts' sequence numbers; true time is recorded too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "invariants/consistency/history.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/coordination_facts.h"

namespace tools {

// The history model for nodes that announce these facts; empty: they run no coordination workload.
std::string_view WorkloadOf(std::span<const invariants::FactTag> facts);

class WorkloadRecorder {
 public:
  explicit WorkloadRecorder(std::string_view workload) : is_bank_(workload == "bank") {}

  void On(core::NodeId, const facts::ResourceAccessed& f, core::TrueTime now);
  void On(core::NodeId, const facts::AccessRefused& f, core::TrueTime now);

  void On(core::NodeId, const facts::TransferBegun& f, core::TrueTime now);
  void On(core::NodeId, const facts::AuditBegun& f, core::TrueTime now);
  void On(core::NodeId, const facts::BalancesRead& f, core::TrueTime now);
  void On(core::NodeId, const facts::CommitAnswered& f, core::TrueTime now);
  void On(core::NodeId, const facts::TransactionAborted& f, core::TrueTime now);

  void On(core::NodeId, const facts::SagaBegun& f, core::TrueTime) { steps_[f.saga] = f.steps; }
  void On(core::NodeId, const facts::OrchestratorRecovered& f, core::TrueTime);
  void On(core::NodeId, const facts::StepApplied& f, core::TrueTime now);
  void On(core::NodeId, const facts::StepCompensated& f, core::TrueTime now);
  void On(core::NodeId, const facts::SagaEnded& f, core::TrueTime now);

  void On(core::NodeId, const facts::PartyArrived& f, core::TrueTime now);
  void On(core::NodeId, const facts::PartyCounted& f, core::TrueTime);
  void On(core::NodeId, const facts::PartyPassed& f, core::TrueTime now);
  void On(core::NodeId, const facts::PartyGaveUp& f, core::TrueTime now);

  consistency::History Take();

 private:
  using Function = consistency::Function;
  using Outcome = consistency::Outcome;

  std::uint32_t KeyOf(const std::string& name);
  void Call(const facts::UniqueId& id, Function function, const std::string& key, consistency::ValueId argument,
            core::TrueTime now);
  // Null: no such operation is open.
  consistency::Operation* Return(const facts::UniqueId& id, Outcome outcome, core::TrueTime now);
  void Effect(const facts::SagaId& saga, Function function, std::uint32_t value, bool recovered, core::TrueTime now);

  bool is_bank_;
  consistency::History history_;
  std::int64_t sequence_ = 0;
  std::map<std::string, std::uint32_t> keys_;
  std::map<facts::UniqueId, std::size_t> open_;  // indices of pending operations
  std::map<facts::SagaId, std::uint32_t> steps_;
  std::set<std::tuple<facts::SagaId, Function, std::uint32_t>> effects_;
};

}  // namespace tools
