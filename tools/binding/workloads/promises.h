// Promises: keeps some acknowledged changes from before each fault untouched, and counts those that outlast it.
//
// Later writes would cover a loss. So the first changes of a run, and the latest ones at each fault, keep their keys
// until the final reads. The load goes on with new keys. With `keys: 1`:
//
//   drawn      sent
//   write k0   write k0   it is acknowledged, so k0 is kept
//   write k0   write k2   it is acknowledged, and then the power fails, so k2 is kept
//   write k0   write k3   it fails
//   read k0    read k2    until k3 has a value, since the restarted server may be stale for only a moment
//
// With programs, a sample of the changes in between is kept too: the 4th, 6th, 9th, 13th and so on as they happen.
// Each stop adds some of the earlier ones that nothing has overwritten, at even distances.
//
// A run needs a kept promise from before a fault of its harshest kind. A pause after the first write does not make up
// for a power failure before it. Neither does a power failure of another program, nor any fault for an early shutdown,
// operation or change of a parameter, since each of those runs code of its own.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/workloads/workload.h"
#include "sim/engine/workload.h"
#include "sim/faults/fault.h"
#include "sim/report.h"

namespace tools {

class Promises {
 public:
  using FaultTimes = invariants::workloads::FaultTimes;
  using Stop = sim::FaultTraits::Stop;

  explicit Promises(const sim::Plan& plan);

  // False if the run has no faults, or comes from an old seed file. Nothing is kept or counted then.
  [[nodiscard]] bool are_tested() const { return are_tested_; }
  [[nodiscard]] const std::vector<std::uint64_t>& kept_keys() const { return kept_; }

  // A client is about to choose its next call.
  void NoteFaults(const sim::RequestDraw& draw);
  // A server's process has ended. With Stop::kNone, it did so by itself.
  void NoteStop(core::NodeId node, Stop stop, core::TrueTime now, const std::string& program = "");
  // A server's process has read from a connection. Before that, it can have promised nothing.
  void NoteRead(core::NodeId node, core::TrueTime now) { first_reads_.try_emplace(node, now.time_since_epoch()); }
  // An operator works on that node: "the operation compact", "the change of aof".
  void NoteAct(core::NodeId node, std::string act, core::TrueTime now) {
    acts_[{std::move(act), node}] = now.time_since_epoch();
  }
  // Gives a drawn call the keys that are in use now, so that it changes no kept one.
  void Divert(core::ClientCall& call, absl::FunctionRef<std::uint64_t()> new_key);
  // Likewise for a register. Its new keys begin above `workload.keys`, which is the key that tests for readiness.
  std::uint64_t KeyOfRegister(std::uint64_t drawn, facts::Operation operation);
  void NoteTried(const core::ClientCall& call, core::TrueTime now);
  void NoteAcknowledged(const core::ClientCall& call, core::NodeId server, core::TrueTime now);

  // Sets `report.promises` if a fault has had an effect.
  void AddTo(sim::Report& report, absl::FunctionRef<std::uint64_t(const FaultTimes&)> count_kept) const;
  // For a workload whose invariant judges every acknowledged change, since none can cover another.
  void AddTo(sim::Report& report) const;

 private:
  struct Fault {
    std::string name;
    core::Duration begin{}, end{};
    std::string unused{};  // see PromiseCounts
  };
  struct NodeStop {
    Stop kind = Stop::kNone;
    core::Duration at{};
    std::string program{};
  };

  void Keep(std::uint64_t key, std::size_t most);
  void KeepLatest(std::size_t most);
  void KeepAsSample(std::uint64_t key);
  void KeepSampleSinceLastStop();
  [[nodiscard]] std::vector<Fault> HarshestFaults(const sim::Report& report) const;
  [[nodiscard]] std::vector<Fault> LastChances() const;

  const sim::Plan& plan_;
  bool are_tested_;
  bool keeps_samples_;
  std::vector<std::uint64_t> kept_;
  std::size_t samples_ = 0;                          // of the kept keys
  std::size_t next_sample_;                          // the number of a change
  std::size_t sampled_until_ = 0;                    // a place in `latest_`
  std::map<std::uint64_t, std::uint64_t> diverted_;  // from a drawn key to the one in use
  std::map<std::uint64_t, std::uint64_t> replaced_;  // from a new key without a value to the one before it
  std::uint64_t last_register_;
  std::vector<std::uint64_t> latest_;                        // the keys of the acknowledged changes
  std::map<core::NodeId, std::uint64_t> latest_of_servers_;  // each server's last one since the last fault
  std::map<std::uint64_t, std::uint64_t> tries_;             // by key, until `has_sure_promise_`
  bool has_sure_promise_ = false;                            // a kept key has had no other change
  std::uint32_t fault_changes_ = 0;
  std::vector<core::Duration> tried_, acknowledged_;  // the times of all changes
  std::map<core::NodeId, core::Duration> first_reads_;
  std::map<std::pair<std::string, core::NodeId>, core::Duration> acts_;  // the last of each
  std::map<Stop, std::vector<core::Duration>> stops_;
  std::map<core::NodeId, NodeStop> harshest_stops_;  // the last such one of each node
};

}  // namespace tools
