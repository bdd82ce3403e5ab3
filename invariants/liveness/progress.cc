// Progress: after the storm, once a core with a majority has healed, every client gets a reply to a new request. This
// is required only if the settle time is longer than the client's own timeouts.
//
// A crowd of clients leaves a backlog of requests. The backlog shrinks while requests of the storm are still executed,
// or further clients get their first reply. Both are finite. Retries are no progress, since a livelock executes those
// too.
#include <algorithm>
#include <cstdint>
#include <variant>

#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::progress {
namespace {

struct Progress {
  static constexpr Traits kTraits = kOfHealedCore | kOfService | kOfStandstill;
  using OptionalFacts = std::variant<facts::Invoked, facts::CommandExecuted, facts::InCore, facts::Closing>;
  core::Map<core::NodeId, bool> answered;  // by client, once it has sent its probe
  facts::TimeToSettle settle;
  core::Map<core::ClientId, std::uint64_t> last_of_storm;  // the sequence number
  core::Index executed;                                    // by any node
  bool has_healed = false, is_closing = false;
  std::uint64_t lately = 0;  // first replies and executed requests of the storm, in the closing phase

  Ruling On(core::NodeId /*client*/, const facts::Invoked& f) {
    if (!has_healed) last_of_storm[f.request.client] = f.request.sequence;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::CommandExecuted& f) {
    if (is_closing && f.index > executed && f.request.sequence <= last_of_storm[f.request.client]) ++lately;
    executed = std::max(executed, f.index);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::InCore& /*f*/) {
    has_healed = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Closing& /*f*/) {
    is_closing = true;
    lately = 0;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::ProbeSent&) {
    answered.try_emplace(client, false);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::ProbeAnswered&) {
    if (is_closing && !answered[client]) ++lately;
    answered[client] = true;
    return Ruling::Fine();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    const char* const problem = "a client got no answer after the fault phase";
    for (const auto& [client, done] : answered) {
      if (done) continue;
      rulings.push_back(lately > 0 ? JudgeSlow(settle, problem, answered.size(), lately)
                                   : JudgeWaiting(settle, "clients", problem));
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
