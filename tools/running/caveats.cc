#include "tools/running/caveats.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/invariant.h"
#include "invariants/traits.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/params.h"
#include "sim/faults/fault.h"
#include "sim/liveness/time_bounds.h"
#include "tools/running/experiment.h"

namespace tools {
namespace {

std::vector<sim::Caveat> CaveatsOfClients(const sim::Plan& plan, const core::Needs& needs) {
  std::vector<sim::Caveat> caveats;
  const auto excuse_service = [&caveats](std::string why) {
    caveats.push_back({sim::Caveat::Kind::kExcuse, invariants::NamesWithAny(invariants::kOfService), std::move(why)});
  };
  const sim::WorkloadPlan& workload = plan.workload;
  if (const core::Duration request = RequestAmong(workload.clients, plan, needs); workload.timeout < request) {
    excuse_service(absl::StrCat(
        "clients time out after ", core::FormatDuration(workload.timeout), ", and a request may take ",
        core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(request)), " (workload.timeout)"));
  }
  if (needs.clients && workload.clients > *needs.clients) {
    excuse_service(absl::StrCat(workload.clients, " clients share ", *needs.clients,
                                " sessions and evict each other (cluster.config.sessions)"));
  }
  if (workload.mix.reads.parts_per_billion == sim::Ratio::kBillion) {
    caveats.push_back(
        {sim::Caveat::Kind::kNoOccasion, invariants::NamesWithAny(invariants::kOfWrites), "clients write nothing"});
  }
  return caveats;
}

// The cluster owes its service as a whole, but a regional application knows only some of its nodes.
std::vector<sim::Caveat> CaveatsOfRegions(const sim::Plan& plan) {
  const auto ends_a_member = [](const auto& fault) {
    const int kind = sim::FindFaultKind(fault.kind);
    return kind >= 0 && (sim::TraitsOf(fault.kind).loses_synced_data() ||
                         sim::FaultKinds()[static_cast<std::size_t>(kind)]->order == core::Order::Kind::kRemove);
  };
  const bool may_lose_members =
      plan.core == sim::Core::kQuorum || (plan.windows ? std::ranges::any_of(*plan.windows, ends_a_member)
                                                       : std::ranges::any_of(plan.faults, ends_a_member));
  if (!plan.regional_exports || !may_lose_members) return {};
  return {{sim::Caveat::Kind::kExcuse, invariants::NamesWithAny(invariants::kOfService | invariants::kOfHealedCore),
           "a region may have no node left for its applications (traces.exporter.regional)"}};
}

std::vector<sim::Caveat> CaveatsOfTiers(const collector::tiers::Topology& topology, const Protocol& protocol) {
  std::vector<sim::Caveat> caveats;
  // Without a log, nothing makes assemblers agree, so this hint needs no control run.
  const auto must_agree = [](const collector::tiers::Tier& tier) { return tier.assemble && tier.nodes.count > 1; };
  if (!HasLog(protocol) && std::ranges::any_of(topology.tiers, must_agree)) {
    caveats.push_back({sim::Caveat::Kind::kHint, invariants::NamesWithAny(invariants::kOfAgreedDecisions),
                       "several assemblers need a cluster.protocol with a replicated log"});
  }
  // Which invariants stay idle depends on the backend's protocol.
  if (topology.MainDestination() != facts::kBackend) {
    std::vector<std::string_view> all;
    for (const invariants::Invariant& invariant : invariants::Catalogue()) all.push_back(invariant.name);
    caveats.push_back({sim::Caveat::Kind::kNoOccasion, std::move(all), "no tier exports to the backend"});
  }
  return caveats;
}

}  // namespace

core::Duration RequestAmong(std::uint64_t callers, const sim::Plan& plan, const core::Needs& needs) {
  const auto turns = static_cast<std::int64_t>(callers / std::max<std::uint64_t>(needs.room, 1));
  return std::max(needs.request, sim::RequestOf(plan).typical + turns * sim::AnswerOf(plan).typical);
}

void AllowForImpatientClients(const Experiment& experiment, sim::Report& report) {
  if (experiment.traffic || std::ranges::none_of(report.monitors, &sim::MonitorReport::is_hopeless)) return;
  const sim::Plan& plan = experiment.scenario.plan;
  const core::Needs needs = experiment.protocol->needs ? experiment.protocol->needs(plan) : core::Needs{};
  if (plan.workload.timeout >= RequestAmong(plan.workload.clients, plan, needs)) return;
  for (sim::MonitorReport& monitor : report.monitors) {
    if (invariants::HasTraits(monitor.name, invariants::kOfService)) monitor.is_hopeless = false;
  }
}

std::vector<sim::Caveat> CaveatsOf(const Experiment& experiment) {
  const Protocol& protocol = *experiment.protocol;
  const sim::Plan& plan = experiment.scenario.plan;
  if (experiment.traffic) {
    const auto& topology = experiment.traffic->tiers.topology;
    return topology ? CaveatsOfTiers(*topology, protocol) : CaveatsOfRegions(plan);
  }
  return CaveatsOfClients(plan, protocol.needs ? protocol.needs(plan) : core::Needs{});
}

}  // namespace tools
