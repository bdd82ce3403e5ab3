// Known is held: a node that claims to know an update holds that update, or a later one to the same subject. If its
// claim runs ahead of its data, peers stop sending the update, and its next write overwrites a value that it never saw
// (mutant F65).
//
// Also, every known update was issued by some node.
//
// Each restart announces all updates again. Those that passed at an earlier restart pass again, if the node still holds
// the latest of them for each subject.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/pool.h"

namespace invariants::known_is_held {
namespace {

struct KnownIsHeld {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  using OptionalFacts = std::variant<facts::UpdatesKnown>;
  struct Issued {
    core::Fingerprint subject;
    std::optional<UpdatePlace> place;  // empty until some node announces that it stores the update
  };
  // The updates that have passed at one node.
  struct Passed {
    core::Map<core::NodeId, std::uint64_t> up_to;      // by writer
    core::Set<facts::UpdateName> unplaced;             // the exceptions: they had no place, so they proved nothing
    core::Map<core::Fingerprint, UpdatePlace> latest;  // by subject
    bool is_held{};                                    // the node is known to hold all of `latest`
  };
  core::Map<facts::UpdateName, Issued> issued;
  ByNode<core::FingerprintMap<UpdatePlace>> standing;  // by subject
  ByNode<Passed> passed;

  Ruling On(core::NodeId node, const facts::UpdatesRecovered&) {
    standing[node] = {};
    passed[node].is_held = false;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::UpdateIssued& f) {
    issued.try_emplace(f.name, Issued{f.subject, {}});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateStands& f) {
    Issued* update = Find(node, f.name);
    if (update == nullptr) return Invented(node, f.name);
    if (update->place && (*update->place != PlaceOf(f) || update->subject != f.subject)) passed = {};  // a reused name
    passed[node].is_held = false;
    *update = {f.subject, PlaceOf(f)};
    standing[node][f.subject] = PlaceOf(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) {
    const Issued* update = Find(node, f.name);
    if (update == nullptr) return Invented(node, f.name);
    if (!update->place) return Ruling::Noted();
    if (Holds(node, update->subject, *update->place)) return Ruling::Fine();
    const UpdatePlace* const held = standing[node].Find(update->subject);
    return Ruling::Broken(core::Text(node) + " says that it knows " + Name(f.name) + ", and has " +
                          (held == nullptr ? "nothing" : "only the older " + Name(held->name)) + " for that key");
  }
  Ruling On(core::NodeId node, const facts::UpdatesKnown& f) {
    if (f.count == 0) return Ruling::Noted();
    const std::uint64_t up_to = PassUpTo(node, f[f.count - 1U]);
    const bool begins_within = f.first.number > 0 && f.first.number <= up_to;
    const std::uint64_t skipped = begins_within ? std::min<std::uint64_t>(up_to - f.first.number + 1, f.count) : 0;
    const core::Set<facts::UpdateName>& unplaced = passed[node].unplaced;
    core::List<facts::UpdateName> open(unplaced.lower_bound(f.first), unplaced.lower_bound(f[skipped]));
    auto checks = static_cast<std::uint32_t>(skipped - open.size());
    for (std::uint64_t place = skipped; place < f.count; ++place) open.push_back(f[place]);
    for (const facts::UpdateName& name : open) {
      Ruling ruling = On(node, facts::UpdateKnown{name});
      if (ruling.broken()) return ruling;
      checks += ruling.judged();
    }
    return Ruling::Fine(checks);
  }

 private:
  bool Holds(core::NodeId node, const core::Fingerprint& subject, const UpdatePlace& place) {
    const UpdatePlace* const held = standing[node].Find(subject);
    return held != nullptr && *held >= place;
  }
  // Tries the writer's updates in order, as far as `last`. Returns the number up to which all have passed.
  std::uint64_t PassUpTo(core::NodeId node, const facts::UpdateName& last) {
    Passed& here = passed[node];
    const auto is_held = [&](const auto& latest) { return Holds(node, latest.first, latest.second); };
    if (!here.is_held && !std::ranges::all_of(here.latest, is_held)) here = {};
    here.is_held = true;
    std::uint64_t& up_to = here.up_to[last.node];
    for (; up_to < last.number; ++up_to) {
      const auto next = issued.find({last.node, up_to + 1});
      if (next == issued.end()) break;
      const auto& [subject, place] = next->second;
      if (!place) {
        here.unplaced.insert(next->first);
      } else if (Holds(node, subject, *place)) {
        UpdatePlace& latest = here.latest.try_emplace(subject, *place).first->second;
        latest = std::max(latest, *place);
      } else {
        break;
      }
    }
    return up_to;
  }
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
