// Leader under load: requests are no reason to replace a leader. stable-leader checks an idle cluster after the storm,
// and this invariant checks a working one between the faults.
#include <cstdint>

#include "invariants/liveness/calm_view.h"

namespace invariants::leader_under_load {
namespace {

struct LeaderUnderLoad {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion =
      "no calm part of the fault phase had a leader that all nodes followed";
  // An operator's last order may take effect late, and a leader may have run out of time during the last fault.
  static constexpr std::uint32_t kExcused = 2;

  CalmView view;
  std::uint32_t replaced{};  // in this calm

  Ruling On(core::NodeId, const facts::Calm& f) {
    view.calm = f;
    replaced = 0;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderFollowed& f) {
    view.Follow(node, f.epoch);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered& f, core::TrueTime now) {
    const bool deposes = f.epoch > view.epoch && view.IsSteady(now);
    view.Enter(f.epoch);
    if (!deposes) return Ruling::Noted();
    if (++replaced <= kExcused) return Ruling::Fine();
    return Ruling::Broken(node, " enters ", f.epoch, ": without any fault, the cluster has given up ", replaced,
                          " leaders that all nodes followed");
  }
  // The absence of elections is a check too.
  Ruling On(core::NodeId, const facts::CalmEnded&, core::TrueTime now) {
    const bool kept = view.IsSteady(now);
    view.calm.reset();
    return kept ? Ruling::Fine() : Ruling::Noted();
  }
};

void Elect(Story& story, std::uint64_t leaders) {
  story(0, kCalmPair);
  for (std::uint64_t epoch = 1; epoch <= leaders; ++epoch) ElectInPair(story, epoch);
}
void Accepted(Story& story) { Elect(story, 3); }
void Rejected(Story& story) { Elect(story, 4); }
REGISTER_INVARIANT("leader-under-load", LeaderUnderLoad,
                   "between faults, a working cluster on a timely network does not keep replacing its leader",
                   "Raft, §5.2 and §5.6 (a steady leader under the timing requirement)", facts::Calm, facts::CalmEnded,
                   facts::EpochEntered, facts::LeaderFollowed);

}  // namespace
}  // namespace invariants::leader_under_load
