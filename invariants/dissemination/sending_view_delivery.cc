// Sending view delivery: an update is executed in the view in which its writer issued it.
//
// There is one exception. The other members may lack an update when its writer is excluded. If a node that has the
// update joins them later, they may execute it at the end of the view before the join.
//
// A delayed packet alone must not cause the execution, since it would be luck whether the other members have the
// update.
#include <algorithm>
#include <utility>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::sending_view_delivery {
namespace {

struct SendingViewDelivery {
  static constexpr Traits kTraits = kOfWrites;
  struct Member {
    std::vector<core::Index> installed;  // in order
    core::List<core::NodeId> others;     // the members of its view, including itself
    core::Map<core::NodeId, std::uint64_t> executed;
    core::List<facts::UpdateName> late;  // updates of earlier views that it executed in this one
  };
  ByNode<Member> members;
  core::Map<facts::UpdateName, core::Index> issued;  // the view in which each update was issued

  Ruling On(core::NodeId node, const facts::ViewInstalled& f) {
    Member& member = members[node];
    if (!member.installed.empty() && f.view <= member.installed.back()) return Ruling::Noted();
    const bool goes_on = !member.installed.empty() && member.installed.back() + 1 == f.view;
    const core::List<facts::UpdateName> late = std::exchange(member.late, {});
    const core::List<core::NodeId> before = std::exchange(member.others, f.members);
    member.installed.push_back(f.view);
    if (!goes_on || late.empty()) return Ruling::Noted();
    for (const facts::UpdateName& name : late) {
      if (IsBrought(name, before, f.members)) continue;
      return Ruling::Broken(core::Text(node) + " has executed " + Name(name) + " of view " + core::Text(issued[name]) +
                            " before it installs view " + core::Text(f.view) +
                            ", and no new member of that view has it");
    }
    return Ruling::Fine(static_cast<std::uint32_t>(late.size()));
  }
  Ruling On(core::NodeId node, const facts::DeliveryRecovered& f) {
    members[node].executed[f.of] = f.number;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateIssued& f) {
    if (!members[node].installed.empty()) issued.try_emplace(f.name, members[node].installed.back());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateDelivered& f) {
    Member& member = members[node];
    member.executed[f.name.node] = f.name.number;
    const auto known = issued.find(f.name);
    if (known == issued.end() || member.installed.empty()) return Ruling::Noted();  // its writer lost power
    const core::Index sent = known->second, here = member.installed.back();
    if (here == sent) return Ruling::Fine();
    const std::string what = core::Text(node) + " executes " + Name(f.name) + " of view " + core::Text(sent) +
                             " in view " + core::Text(here);
    if (here < sent) return Ruling::Broken(what);
    const std::vector<core::Index>& writers = members[f.name.node].installed;
    const auto next = std::upper_bound(writers.begin(), writers.end(), sent);
    if (next != writers.end() && *next <= here) {
      return Ruling::Broken(what + ", after its writer has installed view " + core::Text(*next));
    }
    members[node].late.push_back(f.name);
    return Ruling::Noted();
  }

 private:
  bool IsBrought(const facts::UpdateName& name, const core::List<core::NodeId>& before,
                 const core::List<core::NodeId>& after) {
    return std::any_of(after.begin(), after.end(), [&](core::NodeId node) {
      const bool joins = std::find(before.begin(), before.end(), node) == before.end();
      return joins && members[node].executed[name.node] >= name.number;
    });
  }
};

constexpr core::NodeId kZero{0}, kOne{1}, kTwo{2};
constexpr facts::UpdateName kUpdate{kTwo, 1};
void Begin(Story& story) {
  for (std::uint32_t node : {0u, 1u, 2u}) story(node, facts::ViewInstalled{{1}, {kZero, kOne, kTwo}});
  story(2, facts::UpdateIssued{kUpdate, {}});
  for (std::uint32_t node : {0u, 1u}) story(node, facts::ViewInstalled{{2}, {kZero, kOne}});
}
// The writer loses power before announcing that it executed the update, and later finds the update on its disk.
void Accepted(Story& story) {
  Begin(story);
  story(2, facts::DeliveryRecovered{kTwo, 1});
  story(0, facts::UpdateDelivered{kUpdate});
  story(0, facts::ViewInstalled{{3}, {kZero, kOne, kTwo}});
  story(2, facts::ViewInstalled{{3}, {kZero, kOne, kTwo}});
  story(1, facts::UpdateDelivered{kUpdate});
  story(1, facts::ViewInstalled{{3}, {kZero, kOne, kTwo}});
}
void Rejected(Story& story) {
  Begin(story);
  story(0, facts::UpdateDelivered{kUpdate});
  story(0, facts::ViewInstalled{{3}, {kZero, kOne}});
}
REGISTER_INVARIANT("sending-view-delivery", SendingViewDelivery,
                   "an update is executed in the view in which it was issued, or just before a node that has it joins",
                   "Chockler, Keidar & Vitenberg, Group communication specifications (Sending View Delivery)",
                   facts::ViewInstalled, facts::UpdateIssued, facts::UpdateDelivered, facts::DeliveryRecovered);

}  // namespace
}  // namespace invariants::sending_view_delivery
