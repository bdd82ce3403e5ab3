// Tiers drain: after the storm has settled, every trace is decided or timed out, and every queue is empty.
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/pool.h"
#include "protocols/core/tier_facts.h"

namespace invariants::tiers_drain {
namespace {

struct TiersDrain {
  core::Map<core::NodeId, facts::CollectorLevel> levels;
  facts::TimeToSettle settle;
  bool has_core{};  // without a core, the backend accepts nothing

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::InCore&) {
    has_core = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorLevel& f) {
    levels[node] = f;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (!has_core) return rulings;
    for (const auto& [node, level] : levels) {
      rulings.push_back(level.owed == 0 ? Ruling::Fine()
                                        : JudgeWaiting(settle, "tiers",
                                                       core::Texts(node, " holds ", level.owed, " spans at the end, ",
                                                                   level.undecided, " of them undecided")));
    }
    return rulings;
  }
};

void Tell(Story& story, std::uint64_t left) {
  story(0, facts::InCore{});
  story(3, facts::CollectorLevel{.owed = left, .undecided = left});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, 0); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("tiers-drain", TiersDrain,
                   "after settling, every trace is decided or timed out, and no collector holds a span",
                   "Alpern & Schneider, Defining liveness, with a time bound", facts::CollectorLevel,
                   facts::TimeToSettle, facts::InCore);

}  // namespace
}  // namespace invariants::tiers_drain
