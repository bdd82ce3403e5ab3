// Known is held: a node that claims to know an update holds that update, or a later one to the same subject. If its
// claim runs ahead of its data, peers stop sending the update, and its next write overwrites a value that it never saw
// (mutant F65).
//
// Also, every known update was issued by some node.
#include <optional>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/pool.h"

namespace invariants::known_is_held {
namespace {

struct KnownIsHeld {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  struct Issued {
    core::Fingerprint subject;
    std::optional<UpdatePlace> place;  // empty until some node announces that it stores the update
  };
  core::Map<facts::UpdateName, Issued> issued;
  ByNode<core::FingerprintMap<UpdatePlace>> standing;  // by subject

  Ruling On(core::NodeId node, const facts::UpdatesRecovered&) {
    standing[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::UpdateIssued& f) {
    issued.try_emplace(f.name, Issued{f.subject, {}});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateStands& f) {
    Issued* update = Find(node, f.name);
    if (update == nullptr) return Invented(node, f.name);
    *update = {f.subject, PlaceOf(f)};
    standing[node][f.subject] = PlaceOf(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) {
    const Issued* update = Find(node, f.name);
    if (update == nullptr) return Invented(node, f.name);
    if (!update->place) return Ruling::Noted();
    const UpdatePlace* const held = standing[node].Find(update->subject);
    if (held != nullptr && *held >= *update->place) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " says that it knows " + Name(f.name) + ", and has " +
                          (held == nullptr ? "nothing" : "only the older " + Name(held->name)) + " for that key");
  }

 private:
  // An update that reached the disk just before a power loss is first announced when its writer restarts.
  Issued* Find(core::NodeId node, const facts::UpdateName& name) {
    if (core::NodeOfWriter(name.node) == node) return &issued[name];
    const auto at = issued.find(name);
    return at == issued.end() ? nullptr : &at->second;
  }
  static Ruling Invented(core::NodeId node, const facts::UpdateName& name) {
    return Ruling::Broken(core::Text(node) + " knows " + Name(name) + ", which nobody has issued");
  }
};

constexpr facts::UpdateName kFirst{core::NodeId{0}, 1}, kSecond{core::NodeId{0}, 2};
constexpr core::Fingerprint kSubject{7, 7};
void Accepted(Story& story) {
  story(0, facts::UpdateIssued{kFirst, kSubject});
  story(0, facts::UpdateStands{kFirst, kSubject, {}, 1});
  story(0, facts::UpdateKnown{kFirst});
  story(0, facts::UpdateIssued{kSecond, kSubject});
  story(0, facts::UpdateStands{kSecond, kSubject, {}, 2});
  story(1, facts::UpdateStands{kSecond, kSubject, {}, 2});
  story(1, facts::UpdateKnown{kSecond});
  story(1, facts::UpdateKnown{kFirst});
}
void Rejected(Story& story) {
  story(0, facts::UpdateIssued{kFirst, kSubject});
  story(0, facts::UpdateStands{kFirst, kSubject, {}, 1});
  story(0, facts::UpdateIssued{kSecond, kSubject});
  story(0, facts::UpdateStands{kSecond, kSubject, {}, 2});
  story(1, facts::UpdateStands{kFirst, kSubject, {}, 1});
  story(1, facts::UpdateKnown{kSecond});
}
REGISTER_INVARIANT(
    "known-is-held", KnownIsHeld, "a node that claims to know an update holds it, or a later update to the same key",
    "Almeida, Shoker & Baquero, Delta state replicated data types, §4.3 (causal delta-merging condition)",
    facts::UpdatesRecovered, facts::UpdateIssued, facts::UpdateStands, facts::UpdateKnown);

}  // namespace
}  // namespace invariants::known_is_held
