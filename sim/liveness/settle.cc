#include "sim/liveness/settle.h"
#include "sim/liveness/service_rule.h"

#include <algorithm>
#include <cstddef>

namespace sim {
namespace {

std::vector<std::uint32_t> FreezeOutsiders(Core core, bool prefers_down, Physics& physics, core::Chooser& chooser) {
  if (!physics.HasSoundQuorum()) return {};
  std::vector<std::uint32_t> inside;
  std::vector<std::uint32_t> unsound;
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    (physics.Sound(node) ? inside : unsound).push_back(node);
  }
  if (core != Core::kQuorum) return inside;
  for (const std::uint32_t node : unsound) physics.Freeze(node);
  std::uint64_t draws = 0;
  const auto draw = [&](std::uint64_t bound) { return chooser.Choose({core::Purpose::kCore, 0, 0, draws++}, bound); };
  if (physics.owes_service) return FreezeDispensable(physics, inside, draw);
  const auto intact = std::ranges::count_if(inside, [&](std::uint32_t node) { return physics.Intact(node); });
  if (intact < physics.quorum) return inside;  // a majority of the actual voters, which may need every one of them
  const auto is_down = [&](std::uint32_t node) { return prefers_down && !physics.processes[node].up(); };
  const auto spare = static_cast<std::uint64_t>(intact) - physics.quorum;
  const std::uint64_t fewest = std::ranges::any_of(inside, is_down) ? std::min<std::uint64_t>(spare, 1) : 0;
  for (std::uint64_t outside = std::max(draw(spare + 1), fewest); outside > 0; --outside) {
    auto at = std::ranges::find_if(inside, is_down);
    if (at == inside.end())
      at = inside.begin() + static_cast<std::ptrdiff_t>(draw(inside.size() - physics.unreplicated));
    physics.Freeze(*at);
    inside.erase(at);
  }
  return inside;
}

}  // namespace

std::vector<std::uint32_t> ChooseCore(Core core, Physics& physics, core::Chooser& chooser) {
  return FreezeOutsiders(core, false, physics, chooser);
}

std::vector<std::uint32_t> ChooseCoreOfSurvivors(Physics& physics, core::Chooser& chooser) {
  return FreezeOutsiders(Core::kQuorum, true, physics, chooser);
}

}  // namespace sim
