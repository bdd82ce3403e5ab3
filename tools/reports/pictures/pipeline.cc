#include "tools/reports/pictures/pipeline.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "sim/programs/plan.h"
#include "tools/reports/explaining/fact_phrases.h"
#include "tools/reports/pictures/pipeline_recorder.h"
#include "tools/reports/text/report_text.h"
#include "tools/running/names.h"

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

// Appends the nodes that have these stages, and then the applications.
void AddNodesOfPipeline(const Experiment& experiment, const std::vector<std::size_t>& stages,
                        PipelinePicture& picture) {
  const std::vector<std::string> names = NodeNamesOf(experiment);
  for (std::uint32_t node = 0; node < names.size(); ++node)
    picture.nodes.push_back({NameOfNode(names, node), node < stages.size() ? stages[node] : 0});
}

// The members are the backend, with its object store, or they are programs that forward to a backend of one node.
void LayOutWithoutTiers(const Experiment& experiment, PipelinePicture& picture) {
  std::vector<std::size_t> stages(experiment.scenario.plan.nodes, 1);
  const sim::Plan& plan = experiment.scenario.plan;
  if (sim::programs::HasObjectStore(plan)) {
    stages.push_back(1);
  } else if (plan.programs && !sim::programs::StoresTraces(plan)) {
    picture.stages.push_back({"programs"});
    picture.destinations.front().path.push_back(1);
    stages.push_back(2);
  }
  AddNodesOfPipeline(experiment, stages, picture);
}

// The nodes are numbered in this order: the backend, the tiers, the applications.
void LayOutTiers(const Experiment& experiment, PipelinePicture& picture) {
  const collector::tiers::Topology& topology = *experiment.traffic->tiers.topology;
  std::vector<std::size_t> stages(topology.backend.count, topology.tiers.size() + 1);
  for (const collector::tiers::Tier& tier : topology.tiers) {
    stages.insert(stages.end(), tier.nodes.count, picture.stages.size());
    picture.stages.push_back({Displayable(tier.name), ComponentsOfTier(tier)});
    if (tier.store) picture.destinations.push_back({tier.store->destination, {0}});
  }
  for (PipelinePicture::Destination& destination : picture.destinations) {
    for (std::size_t tier = 0; tier < topology.tiers.size(); ++tier) {
      if ((topology.tiers[tier].destinations & destination.bit) != 0) destination.path.push_back(tier + 1);
    }
  }
  AddNodesOfPipeline(experiment, stages, picture);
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
  const std::string why = span.ending.is_missing ? "" : std::string(PhraseOf(span.ending.reason).rest);
  row.fate = fate == Fate::kLost       ? absl::StrCat("lost at ", stage, why)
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

sim::TierCounts PipelinePicture::Totals() const {
  if (report.tiers) return *report.tiers;
  const sim::SpanCounts& spans = *report.spans;
  sim::DestinationCounts backend{.name = "backend", .stored = spans.stored, .in_flight = spans.in_flight, .lost = {}};
  if (const auto& account = spans.account) {
    backend = {backend.name,       account->stored, account->sampled_out,
               account->in_flight, account->lost,   account->unknown};
  } else {
    if (spans.dropped.contains("sampled_out")) backend.sampled_out = spans.dropped.at("sampled_out");
    if (spans.lost > 0) backend.lost[{"applications or programs", "missing"}] = spans.lost;
  }
  return {.tiers = {}, .destinations = {backend}, .traces = spans.fates, .verdicts = {}};
}

PipelinePicture LayOutPipeline(const Experiment& experiment) {
  PipelinePicture picture;
  picture.has_tiers = experiment.traffic->tiers.topology != nullptr;
  picture.application_queue_size = experiment.traffic->exporter.max_queue;
  picture.stages.push_back({"applications"});
  const bool has_backend =
      !picture.has_tiers || experiment.traffic->tiers.topology->MainDestination() == facts::kBackend;
  if (has_backend) picture.destinations.push_back({facts::kBackend, {0}});
  picture.has_tiers ? LayOutTiers(experiment, picture) : LayOutWithoutTiers(experiment, picture);
  if (has_backend) picture.destinations.front().path.push_back(picture.stages.size());
  picture.stages.push_back({"backend"});
  return picture;
}

absl::StatusOr<PipelinePicture> DepictPipeline(const Experiment& experiment, std::uint64_t seed,
                                               const PictureOptions& options, sim::ServiceObserver* service) {
  const sim::RunOptions request{.seed = seed, .stop = options.stop};
  PipelinePicture layout = LayOutPipeline(experiment);
  std::string work = "counting spans";
  const PipelineRecorderOptions how{.reached = [&](core::Duration time) {
    if (options.progress) options.progress(absl::StrCat("  ", work, "  ", Seconds(time)));
  }};
  sim::RunOptions first = request;
  first.service_observer = service;
  absl::StatusOr<PipelinePicture> picture = RecordPipeline(experiment, first, layout, how);
  if (!picture.ok()) return picture;
  layout.follows_backend = picture->Totals().destinations.front().lost.contains({"cluster", "disk_lost"});
  if (layout.follows_backend) picture = RecordPipeline(experiment, request, layout, how);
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
