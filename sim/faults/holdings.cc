#include "sim/faults/holdings.h"

#include <cstddef>
#include <utility>

#include "protocols/core/check.h"

namespace sim {

Holdings::Update& Holdings::Of(const facts::UpdateName& name) {
  Update& update = updates_[name];
  update.copies.resize(lacking_.size());
  return update;
}

void Holdings::Known(std::uint32_t node, const facts::UpdateName& name) {
  if (node >= lacking_.size()) return;
  Update& update = Of(name);
  if (std::exchange(update.copies[node], Copy::kHeld) != Copy::kLost || !update.is_acknowledged) return;
  CHECK(lacking_[node] > 0);
  --lacking_[node];
}

// The writer may have counted a disk that is lost by now.
void Holdings::Acknowledged(const facts::UpdateName& name) {
  Update& update = Of(name);
  if (std::exchange(update.is_acknowledged, true)) return;
  for (std::size_t node = 0; node < lacking_.size(); ++node)
    lacking_[node] += update.copies[node] == Copy::kLost ? 1 : 0;
}

void Holdings::Replaced(std::uint32_t node) {
  CHECK(node < lacking_.size());
  for (auto& [name, update] : updates_) {
    if (update.copies[node] != Copy::kHeld) continue;
    update.copies[node] = Copy::kLost;
    lacking_[node] += update.is_acknowledged ? 1 : 0;
  }
}

}  // namespace sim
