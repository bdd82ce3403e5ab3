// Prompt refusal: a node that enters a new epoch answers its waiting clients, if only with "unavailable". Their
// requests may be lost with the old leader, and each client would otherwise wait for its whole timeout.
#include <chrono>
#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/export_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::prompt_refusal {
namespace {

struct PromptRefusal {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no request waited at a node that entered a new epoch";
  using OptionalFacts = facts::OfCallers;

  struct Request {
    core::NodeId target{};
    core::TrueTime sent = kNever;
    core::TrueTime due = kNever;  // the first new epoch of the target after the request had arrived
  };
  core::Duration delivery{};
  ByNode<Request> requests;  // by client
  core::NodeId client{};
  Request suspect;
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::RefusalsPromised& f) {
    delivery = f.delivery;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId from, const facts::Invoked& f) {
    requests[from] = {f.target, f.at};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered& /*f*/, core::TrueTime now) {
    for (Request& request : requests.values) {
      if (request.target == node && request.sent <= now - delivery && request.due == kNever) request.due = now;
    }
    return Ruling::Noted();
  }
  Ruling On(core::NodeId from, const facts::Returned& /*f*/) { return End(from); }
  Ruling On(core::NodeId from, const facts::Abandoned& f) {
    if (f.reason != facts::AbandonReason::kTimedOut) return End(from);
    if (requests[from].due <= f.at - delivery) {
      client = from;
      suspect = requests[from];
      alarm = f.at;
    }
    requests[from] = {};
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = kNever;
    if (suspect.due == kNever || LosslessSince(health, client, suspect.target) >= suspect.sent) return Ruling::Noted();
    return Ruling::Broken(suspect.target, " lets a request time out ", InMilliseconds(now - suspect.due),
                          " after it entered a new epoch, although no fault affected that node or its client");
  }

 private:
  Ruling End(core::NodeId from) {
    const bool was_due = requests[from].due != kNever;
    requests[from] = {};
    return Ruling::Fine(was_due ? 1 : 0);
  }
};

void EndAfterNewEpoch(Story& story, facts::AbandonReason reason) {
  using std::chrono_literals::operator""s;
  story(0, facts::RefusalsPromised{1s});
  story(1, facts::Invoked{.request = {}, .at = core::TrueTime{1s}});
  story.At(2s);
  story(0, facts::EpochEntered{{2}});
  story.At(3s);
  story(1, facts::Abandoned{{}, reason, core::TrueTime{3s}});
  story(0, AllHealthy(1));
}
void Accepted(Story& story) { EndAfterNewEpoch(story, facts::AbandonReason::kRefused); }
void Rejected(Story& story) { EndAfterNewEpoch(story, facts::AbandonReason::kTimedOut); }
REGISTER_INVARIANT("prompt-refusal", PromptRefusal,
                   "a node that enters a new epoch answers its waiting clients, instead of letting them time out",
                   "Ongaro's thesis, §6.2 (a node that loses its leader must not delay clients indefinitely)",
                   facts::RefusalsPromised, facts::EpochEntered);

}  // namespace
}  // namespace invariants::prompt_refusal
