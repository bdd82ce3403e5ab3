#include "sim/faults/fault_effects.h"

#include <algorithm>

#include "protocols/core/check.h"

namespace sim {

FaultEffects::FaultEffects(const Plan& plan)
    : typed_(plan.windows ? 0 : std::min<std::size_t>(plan.faults.size(), plan.typed_faults)) {}

void FaultEffects::Began(const ActiveFault& active, std::uint64_t before, const Counts& counts) {
  if (typed_.empty()) return;
  auto kind = std::ranges::find(kinds_, active.kind, &Kind::kind);
  if (kind == kinds_.end()) kind = kinds_.insert(kind, {.kind = active.kind, .handed_out = before});
  HandOut(*kind, before, typed_);
  kind->handed_out = counts[active.kind];
  kind->latest = {active.slot, active.place, !active.window.nodes.empty()};
  kind->open.push_back(kind->latest);
  if (active.place >= typed_.size()) return;
  ++typed_[active.place].windows;
  typed_[active.place].effects += counts[active.kind] - before;
}

void FaultEffects::Ended(const ActiveFault& active, const Counts& counts) {
  if (typed_.empty()) return;
  const auto kind = std::ranges::find(kinds_, active.kind, &Kind::kind);
  CHECK(kind != kinds_.end());
  HandOut(*kind, counts[active.kind], typed_);
  kind->handed_out = counts[active.kind];
  const auto window = std::ranges::find(kind->open, active.slot, &Window::slot);
  CHECK(window != kind->open.end());
  if (window->has_victims || !kind->latest.has_victims) kind->latest = *window;
  kind->open.erase(window);
}

std::vector<TypedFaultReport> FaultEffects::Typed(const Counts& counts) const {
  std::vector<TypedFaultReport> typed = typed_;
  for (const Kind& kind : kinds_) HandOut(kind, counts[kind.kind], typed);
  return typed;
}

// A window without victims gets no share of another one's effects.
void FaultEffects::HandOut(const Kind& kind, std::uint64_t count, std::vector<TypedFaultReport>& typed) const {
  CHECK(count >= kind.handed_out);
  const std::uint64_t rise = count - kind.handed_out;
  const auto is_drawn = [this](const Window& window) { return window.place >= typed_.size(); };
  if (std::ranges::any_of(kind.open, is_drawn)) return;
  const bool has_victims = kind.latest.has_victims || std::ranges::any_of(kind.open, &Window::has_victims);
  bool is_taken = false;
  for (const Window& window : kind.open) {
    if (has_victims && !window.has_victims) continue;
    typed[window.place].effects += rise;
    is_taken = true;
  }
  if (!is_taken && !is_drawn(kind.latest)) typed[kind.latest.place].effects += rise;
}

}  // namespace sim
