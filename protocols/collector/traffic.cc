#include "protocols/collector/traffic.h"
#include "protocols/collector/tiers/topology.h"

#include <algorithm>
#include <map>

namespace collector::inline shipped {
namespace {

// The network keeps a link for every pair of nodes, so in an input with more services than this, services share
// applications.
constexpr std::uint32_t kMostApplications = 256;

}  // namespace

Assignment Assign(const Traffic& traffic) {
  Assignment assignment;
  std::map<std::string_view, std::uint32_t> applications;
  for (std::uint32_t i = 0; i < traffic.recorded.size(); ++i) {
    const auto next = static_cast<std::uint32_t>(applications.size());
    const auto [at, fresh] = applications.try_emplace(traffic.recorded[i].batch.service(), next % kMostApplications);
    if (fresh && at->second == assignment.recorded.size()) assignment.recorded.emplace_back();
    assignment.recorded[at->second].push_back(i);
  }
  assignment.replaying = assignment.applications();
  assignment.recorded.resize(assignment.recorded.size() + traffic.generated.services);
  return assignment;
}

core::Duration ReplayLength(const Traffic& traffic) {
  core::Duration length{};
  for (const tracing::RecordedExport& recorded : traffic.recorded) length = std::max(length, recorded.at);
  return length / traffic.speed;
}

core::Duration ExportTimeout(const Traffic& traffic, core::NodeId sender, core::NodeId receiver) {
  const ExporterConfig& sdk = traffic.exporter;
  const core::Duration of_application = sdk.deadline.count() > 0 ? std::min(sdk.timeout, sdk.deadline) : sdk.timeout;
  if (traffic.tiers.topology == nullptr) return of_application;
  for (const tiers::Tier& tier : traffic.tiers.topology->tiers) {
    if (!tier.nodes.Contains(sender)) continue;
    const auto sends_there = [receiver](const tiers::ExporterConfig& one) { return one.receivers.Contains(receiver); };
    const auto exporter = std::ranges::find_if(tier.exporters, sends_there);
    return exporter != tier.exporters.end() ? exporter->queue.timeout : tier.forwarding.timeout;
  }
  return of_application;
}

}  // namespace collector::inline shipped
