#include "tools/pictures/pipeline.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "tools/experiments/names.h"
#include "tools/explaining/fact_phrases.h"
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
std::vector<PipelinePicture::Node> NodesOfPipeline(const Experiment& experiment) {
  const collector::tiers::Topology& topology = *experiment.traffic->tiers.topology;
  std::vector<std::size_t> stages(topology.backend.count, topology.tiers.size() + 1);
  for (std::size_t tier = 0; tier < topology.tiers.size(); ++tier)
    stages.insert(stages.end(), topology.tiers[tier].nodes.count, tier + 1);
  std::vector<PipelinePicture::Node> nodes;
  for (std::string& name : NodeNamesOf(experiment))
    nodes.push_back({std::move(name), nodes.size() < stages.size() ? stages[nodes.size()] : 0});
  return nodes;
}

Waterfall::Span WaterfallRowOf(const PipelinePicture::FollowedSpan& span, const SpanLabel& label,
                               const std::string& stage) {
  using Fate = PipelinePicture::Fate;
  Waterfall::Span row = RowOfSpan(label, span.parent);
  if (label.start == 0) {
    row.start = span.start;
    row.length = span.length;
  }
  const Fate fate = span.ending.fate;
  row.is_missing = fate == Fate::kLost;
  row.fate = fate == Fate::kLost       ? absl::StrCat("lost at ", stage, std::string(PhraseOf(span.ending.reason).rest))
             : fate == Fate::kInFlight ? "waits at " + stage
             : fate == Fate::kStored   ? "stored"
                                       : "sampled out";
  return row;
}

void DrawWaterfalls(const Experiment& experiment, PipelinePicture& picture) {
  for (auto& [id, trace] : picture.traces) {
    const SpanLabels labels(experiment, id);
    trace.waterfalls.resize(picture.destinations.size(), {core::Text(id), {}});
    for (const PipelinePicture::FollowedSpan& span : trace.spans) {
      trace.waterfalls[span.ending.destination].spans.push_back(
          WaterfallRowOf(span, labels.Of(span.application, span.id), picture.stages[span.ending.stage].name));
    }
    std::ranges::for_each(trace.waterfalls, Arrange);
  }
}

}  // namespace

PipelinePicture LayOutPipeline(const Experiment& experiment) {
  const std::vector<collector::tiers::Tier>& tiers = experiment.traffic->tiers.topology->tiers;
  PipelinePicture picture;
  picture.nodes = NodesOfPipeline(experiment);
  picture.application_queue_size = experiment.traffic->exporter.max_queue;
  picture.stages.push_back({"applications"});
  const bool has_backend = experiment.traffic->tiers.topology->MainDestination() == facts::kBackend;
  if (has_backend) picture.destinations.push_back({facts::kBackend, {0}});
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
  if (has_backend) picture.destinations.front().path.push_back(tiers.size() + 1);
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
  DrawWaterfalls(experiment, *picture);
  return picture;
}

}  // namespace tools
