// Announcements: all that the nodes of a program state about their protocol in one run.
//
// It finds the nodes behind the program's own names, and turns each statement into facts. A statement that
// cannot be true is a violation, and one that misuses the format leaves the run undecided. After either, no further
// statement counts, since the invariants would judge a cluster that never existed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/programs/machine.h"
#include "tools/programs/facts/replicas.h"

namespace tools::programs {

class Announcements {
 public:
  struct Speaker {
    std::uint32_t node = 0;
    core::TrueTime now{};
    core::LocalTime clock{};  // the node's monotonic clock
  };

  Announcements(const sim::programs::FactsPlan& plan, const sim::programs::KernelPlan& kernel);

  void OnStart(std::uint32_t node, core::TrueTime now, Emit emit);
  void Take(const Speaker& speaker, Statement statement, std::string_view line, Emit emit);
  // A statement with a number that no log can have.
  void TakeGarbage(std::string_view line, Emit emit);
  // The node's time to save a committed entry does not run while it is paused or waits for its disk.
  void Hold(std::uint32_t node, core::TrueTime until);
  // Tells of a node that has used up that time.
  void ReviewUnsaved(std::uint32_t node, core::TrueTime now, Emit emit);
  // A fault has destroyed data that the node had synced. Consensus assumes that this never happens.
  void OnDiskBetrayed(const std::string& why);

  // Why no statement counts any more, although the adapter has made no mistake. Empty: they count.
  [[nodiscard]] const std::string& suspended() const { return suspended_; }
  [[nodiscard]] bool has_stopped() const { return !suspended_.empty() || !flaw_.empty(); }
  [[nodiscard]] bool is_misused() const { return is_misused_; }
  [[nodiscard]] bool HasUnsavedCommit(std::uint32_t node) const { return replicas_.UnsavedCommitOf(node) > 0; }
  // The listed facts of elections that a correct run may lack, and how often each was announced.
  [[nodiscard]] std::map<std::string, std::uint64_t> OccasionalFacts() const;
  // Whether the node's process has announced a fact, and ended its recovery.
  [[nodiscard]] bool HasSpoken(std::uint32_t node) const;
  [[nodiscard]] core::TrueTime LastHeardOf(std::uint32_t node) const { return nodes_[node].heard; }
  // Whether the node's process knows of this member.
  [[nodiscard]] bool Knows(std::uint32_t node, core::NodeId member) const { return nodes_[node].view.contains(member); }
  // A listed fact that each write causes, and that no node has announced since this time. Unset: there is none.
  [[nodiscard]] std::optional<FactKind> MissingSince(core::TrueTime time) const;
  // Why the facts cannot show that a rule holds. Empty: they can. `healed` are the nodes that must have spoken.
  // `last_write` is when a client sent the last write that succeeded.
  [[nodiscard]] std::string Shortfall(const std::vector<std::uint32_t>& healed,
                                      std::optional<core::TrueTime> last_write) const;

 private:
  struct Life {
    core::TrueTime began{}, heard{};
    core::TrueTime unsaved_since{}, held_until{};
    bool has_spoken = false;
    std::map<core::NodeId, core::LocalTime> accused{};  // and the belief has not changed since
    std::optional<std::uint64_t> incarnation{};
    std::map<core::NodeId, std::pair<std::uint64_t, facts::MemberStatus>> view{};
  };

  void Reject(facts::FactImpossible fact, Emit emit);
  void Pass(const Speaker& speaker, Statement statement, Emit emit);
  [[nodiscard]] std::string WhyUnnamed(const Statement& statement) const;
  [[nodiscard]] bool IsOccasional(FactKind kind) const;
  void Name(std::uint32_t node, const std::string& name);
  [[nodiscard]] std::optional<core::NodeId> NodeNamed(const std::string& name) const;
  void TakeOfSwim(const Speaker& speaker, const Statement& statement, Emit emit);

  const sim::programs::FactsPlan& plan_;
  Replicas replicas_;
  std::vector<Life> nodes_;
  std::map<std::string, core::NodeId> ids_, usual_names_;
  std::map<FactKind, core::TrueTime> last_of_kind_;
  std::map<FactKind, std::uint64_t> counts_;
  std::string flaw_, suspended_;
  bool is_misused_ = false;
};

}  // namespace tools::programs
