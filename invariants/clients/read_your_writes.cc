// Read your writes: every read of a session sees all earlier writes of that session.
#include "invariants/clients/session_versions.h"

namespace invariants::read_your_writes {
namespace {

struct ReadYourWrites {
  static constexpr Traits kTraits = kOfFreshReads;
  static constexpr std::string_view kNoOccasion = "no session read after it had written";

  Ruling operator()(const SessionVersions& session, const facts::Returned& f) const {
    if (session.writes || session.written.value == 0) return Ruling::Noted();
    if (f.version >= session.written) return Ruling::Fine();
    return SessionBroken(f, "written", session.written);
  }
};

void Accepted(Story& story) { TellSession(story, 5, 5, 0, 0); }
void Rejected(Story& story) { TellSession(story, 5, 4, 0, 0); }
using Rule = SessionRule<ReadYourWrites>;
REGISTER_INVARIANT("read-your-writes", Rule, "every read of a session sees all earlier writes of that session",
                   "Terry et al., Session Guarantees", facts::SessionGuaranteesPromised, facts::Invoked,
                   facts::Returned);

}  // namespace
}  // namespace invariants::read_your_writes
