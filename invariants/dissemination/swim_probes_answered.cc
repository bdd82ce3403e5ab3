// Probes are answered: in a healed core of two or more nodes, each member answers another node's probe during the
// closing phase. Otherwise all members could be suspected constantly and survive by refuting, which would look healthy
// from outside.
#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "invariants/settle_time.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/text.h"

namespace invariants::swim_probes_answered {
namespace {

struct SwimProbesAnswered {
  static constexpr Traits kTraits = kOfHealedCore;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";

  core::List<core::NodeId> core;
  NodeSet answered;  // since the closing phase began
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::MemberAnswered& f) {
    answered.Insert(f.member);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    answered = {};
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    if (core.size() < 2) return rulings;  // there is no other node to probe
    for (const core::NodeId node : core) {
      rulings.push_back(answered.Contains(node)
                            ? Ruling::Fine()
                            : JudgeUnconverged(settle, core::Text(node) +
                                                           " is up, but no node has lately got its answer to a probe"));
    }
    return rulings;
  }
};

void TellRound(Story& story, std::uint32_t who) {
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::MemberAnswered{core::NodeId{1}});
  story(0, facts::Closing{});
  story(1, facts::MemberAnswered{core::NodeId{0}});
  story(0, facts::MemberAnswered{core::NodeId{who}});
  story.AtEnd();
}
void Accepted(Story& story) { TellRound(story, 1); }
void Rejected(Story& story) { TellRound(story, 0); }
REGISTER_INVARIANT("swim-probes-answered", SwimProbesAnswered,
                   "near the end, each healed member answers another node's probe", "Das, Gupta & Motivala, SWIM, §3.1",
                   facts::MemberAnswered, facts::InCore, facts::Closing, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::swim_probes_answered
