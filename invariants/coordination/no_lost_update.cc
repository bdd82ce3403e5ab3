// No lost update: the purpose of a lock. mutual-exclusion checks the order of the holders, and this invariant checks
// their effects: a counter that they increment has counted every write once, even across restarts.
#include <cstdint>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::no_lost_update {
namespace {

struct NoLostUpdate {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no holder reached the counter";

  struct Counter {
    std::uint64_t increments{};
    std::uint64_t unannounced{};  // at most
  };
  ByNode<Counter> counters;

  // A write that was not synced yet may survive without its fact. Its holder sends no other before it has a reply.
  Ruling On(core::NodeId node, const facts::Crashed&) {
    ++counters[node].unannounced;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CounterAccessed& f) {
    const Counter before = std::exchange(counters[node], {f.value});
    const std::uint64_t expected = before.increments + (f.write ? 1 : 0);
    if (f.value >= expected && f.value <= expected + before.unannounced) return Ruling::Fine();
    return Ruling::Broken("the counter at ", node, " is ", f.value, " after a ", f.write ? "write" : "read", " by ",
                          f.holder, ", but its increments add up to ", expected);
  }
};

void WriteSecond(Story& story, std::uint64_t value) {
  story(5, facts::CounterAccessed{StoryId(3), true, 1});
  story(5, facts::CounterAccessed{StoryId(4), false, 1});
  story(5, facts::CounterAccessed{StoryId(4), true, value});
}
void Accepted(Story& story) { WriteSecond(story, 2); }
void Rejected(Story& story) { WriteSecond(story, 1); }
REGISTER_INVARIANT("no-lost-update", NoLostUpdate,
                   "a counter that a lock guards reflects every increment exactly once, even across restarts",
                   "Kleppmann, How to do distributed locking", facts::CounterAccessed, facts::Crashed);

}  // namespace
}  // namespace invariants::no_lost_update
