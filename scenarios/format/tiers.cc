#include "scenarios/format/tiers.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"

namespace scenarios {
namespace {

namespace tiers = collector::tiers;
using TierText = faultline::scenarios::Tier;

constexpr const char* kBackendName = "backend";

// One block of a tier's text. If a field is empty or 0, `to` keeps its default.
struct Block {
  FieldReader& reader;
  std::string path;

  Block In(const std::string& field) const { return {reader, path + "." + field}; }
  void Problem(const std::string& problem) const { reader.Problem(path, problem); }

  void Time(const char* field, const std::string& text, core::Duration& to) const {
    reader.Read(In(field).path, text, core::ParseDuration, to);
  }
  // Reads the interval of a periodic action.
  void Period(const char* field, const std::string& text, core::Duration& to) const {
    Time(field, text, to);
    reader.AtLeast(In(field).path, std::chrono::milliseconds(1), to);
  }
  void Count(const char* field, std::uint32_t value, std::uint32_t& to, std::uint32_t most = 100'000'000) const {
    reader.Count(In(field).path, value, most, to);
  }
  void CheckTime(const char* field, const std::string& text) const {
    core::Duration unused{};
    Time(field, text, unused);
  }
  void OneOf(const char* field, const std::string& text, std::initializer_list<const char*> words) const {
    if (text.empty() || std::find(words.begin(), words.end(), text) != words.end()) return;
    In(field).Problem(absl::StrCat("want \"", absl::StrJoin(words.begin(), words.end() - 1, "\", \""), "\" or \"",
                                   *(words.end() - 1), "\", got \"", text, "\""));
  }
  // Whether `text` is `other` and not the default, `usual`. Any third value is an error.
  bool Is(const char* field, const std::string& text, const char* usual, const char* other) const {
    OneOf(field, text, {usual, other});
    return text == other;
  }
};

// A limit in percent gives no limiter, because a simulated machine has no memory size.
std::optional<tiers::MemoryLimiterConfig> ReadComponent(const TierText::MemoryLimiter& from, const Block& block) {
  tiers::MemoryLimiterConfig to;
  block.Time("check_interval", from.check_interval(), to.check_interval);
  block.Time("retry_after", from.retry_after(), to.retry_after);
  std::uint32_t percent = 0;
  block.Count("spike_limit_percentage", from.spike_limit_percentage(), percent, 100);
  block.Count("limit_percentage", from.limit_percentage(), percent, 100);
  if (from.limit_mib() == 0 && from.limit_percentage() > 0) return std::nullopt;
  const std::uint64_t limit = std::uint64_t{from.limit_mib()} << 20;
  const std::uint64_t spike = from.spike_limit_mib() == 0 ? limit / 5 : std::uint64_t{from.spike_limit_mib()} << 20;
  if (limit <= spike) block.In("limit_mib").Problem("want at least 1, and more than spike_limit_mib");
  std::uint32_t span_bytes = 1024;
  block.Count("span_bytes", from.span_bytes(), span_bytes, 1 << 19);
  to.soft_limit = (limit - spike) / span_bytes;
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
  block.CheckTime("decision_wait_after_root_received", from.decision_wait_after_root_received());
  block.Count("num_traces", from.num_traces(), to.num_traces);
  to.sampled_cache_size = from.decision_cache().sampled_cache_size();
  to.non_sampled_cache_size = from.decision_cache().non_sampled_cache_size();
  to.drop_pending_traces_on_shutdown = from.drop_pending_traces_on_shutdown();
  to.hand_over = from.hand_over();
  to.policies = ReadComponent(from.policies(), block.In("policies"));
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
  block.Count("send_batch_size", from.send_batch_size(), to.send_batch_size);
  block.Count("send_batch_max_size", from.send_batch_max_size(), to.send_batch_max_size);
  if (to.send_batch_max_size != 0 && to.send_batch_max_size < to.send_batch_size) {
    block.In("send_batch_max_size").Problem(absl::StrCat("want at least send_batch_size, ", to.send_batch_size));
  }
  block.Time("timeout", from.timeout(), to.timeout);
  return to;
}

tiers::RetryConfig ReadComponent(const TierText::Retry& from, const Block& block) {
  tiers::RetryConfig to{.enabled = !from.has_enabled() || from.enabled(), .partial_success = from.partial_success()};
  block.Period("initial_interval", from.initial_interval(), to.initial_interval);
  block.Time("max_interval", from.max_interval(), to.max_interval);
  block.reader.AtLeast(block.In("max_interval").path, to.initial_interval, to.max_interval);
  block.Time("max_elapsed_time", from.max_elapsed_time(), to.max_elapsed_time);
  return to;
}

tiers::ResolverConfig ReadComponent(const TierText::Resolver& from, const Block& block) {
  block.OneOf("type", from.type(), {"dns", "static", "k8s", "aws_cloud_map"});
  tiers::ResolverConfig to{.fixed = from.type() == "static", .reroute = from.reroute()};
  block.Period("interval", from.interval(), to.interval);
  block.Period("timeout", from.timeout(), to.timeout);
  to.timeout = std::min(to.timeout, to.interval);
  return to;
}

// A component's id is TYPE or TYPE/NAME.
std::string TypeOfComponent(const std::string& id) { return id.substr(0, id.find('/', 1)); }

// `from` is an exporter, or a balancer's `protocol.otlp`.
template <class Sender>
tiers::QueueConfig ReadSender(const Sender& from, const Block& block) {
  tiers::QueueConfig to;
  const TierText::SendingQueue& typed = from.sending_queue();
  const Block queue = block.In("sending_queue");
  queue.OneOf("sizer", typed.sizer(), {"requests", "items", "bytes"});
  queue.Count("queue_size", typed.queue_size(), to.queue_size);
  queue.Count("num_consumers", typed.num_consumers(), to.num_consumers, tiers::kMostConsumers);
  to.persistent = queue.Is("storage", TypeOfComponent(typed.storage()), "", "file_storage");
  queue.In("batch").CheckTime("flush_timeout", typed.batch().flush_timeout());
  block.Period("timeout", from.timeout(), to.timeout);
  to.retry = ReadComponent(from.retry_on_failure(), block.In("retry_on_failure"));
  return to;
}

// Reads everything but the exporter's endpoint.
tiers::ExporterConfig ReadComponent(const TierText::Exporter& from, const Block& block) {
  tiers::ExporterConfig to;
  to.queue = ReadSender(from, block);
  const std::string type = TypeOfComponent(from.type());
  block.OneOf("type", type, {"otlp", "otlp_grpc", "otlphttp", "otlp_http", "loadbalancing", "load_balancing"});
  block.OneOf("routing_key", from.routing_key(),
              {"traceID", "service", "attributes", "resource", "metric", "streamID"});
  if (type.ends_with("http") && from.timeout().empty()) to.queue.timeout = std::chrono::seconds(30);
  if (type.ends_with("balancing")) {
    to.resolver = ReadComponent(from.resolver(), block.In("resolver"));
    if (from.has_protocol()) to.queue = ReadSender(from.protocol().otlp(), block.In("protocol.otlp"));
  } else if (from.has_resolver() || from.has_protocol()) {
    block.In(from.has_resolver() ? "resolver" : "protocol")
        .Problem("only an exporter of type \"loadbalancing\" has one");
  }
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
  if (to.decides() || to.batch || !from.exporters().empty()) {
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

void ReadProcessors(const TierText& from, const Block& block, tiers::Tier& to) {
  to.durable = from.durable();
  to.exporters_stop_first = from.exporters_stop_first();
  to.max_span_size = from.max_span_size();
  if (from.has_memory_limiter()) to.memory_limiter = ReadComponent(from.memory_limiter(), block.In("memory_limiter"));
  if (from.has_groupbytrace()) to.groupbytrace = ReadComponent(from.groupbytrace(), block.In("groupbytrace"));
  if (from.has_tail_sampling()) to.tail_sampling = ReadComponent(from.tail_sampling(), block.In("tail_sampling"));
  if (from.has_assemble()) to.assemble = ReadComponent(from.assemble(), block.In("assemble"));
  if (from.has_batch()) to.batch = ReadComponent(from.batch(), block.In("batch"));
  if (to.assemble && (to.groupbytrace || to.tail_sampling)) {
    block.In("assemble").Problem("it groups and samples by itself: leave out groupbytrace and tail_sampling");
  }
}

// The tiers after `place` must already be connected.
void AddExporter(const TierText::Exporter& from, const Block& block, std::size_t place, tiers::Topology& topology) {
  tiers::ExporterConfig exporter = ReadComponent(from, block);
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
  tiers::Tier& tier = topology.tiers[place];
  if ((tier.destinations & exporter.destinations) != 0) {
    return block.Problem("another exporter of this tier leads to the same destination");
  }
  tier.destinations |= exporter.destinations;
  tier.exporters.push_back(exporter);
}

void Connect(const TierText& from, const Block& block, std::size_t place, tiers::Topology& topology) {
  if (from.has_store()) {
    tiers::Tier& tier = topology.tiers[place];
    tier.destinations = static_cast<facts::Destinations>(2U << place);
    ReadStore(from, block.In("store"), tier);
  }
  if (from.exporters().empty() && !from.has_store()) AddExporter({}, block, place, topology);
  for (int i = 0; i < from.exporters_size(); ++i) {
    AddExporter(from.exporters(i), block.In(FieldReader::Element("exporters", i)), place, topology);
  }
}

Block BlockOfTier(std::size_t place, FieldReader& reader) {
  return {reader, FieldReader::Element("traces.tiers", static_cast<int>(place))};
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
  if (!reached.contains(topology.backend.first)) reader.Problem("traces.tiers", "no tier exports to the backend");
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
    const Block block = BlockOfTier(topology->tiers.size(), reader);
    tiers::Tier& tier = topology->tiers.emplace_back();
    reader.NewName(block.In("name").path, from.name(), names);
    tier.name = from.name();
    tier.nodes = {next, 1};
    block.Count("nodes", from.nodes(), tier.nodes.count, tiers::kMostMembers);
    next += tier.nodes.count;
    ReadProcessors(from, block, tier);
    PlaceTier(from, block, tier, plan);
  }
  for (std::size_t place = count; place-- > 0;) {
    Connect(traces.tiers(static_cast<int>(place)), BlockOfTier(place, reader), place, *topology);
  }
  if (reader.status().ok()) CheckTopology(*topology, reader);  // a wrong endpoint would be reported twice
  return topology;
}

}  // namespace scenarios
