// Monotonic reads: a session never reads a state older than one that it has already read.
#include "invariants/clients/session_versions.h"

namespace invariants::monotonic_reads {
namespace {

struct MonotonicReads {
  static constexpr Traits kTraits = kOfFreshReads;
  static constexpr std::string_view kNoOccasion = "no session read twice";

  Ruling operator()(const SessionVersions& session, const facts::Returned& f) const {
    if (session.writes || session.read.value == 0) return Ruling::Noted();
    if (f.version >= session.read) return Ruling::Fine();
    return SessionBroken(f, "read", session.read);
  }
};

void Accepted(Story& story) { TellSession(story, 0, 5, 5, 0); }
void Rejected(Story& story) { TellSession(story, 0, 5, 4, 0); }
using Rule = SessionRule<MonotonicReads>;
REGISTER_INVARIANT("monotonic-reads", Rule, "a session never reads a state older than one that it has already read",
                   "Terry et al., Session Guarantees", facts::SessionGuaranteesPromised, facts::Invoked,
                   facts::Returned);

}  // namespace
}  // namespace invariants::monotonic_reads
