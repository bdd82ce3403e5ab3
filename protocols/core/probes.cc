#include "protocols/core/probes.h"

namespace core {

Probe ProbeList::Add(Probe::Kind kind, std::string_view name) {
  static std::uint32_t count = 0;
  return probes_.emplace_back(Probe{kind, name, count++});
}

void ProbeList::Include(const ProbeList& inner) { inner_.push_back(&inner); }

std::vector<Probe> ProbeList::OfKind(Probe::Kind kind) const {
  std::vector<Probe> found;
  std::vector<const ProbeList*> lists{this};
  for (std::size_t next = 0; next < lists.size(); ++next) {
    for (const Probe& probe : lists[next]->probes_) {
      if (probe.kind == kind) found.push_back(probe);
    }
    for (const ProbeList* inner : lists[next]->inner_) {
      if (std::ranges::count(lists, inner) == 0) lists.push_back(inner);
    }
  }
  std::ranges::sort(found, {}, &Probe::name);
  return found;
}

}  // namespace core
