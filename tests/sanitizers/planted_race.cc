// An invariant whose state is shared by all runs, without a lock. ThreadSanitizer must report it in CI's campaign,
// which also shows that the campaign uses two threads.
#include <cstdint>

#include "invariants/invariant.h"
#include "protocols/core/facts/log_facts.h"

namespace {

std::uint64_t applied_in_all_runs = 0;

struct Racy {
  invariants::Ruling On(core::NodeId, const facts::EntryApplied&) {
    ++applied_in_all_runs;
    return invariants::Ruling::Fine();
  }
};

void Accepted(invariants::Story&) {}
void Rejected(invariants::Story&) {}
REGISTER_INVARIANT("racy", Racy, "counts applied entries", "planted_race.cc", facts::EntryApplied);

}  // namespace
