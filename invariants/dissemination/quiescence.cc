// Quiescence: once all nodes of the healed core know the same updates, they only tell each other so. No node keeps
// sending an update that the receiver already knows.
//
// An update may legitimately arrive twice: it was already in flight, or the sender had outdated information. So
// repetitions count only in the second half of the closing phase, and only if the core learns no new update during that
// phase. It is a violation when one node then sends another the same known update three times.
#include <optional>
#include <variant>

#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "invariants/settle_time.h"
#include "protocols/core/pool.h"

namespace invariants::quiescence {
namespace {

constexpr std::uint32_t kOften = 3;

struct Repetition {
  core::NodeId to;
  core::NodeId from;
  facts::UpdateName name;
  auto operator<=>(const Repetition&) const = default;
};

struct Quiescence {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::UpdatesKnown>;
  NodeSet core;
  core::List<core::NodeId> members;  // the nodes of `core`
  core::TrueTime healed{};
  std::optional<core::TrueTime> closing;
  bool news{};                                    // the core has learnt an update in the closing phase
  std::uint64_t learnt{};                         // of that news, the updates that a node did not know
  core::Map<Repetition, std::uint32_t> repeated;  // within the core, while it should be silent
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&, core::TrueTime now) {
    core.Insert(node);
    members.push_back(node);
    healed = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&, core::TrueTime now) {
    closing = now;
    news = false;
    learnt = 0;
    repeated.clear();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) { return On(node, facts::UpdatesKnown{f.name, 1}); }
  Ruling On(core::NodeId node, const facts::UpdatesKnown& f) {
    if (!closing || !core.Contains(node)) return Ruling::Noted();
    news = true;
    learnt += f.count;
    return Ruling::Noted();
  }
  // This counts as news: after a client's retry, the replica needs its peers to confirm the update again.
  Ruling On(core::NodeId node, const facts::UpdateAcknowledged&) {
    news |= closing && core.Contains(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateRepeated& f, core::TrueTime now) {
    if (IsSilence(now) && core.Contains(node) && core.Contains(f.from)) ++repeated[{node, f.from, f.name}];
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    constexpr const char* kSpreading = "updates still spread in the closing phase";
    if (news && settle.given < settle.needed) {
      rulings.push_back(JudgeWaiting(settle, "nodes", kSpreading));
    } else if (news && settle.follows_progress) {
      rulings.push_back(learnt > 0 ? JudgeSlow(settle, kSpreading, 1, 1) : Stalled(Ruling::Undecided(kSpreading)));
    }
    if (!closing || news) return rulings;
    for (const core::NodeId node : members) rulings.push_back(Judge(node));
    return rulings;
  }

 private:
  // The closing phase lasts a quarter of the time from healing to its start, so an eighth is half of it.
  bool IsSilence(core::TrueTime now) const { return closing && !news && now >= *closing + (*closing - healed) / 8; }

  Ruling Judge(core::NodeId node) const {
    for (const auto& [repetition, times] : repeated) {
      if (repetition.to != node || times < kOften) continue;
      return JudgeUnconverged(settle, core::Text(repetition.from) + " keeps sending " + core::Text(node) + " " +
                                          Name(repetition.name) + ", which the receiver already knows: " +
                                          std::to_string(times) + " times, though there were no new updates");
    }
    return Ruling::Fine();
  }
};

constexpr facts::UpdateName kOne{core::NodeId{0}, 1};
// The closing phase begins at 12 s, and the core must be silent from 13 s on.
void Close(Story& story) {
  story(0, facts::UpdateKnown{kOne});
  story(1, facts::UpdateKnown{kOne});
  story.At(std::chrono::seconds(4));
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story.At(std::chrono::seconds(12));
  story(0, facts::Closing{});
}
void Repeat(Story& story, std::uint32_t from) {
  for (std::uint32_t i = 0; i < kOften; ++i) story(1, facts::UpdateRepeated{kOne, core::NodeId{from}});
}
void Accepted(Story& story) {
  Close(story);
  Repeat(story, 0);
  story.At(std::chrono::seconds(13));
  story(1, facts::UpdateRepeated{kOne, core::NodeId{0}});
  Repeat(story, 2);  // n2 is outside the core and may not receive our replies
  story.AtEnd();
}
void Rejected(Story& story) {
  Close(story);
  story.At(std::chrono::seconds(13));
  Repeat(story, 0);
  story.AtEnd();
}
REGISTER_INVARIANT("quiescence", Quiescence,
                   "once updates stop, no healed node keeps sending an update that the receiver already knows",
                   "Aguilera, Chen & Toueg, Heartbeat: A timeout-free failure detector for quiescent reliable "
                   "communication; Demers et al., Epidemic algorithms, §1.4",
                   facts::InCore, facts::Closing, facts::UpdateKnown, facts::UpdateAcknowledged, facts::UpdateRepeated,
                   facts::TimeToSettle);

}  // namespace
}  // namespace invariants::quiescence
