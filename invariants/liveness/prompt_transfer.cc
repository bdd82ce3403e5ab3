// Prompt transfer: a member that is told to take over begins its election at once. The old leader takes no requests
// meanwhile, so a successor that waits for its timeout turns each transfer into an outage.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::prompt_transfer {
namespace {

struct PromptTransfer {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no leadership was transferred";
  static constexpr std::uint32_t kExcused = 1;  // one packet or sync may be unusually slow

  struct Transfer {
    core::NodeId leader{}, successor{};
    core::Epoch epoch;
    core::TrueTime told{};
  };
  core::Duration within{};
  core::Epoch highest;
  std::optional<Transfer> pending;
  std::uint32_t late{};
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::PromptnessPromised& f) {
    within = 2 * f.answer;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeadershipTransferred& f, core::TrueTime now) {
    if (pending || f.epoch < highest) return Ruling::Noted();
    pending = {node, f.to, f.epoch, now};
    alarm = now + within;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::EpochEntered& f) {
    highest = std::max(highest, f.epoch);
    if (!pending || f.epoch <= pending->epoch) return Ruling::Noted();
    pending.reset();
    alarm = kNever;
    return Ruling::Fine();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = kNever;
    const std::optional<Transfer> transfer = std::exchange(pending, std::nullopt);
    if (!transfer || LosslessSince(health, transfer->leader, transfer->successor) > transfer->told ||
        ++late <= kExcused)
      return Ruling::Noted();
    return Ruling::Broken(transfer->successor, " has begun no election ", InMilliseconds(now - transfer->told),
                          " after ", transfer->leader,
                          " told it to take over, although no fault affected either; it is the second "
                          "such transfer");
  }
};

void TransferTwice(Story& story, bool campaigns) {
  story(0, facts::PromptnessPromised{std::chrono::seconds(1), std::chrono::milliseconds(10)});
  for (const std::uint64_t epoch : {1, 2}) {
    story(0, facts::LeadershipTransferred{{epoch}, core::NodeId{1}});
    if (campaigns) story(1, facts::EpochEntered{{epoch + 1}});
    story(0, AllHealthy(2));
  }
}
void Accepted(Story& story) { TransferTwice(story, true); }
void Rejected(Story& story) { TransferTwice(story, false); }
REGISTER_INVARIANT("prompt-transfer", PromptTransfer, "a member that is told to take over begins its election at once",
                   "Ongaro's thesis, §3.10 (TimeoutNow)", facts::PromptnessPromised, facts::LeadershipTransferred,
                   facts::EpochEntered);

}  // namespace
}  // namespace invariants::prompt_transfer
