// No resurrection: a node replaces its value for a subject only with a later update, even across restarts. An
// overwritten value never returns, unless the node has lost its disk.
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::no_resurrection {
namespace {

struct NoResurrection {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  using OptionalFacts = std::variant<facts::DiskReplaced>;
  ByNode<core::FingerprintMap<UpdatePlace>> standing;  // by subject

  Ruling On(core::NodeId node, const facts::DiskReplaced& /*f*/) {
    standing[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateStands& f) {
    const UpdatePlace place = PlaceOf(f);
    UpdatePlace& before = *standing[node].TryEmplace(f.subject, place).first;
    if (place < before) {
      return Ruling::Broken(core::Text(node) + " replaces " + Name(before.name) + " with the older " + Name(f.name));
    }
    before = place;
    return Ruling::Fine();
  }
};

constexpr facts::UpdateName kFirst{core::NodeId{0}, 1}, kSecond{core::NodeId{0}, 2};
void Accepted(Story& story) {
  story(1, facts::UpdateStands{kFirst, {7, 7}, {}, 1});
  story(1, facts::UpdateStands{kSecond, {7, 7}, {}, 2});
  story(1, facts::UpdateStands{kSecond, {7, 7}, {}, 2});
}
void Rejected(Story& story) {
  story(1, facts::UpdateStands{kSecond, {7, 7}, {}, 2});
  story(1, facts::UpdateStands{kFirst, {7, 7}, {}, 1});
}
REGISTER_INVARIANT("no-resurrection", NoResurrection, "a value that was overwritten at a node never returns there",
                   "Demers et al., Epidemic algorithms, §2 (death certificates)", facts::UpdateStands);

}  // namespace
}  // namespace invariants::no_resurrection
