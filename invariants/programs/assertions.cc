// Assertions: no "always" assertion of a program is false, and no "unreachable" one is reached. One run cannot refute a
// "sometimes" assertion, so those are only counted (tools/programs/assertions.h).
#include "invariants/invariant.h"
#include "protocols/core/facts/program_facts.h"

namespace invariants::assertions {
namespace {

struct Assertions {
  static constexpr std::string_view kNoOccasion = "no program asserted anything";

  static Ruling On(core::NodeId, const facts::AssertionHeld&) { return Ruling::Fine(); }
  static Ruling On(core::NodeId, const facts::AssertionFailed& f) { return Ruling::Broken(f.who + " " + f.what); }
};

void Accepted(Story& story) { story(0, facts::AssertionHeld{}); }
void Rejected(Story& story) { story(0, facts::AssertionFailed{"n0", "fails its assertion \"terms grow\""}); }
REGISTER_INVARIANT("assertions", Assertions, "a program's own assertions hold", "Antithesis SDK, assertions",
                   facts::AssertionHeld, facts::AssertionFailed);

}  // namespace
}  // namespace invariants::assertions
