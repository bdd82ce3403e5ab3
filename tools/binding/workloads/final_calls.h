// FinalCalls: chooses the calls with which one client tests the healed cluster. workload_driver.h sends them.
//
// The client first changes an unused key, which shows that the cluster accepts writes. It then reads the changed keys
// through each server (final_read_rules.h), which shows lost writes. Suppose that a storm has added to the set 0:
//
//   call           server   result
//   add to set 1   any      ok
//   read set 1     n0       timeout, so the client pauses and turns to the next server
//   read set 1     n1       ok
//   read set 0     n1       ok, and n1 has finished
//   read set 1     n0       ok
//   read set 0     n0       stale, so the client repeats it until n0 has had its time to catch up
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "invariants/workloads/workload.h"
#include "tools/binding/workloads/final_read_rules.h"

namespace tools {

class FinalCalls {
 public:
  struct Task {
    core::ClientCall call{};
    std::optional<std::uint32_t> server{};  // a change has no server, and the caller must complete its call
    bool is_final = false;                  // a stale result of this read is a violation
    core::Duration pause{};                 // the client waits this long before the next task
  };

  // The list of kept keys may still grow.
  FinalCalls(const invariants::workloads::Generator& generator, const std::vector<std::uint64_t>& kept,
             FinalReadRules::Times times)
      : generator_(generator), kept_(kept), rules_{times} {}

  void AddServer(std::uint32_t node) { rules_.servers.push_back({core::NodeId{node}}); }
  // A fault has damaged the node's disk, so the node may refuse to serve.
  void Excuse(std::uint32_t node) { excused_.push_back(node); }
  // The driver passes every call of the run, so that the changed keys and an unused key are known.
  void Note(const core::ClientCall& call);

  // Returns no task once the reads are done or their time is over. A task counts as failed unless End gets its result.
  std::optional<Task> Next(core::TrueTime now);
  // Takes the result of the latest task. `is_answer` says that the result came from a server, not just from a client.
  void End(const core::ClientResult& result, bool is_answer, bool is_stale, core::TrueTime now);
  // Returns why the final reads are incomplete, or an empty text if every server has served them or may refuse.
  [[nodiscard]] std::string Missed() const;

 private:
  Task NextChange();
  std::optional<Task> NextRead(core::TrueTime now);

  const invariants::workloads::Generator& generator_;
  const std::vector<std::uint64_t>& kept_;
  FinalReadRules rules_;
  std::vector<std::uint64_t> changed_;  // the key of each change
  std::uint64_t unused_key_ = 0;
  std::deque<core::ClientCall> changes_;
  std::vector<std::deque<core::ClientCall>> reads_;  // by server: those that it has yet to serve
  std::vector<std::uint32_t> excused_;
  std::size_t turn_ = 0;                    // the place of the server that is being read
  std::optional<std::size_t> asked_again_;  // the place of the finished server that has the latest task
  core::ClientCall first_read_{};
  std::optional<core::TrueTime> began_;
  bool has_changed_ = false;  // all changes have succeeded, so the reads have begun
  bool succeeded_ = true;     // the latest task has succeeded
  bool was_final_ = false;    // the latest read had `is_final`
};

}  // namespace tools
