// FactRules: the invariants that judge a program's announcements, and the other facts that they need.
//
// Our own protocols have a disk that the engine knows, and their runs have a closing phase. A run of programs ends as
// soon as its clients are served. So this class tells these invariants, and no others, when a process has ended and
// when the closing phase begins. It also keeps the run going until the healed nodes have caught up.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/panel.h"
#include "sim/report.h"
#include "tools/programs/facts/announcements.h"
#include "tools/programs/node.h"
#include "tools/programs/workload.h"

namespace tools::programs {

// Lets the invariants of the scenario's facts apply.
void SelectFactRules(Setup& setup);

class FactRules {
 public:
  FactRules(const Setup& setup, const Announcements& announcements, invariants::Panel& panel);

  // Each of these two comes after the panel has had that fact.
  void OnFact(core::NodeId node, const Fact& fact);
  void OnEngineFact(core::NodeId node, const facts::Engine& fact);
  [[nodiscard]] bool Has(std::string_view invariant) const;
  // Whether the run must go on, although its clients are served.
  [[nodiscard]] bool Waits() const;
  // Before the panel's own AtEnd.
  void AtEnd();
  void Finish(sim::Report& report) const;

 private:
  struct Rule {
    std::string_view name;
    invariants::Monitor* monitor = nullptr;
    bool is_of_healed_core = false;
  };
  struct Member {
    bool has_started = false;
    std::uint64_t applied = 0;  // by its current process
  };

  template <class F>
  void Tell(core::NodeId node, const F& fact, bool only_of_healed_core = false);
  void OnStart(core::NodeId node);
  void OnOperation(const facts::Engine& fact);
  void BeginClosing();
  void NoteAbsentElections(sim::Report& report) const;
  [[nodiscard]] bool Lags(std::uint32_t node) const { return members_[node].applied < owed_; }
  [[nodiscard]] std::string SilentLaggard() const;
  [[nodiscard]] std::string LastFacts() const;

  const sim::programs::FactsPlan& plan_;
  const Announcements& announcements_;
  invariants::Panel& panel_;
  std::vector<Rule> rules_;
  std::vector<Member> members_;
  std::vector<std::uint32_t> healed_;
  core::TrueTime healed_at_{};
  core::TrueTime owed_since_{};
  std::map<core::ClientId, core::TrueTime> open_writes_;  // when each was sent
  std::optional<core::TrueTime> last_write_;              // that was sent after healing, and succeeded
  std::uint64_t furthest_ = 0;                            // the highest entry that was ever applied
  std::uint64_t owed_ = 0;                                // each healed node must apply this entry
  bool awaits_new_entry_ = false;
};

}  // namespace tools::programs
