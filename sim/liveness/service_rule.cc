#include "sim/liveness/service_rule.h"

#include <algorithm>
#include <span>

namespace sim {
namespace {

bool OweService(std::span<const std::uint32_t> members, const Physics& physics) {
  return !members.empty() && physics.owes_service({members});
}

core::List<std::uint32_t> CliqueAround(std::uint32_t first, const core::List<std::uint32_t>& members,
                                       const Network& network) {
  core::List<std::uint32_t> clique{first};
  for (const std::uint32_t node : members) {
    const auto is_linked = [&](std::uint32_t other) { return network.Linked(node, other); };
    if (node != first && std::ranges::all_of(clique, is_linked)) clique.push_back(node);
  }
  std::sort(clique.begin(), clique.end());
  return clique;
}

}  // namespace

bool ServiceIsOwed(const Physics& physics, absl::FunctionRef<bool(std::uint32_t)> is_healthy) {
  std::vector<std::uint32_t> healthy;
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    if (is_healthy(node)) healthy.push_back(node);
  }
  return OweService(healthy, physics);
}

core::List<std::uint32_t> LinkedServers(const Physics& physics, core::List<std::uint32_t> undisturbed,
                                        std::uint32_t endpoints) {
  for (std::uint32_t client = physics.members; client < endpoints; ++client)
    std::erase_if(undisturbed, [&](std::uint32_t node) { return !physics.network.Linked(node, client); });
  std::vector<std::uint8_t> tried(physics.members);
  for (const std::uint32_t first : undisturbed) {
    if (tried[first] != 0) continue;
    core::List<std::uint32_t> clique = CliqueAround(first, undisturbed, physics.network);
    if (OweService(clique, physics)) return clique;
    for (const std::uint32_t node : clique) tried[node] = 1;
  }
  return {};
}

std::vector<std::uint32_t> FreezeDispensable(Physics& physics, std::vector<std::uint32_t> core,
                                             absl::FunctionRef<std::uint64_t(std::uint64_t)> draw) {
  std::vector<std::uint32_t> untried = core;
  for (std::uint64_t tries = draw(core.size() + 1); tries > 0; --tries) {
    const std::uint32_t node = untried[draw(untried.size())];
    std::erase(untried, node);
    std::vector<std::uint32_t> rest = core;
    std::erase(rest, node);
    if (!OweService(rest, physics)) continue;
    physics.Freeze(node);
    core.swap(rest);
  }
  return core;
}

}  // namespace sim
