// A trigger identifies a moment of a run by an event instead of a time.
//
//   LeaderElected              the first time that any node announces this fact
//   LeaderElected n1 #2        the second time that n1 does
//   Append n2->n4 #3 +5ms      5 ms after the third such message from n2 has reached n4
//   VoteCast @3s               the first time from 3 s on
//   Wrote 'wal/*.log'          the first time that a program writes such a file (programs/moment.h)
//
// A change to latencies, timers or code shifts the times of a run. A triggered fault still hits the same situation.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/likely.h"
#include "protocols/core/types.h"

namespace sim {

struct Trigger {
  std::string what;                  // a type of fact or message
  std::optional<core::NodeId> from;  // a message's sender; unset: any node
  std::optional<core::NodeId> node;  // the node that announces the fact or receives the message; unset: any node
  std::uint32_t occurrence = 1;
  core::Duration after{};
  core::Duration since{};  // earlier occurrences do not count
  std::string pattern{};   // for programs: the file or log line contains it; `*` stands for any text

  bool operator==(const Trigger&) const = default;
};

absl::StatusOr<Trigger> ParseTrigger(std::string_view text);
std::string FormatTrigger(const Trigger& trigger);

// The position of the trigger's fact or message in `names`, or the end. Also finds a message by the name that old seed
// files have.
template <class Names>
auto FindTriggerName(const Trigger& trigger, const Names& names) {
  const auto found = std::find(names.begin(), names.end(), trigger.what);
  if (found != names.end() || trigger.what != "Opinion") return found;
  return std::find(names.begin(), names.end(), "SuspectReply");
}

// The triggers that have not fired yet, each with a number that identifies its owner.
class Triggers {
 public:
  enum class Kind : std::uint8_t { kFact, kMessage, kAction };
  // One occurrence of a fact or message. `type` is the index of its type. For a fact, `from` equals `node`.
  struct Occurrence {
    Kind kind;
    std::uint32_t type;
    std::uint32_t from;
    std::uint32_t node;
  };

  bool empty() const { return awaited_.empty() && dormant_.empty(); }
  // A trigger with a `since` is dormant until Arm reaches that time. It then replaces the one of its `series` that is
  // still awaited, so that one occurrence does not begin several windows of a fault.
  void Await(std::uint32_t who, const Trigger& trigger, Kind kind, std::uint32_t type, std::uint32_t series = 0);
  void Arm(core::Duration now) {
    while (!dormant_.empty() && dormant_.back().since <= now) ArmNext();
  }
  // While this is on, every occurrence is of concern.
  void WatchAll(bool on) {
    watches_all_ = on;
    Summarise();
  }
  // False if Arm and Match would do nothing for an occurrence of this type.
  bool Concern(Kind kind, std::size_t type, core::Duration now) const {
    return core::Rarely((types_[static_cast<std::size_t>(kind)] >> type % 64 & 1) != 0) ||
           core::Rarely(now >= next_since_);
  }
  // False: Concern is false for every type.
  bool ConcernAny(Kind kind, core::Duration now) const {
    return types_[static_cast<std::size_t>(kind)] != 0 || now >= next_since_;
  }
  // Matches an occurrence against the triggers, and calls `come` with the owner of each trigger that fires.
  template <class Come>
  void Match(const Occurrence& occurrence, Come&& come) {
    const auto always = [](std::uint32_t /*who*/) { return true; };
    MatchIf(occurrence, always, std::forward<Come>(come));
  }
  // The occurrence counts only for the owners for which `counts` is true.
  template <class Counts, class Come>
  void MatchIf(const Occurrence& occurrence, Counts&& counts, Come&& come) {
    for (std::size_t i = 0; i < awaited_.size();) {
      if (!awaited_[i].IsMetBy(occurrence) || !counts(awaited_[i].who) || --awaited_[i].left > 0) {
        ++i;
        continue;
      }
      const std::uint32_t who = awaited_[i].who;
      awaited_.erase(awaited_.begin() + static_cast<std::ptrdiff_t>(i));
      Summarise();
      come(who);
    }
  }

 private:
  struct Awaited {
    std::uint32_t who;
    Kind kind;
    std::uint32_t type;
    std::optional<core::NodeId> from, node;
    std::uint32_t left;
    core::Duration since;
    std::uint32_t series;

    bool IsMetBy(const Occurrence& occurrence) const {
      return occurrence.kind == kind && occurrence.type == type && (!from || *from == core::NodeId{occurrence.from}) &&
             (!node || *node == core::NodeId{occurrence.node});
    }
  };

  void ArmNext();
  // Recomputes `types_` and `next_since_`.
  void Summarise();

  std::vector<Awaited> awaited_;
  std::vector<Awaited> dormant_;                       // the next one last
  std::array<std::uint64_t, 3> types_{};               // by kind: a bit for each awaited type, modulo 64
  core::Duration next_since_ = core::Duration::max();  // of the dormant triggers
  bool watches_all_ = false;
};

}  // namespace sim
