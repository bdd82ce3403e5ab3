// No false suspicion: on a timely network without faults, every probe is answered in time, so no live member is
// accused. A detector that keeps accusing live members looks healthy from outside, as long as they refute each
// accusation.
//
// During the storm, the same holds for any two members that no fault has affected since the probe began. To save time,
// one look judges all accusations of several probes.
#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "invariants/node_set.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::swim_no_false_suspicion {
namespace {

struct SwimNoFalseSuspicion {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no nodes were healed on a timely network for long enough";
  using OptionalFacts = std::variant<facts::DetectionPromised>;

  struct Accusation {
    core::NodeId by{}, member{};
    core::TrueTime at{};
  };
  core::Duration probe{};  // 0: unknown
  core::List<Accusation> unjudged;
  core::TrueTime alarm = kNever;
  NodeSet healed;
  bool has_time{};  // for the last probes of the storm to end
  bool timely{};
  bool checks{};

  Ruling On(core::NodeId /*node*/, const facts::TimeToSettle& f) {
    has_time = f.given >= f.needed;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore& /*f*/) {
    healed.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::Timely& /*f*/) {
    timely = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::Closing& /*f*/) {
    checks = timely && has_time;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::MemberAnswered& /*f*/) const {
    return checks ? Ruling::Fine() : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::MemberAccused& f, core::TrueTime now) {
    if (checks && healed.Contains(node) && healed.Contains(f.member))
      return Ruling::Broken(node, " accuses ", f.member,
                            ", although no fault has affected either since the fault phase");
    if (probe == core::Duration{}) return Ruling::Noted();
    unjudged.push_back({node, f.member, now});
    alarm = std::min(alarm, now + 2 * probe);
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::DetectionPromised& f) {
    probe = f.probe;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime /*now*/) {
    alarm = kNever;
    for (const auto& [by, member, at] : unjudged) {
      const core::TrueTime since = LinkedSince(health, by, member);
      if (since > at - probe) continue;
      return Ruling::Broken(by, " accused ", member, " at ", InMilliseconds(at.time_since_epoch()),
                            ", although no fault had affected either since ", InMilliseconds(since.time_since_epoch()))
          .With({.cause_at = at.time_since_epoch()});
    }
    const auto judged = static_cast<std::uint32_t>(unjudged.size());
    unjudged.clear();
    return Ruling::Fine(judged);
  }
};

void Accuse(Story& story, std::uint32_t member) {
  story(0, facts::TimeToSettle{});
  for (const std::uint32_t node : {0U, 1U}) story(node, facts::InCore{});
  story(0, facts::Timely{});
  story(0, facts::Closing{});
  story(1, facts::MemberAnswered{core::NodeId{0}});
  story(0, facts::MemberAccused{core::NodeId{member}, {0}});
}
void Accepted(Story& story) { Accuse(story, 2); }
void Rejected(Story& story) { Accuse(story, 1); }
REGISTER_INVARIANT("swim-no-false-suspicion", SwimNoFalseSuspicion,
                   "on a timely network, no member accuses another unless a fault has affected one of them",
                   "Das, Gupta & Motivala, SWIM, §3.1 (false positives come from lost or late packets)",
                   facts::TimeToSettle, facts::InCore, facts::Timely, facts::Closing, facts::MemberAnswered,
                   facts::MemberAccused);

}  // namespace
}  // namespace invariants::swim_no_false_suspicion
