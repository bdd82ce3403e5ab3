// Ledger: turns the calls of a workload's clients into a history.
//
// Times are the facts' sequence numbers, and true time is recorded too. A transaction is one operation. Any other call
// with steps is one operation for each step.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "invariants/consistency/history.h"
#include "invariants/consistency/model.h"
#include "protocols/core/facts/workload_facts.h"
#include "protocols/core/fingerprint.h"

namespace invariants::workloads {

inline constexpr std::int64_t kInitialBalance = 100;  // of each account of a bank

class Ledger {
 public:
  Ledger() : Ledger(consistency::ModelKind::kRegister) {}
  explicit Ledger(consistency::ModelKind model, core::Duration lease = {});

  void On(const facts::CallBegan& f, core::TrueTime now);
  // Returns the places of the call's operations in the history. There are none if the call is not open.
  std::vector<std::uint32_t> On(core::NodeId server, const facts::CallEnded& f, core::TrueTime now);

  [[nodiscard]] const consistency::History& history() const { return history_; }
  [[nodiscard]] const std::vector<core::RequestId>& requests() const { return requests_; }  // by operation
  [[nodiscard]] core::Fingerprint fingerprint() const { return heard_.Finished(); }

 private:
  struct Open {
    std::uint32_t first = 0;  // in the history
    core::ClientCall call{};
  };

  std::uint32_t KeyOf(std::uint64_t key);
  consistency::ValueId ListOf(const std::vector<std::int64_t>& numbers);
  consistency::ValueId ValueOf(const std::vector<std::int64_t>& numbers);
  void SetArguments(const core::ClientCall& call, consistency::Operation& operation);
  void SetResult(const core::ClientCall& call, const std::vector<std::int64_t>& values,
                 consistency::Operation& operation);
  void SetResults(const core::ClientResult& result, const consistency::Operation& transaction);

  consistency::ModelKind model_;
  consistency::History history_;
  std::vector<core::RequestId> requests_;
  std::map<std::uint64_t, std::uint32_t> keys_;
  std::map<core::RequestId, Open> open_;
  std::int64_t sequence_ = 0;
  core::Fingerprint heard_;  // of all facts
};

}  // namespace invariants::workloads
