#include "sim/faults/region_notes.h"

#include <algorithm>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"

namespace sim {
namespace region_notes {
namespace {

bool IsSet(const FaultWindow& window, const char* flag) {
  return std::ranges::count(window.params, core::Parameter{flag, "true"}) > 0;
}

// Victims that are drawn one by one are a region only by chance.
bool NamesItsSide(const FaultPlan& fault) {
  const auto is_named = [](const std::string& target) { return target.starts_with("zone") || target.starts_with('n'); };
  return std::ranges::any_of(fault.targets, is_named);
}

// The first region whose members are all among `side`.
std::optional<std::uint32_t> WholeRegionIn(const core::List<core::NodeId>& side, const Network& network) {
  std::vector<std::uint32_t> members(network.regions()), victims(network.regions());
  for (std::uint32_t node = 0; node < network.members(); ++node) {
    ++members[network.region(node)];
    victims[network.region(node)] += std::ranges::count(side, core::NodeId{node}) > 0 ? 1 : 0;
  }
  if (victims == members) return std::nullopt;  // no member is on the other side
  for (std::uint32_t region = 0; region < members.size(); ++region) {
    if (members[region] > 0 && victims[region] == members[region]) return region;
  }
  return std::nullopt;
}

bool HasCallersIn(std::uint32_t region, const Physics& physics) {
  for (std::uint32_t caller = physics.first_application(); caller < physics.network.endpoints(); ++caller) {
    if (physics.network.region(caller) == region) return true;
  }
  return false;
}

}  // namespace
}  // namespace region_notes

void NoteCutRegion(const Plan& plan, const ActiveFault& active, const Physics& physics, std::vector<Note>& notes) {
  if (plan.regions.size() < 2 || !FaultKinds()[active.kind]->cuts_links) return;
  if (!region_notes::NamesItsSide(plan.faults[active.place])) return;
  const std::optional<std::uint32_t> region = region_notes::WholeRegionIn(active.window.nodes, physics.network);
  if (!region || (!active.others.empty() && !region_notes::WholeRegionIn(active.others, physics.network))) return;
  const auto note = [&](const std::string& field, const std::string& text) {
    if (std::ranges::count(notes, field, &Note::field) == 0) notes.push_back({field, text});
  };
  const bool has_applications = plan.workload.clients == 0 && !plan.programs;
  if (region_notes::IsSet(active.window, "own_clients")) {
    if (has_applications && !plan.regional_exports) {
      note("traces.exporter.regional",
           "applications also export to other regions, and wait at the partition; true keeps each in its own region");
    }
  } else if (!region_notes::IsSet(active.window, "outsiders") && region_notes::HasCallersIn(*region, physics)) {
    note(absl::StrCat("faults[", active.place, "].params.own_clients"),
         absl::StrCat("the partition cut off a whole region, but not its ",
                      has_applications ? "applications" : "clients", "; true cuts them off with it"));
  }
}

}  // namespace sim
