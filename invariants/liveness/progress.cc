// Progress: after the storm, once a core with a majority has healed, every client gets a reply to a new request. This
// is required only if the settle time is longer than the client's own timeouts.
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::progress {
namespace {

struct Progress {
  static constexpr Traits kTraits = kOfHealedCore | kOfService | kOfStandstill;
  core::Map<core::NodeId, bool> answered;  // by client, once it has sent its probe
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::ProbeSent&) {
    answered.try_emplace(client, false);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::ProbeAnswered&) {
    answered[client] = true;
    return Ruling::Fine();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    for (const auto& [client, done] : answered) {
      if (!done) rulings.push_back(JudgeWaiting(settle, "clients", "a client got no answer after the fault phase"));
    }
    if (answered.size() < settle.clients)
      rulings.push_back(JudgeWaiting(settle, "clients", "a client sent no request after the fault phase"));
    return rulings;
  }
};

void Accepted(Story& story) {
  story(5, facts::ProbeSent{});
  story(5, facts::ProbeAnswered{});
  story.AtEnd();
}
void Rejected(Story& story) {
  story(5, facts::ProbeSent{});
  story.AtEnd();
}
REGISTER_INVARIANT("progress", Progress, "after the fault phase, every client's request is answered",
                   "Raft, §5.6 and Figure 3 (availability under the timing requirement)", facts::ProbeSent,
                   facts::ProbeAnswered, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::progress
