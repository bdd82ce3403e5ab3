// History recorder: records the requests and replies of a run's clients as a history for `faultline check`. It adds
// data that only the simulator has: the node that was asked, how each operation ended, and the values that replicas
// held.
//
// An audit records when a replica first stored a value, and its final values. Only members of the healed core that are
// up at the end are audited, since only they must converge. A restarted node executes its log again; values that it had
// already stored are not recorded twice.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "invariants/consistency/client_history.h"
#include "invariants/consistency/judgement.h"
#include "protocols/core/facts.h"
#include "protocols/core/variants.h"

namespace tools {

// How an operation ended, for statistics. In the history, all but kAnswered have an unknown outcome.
enum class Ending : std::uint8_t { kAnswered, kRefused, kTimedOut, kUnfinished };

struct Asked {
  core::NodeId target{};  // the node that the client asked; another node may have answered
  Ending ending = Ending::kUnfinished;
};

struct RecordedHistory {
  consistency::History history;  // of the model `register`, unless the protocol has a Protocol::workload
  std::vector<Asked> asked;      // by operation; of registers only
  // With `workload.model`: the workload's invariant, and its counterexample if it has one.
  std::string_view invariant{};
  std::optional<consistency::Counterexample> counterexample{};
};

class HistoryRecorder {
 public:
  // `stores_told`: nodes announce facts::ValueStored. Otherwise no replica is audited, since silence does not mean
  // loss.
  explicit HistoryRecorder(bool stores_told = true);
  HistoryRecorder(const HistoryRecorder&) = delete;
  ~HistoryRecorder();

  void At(core::TrueTime now) { now_ = now; }

  void On(core::NodeId, const facts::Invoked& f);
  void On(core::NodeId, const facts::Returned& f);
  void On(core::NodeId, const facts::Abandoned& f);
  void On(core::NodeId node, const facts::ValueStored& f);
  void On(core::NodeId node, const facts::InCore&);
  void On(core::NodeId node, const facts::Crashed&);
  void On(core::NodeId node, const facts::Restarted&);
  void On(core::NodeId node, const facts::Halted&);
  template <class F>
  void On(core::NodeId, const F&) {}
  void OnEngineFact(core::NodeId node, const facts::Engine& fact);

  // This member of the core has been removed from the cluster, and receives no more updates.
  void Removed(core::NodeId node);
  // The run has reached its end. Without this call no replica is audited, since replicas might still have stored more.
  void AtEnd();

  RecordedHistory Take();

 private:
  // A key or a value, as facts carry them.
  using Number = std::uint64_t;
  struct Replica {
    bool in_core = false;
    bool up = true;
    std::map<Number, Number> holds;              // by key, in this incarnation
    std::set<std::pair<Number, Number>> stored;  // in any incarnation
    std::vector<consistency::Audit> audits;
  };

  void Audit(std::uint32_t node, Number key, consistency::ValueId value);

  bool stores_told_;
  core::TrueTime now_{};
  bool ended_ = false;
  consistency::ClientHistory clients_;
  std::vector<Asked> asked_;
  std::map<core::NodeId, Replica> replicas_;
};

}  // namespace tools
