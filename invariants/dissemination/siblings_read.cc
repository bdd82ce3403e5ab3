// Siblings read: a read returns exactly the values of the versions that its node keeps. siblings-kept checks which
// versions those are, but knows them only by their names. A store could keep the right names and the wrong values.
#include <algorithm>
#include <cstdint>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/sibling_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::siblings_read {
namespace {

struct SiblingsRead {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no client read a key";

  struct Version {
    core::Fingerprint subject;
    std::optional<std::uint64_t> value;  // none: its writer lost power before announcing it
  };
  struct State {
    facts::UpdateName issued;                                      // the node's latest update
    core::FingerprintMap<core::List<facts::UpdateName>> standing;  // by subject, without removals
  };
  core::FingerprintMap<Version> versions;  // by name
  ByNode<State> nodes;
  core::List<std::uint64_t> due;  // kept for its capacity

  Ruling On(core::NodeId node, const facts::UpdatesRecovered& /*f*/) {
    nodes[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateIssued& f) {
    nodes[node].issued = f.name;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SiblingWritten& f) {
    VersionOf(nodes[node].issued).value = f.value;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SiblingStands& f) {
    VersionOf(f.name).subject = f.subject;
    if (!f.removal) nodes[node].standing[f.subject].push_back(f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SiblingFalls& f) {
    std::erase(nodes[node].standing[VersionOf(f.name).subject], f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SiblingsRead& f) {
    due.clear();
    for (const facts::UpdateName& name : nodes[node].standing[f.subject]) {
      const std::optional<std::uint64_t> value = VersionOf(name).value;
      if (!value) return Ruling::Noted();
      due.push_back(*value);
    }
    if (std::ranges::is_permutation(f.values, due)) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " answers a read with the values ", f.values,
                                      ", but the versions that it keeps were written with ", due))
        .With({.nodes = {node}});
  }

 private:
  Version& VersionOf(const facts::UpdateName& name) { return versions[core::FingerprintOf(name)]; }
};

// n0 keeps the concurrent writes of 10 and 11.
void Read(Story& story, const core::List<std::uint64_t>& values) {
  constexpr core::Fingerprint kSubject{7, 7};
  for (const std::uint32_t writer : {0, 1}) {
    const facts::UpdateName name{core::NodeId{writer}, 1};
    story(writer, facts::UpdateIssued{name, kSubject});
    story(writer, facts::SiblingWritten{10 + writer});
    story(0, facts::SiblingStands{name, kSubject});
  }
  story(0, facts::SiblingsRead{kSubject, values});
}
void Accepted(Story& story) { Read(story, {11, 10}); }
void Rejected(Story& story) { Read(story, {11}); }
REGISTER_INVARIANT("siblings-read", SiblingsRead,
                   "a read returns exactly the values of the versions that its node keeps",
                   "DeCandia et al., Dynamo, §4.4 (a read returns all causally unrelated versions)",
                   facts::UpdatesRecovered, facts::UpdateIssued, facts::SiblingWritten, facts::SiblingStands,
                   facts::SiblingFalls, facts::SiblingsRead);

}  // namespace
}  // namespace invariants::siblings_read
