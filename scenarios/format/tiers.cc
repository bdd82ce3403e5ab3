#include "scenarios/format/tiers.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "scenarios/format/tier_block.h"
#include "sim/liveness/time_bounds.h"
#include "sim/model/tcp_timeouts.h"

namespace scenarios {
namespace {

namespace tiers = collector::tiers;
using TierText = faultline::scenarios::Tier;
using Block = TierBlock;

constexpr const char* kBackendName = "backend";

// A limit in percent gives no limiter unless the container has a limit (internal/memorylimiter).
std::optional<tiers::MemoryLimiterConfig> ReadLimiter(const TierText::MemoryLimiter& from, const Block& block,
                                                      tiers::MemoryConfig& memory) {
  tiers::MemoryLimiterConfig to;
  block.Time("check_interval", from.check_interval(), to.check_interval);
  if (block.like_collector && to.check_interval.count() == 0) block.In("check_interval").Problem("want more than 0s");
  block.Time("retry_after", from.retry_after(), to.retry_after);
  block.Count("span_bytes", from.span_bytes(), memory.span_bytes, 1 << 19);
  memory.measured = from.span_bytes() == 0;
  std::uint32_t percent = 0, spike_percent = 0;
  block.Count("spike_limit_percentage", from.spike_limit_percentage(), spike_percent, 100);
  block.Count("limit_percentage", from.limit_percentage(), percent, 100);
  const bool relative = from.limit_mib() == 0 && percent > 0;
  if (relative && memory.container_limit == 0) return std::nullopt;
  const std::uint64_t limit = relative ? memory.container_limit * percent / 100 : std::uint64_t{from.limit_mib()} << 20;
  std::uint64_t spike =
      relative ? memory.container_limit * spike_percent / 100 : std::uint64_t{from.spike_limit_mib()} << 20;
  if (spike == 0) spike = limit / 5;
  if (limit <= spike && relative) block.In("limit_percentage").Problem("want more than spike_limit_percentage");
  if (limit <= spike && !relative) block.In("limit_mib").Problem("want at least 1, and more than spike_limit_mib");
  to.soft_limit = std::max<std::uint64_t>((limit - spike) / memory.span_bytes, 1);
  const std::uint32_t status = from.status() == 0 ? 503 : from.status();
  if (status < 400 || status > 599) block.In("status").Problem("want an HTTP status, 400..599");
  to.permanent = status != 429 && (status < 502 || status > 504);  // OTLP specification, "Retryable Response Codes"
  return to;
}

tiers::GroupByTraceConfig ReadComponent(const TierText::GroupByTrace& from, const Block& block) {
  tiers::GroupByTraceConfig to;
  block.Period("wait_duration", from.wait_duration(), to.wait_duration);
  block.Count("num_traces", from.num_traces(), to.num_traces);
  return to;
}

// Without a policy every trace is kept.
tiers::Policies ReadComponent(const TierText::Policies& from, const Block& block) {
  if (from.ByteSizeLong() == 0) return {.probability = sim::Ratio::kBillion};
  tiers::Policies to;
  if (!from.latency().empty()) block.Time("latency", from.latency(), to.latency.emplace());
  block.OneOf("status_code", from.status_code(), {"ERROR", "OK", "UNSET"});
  to.errors = from.status_code() == "ERROR";
  block.reader.Read(block.In("probabilistic").path, from.probabilistic(), core::ParsePartsPerBillion, to.probability);
  if (from.always_sample()) to.probability = sim::Ratio::kBillion;
  return to;
}

tiers::TailSamplingConfig ReadComponent(const TierText::TailSampling& from, const Block& block) {
  tiers::TailSamplingConfig to;
  block.Period("decision_wait", from.decision_wait(), to.decision_wait);
  block.Time("decision_wait_after_root_received", from.decision_wait_after_root_received(), to.wait_after_root);
  block.Count("num_traces", from.num_traces(), to.num_traces);
  to.sampled_cache_size = from.decision_cache().sampled_cache_size();
  to.non_sampled_cache_size = from.decision_cache().non_sampled_cache_size();
  to.drop_pending_traces_on_shutdown = from.drop_pending_traces_on_shutdown();
  to.hand_over = from.hand_over();
  if (from.policies().ByteSizeLong() > 0 || (from.policy().empty() && !block.like_collector))
    to.policies = ReadComponent(from.policies(), block.In("policies"));
  to.policy_list = ReadPolicyList(from, block);
  to.sample_on_first_match = from.sample_on_first_match();
  to.block_on_overflow = from.block_on_overflow() && !from.hand_over();
  to.span_ingest = block.Is("sampling_strategy", from.sampling_strategy(), "trace-complete", "span-ingest");
  to.maximum_trace_bytes = from.maximum_trace_size_bytes();
  return to;
}

tiers::AssembleConfig ReadComponent(const TierText::Assemble& from, const Block& block) {
  tiers::AssembleConfig to{.adjust_clocks = from.adjust_clocks(), .late_spans = from.late_spans()};
  block.Period("quiet", from.quiet(), to.quiet);
  block.Period("timeout", from.timeout(), to.timeout);
  block.Period("fetch_timeout", from.fetch_timeout(), to.fetch_timeout);
  block.Time("max_clock_skew", from.max_clock_skew(), to.max_clock_skew);
  block.Time("lease", from.lease(), to.lease);
  to.policies = ReadComponent(from.policies(), block.In("policies"));
  return to;
}

tiers::BatchConfig ReadComponent(const TierText::Batch& from, const Block& block) {
  tiers::BatchConfig to;
  if (from.has_send_batch_size()) to.send_batch_size = 0;
  block.Count("send_batch_size", from.send_batch_size(), to.send_batch_size);
  block.Count("send_batch_max_size", from.send_batch_max_size(), to.send_batch_max_size);
  if (to.send_batch_max_size != 0 && to.send_batch_max_size < to.send_batch_size) {
    block.In("send_batch_max_size").Problem(absl::StrCat("want at least send_batch_size, ", to.send_batch_size));
  }
  block.Time("timeout", from.timeout(), to.timeout);
  return to;
}

// The tier's other processors must have been read.
tiers::HeadSamplerConfig ReadHeadSampler(const TierText::ProbabilisticSampler& from, const Block& block,
                                         const tiers::Tier& tier) {
  using Place = tiers::HeadSamplerConfig::Place;
  tiers::HeadSamplerConfig to{.hash_seed = from.hash_seed()};
  const std::string& percent = from.sampling_percentage();
  if (percent.empty()) block.In("sampling_percentage").Problem("want the share of traces to keep, such as \"10\"");
  block.reader.Read(block.In("sampling_percentage").path,
                    percent.empty() || percent.ends_with('%') ? percent : percent + "%", core::ParsePartsPerBillion,
                    to.share);
  block.OneOf("after", from.after(), {"groupbytrace", "tail_sampling", "batch"});
  if (from.after().empty()) return to;
  // A sampler whose predecessor is absent moves forward, so that removing a processor leaves a valid tier.
  const bool follows_traces = tier.groupbytrace || tier.tail_sampling;
  if (follows_traces) to.place = tier.batch ? Place::kBeforeBatch : Place::kLast;
  if (tier.batch && from.after() == "batch") to.place = Place::kLast;
  return to;
}

tiers::ReplicateConfig ReadComponent(const TierText::Replicate& from, const Block& block) {
  tiers::ReplicateConfig to{.last_write_wins = block.Is("merge", from.merge(), "fields", "last_write")};
  if (from.acks() == "node") {
    to.acks = tiers::ReplicateConfig::Acks::kNode;
  } else if (from.acks() == "remote") {
    to.acks = tiers::ReplicateConfig::Acks::kRemote;
  } else if (!from.acks().empty() && from.acks() != "region") {
    block.In("acks").Problem(absl::StrCat(R"(want "node", "region" or "remote", got ")", from.acks(), "\""));
  }
  block.Period("interval", from.interval(), to.interval);
  block.Count("max_batch", from.max_batch(), to.max_batch);
  return to;
}

void ReadStore(const TierText& from, const Block& block, tiers::Tier& to) {
  to.store = {to.destinations, block.Is("deduplicate", from.store().deduplicate(), "content", "span_id")};
  if (!from.store().has_replicate()) return;
  to.store->replicate = ReadComponent(from.store().replicate(), block.In("replicate"));
  if (to.store->by_span_id)
    block.In("deduplicate").Problem("a replicated store merges spans with equal ids: leave it out");
  if (to.decides() || to.batch || !to.head_samplers.empty() || !from.exporters().empty()) {
    block.In("replicate")
        .Problem("its tier may have no exporters, and no processor but memory_limiter: put them in a tier before it");
  }
}

// The time for an export and its answer. The sender and the receiver may each wait for two syncs.
core::Duration RoundTripOfExport(const sim::Plan& plan) {
  const sim::LinkPlan& link = plan.exporter;
  core::Duration far{};
  for (const sim::RegionLink& between : plan.region_links) far = std::max(far, between.latency.Longest());
  const core::Duration delay =
      link.base_latency.max + link.latency.Longest() + link.jitter + far + plan.schedule.quantum;
  return 2 * delay + 4 * plan.disk.sync_latency.Longest();
}

void PlaceTier(const TierText& from, const Block& block, tiers::Tier& tier, sim::Plan& plan) {
  plan.tiers.push_back({tier.name, tier.nodes.first, tier.nodes.count, from.disk_faults()});
  // No field sets this timeout, so it must suit the links.
  if (const core::Duration trip = RoundTripOfExport(plan); trip >= tier.forwarding.timeout)
    tier.forwarding.timeout = 2 * trip;
  const auto regions = static_cast<std::uint32_t>(plan.regions.size());
  if (regions == 0) return;
  for (std::uint32_t member = 0; member < tier.nodes.count; ++member) {
    plan.tiers.back().regions.push_back(plan.regions[(tier.nodes.first + member - plan.nodes) % regions].name);
  }
  tier.occupied_regions = std::min(regions, tier.nodes.count);
  if (!from.regional()) return;
  tier.regions = regions;
  if (tier.nodes.count % regions != 0) {
    block.In("nodes").Problem(
        absl::StrCat("a regional tier has the same number of nodes in each region: want a multiple of ", regions));
  }
}

// gRPC's limit is 4 MiB (grpc-go, server.go), and HTTP's is 20 MiB (opentelemetry-collector, config/confighttp).
std::uint64_t SizeLimit(tiers::Transport transport, std::uint32_t grpc_mib, std::uint64_t http_bytes) {
  if (transport == tiers::Transport::kHttp) return http_bytes > 0 ? http_bytes : 20 << 20;
  return std::uint64_t{grpc_mib > 0 ? grpc_mib : 4} << 20;
}

// The settings that are not in a Collector's own file.
void ReadDeployment(const TierText& from, const Block& block, tiers::Tier& to) {
  block.OneOf("like", from.like(), {"", "collector"});
  to.memory.container_limit = std::uint64_t{from.memory_mib()} << 20;
  to.has_service = from.service();
  std::uint32_t releases = 0;
  block.Count("releases_per_second", from.releases_per_second(), releases);
  if (releases > 0) to.release_time = core::Duration{std::chrono::seconds(1)} / releases;
  core::Duration checked{};
  block.Time("grace_period", from.grace_period(), checked);
  block.In("scale_out").Time("at", from.scale_out().at(), checked);
  if (from.scale_out().nodes() >= to.nodes.count)
    block.In("scale_out.nodes")
        .Problem(absl::StrCat("want fewer than the tier's ", to.nodes.count, " nodes, which include the added ones"));
}

// Applies the settings of the receiving tier to an exporter, and the other way round.
void Link(tiers::ExporterConfig& exporter, const TierText& text, tiers::Tier& receiver) {
  tiers::QueueConfig& queue = exporter.queue;
  queue.max_request_bytes = SizeLimit(queue.transport, text.max_recv_msg_size_mib(), text.max_request_body_size());
  receiver.sender_timeout = queue.timeout;
  // A balancer connects to each member itself. gRPC has one connection to a Service, and HTTP many.
  queue.through_service = receiver.has_service && !exporter.resolver;
  queue.pick_first |= queue.through_service && queue.transport == tiers::Transport::kGrpc;
  if (!exporter.resolver) return;
  tiers::ResolverConfig& resolver = *exporter.resolver;
  if (receiver.hands_over() && resolver.routing_key == tiers::RoutingKey::kTrace)
    resolver.routing_key = tiers::RoutingKey::kShard;
  resolver.new_address = text.new_address() && !resolver.fixed;
  resolver.first_added = receiver.nodes.first + receiver.nodes.count - text.scale_out().nodes();
  resolver.scale_out_at = core::ParseDuration(text.scale_out().at()).value_or(core::Duration{});
}

// One disk either syncs or does not, so any component that needs syncs decides for the tier.
bool WritesBack(const tiers::Tier& tier) {
  bool writes = false, syncs = !tier.journals_only_queues();
  for (const tiers::ExporterConfig& exporter : tier.exporters) {
    for (const tiers::QueueConfig& queue : {exporter.queue, exporter.outer.value_or(exporter.queue)}) {
      writes = writes || queue.persistent;
      syncs = syncs || (queue.persistent && queue.fsync);
    }
  }
  return writes && !syncs;
}

void ReadProcessors(const TierText& from, const Block& block, tiers::Tier& to) {
  to.durable = from.durable();
  to.exporters_stop_first = from.exporters_stop_first();
  to.max_span_size = from.max_span_size();
  if (from.has_memory_limiter())
    to.memory_limiter = ReadLimiter(from.memory_limiter(), block.In("memory_limiter"), to.memory);
  if (from.has_groupbytrace()) to.groupbytrace = ReadComponent(from.groupbytrace(), block.In("groupbytrace"));
  if (from.has_tail_sampling()) to.tail_sampling = ReadComponent(from.tail_sampling(), block.In("tail_sampling"));
  if (to.tail_sampling && to.groupbytrace) to.tail_sampling->block_on_overflow = false;
  if (from.has_assemble()) to.assemble = ReadComponent(from.assemble(), block.In("assemble"));
  if (from.has_batch()) to.batch = ReadComponent(from.batch(), block.In("batch"));
  constexpr int kMostSamplers = 16;
  if (from.probabilistic_sampler_size() > kMostSamplers) block.In("probabilistic_sampler").Problem("want at most 16");
  for (int i = 0; i < from.probabilistic_sampler_size(); ++i) {
    to.head_samplers.push_back(
        ReadHeadSampler(from.probabilistic_sampler(i), block.In(FieldReader::Element("probabilistic_sampler", i)), to));
  }
  if (to.assemble && (to.groupbytrace || to.tail_sampling)) {
    block.In("assemble").Problem("it groups and samples by itself: leave out groupbytrace and tail_sampling");
  }
}

// Only a standby and an alternate lead to the destinations of another exporter.
void Append(const tiers::ExporterConfig& exporter, const Block& block, tiers::Tier& tier) {
  constexpr std::size_t kMostExporters = 1000;
  if (exporter.standby || exporter.alternates) {
    const Block flag = block.In(exporter.standby ? "standby" : "alternates");
    if (tier.exporters.empty() || tier.exporters.back().destinations != exporter.destinations)
      return flag.Problem("want an exporter before this one that leads to the same destinations");
    const tiers::ExporterConfig& before = tier.exporters.back();
    if ((exporter.standby || before.standby) && (exporter.alternates || before.alternates))
      return flag.Problem("exporters that alternate can have no standby");
    if (exporter.alternates && tier.exporters.size() >= kMostExporters)
      return flag.Problem("want at most 1000 exporters");
  } else if ((tier.destinations & exporter.destinations) != 0) {
    return block.Problem("another exporter of this tier leads to the same destination");
  }
  tier.destinations |= exporter.destinations;
  tier.exporters.push_back(exporter);
}

void AddFarLinks(const tiers::Tier& tier, sim::Plan& plan) {
  for (const tiers::ExporterConfig& exporter : tier.exporters) {
    if (exporter.latency.count() == 0) continue;
    plan.far_links.push_back(
        {tier.nodes.first, tier.nodes.count, exporter.receivers.first, exporter.receivers.count, exporter.latency / 2});
  }
}

// Exporters with the same receivers share their link, so the first of them decides whether it is kept.
void AddKeptLinks(const tiers::Tier& tier, sim::Plan& plan) {
  std::set<std::uint32_t> seen;
  for (const tiers::ExporterConfig& exporter : tier.exporters) {
    if (seen.insert(exporter.receivers.first).second && exporter.queue.transport == tiers::Transport::kGrpc)
      plan.kept_links.push_back(
          {tier.nodes.first, tier.nodes.count, exporter.receivers.first, exporter.receivers.count});
  }
}

// A timer that doubles waits as long as it has waited so far. Only the fault phase silences a link without losses, but
// a recording may lengthen that phase.
core::Duration LongestSilence(const faultline::scenarios::Traces& traces, const sim::Plan& plan) {
  if (plan.kept_links.empty()) return {};
  const bool is_bounded = !sim::IsLossy(plan.exporter) && traces.source().empty();
  return RoundTripOfExport(plan) + (is_bounded ? std::min(plan.storm, sim::tcp::kMostTimeout) : sim::tcp::kMostTimeout);
}

// The tiers after `place` must already be connected.
void AddExporter(const TierText::Exporter& from, const Block& block, std::size_t place,
                 const faultline::scenarios::Traces& traces, tiers::Topology& topology) {
  tiers::ExporterConfig exporter = ReadTierExporter(from, block);
  std::vector<std::string> names;
  for (std::size_t later = place + 1; later < topology.tiers.size(); ++later)
    names.push_back(topology.tiers[later].name);
  names.emplace_back(kBackendName);
  const auto named = from.endpoint().empty() ? names.begin() : std::ranges::find(names, from.endpoint());
  if (named == names.end()) {
    return block.In("endpoint")
        .Problem(absl::StrCat("want a later tier or the backend (", absl::StrJoin(names, ", "), "), got \"",
                              from.endpoint(), "\""));
  }
  const std::size_t next = place + 1 + static_cast<std::size_t>(named - names.begin());
  const bool to_backend = next == topology.tiers.size();
  if (to_backend && exporter.resolver) block.In("type").Problem("\"loadbalancing\" needs a tier as its endpoint");
  exporter.receivers = to_backend ? topology.backend : topology.tiers[next].nodes;
  exporter.regions = to_backend ? 1 : topology.tiers[next].regions;
  exporter.destinations = to_backend ? facts::kBackend : topology.tiers[next].destinations;
  if (to_backend) {
    const std::uint32_t mib = traces.backend().max_recv_msg_size_mib();
    exporter.queue.max_request_bytes = SizeLimit(exporter.queue.transport, mib, std::uint64_t{mib} << 20);
  } else {
    Link(exporter, traces.tiers(static_cast<int>(next)), topology.tiers[next]);
  }
  if (const std::uint64_t most = from.max_message_bytes(); most > 0)
    exporter.queue.max_request_bytes = std::min(exporter.queue.max_request_bytes, most);
  exporter.standby = from.standby();
  exporter.alternates = from.alternates();
  Append(exporter, block, topology.tiers[place]);
}

void Connect(const faultline::scenarios::Traces& traces, const Block& block, std::size_t place,
             tiers::Topology& topology) {
  const TierText& from = traces.tiers(static_cast<int>(place));
  if (from.has_store()) {
    tiers::Tier& tier = topology.tiers[place];
    tier.destinations = static_cast<facts::Destinations>(2U << place);
    ReadStore(from, block.In("store"), tier);
  }
  if (from.exporters().empty() && !from.has_store()) AddExporter({}, block, place, traces, topology);
  for (int i = 0; i < from.exporters_size(); ++i) {
    AddExporter(from.exporters(i), block.In(FieldReader::Element("exporters", i)), place, traces, topology);
  }
}

Block BlockOfTier(std::size_t place, FieldReader& reader, const std::string& like = "") {
  return {reader, FieldReader::Element("traces.tiers", static_cast<int>(place)), like == "collector"};
}

void CheckTopology(const tiers::Topology& topology, FieldReader& reader) {
  std::set<std::uint32_t> reached{topology.tiers.front().nodes.first};
  bool decided = false;
  for (std::size_t place = 0; place < topology.tiers.size(); ++place) {
    const tiers::Tier& tier = topology.tiers[place];
    const Block block = BlockOfTier(place, reader);
    if (!reached.contains(tier.nodes.first)) block.Problem("no tier exports to \"" + tier.name + "\"");
    if (decided && tier.decides()) block.Problem("only one tier may have groupbytrace, tail_sampling or assemble");
    decided = decided || tier.decides();
    for (const tiers::ExporterConfig& exporter : tier.exporters) reached.insert(exporter.receivers.first);
  }
}

}  // namespace

std::shared_ptr<const tiers::Topology> ReadTiers(const faultline::scenarios::Traces& traces, FieldReader& reader,
                                                 sim::Plan& plan) {
  const auto count = static_cast<std::size_t>(traces.tiers_size());
  if (count > facts::kMostTiers)
    reader.Problem("traces.tiers", absl::StrCat("want at most ", facts::kMostTiers, " tiers"));
  if (count == 0 || count > facts::kMostTiers) return nullptr;
  auto topology = std::make_shared<tiers::Topology>();
  topology->backend = {0, plan.nodes};
  std::set<std::string> names{kBackendName, "application"};
  std::uint32_t next = plan.nodes;
  for (const TierText& from : traces.tiers()) {
    const Block block = BlockOfTier(topology->tiers.size(), reader, from.like());
    tiers::Tier& tier = topology->tiers.emplace_back();
    reader.NewName(block.In("name").path, from.name(), names);
    tier.name = from.name();
    tier.nodes = {next, 1};
    block.Count("nodes", from.nodes(), tier.nodes.count, tiers::kMostMembers);
    next += tier.nodes.count;
    ReadDeployment(from, block, tier);
    ReadProcessors(from, block, tier);
    PlaceTier(from, block, tier, plan);
  }
  for (std::size_t place = count; place-- > 0;) {
    Connect(traces, BlockOfTier(place, reader, traces.tiers(static_cast<int>(place)).like()), place, *topology);
    plan.tiers[place].write_back = WritesBack(topology->tiers[place]);
    AddFarLinks(topology->tiers[place], plan);
  }
  // Applications use HTTP, an SDK's default, unless the first tier sets gRPC's limit.
  const TierText& first = traces.tiers(0);
  const auto transport = first.max_recv_msg_size_mib() > 0 ? tiers::Transport::kGrpc : tiers::Transport::kHttp;
  topology->tiers.front().max_export_bytes =
      SizeLimit(transport, first.max_recv_msg_size_mib(), first.max_request_body_size());
  if (plan.exporter.tcp && !plan.quirks.keeps_no_connections) {
    for (const tiers::Tier& tier : topology->tiers) AddKeptLinks(tier, plan);
    const tiers::Nodes& entries = topology->tiers.front().nodes;
    if (transport == tiers::Transport::kGrpc)
      plan.kept_links.push_back({next, UINT32_MAX - next, entries.first, entries.count});
  }
  topology->longest_outage = plan.storm;
  topology->longest_silence = LongestSilence(traces, plan);
  if (reader.status().ok()) CheckTopology(*topology, reader);  // a wrong endpoint would be reported twice
  return topology;
}

}  // namespace scenarios
