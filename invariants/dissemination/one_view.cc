// One view: after the storm, all members of the healed core install a common view. It must be at least as recent as
// every view that they had when the core healed.
//
// They need not be in it at the very end: a member that receives nothing for a while must be free to request another
// view.
#include <algorithm>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/text.h"

namespace invariants::one_view {
namespace {

struct OneView {
  static constexpr Traits kTraits = kOfHealedCore;
  ByNode<std::vector<core::Index>> installed;  // by each node, in order
  core::List<core::NodeId> core;
  core::Index latest;  // the highest view in the core when it healed
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ViewInstalled& f) {
    std::vector<core::Index>& views = installed[node];
    if (views.empty() || views.back() < f.view) views.push_back(f.view);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    if (!installed[node].empty()) latest = std::max(latest, installed[node].back());
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    if (core.empty()) return rulings;
    const std::vector<core::Index>& candidates = installed[core.front()];
    const bool found = std::any_of(candidates.begin(), candidates.end(), [&](core::Index view) {
      return view >= latest && std::all_of(core.begin(), core.end(), [&](core::NodeId node) {
               return std::binary_search(installed[node].begin(), installed[node].end(), view);
             });
    });
    if (found) {
      rulings.push_back(Ruling::Fine());
    } else {
      rulings.push_back(JudgeUnconverged(settle, "since view " + core::Text(latest) + ", " + core::Text(core) +
                                                     " have not been in one view together"));
    }
    return rulings;
  }
};

constexpr core::NodeId kZero{0}, kOne{1};
void Begin(Story& story) {
  for (std::uint32_t node : {0u, 1u}) story(node, facts::ViewInstalled{{1}, {kZero, kOne}});
  story(0, facts::ViewInstalled{{2}, {kZero}});
  for (std::uint32_t node : {0u, 1u}) story(node, facts::InCore{});
  story(0, facts::ViewInstalled{{3}, {kZero, kOne}});
}
void Accepted(Story& story) {
  Begin(story);
  story(1, facts::ViewInstalled{{3}, {kZero, kOne}});
  story.AtEnd();
}
void Rejected(Story& story) {
  Begin(story);
  story.AtEnd();
}
REGISTER_INVARIANT("one-view", OneView, "after the fault phase, all healed members install a common view",
                   "Chockler, Keidar & Vitenberg, Group communication specifications (Membership Precision)",
                   facts::ViewInstalled, facts::InCore, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::one_view
