// Updates spread: at the end, every node of the healed core knows every update that was acknowledged, or known in the
// core, when the closing phase began.
//
// A node that still catches up is slow, not wrong. Its backlog is larger than its configuration can transfer in time.
// With a fixed time to settle, that holds only for a node that would catch up within the same time again.
#include <algorithm>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/pool.h"

namespace invariants::updates_spread {
namespace {

struct UpdatesSpread {
  static constexpr Traits kTraits = kOfHealedCore | kOfWrites;
  using OptionalFacts = std::variant<facts::UpdatesKnown>;
  ByNode<NameSet> known;
  NameSet acknowledged;
  NameSet owed;                  // every node of the core must learn these; set when the closing phase begins
  ByNode<std::uint64_t> lacked;  // how many of them each node lacked at that time
  core::List<core::NodeId> core;
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdatesRecovered&) {
    known[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) {
    known[node].Add(f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdatesKnown& f) {
    known[node].AddAll(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::UpdateAcknowledged& f) {
    acknowledged.Add(f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    owed = acknowledged;
    for (const core::NodeId node : core) owed.Join(known[node]);
    for (const core::NodeId node : core) lacked[node] = LackedBy(node);
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    if (owed.nodes.empty()) return rulings;  // there were no updates
    for (const core::NodeId node : core) rulings.push_back(Judge(node));
    return rulings;
  }

 private:
  std::uint64_t LackedBy(core::NodeId node) {
    std::uint64_t lacks = 0;
    owed.ForEachNotIn(known[node], [&](const facts::UpdateName&) { return ++lacks > 0; });
    return lacks;
  }

  Ruling Judge(core::NodeId node) {
    const std::uint64_t lacks = LackedBy(node), learnt = lacked[node] - std::min(lacked[node], lacks);
    if (lacks == 0) return Ruling::Fine();
    constexpr std::uint64_t kFifths = 5;  // the closing phase is the last fifth of the settle time
    if (settle.follows_progress ? learnt > 0 : lacks < kFifths * learnt)
      return JudgeSlow(settle, core::Texts(node, " lacks ", lacks, " updates"), lacks, learnt);
    facts::UpdateName first;
    owed.ForEachNotIn(known[node], [&](const facts::UpdateName& name) {
      first = name;
      return false;
    });
    return JudgeUnconverged(settle,
                            core::Text(node) + " does not know " + Name(first) +
                                (acknowledged.Contains(first) ? ", which a client was told is safe"
                                                              : ", which a healed node knew long before the end"));
  }
};

constexpr facts::UpdateName kOne{core::NodeId{0}, 1}, kTwo{core::NodeId{0}, 2};
void Accepted(Story& story) {
  story(0, facts::UpdateKnown{kOne});
  story(0, facts::UpdateAcknowledged{kOne, 1});
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::Closing{});
  story(1, facts::UpdateKnown{kOne});
  story(0, facts::UpdateKnown{kTwo});
  story.AtEnd();
}
void Rejected(Story& story) {
  story(2, facts::UpdateKnown{kOne});
  story(2, facts::UpdateAcknowledged{kOne, 1});
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::Closing{});
  story.AtEnd();
}
REGISTER_INVARIANT("updates-spread", UpdatesSpread,
                   "at the end, all healed nodes know every update acknowledged or known to one of them well before",
                   "Demers et al., Epidemic algorithms, §1.3: anti-entropy reaches every site", facts::UpdatesRecovered,
                   facts::UpdateKnown, facts::UpdateAcknowledged, facts::InCore, facts::Closing, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::updates_spread
