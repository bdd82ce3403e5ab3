#include "tools/pictures/pipeline.h"

#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "tools/pictures/pipeline_recorder.h"
#include "tools/views/report_text.h"

namespace tools {
namespace {

std::vector<std::string> ComponentsOfTier(const collector::tiers::Tier& tier) {
  std::vector<std::string> names;
  if (tier.memory_limiter) names.emplace_back("memory_limiter");
  if (tier.groupbytrace) names.emplace_back("groupbytrace");
  if (tier.tail_sampling) names.emplace_back("tail_sampling");
  if (tier.assemble) names.emplace_back("assemble");
  if (tier.batch) names.emplace_back("batch");
  for (const collector::tiers::ExporterConfig& exporter : tier.exporters) {
    if (exporter.resolver) names.emplace_back("load_balancing");
  }
  return names;
}

// In the order of their numbers: the backend, the tiers, the applications.
std::vector<PipelinePicture::Node> NodesOfPipeline(const collector::Traffic& traffic) {
  const collector::tiers::Topology& topology = *traffic.tiers.topology;
  std::vector<PipelinePicture::Node> nodes;
  std::set<std::string> taken;
  const auto add = [&](std::string name, std::size_t stage) {
    name = Displayable(std::move(name));
    if (!taken.insert(name).second) absl::StrAppend(&name, " (n", nodes.size(), ")");
    nodes.push_back({name, stage});
  };
  for (std::uint32_t i = 0; i < topology.backend.count; ++i)
    add(topology.backend.count == 1 ? "backend" : absl::StrCat("backend/", i), topology.tiers.size() + 1);
  for (std::size_t tier = 0; tier < topology.tiers.size(); ++tier) {
    for (std::uint32_t i = 0; i < topology.tiers[tier].nodes.count; ++i)
      add(absl::StrCat(topology.tiers[tier].name, "/", i), tier + 1);
  }
  const collector::Assignment assignment = collector::Assign(traffic);
  for (std::uint32_t i = 0; i < assignment.replaying; ++i) {
    const std::string service(traffic.recorded[assignment.recorded[i].front()].batch.service());
    add(service.empty() ? "unknown_service" : service, 0);
  }
  for (std::uint32_t i = assignment.replaying; i < assignment.applications(); ++i)
    add(absl::StrCat("service-", i - assignment.replaying), 0);
  return nodes;
}

}  // namespace

PipelinePicture LayOutPipeline(const Experiment& experiment) {
  const std::vector<collector::tiers::Tier>& tiers = experiment.traffic->tiers.topology->tiers;
  PipelinePicture picture;
  picture.nodes = NodesOfPipeline(*experiment.traffic);
  picture.application_queue_size = experiment.traffic->exporter.max_queue;
  picture.stages.push_back({"applications"});
  picture.destinations.push_back({facts::kBackend, {0}});
  for (const collector::tiers::Tier& tier : tiers) {
    picture.stages.push_back({Displayable(tier.name), ComponentsOfTier(tier)});
    if (tier.store) picture.destinations.push_back({tier.store->destination, {0}});
  }
  picture.stages.push_back({"backend"});
  for (PipelinePicture::Destination& destination : picture.destinations) {
    for (std::size_t tier = 0; tier < tiers.size(); ++tier) {
      if ((tiers[tier].destinations & destination.bit) != 0) destination.path.push_back(tier + 1);
    }
  }
  picture.destinations.front().path.push_back(tiers.size() + 1);
  return picture;
}

absl::StatusOr<PipelinePicture> DepictPipeline(const Experiment& experiment, std::uint64_t seed,
                                               const PictureOptions& options) {
  const RunRequest request{.seed = seed, .stop = options.stop};
  PipelinePicture layout = LayOutPipeline(experiment);
  std::string work = "counting spans";
  const PipelineRecorderOptions how{.reached = [&](core::Duration time) {
    if (options.progress) options.progress(absl::StrCat("  ", work, "  ", Seconds(time)));
  }};
  absl::StatusOr<PipelinePicture> picture = RecordPipeline(experiment, request, layout, how);
  if (!picture.ok()) return picture;
  for (const auto& [ending, group] : picture->groups) {
    for (const auto& [rank, trace] : group.examples) layout.traces.try_emplace(trace);
  }
  if (layout.traces.empty()) return picture;
  work = "following " + Count(layout.traces.size(), "trace");
  absl::StatusOr<PipelinePicture> followed = RecordPipeline(experiment, request, std::move(layout), how);
  if (!followed.ok()) return followed;
  if (followed->report.digest != picture->report.digest) return TwoDigestsError(seed);
  picture->traces = std::move(followed->traces);
  return picture;
}

}  // namespace tools
