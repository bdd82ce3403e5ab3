// Unique ids: no two replies carry the same id, whichever nodes gave them and however often those restarted.
#include <map>
#include <string>

#include "invariants/invariant.h"
#include "protocols/core/facts/maelstrom_facts.h"

namespace invariants::unique_ids {
namespace {

struct UniqueIds {
  std::map<std::string, core::NodeId> generators;

  Ruling On(core::NodeId node, const facts::IdGenerated& f) {
    const auto [first, is_new] = generators.try_emplace(f.id, node);
    if (is_new) return Ruling::Fine();
    return Ruling::Broken(
        core::Texts(node, " generates the id ", f.id, ", which ", first->second, " generated before"));
  }
};

void Accepted(Story& story) {
  story(0, facts::IdGenerated{"1"});
  story(1, facts::IdGenerated{"2"});
}
void Rejected(Story& story) {
  Accepted(story);
  story(1, facts::IdGenerated{"1"});
}
REGISTER_INVARIANT("unique-ids", UniqueIds, "no id is generated twice", "Maelstrom, unique-ids", facts::IdGenerated);

}  // namespace
}  // namespace invariants::unique_ids
