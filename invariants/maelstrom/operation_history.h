// Operation history: turns the operations of a Maelstrom workload into a history of the model `cas-register`, `set` or
// `counter`. Times are the facts' sequence numbers; true time is recorded too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "invariants/consistency/history.h"
#include "invariants/consistency/model.h"
#include "protocols/core/facts/maelstrom_facts.h"
#include "protocols/core/fingerprint.h"

namespace invariants {

class OperationHistory {
 public:
  OperationHistory() = default;
  explicit OperationHistory(consistency::ModelKind model) : model_(model) {}

  void On(const facts::OperationCalled& f, core::TrueTime now);
  void On(core::NodeId node, const facts::OperationEnded& f, core::TrueTime now);

  [[nodiscard]] const consistency::History& history() const { return history_; }
  [[nodiscard]] core::Fingerprint fingerprint() const { return heard_.Finished(); }

 private:
  consistency::ModelKind model_ = consistency::ModelKind::kCasRegister;
  std::int64_t sequence_ = 0;
  consistency::History history_;
  std::map<std::uint64_t, std::uint32_t> keys_;
  std::map<core::RequestId, std::size_t> open_;  // indices of pending operations
  core::Fingerprint heard_;                      // of all facts
};

}  // namespace invariants
