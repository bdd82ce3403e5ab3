#include <algorithm>

#include "invariants/invariant.h"

namespace invariants {
namespace {

// Filled before main, in link order, and kept sorted by name.
std::vector<Invariant>& All() {
  static std::vector<Invariant> all;
  return all;
}

}  // namespace

namespace internal {

Registrar::Registrar(Invariant invariant) {
  auto& all = All();
  const auto at = std::lower_bound(all.begin(), all.end(), invariant,
                                   [](const Invariant& a, const Invariant& b) { return a.name < b.name; });
  if (at == all.end() || at->name != invariant.name || at->shipped == invariant.shipped) {
    all.insert(at, invariant);
    return;
  }
  // A replacement without traits is treated like the shipped one, except where that relies on its exact checks.
  if (at->shipped) std::swap(*at, invariant);
  if (at->traits == 0) at->traits = invariant.traits & ~(kInCausalOrder | kBackstop);
}

}  // namespace internal

const std::vector<Invariant>& Catalogue() { return All(); }

const Invariant* Find(std::string_view name) {
  const auto at = std::ranges::lower_bound(All(), name, {}, &Invariant::name);
  return at != All().end() && at->name == name ? &*at : nullptr;
}

bool HasTraits(std::string_view name, Traits traits) {
  const Invariant* invariant = Find(name);
  return invariant != nullptr && (invariant->traits & traits) == traits;
}

std::vector<std::string_view> NamesWithAny(Traits traits) {
  std::vector<std::string_view> names;
  for (const Invariant& invariant : All()) {
    if ((invariant.traits & traits) != 0) names.push_back(invariant.name);
  }
  return names;
}

std::vector<FactTag> NotPromised(facts::Promise promise) {
  std::vector<FactTag> silent{TagOf<facts::LinearizabilityPromised>(), TagOf<facts::SequentialConsistencyPromised>(),
                              TagOf<facts::SessionGuaranteesPromised>()};
  facts::ForEachPromised(promise, [&]<class Fact>(const Fact&) { std::erase(silent, TagOf<Fact>()); });
  return silent;
}

}  // namespace invariants
