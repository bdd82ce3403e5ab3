// Read index: a read that bypasses the log waits for every entry that was committed when the read began.
//
// A client sees a stale read only if a missed entry wrote the key that it reads. This check needs no such coincidence.
// It reports at the end of the run, so that a stale read that a client did see is reported as `linearizability`.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "invariants/invariant.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::read_index {
namespace {

struct ReadIndex {
  static constexpr Traits kTraits = kOfFreshReads;
  static constexpr std::string_view kNoOccasion = "no leader permitted a read";

  struct Begun {
    core::RequestId request;
    core::Index committed;  // when the client sent the request
  };
  struct Stale {
    Begun read;
    core::NodeId leader{};
    core::Index permitted;
    core::Duration at{};
  };

  core::Index committed;       // the highest commit index of any node so far
  core::List<Begun> latest;    // by client
  std::optional<Stale> stale;  // the first

  Ruling On(core::NodeId, const facts::Committed& f) {
    committed = std::max(committed, f.index);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Invoked& f) {
    const std::size_t client = core::Number(f.request.client);
    if (client >= latest.size()) latest.resize(client + 1);
    latest[client] = {f.request, committed};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ReadPermitted& f, core::TrueTime now) {
    const std::size_t client = core::Number(f.request.client);
    // The client has abandoned this read, and will ignore its answer.
    if (client >= latest.size() || latest[client].request != f.request) return Ruling::Noted();
    if (f.index < latest[client].committed && !stale)
      stale = Stale{latest[client], node, f.index, now.time_since_epoch()};
    return Ruling::Fine();
  }

  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (!stale) return rulings;
    rulings.push_back(Ruling::Broken(core::Text(stale->leader) + " permitted the read " +
                                     core::Text(stale->read.request) + " at " + core::Text(stale->permitted) +
                                     ", although " + core::Text(stale->read.committed) +
                                     " was committed before the read began")
                          .With({.nodes = {stale->leader}, .cause_at = stale->at}));
    return rulings;
  }
};

void TellRead(Story& story, std::uint64_t permitted) {
  const core::RequestId read{core::ClientId{0}, 1};
  story(1, facts::Committed{{3}, {2}});
  story(9, facts::Invoked{read, facts::Operation::kRead, 1, 0, {}, {}});
  story(1, facts::Committed{{4}, {2}});
  story(0, facts::ReadPermitted{read, {permitted}});
  story.AtEnd();
}
void Accepted(Story& story) { TellRead(story, 3); }
void Rejected(Story& story) { TellRead(story, 2); }
REGISTER_INVARIANT("read-index", ReadIndex,
                   "a read by index or lease waits for every entry that was committed when the read began",
                   "Ongaro's thesis, §6.4 and §6.4.1", facts::Committed, facts::Invoked, facts::ReadPermitted);

}  // namespace
}  // namespace invariants::read_index
