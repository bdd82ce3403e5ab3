// EvidenceLog: counts the operations that the programs acknowledged, since programs that do nothing keep every
// invariant.
//
// As in Jepsen's `stats` checker, each kind of operation must succeed at least once. It must succeed again after
// healing, and then each member must answer it in a roll call. The verdict reads the result (sim::programs::Evidence).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/facts/workload_facts.h"
#include "protocols/core/types.h"
#include "sim/engine/workload.h"
#include "sim/plan.h"
#include "sim/programs/report.h"

namespace tools::programs {

// The names of operations have static storage. These have rules of their own.
inline constexpr std::string_view kReadOperation = "read", kWriteOperation = "write", kCasOperation = "cas";
inline constexpr std::string_view kAddOperation = "add", kExportOperation = "export";
using sim::programs::kQueryOperation;
using sim::programs::kTestOperation;

class EvidenceLog {
 public:
  struct Task {
    std::string_view operation;
    std::uint32_t member = 0;
    std::uint64_t key = 0;
  };

  // A caller has one operation at a time. The result of an earlier one is ignored.
  void Begin(core::RequestId id, Task task, bool after_healing);
  void Acknowledged(core::RequestId id);
  // `answers_roll`: it is a member's own refusal, and the workload lets followers refuse.
  void Failed(core::RequestId id, const std::string& error, bool answers_roll = false);

  // A member that never answers is named. If it was also asked while it had no excuse, the run does not hold.
  void AddMember(std::uint32_t member) { members_.try_emplace(member); }
  void AskedHealthy(std::uint32_t member) { ++members_[member].tried; }
  void Answered(std::uint32_t member) { ++members_[member].shown; }
  // Its disk was damaged, so it may refuse to serve.
  void Excuse(std::uint32_t member) { excused_.insert(member); }
  [[nodiscard]] bool IsExcused(std::uint32_t member) const { return excused_.contains(member); }
  // The run ended in the middle of the operator's work, so the cluster was never whole again.
  void NoteUnfinished(const std::string& work) { unfinished_ = work; }
  // For good: only later answers count.
  void Refused(std::uint32_t member, const std::string& error) { (members_[member] = {.tried = 1}).AddError(error); }

  // The workload has registers. It needs a write after healing even if it has drawn none, unless it only reads.
  void WantWrite(const sim::Plan& plan);
  // Steer calls the roll for these operations, at every member, if the run has tried them. It reads each write back.
  void SetRoll(std::vector<std::string_view> operations) { steered_ = std::move(operations); }
  // For a workload that calls the roll itself.
  void CallRoll(const Task& task) { ++RollOf(task).tried; }
  void AnswerRoll(const Task& task) { ++RollOf(task).shown; }

  // A client's next request. After its first success, client 0 sends the missing operations, and probes last.
  Task Steer(Task drawn, const sim::RequestDraw& draw);

  // An operation that was tried and never acknowledged; empty: there is none.
  [[nodiscard]] std::string_view NeverAcknowledged() const;
  [[nodiscard]] bool WasServedAfterHealing() const;
  [[nodiscard]] std::vector<sim::programs::Evidence> Evidence() const;

  [[nodiscard]] facts::SuccessesCounted Successes(sim::Ratio required) const;

 private:
  struct Tally {
    std::uint64_t tried = 0;
    std::uint64_t shown = 0;
    std::map<std::string, std::uint64_t> errors{};

    void AddError(const std::string& error);
    [[nodiscard]] sim::programs::Evidence As(sim::programs::Evidence::Kind kind, std::string_view subject) const;
  };
  struct Operation {
    Tally all{};
    Tally healed{};
    std::optional<std::string> last_error{};  // unset: the last result was a success
  };
  struct Caller {
    std::optional<std::uint64_t> sequence{};  // of its open operation
    Task task{};
    bool after_healing = false;
    bool served_after_healing = false;
    bool in_roll = false;
  };

  Caller* End(core::RequestId id);
  Tally& RollOf(const Task& task) { return roll_[{task.operation, task.member}]; }
  [[nodiscard]] std::string_view LackingOperation() const;
  std::optional<Task> NextOfRoll();

  std::map<std::string_view, Operation> operations_;
  std::map<core::ClientId, Caller> callers_;
  std::map<std::uint32_t, Tally> members_;
  std::set<std::uint32_t> excused_;
  std::string unfinished_;
  std::map<std::pair<std::string_view, std::uint32_t>, Tally> roll_;
  std::vector<std::string_view> steered_;
  std::optional<Task> read_back_;
  std::uint64_t written_key_ = 0;  // of the last acknowledged write
  bool wants_write_ = false;
  bool steers_to_roll_ = false;  // the request that Steer returned last
};

}  // namespace tools::programs
