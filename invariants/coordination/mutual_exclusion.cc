// Mutual exclusion at the resource: once a resource has served a new holder, it never serves an earlier holder again.
//
// Two nodes may both believe that they hold the lock. That is harmless until their accesses interleave. The check needs
// no fencing tokens, so it applies to any lock. If the resource checks tokens, the accepted tokens must also never
// decrease.
#include "invariants/coordination/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::mutual_exclusion {
namespace {

struct MutualExclusion {
  struct Last {
    std::optional<facts::SessionId> holder;
    std::uint64_t token{};
  };
  core::Map<std::pair<core::NodeId, std::uint32_t>, Last> resources;
  core::FingerprintMap<facts::SessionId> successors;  // by resource, lock and holder

  Ruling On(core::NodeId node, const facts::ResourceAccessed& f) {
    Last& last = resources[{node, f.lock}];
    const auto name = [&](const facts::SessionId& holder) {
      return core::FingerprintOf(std::pair(std::pair(node, f.lock), holder));
    };
    if (last.holder != f.holder) {
      if (const facts::SessionId* successor = successors.Find(name(f.holder)))
        return Ruling::Broken(core::Texts(node, " served the holder ", f.holder, ", then ", *successor, ", and now ",
                                          f.holder, " again"));
      if (last.holder) successors[name(*last.holder)] = f.holder;
    }
    if (f.token && *f.token < last.token)
      return Ruling::Broken(core::Texts(node, " accepts the token ", *f.token, " after the token ", last.token));
    last = {f.holder, f.token.value_or(0)};
    return Ruling::Fine();
  }
};

void Accepted(Story& story) {
  for (const std::uint32_t holder : {3, 3, 4, 4}) story(5, facts::ResourceAccessed{0, StoryId(holder), {}});
}
void Rejected(Story& story) {
  for (const std::uint32_t holder : {3, 4, 3}) story(5, facts::ResourceAccessed{0, StoryId(holder), {}});
}
REGISTER_INVARIANT(
    "mutual-exclusion", MutualExclusion,
    "the accesses of two lock holders never interleave at the resource, and fencing tokens never decrease",
    "Burrows, The Chubby lock service, §2.4; Kleppmann, How to do distributed locking", facts::ResourceAccessed);

}  // namespace
}  // namespace invariants::mutual_exclusion
