// ReplicaStates: follows the facts that programs announce, to end the story of a stall with each node's state.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/programs/messages.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

class ReplicaStates {
 public:
  void On(Lane lane, const programs::Fact& fact, core::Duration time);
  // A line for each node that has announced a term or an entry, and one if elections keep failing. `story` has the
  // nodes' stops and starts.
  [[nodiscard]] std::vector<Line> LinesAt(const sim::Violation& violation, const Story& story) const;
  // "is in term 3, with its last entry 7, no snapshot and the commit index 5"
  [[nodiscard]] std::string Describe(Lane lane) const { return Describe(replicas_.at(lane)); }

 private:
  struct Replica {
    std::uint64_t term = 0, last = 0, snapshot = 0, commit = 0;
    bool leads = false;
  };
  [[nodiscard]] std::string Describe(const Replica& replica) const;

  std::map<Lane, Replica> replicas_;
  bool has_logs_ = false;
  std::uint64_t led_term_ = 0;  // the highest that has had a leader
  core::Duration elected_at_{};
};

}  // namespace tools::story
