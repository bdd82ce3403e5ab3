// Detection tally: compares the deaths that a failure detector declared with the faults of the run. The measures are
// the false positives and the latency of first detection in Dadgar, Phillips & Currey, "Lifeguard" (2018).
//
// A member has failed while it is down, paused or on the smaller side of a partition. It is impaired while another
// fault singles it out, such as packet loss. Otherwise it is healthy, even on a network that is bad for everybody.
//
//   5 s  a partition cuts n3 off
//   9 s  n3 declares n1 dead      a false death
//  11 s  n0 declares n3 dead      the failure is detected, after 6 s
//  12 s  n2 declares n3 dead      nothing new
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/types.h"
#include "sim/plan.h"
#include "sim/results/measures.h"

namespace tools {

class DetectionTally {
 public:
  using Facts = std::variant<facts::ViewRecovered, facts::MemberAccused, facts::MemberDeclaredDead,
                             facts::ViewInstalled, facts::Crashed, facts::Restarted, facts::InCore, facts::MemberSeen>;

  explicit DetectionTally(const sim::Plan& plan) : plan_(plan) {}

  void On(core::NodeId node, const facts::ViewRecovered& fact, core::TrueTime now);
  void On(core::NodeId node, const facts::MemberAccused& fact, core::TrueTime now);
  void On(core::NodeId node, const facts::MemberDeclaredDead& fact, core::TrueTime now);
  // A view declares those members of the previous view dead that it lacks.
  void On(core::NodeId node, const facts::ViewInstalled& fact, core::TrueTime now);
  void On(core::NodeId node, const facts::Crashed& fact, core::TrueTime now);
  void On(core::NodeId node, const facts::Restarted& fact, core::TrueTime now);
  void On(core::NodeId node, const facts::InCore& fact, core::TrueTime now);
  // A leave is missed by each other member that never hears of it.
  void On(core::NodeId node, const facts::MemberSeen& fact, core::TrueTime now);

  [[nodiscard]] sim::Measures Counts(const std::vector<sim::FaultWindow>& windows) const;

 private:
  struct Period {
    core::Duration begin{}, end = core::Duration::max();
  };
  using Periods = std::map<core::NodeId, std::vector<Period>>;
  // A member with an incarnation, or with the number of a view. It dies once, however many nodes say so.
  using Life = std::pair<core::NodeId, std::uint64_t>;
  struct Death {
    Life life;
    core::NodeId declared_by{};
    Period evidence;  // silence at any time in it may have caused the declaration, which ends it
  };
  struct Troubles {
    Periods failed, impaired;  // sorted, without overlaps
  };

  [[nodiscard]] Troubles TroublesOf(const std::vector<sim::FaultWindow>& windows) const;
  static void Merge(std::vector<Period>& periods);
  // The latest of the periods that overlaps `other`; null: none does.
  static const Period* Overlapping(const std::vector<Period>& periods, Period other);

  const sim::Plan& plan_;
  core::Duration least_suspicion_{};
  std::map<Life, core::Duration> first_accused_;
  facts::ViewInstalled view_{};  // the latest
  std::vector<Death> deaths_;    // by time
  Periods down_;
  std::set<core::NodeId> core_;
  std::map<Life, std::set<core::NodeId>> leaves_;  // the members that know of each, with the one that left
};

}  // namespace tools
