// FinalCalls: the calls of one client after the storm; see workload_driver.h.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "invariants/workloads/workload.h"

namespace tools {

class FinalCalls {
 public:
  struct Times {
    core::Duration for_all{};
    core::Duration to_catch_up{};  // 0: a stale read is wrong at once
    core::Duration to_serve{};     // after one server has served all reads
  };
  struct Task {
    core::ClientCall call{};
    std::optional<std::uint32_t> server{};  // unset: any, and the call is not complete yet
    bool is_final = false;
    core::Duration pause{};  // before the next one
  };

  FinalCalls(const invariants::workloads::Generator& generator, Times times) : generator_(generator), times_(times) {}

  void AddServer(std::uint32_t node) { servers_.push_back({node}); }
  // Its disk was damaged, so it may refuse to serve.
  void Excuse(std::uint32_t node) { excused_.push_back(node); }
  // Every call of the run passes here, so that its keys are known.
  void Note(const core::ClientCall& call);

  // Nothing: all are done, or their time is over. A task without a result counts as failed.
  std::optional<Task> Next(core::TrueTime now);
  // For the latest task.
  void End(const core::ClientResult& result, bool is_answer, bool is_stale, core::TrueTime now);
  // Why a server has not served its reads; empty: none had to.
  [[nodiscard]] std::string Missed() const;

 private:
  struct Server {
    std::uint32_t node = 0;
    std::deque<core::ClientCall> reads{};
    std::optional<core::TrueTime> stale_since{};
    bool has_answered = false;
  };

  Task NextChange();
  std::optional<Task> NextRead(core::TrueTime now);
  [[nodiscard]] bool MayRefuse(const Server& server) const;
  [[nodiscard]] bool IsFinal(const Server& server, core::TrueTime now) const;

  const invariants::workloads::Generator& generator_;
  Times times_;
  std::vector<std::uint64_t> keys_;  // the latest last
  std::uint64_t unused_key_ = 0;
  std::deque<core::ClientCall> changes_;
  std::vector<Server> servers_;
  std::vector<std::uint32_t> excused_;
  std::size_t turn_ = 0;  // in `servers_`
  std::optional<core::TrueTime> began_, first_finished_;
  bool has_changed_ = false;
  bool succeeded_ = true;  // the latest task
  bool was_final_ = false;
};

}  // namespace tools
