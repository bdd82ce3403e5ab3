// Restart: a program starts again from the files that its last process left. tools/programs/supervision.cc decides
// when a start has failed.
#include "invariants/invariant.h"
#include "protocols/core/facts/program_facts.h"
#include "protocols/core/text.h"

namespace invariants::restart {
namespace {

struct Restart {
  static constexpr std::string_view kNoOccasion = "no node restarted";

  static Ruling On(core::NodeId, const facts::RestartSucceeded&) { return Ruling::Fine(); }
  static Ruling On(core::NodeId node, const facts::RestartFailed& f) {
    return Ruling::Broken(core::Text(node) + " " + f.what);
  }
};

void Accepted(Story& story) { story(0, facts::RestartSucceeded{}); }
void Rejected(Story& story) { story(0, facts::RestartFailed{"does not start again after a power failure"}); }
REGISTER_INVARIANT("restart", Restart, "a program starts again from its own files", "Candea & Fox, Crash-Only Software",
                   facts::RestartSucceeded, facts::RestartFailed);

}  // namespace
}  // namespace invariants::restart
