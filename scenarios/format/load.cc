#include "scenarios/format/load.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/embedded.h"
#include "scenarios/format/field_reader.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/latency.h"
#include "scenarios/format/plain_fields.h"
#include "scenarios/format/programs/program_storage.h"
#include "scenarios/format/programs/program_traces.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/programs/test_command.h"
#include "scenarios/format/readers.h"
#include "scenarios/format/set.h"
#include "scenarios/format/tiers.h"
#include "scenarios/format/transport.h"
#include "scenarios/format/variants.h"
#include "scenarios/program_name.h"
#include "sim/faults/fault.h"
#include "sim/programs/plan.h"
#include "sim/results/service_levels.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;
using core::Duration;

constexpr std::uint32_t kMostNodes = 1000;
constexpr std::uint32_t kMostClients = 10'000;
constexpr int kMostFaults = 1000;
constexpr int kMostParameters = 100;
constexpr std::size_t kMostTargets = 1000;
constexpr std::uint64_t kMostWindows = 100'000;  // per fault
constexpr Duration kDefaultStorm = 30s;
constexpr const char* kDefaultLength = "1s";  // of a window

std::string FileStem(const std::string& path) {
  std::string stem = std::filesystem::path(path).stem().string();
  for (char& c : stem) {
    const bool plain =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
    if (!plain) c = '_';
  }
  return stem;
}

class Resolver : public FieldReader {
 public:
  Resolver(const Locations& where, const Origin& origin, std::string prefix)
      : FieldReader(where, std::move(prefix)), origin_(origin) {}

  void Resolve(const Scenario& from, LoadedScenario& to);

 private:
  void ReadCluster(const faultline::scenarios::Cluster& from, sim::Plan& to);
  void ReadOffset(const std::string& text, sim::ClockPlan& to);
  void ReadRegions(const faultline::scenarios::Cluster& from, sim::Plan& to);
  void ReadRegionLinks(const faultline::scenarios::Cluster& from, sim::Plan& to);
  std::uint32_t FindRegion(const std::string& path, const std::string& name, const sim::Plan& plan);
  void ReadDisk(const faultline::scenarios::Disk& from, sim::DiskPlan& to);
  void ReadLink(const std::string& path, const faultline::scenarios::Link& from, sim::LinkPlan& to);
  void ReadQueue(const std::string& path, const faultline::scenarios::Link& from, sim::LinkPlan& to);
  void ReadWorkload(const faultline::scenarios::Workload& from, sim::WorkloadPlan& to);
  void ReadTraces(const faultline::scenarios::Traces& from, TracesPlan& to);
  void ReadTransport(const Scenario& from);
  void ReadRegional(const Scenario& from, sim::Plan& to);
  void ReadSource(const std::string& source, TracesPlan& to);
  void ReadGenerated(const faultline::scenarios::Generated& from, GeneratedPlan& to);
  void ReadExporter(const faultline::scenarios::Exporter& from, ExporterPlan& to);
  void ReadEnd(const std::string& path, const std::string& text, Duration& to);
  void ReadFault(int number, const faultline::scenarios::Fault& from, const sim::Plan& plan, sim::FaultPlan& to);
  void ReadSign(const std::string& path, std::vector<core::Parameter>& params);
  void CheckWindows(const std::string& path, const sim::Plan& plan, const sim::FaultPlan& fault);
  void CheckWindowCount(const std::string& path, Duration storm, const sim::Latency& every);
  template <class List>
  void ReadParameters(const std::string& path, const List& from, std::vector<core::Parameter>& to);
  void ReadRun(const faultline::scenarios::Run& from, LoadedScenario& to);
  void ReadQuiet(const faultline::scenarios::Quiet& from, sim::Plan& to);
  void ReadSettle(const std::string& typed, LoadedScenario& to);
  void ReadSchedule(const faultline::scenarios::Run& from, sim::SchedulePlan& to);
  void ReadExpect(const faultline::scenarios::Expect& from, sim::Plan& to);

  const Origin& origin_;
};

void Resolver::Resolve(const Scenario& from, LoadedScenario& to) {
  to.plan.name = origin_.variant.empty() ? origin_.name : origin_.name + "-" + origin_.variant;
  to.plan.summary = from.summary();
  to.plan.protocol = ProtocolOf(from);
  to.plan.quirks = origin_.quirks;
  ReadCluster(from.cluster(), to.plan);
  ReadRun(from.run(), to);
  const bool has_applications = from.has_traces() && !HasServices(from, origin_.own_input);
  if (has_applications && from.has_workload())
    Problem("workload", "a scenario has clients (workload) or collectors (traces), not both");
  if (has_applications) {
    ReadTraces(from.traces(), to.traces.emplace());
    to.plan.exporter.tcp = ExportsOverTcp(from);
    to.traces->topology = ReadTiers(from.traces(), *this, to.plan);
    ReadRegional(from, to.plan);
    if (from.traces().has_readers() || HasQueries(from))
      to.plan.readers = ReadReaders(from.traces().readers(), HasPrograms(from), *this);
    const bool is_default_tcp = to.plan.exporter.tcp && !origin_.quirks.tcp_has_duplicates;
    if (is_default_tcp || from.traces().transport() == kOverTcp) to.plan.exporter.duplicate = {};  // TCP discards them
    if (to.traces->source.empty() && to.traces->generated.services == 0 && !from.has_swarm() && !origin_.own_input) {
      Problem("traces",
              "want a source (" + absl::StrJoin(EmbeddedSources(), ", ") + ", or a path) or generated.services");
    }
  } else {
    ReadWorkload(from.workload(), to.plan.workload);
  }
  ReadTransport(from);
  if (from.faults_size() > kMostFaults)
    Problem("faults", "want at most 1000 faults, got " + std::to_string(from.faults_size()));
  for (int i = 0; i < std::min(from.faults_size(), kMostFaults); ++i)
    ReadFault(i, from.faults(i), to.plan, to.plan.faults.emplace_back());
  ReadExpect(from.expect(), to.plan);
}

void Resolver::ReadCluster(const faultline::scenarios::Cluster& from, sim::Plan& to) {
  ReadPlainFields(*this, "cluster", from, {"protocol", "nodes"}, to);
  if (to.protocol.empty()) Problem("cluster.protocol", "name one of `" + ProgramName() + " list protocols`");
  to.nodes = to.protocol == kPlainBackend ? 1 : 5;
  if (from.programs().empty()) {
    Count("cluster.nodes", from.nodes(), kMostNodes, to.nodes);
  } else {
    to.nodes = MembersOf(from);
  }
  ReadParameters("cluster.config", from.config(), to.config);
  ReadRegions(from, to);
  ReadLink("cluster.network", from.network(), to.peer);
  to.client = to.exporter = to.peer;
  if (from.has_clients()) ReadLink("cluster.clients", from.clients(), to.client);
  if (from.has_exports()) ReadLink("cluster.exports", from.exports(), to.exporter);
  ReadDisk(from.disk(), to.disk);
  ReadOffset(from.clock().offset(), to.clock);
  Read("cluster.clock.drift", from.clock().drift(), core::ParsePartsPerBillion, to.clock.max_drift_ppb);
  ReadPlainFields(*this, "cluster.clock", from.clock(), {"offset", "drift"}, to.clock);
  // With a larger drift, clock arithmetic would no longer be exact (sim/model/clock.h).
  if (to.clock.max_drift_ppb > 100'000'000) Problem("cluster.clock.drift", "want at most 10%");
}

// Unlike a wait, an error of a clock may be longer than any run.
void Resolver::ReadOffset(const std::string& text, sim::ClockPlan& to) {
  if (text.empty()) return;
  const absl::StatusOr<Duration> offset = core::ParseDuration(text);
  if (!offset.ok()) return Problem("cluster.clock.offset", std::string(offset.status().message()));
  if (*offset > sim::kMostClockError) {
    return Problem("cluster.clock.offset",
                   "want at most " + core::FormatDuration(sim::kMostClockError) + ", got \"" + text + "\"");
  }
  to.max_offset = *offset;
}

void Resolver::ReadRegions(const faultline::scenarios::Cluster& from, sim::Plan& to) {
  constexpr int kMostRegions = 64;
  if (from.regions_size() > kMostRegions) return Problem("cluster.regions", "want at most 64 regions");
  std::uint64_t sum = 0;
  for (int i = 0; i < from.regions_size(); ++i) {
    const std::string path = Element("cluster.regions", i);
    const faultline::scenarios::Region& region = from.regions(i);
    if (region.name().empty()) Problem(path + ".name", "want a name");
    const bool taken = std::any_of(to.regions.begin(), to.regions.end(),
                                   [&](const sim::RegionPlan& other) { return other.name == region.name(); });
    if (taken) Problem(path + ".name", "the region \"" + region.name() + "\" is given twice");
    std::uint32_t nodes = 0;
    Count(path + ".nodes", region.nodes(), kMostNodes, nodes);
    to.regions.push_back({region.name(), nodes});
    sum += nodes;
  }
  if (!to.regions.empty() && sum != to.nodes) {
    Problem("cluster.regions",
            "want nodes that add up to the cluster's " + std::to_string(to.nodes) + ", got " + std::to_string(sum));
  }
  ReadRegionLinks(from, to);
}

// A link that is given only one way is the same both ways.
void Resolver::ReadRegionLinks(const faultline::scenarios::Cluster& from, sim::Plan& to) {
  constexpr int kMostLinks = 64 * 64;
  if (from.region_links_size() > kMostLinks) return Problem("cluster.region_links", "want at most 4096 links");
  std::set<std::pair<std::uint32_t, std::uint32_t>> given;
  for (int i = 0; i < from.region_links_size(); ++i) {
    const std::string path = Element("cluster.region_links", i);
    const faultline::scenarios::RegionLink& link = from.region_links(i);
    sim::RegionLink read;
    read.from = FindRegion(path + ".from", link.from(), to);
    read.to = FindRegion(path + ".to", link.to(), to);
    if (link.latency().empty()) Problem(path + ".latency", "want a latency");
    Read(path + ".latency", link.latency(), ParseLatency, read.latency);
    if (!given.insert({read.from, read.to}).second) Problem(path, "this link is given twice");
    to.region_links.push_back(read);
  }
  const std::vector<sim::RegionLink> one_way = to.region_links;
  for (const sim::RegionLink& link : one_way) {
    if (given.insert({link.to, link.from}).second) to.region_links.push_back({link.to, link.from, link.latency});
  }
}

std::uint32_t Resolver::FindRegion(const std::string& path, const std::string& name, const sim::Plan& plan) {
  std::vector<std::string> names;
  for (std::uint32_t place = 0; place < plan.regions.size(); ++place) {
    if (plan.regions[place].name == name) return place;
    names.push_back(plan.regions[place].name);
  }
  Problem(path, "no region \"" + name + "\"" + core::DidYouMean(name, names));
  return 0;
}

void Resolver::ReadDisk(const faultline::scenarios::Disk& from, sim::DiskPlan& to) {
  to.sync_latency = *ParseLatency("1ms..5ms");
  ReadPlainFields(*this, "cluster.disk", from, {"no_sync", "order", "budget"}, to);
  to.sync = !from.no_sync() && to.write_back == core::Duration{};
  if (from.order() == "barrier") to.order = sim::DiskOrder::kBarrier;
  if (from.order() == "arbitrary") to.order = sim::DiskOrder::kArbitrary;
  if (!from.order().empty() && from.order() != "prefix" && to.order == sim::DiskOrder::kPrefix) {
    Problem("cluster.disk.order", "want \"prefix\", \"barrier\" or \"arbitrary\", got \"" + from.order() + "\"");
  }
  if (from.budget() == "unrestricted") to.budget = sim::DiskBudget::kUnrestricted;
  if (!from.budget().empty() && from.budget() != "quorum" && from.budget() != "unrestricted") {
    Problem("cluster.disk.budget", "want \"quorum\" or \"unrestricted\", got \"" + from.budget() + "\"");
  }
}

void Resolver::ReadLink(const std::string& path, const faultline::scenarios::Link& from, sim::LinkPlan& to) {
  to = {};
  to.latency = *ParseLatency("1ms..10ms");
  to.reorder_delay = 50ms;
  ReadPlainFields(*this, path, from, {"bandwidth", "overflow"}, to);
  if (to.correlation.parts_per_billion > 750'000'000) Problem(path + ".correlation", "want at most 75%");
  if (from.has_loss_burst()) {
    to.loss_burst = {{10'000'000}, {200'000'000}, {900'000'000}};
    ReadPlainFields(*this, path + ".loss_burst", from.loss_burst(), {}, to.loss_burst);
  }
  ReadQueue(path, from, to);
}

void Resolver::ReadQueue(const std::string& path, const faultline::scenarios::Link& from, sim::LinkPlan& to) {
  constexpr std::uint32_t kLeast = 2, kMost = 64;
  Read(path + ".bandwidth", from.bandwidth(), core::ParseByteRate, to.bandwidth);
  if (to.queue != 0 && (to.queue < kLeast || to.queue > kMost)) {
    Problem(path + ".queue", "want 2..64, or 0 for any number, got " + std::to_string(to.queue));
    to.queue = 0;
  }
  if (to.queue != 0 && to.bandwidth == 0) Problem(path + ".queue", "a queue needs a bandwidth");
  if (!from.overflow().empty() && to.queue == 0) Problem(path + ".overflow", "only a queue can overflow");
  if (from.overflow() == "random") to.overflow = sim::Overflow::kRandom;
  if (from.overflow() == "backpressure") to.overflow = sim::Overflow::kBackpressure;
  const bool known = from.overflow().empty() || from.overflow() == "tail" || to.overflow != sim::Overflow::kTail;
  if (!known) {
    Problem(path + ".overflow", "want \"tail\", \"random\" or \"backpressure\", got \"" + from.overflow() + "\"");
  }
}

void Resolver::ReadWorkload(const faultline::scenarios::Workload& from, sim::WorkloadPlan& to) {
  constexpr std::uint32_t kMostKeys = 1'000'000;
  to = {.clients = 3, .think = {5ms, 50ms}, .timeout = 1s};
  ReadPlainFields(*this, "workload", from, {"clients", "keys", "served_by", "maelstrom", "value_size", "topology"}, to,
                  to.mix);
  Count("workload.clients", from.clients(), kMostClients, to.clients);
  AtLeast("workload.timeout", 1us, to.timeout);
  Count("workload.keys", from.keys(), kMostKeys, to.mix.keys);
}

void Resolver::ReadTraces(const faultline::scenarios::Traces& from, TracesPlan& to) {
  constexpr std::uint64_t kFastest = 1000;
  std::uint64_t speed = 1;
  Read("traces.speed", from.speed(), core::ParseCount, speed);
  if (speed < 1 || speed > kFastest) Problem("traces.speed", "want 1..1000, got " + std::to_string(speed));
  to.speed = static_cast<std::uint32_t>(std::min(speed, kFastest));
  ReadPlainFields(*this, "traces", from, {"source", "speed", "transport"}, to);
  ReadSource(from.source(), to);
  ReadGenerated(from.generated(), to.generated);
  ReadExporter(from.exporter(), to.exporter);
}

void Resolver::ReadTransport(const Scenario& from) {
  const std::string& transport = from.traces().transport();
  if (transport.empty() || transport == kOverTcp) return;
  if (transport != kAsMessages)
    return Problem("traces.transport", "want \"tcp\" or \"messages\", got \"" + transport + "\"");
  if (!from.cluster().programs().empty())
    Problem("traces.transport", "programs always use the TCP of their simulated kernel");
}

// The tiers must have been read.
void Resolver::ReadRegional(const Scenario& from, sim::Plan& to) {
  const faultline::scenarios::Traces& traces = from.traces();
  to.regional_exports = traces.exporter().regional() || (!to.tiers.empty() && traces.tiers(0).regional());
  if (!traces.exporter().regional()) return;
  const char* const path = "traces.exporter.regional";
  if (HasPrograms(from)) return Problem(path, "only simulated collectors have regions; these are programs");
  if (to.regions.empty()) return Problem(path, "the cluster has no regions; add cluster.regions");
  if (!to.tiers.empty()) {
    if (to.tiers.front().nodes >= to.regions.size()) return;
    return Problem(path, absl::StrCat("each region needs a node of the tier \"", to.tiers.front().name,
                                      "\": want at least ", to.regions.size(), ", got ", to.tiers.front().nodes));
  }
  for (const sim::RegionPlan& region : to.regions) {
    if (region.nodes == 0) Problem(path, "the region \"" + region.name + "\" has no node for its applications");
  }
}

// A bare name is an embedded source, or a file or folder next to the scenario file.
void Resolver::ReadSource(const std::string& source, TracesPlan& to) {
  if (source.empty()) return;
  const std::vector<std::string> known = EmbeddedSources();
  to.embedded = std::find(known.begin(), known.end(), source) != known.end();
  if (origin_.own_input || to.embedded) {
    to.source = source;
    return;
  }
  to.source = (std::filesystem::path(origin_.folder) / source).lexically_normal().string();
  std::error_code ignored;
  if (!std::filesystem::exists(to.source, ignored))
    Problem("traces.source", "no such file: " + to.source + core::DidYouMean(source, known));
}

void Resolver::ReadGenerated(const faultline::scenarios::Generated& from, GeneratedPlan& to) {
  to = {.services = 0, .every = {20ms, 100ms}, .depth = 3, .fan_out = 2, .work = {1ms, 5ms}, .slow_work = {1s, 5s}};
  ReadPlainFields(
      *this, "traces.generated", from,
      {"services", "depth", "fan_out", "slow", "spans_per_second", "span_size", "failed_traces", "slow_traces"}, to);
  Count("traces.generated.spans_per_second", from.spans_per_second(), 1'000'000, to.spans_per_second);
  Count("traces.generated.span_size", from.span_size(), 1'000'000, to.span_size);
  Read("traces.generated.failed_traces", from.failed_traces(), core::ParsePartsPerBillion, to.failed_traces);
  Read("traces.generated.slow_traces", from.slow_traces(), core::ParsePartsPerBillion, to.slow_traces);
  // Enough services that their own exporters are not the bottleneck.
  if (to.spans_per_second > 0) to.services = std::clamp(to.spans_per_second / 500, 8U, 200U);
  Count("traces.generated.services", from.services(), 1000, to.services);
  AtLeast("traces.generated.every", 10us, to.every.min);
  Count("traces.generated.depth", from.depth(), 16, to.depth);
  Count("traces.generated.fan_out", from.fan_out(), 16, to.fan_out);
  Read("traces.generated.slow", from.slow(), core::ParsePartsPerBillion, to.slow);
  constexpr std::uint64_t kMostSpans = 10'000;
  std::uint64_t spans = 1;
  for (std::uint32_t i = 0; i < to.depth && spans <= kMostSpans; ++i) spans = spans * to.fan_out + 1;
  if (spans > kMostSpans)
    Problem("traces.generated",
            "depth and fan_out make up to " + std::to_string(spans) + " spans of one request; want at most 10000");
}

// The defaults of an SDK. Batching follows the OpenTelemetry specification, "Batching processor". An export has 10 s
// including retries ("OTLP Exporter", Timeout). The back-off is the Go SDK's (opentelemetry-go,
// otlptracegrpc/internal/retry).
constexpr ExporterPlan kLikeSdk{.schedule_delay = 5s,
                                .max_batch = 512,
                                .max_queue = 2048,
                                .timeout = 10s,
                                .initial_backoff = 5s,
                                .max_backoff = 30s,
                                .give_up = 60s,
                                .deadline = 10s,
                                .one_endpoint = true};
// The defaults of the collector's batch processor, and the timeout and retries that its exporters share
// (opentelemetry-collector, processor/batchprocessor and exporter/exporterhelper). Their queue holds 1000 batches.
constexpr ExporterPlan kLikeCollector{.schedule_delay = 200ms,
                                      .max_batch = 8192,
                                      .max_queue = 1'000'000,
                                      .timeout = 5s,
                                      .initial_backoff = 5s,
                                      .max_backoff = 30s,
                                      .give_up = 300s};
// The defaults without `like`: the batches of an SDK, with the retries of a collector.
constexpr ExporterPlan kMixed{.schedule_delay = 5s,
                              .max_batch = 512,
                              .max_queue = 2048,
                              .timeout = 30s,
                              .initial_backoff = 5s,
                              .max_backoff = 30s,
                              .give_up = 300s};

void Resolver::ReadExporter(const faultline::scenarios::Exporter& from, ExporterPlan& to) {
  constexpr std::uint32_t kMost = 1'000'000;
  to = from.like() == "sdk" ? kLikeSdk : from.like() == "collector" ? kLikeCollector : kMixed;
  if (!from.like().empty() && from.like() != "sdk" && from.like() != "collector")
    Problem("traces.exporter.like", "want \"sdk\" or \"collector\", got \"" + from.like() + "\"");
  ReadPlainFields(*this, "traces.exporter", from, {"like", "max_batch", "max_queue", "give_up", "deadline"}, to);
  AtLeast("traces.exporter.schedule_delay", 1ms, to.schedule_delay);
  Count("traces.exporter.max_batch", from.max_batch(), kMost, to.max_batch);
  Count("traces.exporter.max_queue", from.max_queue(), kMost, to.max_queue);
  AtLeast("traces.exporter.timeout", 1ms, to.timeout);
  AtLeast("traces.exporter.initial_backoff", 1ms, to.initial_backoff);
  if (from.like() == "sdk" && from.initial_backoff().empty())  // released scenarios may cap the back-off below 5 s
    to.initial_backoff = std::clamp<core::Duration>(to.max_backoff, 1s, to.initial_backoff);
  AtLeast("traces.exporter.max_backoff", to.initial_backoff, to.max_backoff);
  ReadEnd("traces.exporter.give_up", from.give_up(), to.give_up);
  ReadEnd("traces.exporter.deadline", from.deadline(), to.deadline);
}

// 0 stands for "never".
void Resolver::ReadEnd(const std::string& path, const std::string& text, Duration& to) {
  if (text.empty()) return;
  if (text == "never") {
    to = 0s;
    return;
  }
  Duration end = kLongest;
  Read(path, text, core::ParseDuration, end);
  AtLeast(path, 1ms, end);
  to = end;
}

void Resolver::ReadFault(int number, const faultline::scenarios::Fault& from, const sim::Plan& plan,
                         sim::FaultPlan& to) {
  const std::string path = Element("faults", number);
  to.lasts = *ParseLatency(kDefaultLength);
  ReadPlainFields(*this, path, from, {}, to);
  if (to.kind.empty()) Problem(path + ".kind", "name one of `" + ProgramName() + " list faults`");
  if (from.at().empty() == (from.every().empty() && from.when().empty()))
    Problem(path, "want one of `at` (one window), `every` (repeated windows) and `when` (one window, at a trigger)");
  to.targets.assign(from.targets().begin(), from.targets().end());
  if (to.targets.size() > kMostTargets) Problem(path + ".targets", "want at most 1000 targets");
  ReadParameters(path + ".params", from.params(), to.params);
  if (to.kind == "clock_step") ReadSign(path, to.params);
  CheckWindows(path, plan, to);
}

// A step of "-1h" is one of "1h" in the direction "back".
void Resolver::ReadSign(const std::string& path, std::vector<core::Parameter>& params) {
  const auto by = std::ranges::find(params, "by", &core::Parameter::key);
  if (by == params.end() || (by->value.front() != '+' && by->value.front() != '-')) return;
  if (std::ranges::count(params, "direction", &core::Parameter::key) > 0 || by->value.find("..") != std::string::npos)
    return Problem(path + ".params.by", "only a single length can have a sign, and then needs no `direction`");
  const char* direction = by->value.front() == '+' ? "forward" : "back";
  by->value.erase(0, 1);
  params.push_back({"direction", direction});
}

void Resolver::CheckWindows(const std::string& path, const sim::Plan& plan, const sim::FaultPlan& fault) {
  if (fault.at && *fault.at > plan.storm && *fault.at <= kLongest) {
    Problem(path + ".at", core::FormatDuration(*fault.at) + " is after the fault phase, which lasts " +
                              core::FormatDuration(plan.storm) + "; lengthen run.duration, or leave it out");
  }
  if (fault.every) CheckWindowCount(path + ".every", plan.storm, *fault.every);
}

void Resolver::CheckWindowCount(const std::string& path, Duration storm, const sim::Latency& every) {
  const Duration step = std::max(every.min, Duration(1));
  if (static_cast<std::uint64_t>(storm / step) <= kMostWindows) return;
  Problem(path, "want at most 100000 windows in a fault phase of " + core::FormatDuration(storm) + ", so at least " +
                    core::FormatDuration(storm / kMostWindows) + ", got " + core::FormatDuration(every.min));
}

template <class List>
void Resolver::ReadParameters(const std::string& path, const List& from, std::vector<core::Parameter>& to) {
  if (from.size() > kMostParameters)
    return Problem(path, "want at most 100 parameters, got " + std::to_string(from.size()));
  std::set<std::string> seen;
  for (int i = 0; i < from.size(); ++i) {
    const faultline::scenarios::Parameter& parameter = from.Get(i);
    if (parameter.key().empty()) Problem(Element(path, i), "want a key");
    if (!seen.insert(parameter.key()).second)
      Problem(Element(path, i), "the key \"" + parameter.key() + "\" is given twice");
    if (!parameter.value().empty()) to.push_back({parameter.key(), parameter.value()});
  }
}

void Resolver::ReadRun(const faultline::scenarios::Run& from, LoadedScenario& to) {
  constexpr std::uint64_t kMostEvents = 1'000'000'000'000;
  to.plan.storm = kDefaultStorm;
  to.plan.settle = 10s;
  ReadPlainFields(
      *this, "run", from,
      {"duration", "settle", "seed", "seeds", "core", "order", "max_calls", "first_start", "max_calls_after_violation"},
      to.plan, to.plan.schedule);
  Read("run.duration", from.duration(), core::ParseDuration, to.plan.storm);
  AtLeast("run.duration", 1ms, to.plan.storm);
  ReadSettle(from.settle(), to);
  Read("run.seed", from.seed(), core::ParseCount, to.seed);
  Count("run.seeds", from.seeds(), 1'000'000, to.seeds);
  if (from.core() == "quorum") to.plan.core = sim::Core::kQuorum;
  if (!from.core().empty() && from.core() != "all" && from.core() != "quorum") {
    Problem("run.core", "want \"all\" or \"quorum\", got \"" + from.core() + "\"");
  }
  if (to.plan.warm_up > to.plan.storm) {
    Problem("run.warm_up", "want at most the duration, " + core::FormatDuration(to.plan.storm));
  }
  if (from.has_quiet()) ReadQuiet(from.quiet(), to.plan);
  if (!from.serve_within().empty()) AtLeast("run.serve_within", 1ms, to.plan.serve_within);
  ReadSchedule(from, to.plan.schedule);
  if (from.max_events() > kMostEvents)
    Problem("run.max_events", "want at most 10^12, got " + std::to_string(from.max_events()));
}

void Resolver::ReadQuiet(const faultline::scenarios::Quiet& from, sim::Plan& to) {
  to.quiet = {*ParseLatency("3s..6s"), *ParseLatency("1s")};
  ReadPlainFields(*this, "run.quiet", from, {}, *to.quiet);
  AtLeast("run.quiet.every", 1ms, to.quiet->every.min);
  CheckWindowCount("run.quiet.every", to.storm, to.quiet->every);
}

void Resolver::ReadSettle(const std::string& typed, LoadedScenario& to) {
  constexpr std::string_view kUnit = " timeouts";
  constexpr std::uint64_t kMost = 10'000;
  const bool is_default = typed.empty() || typed == kSettleUntilDone, is_least = typed.starts_with(kSettleAtLeast);
  to.plan.settles_until_done = is_default || is_least;
  if (is_default) return;
  const std::string text = typed.substr(is_least ? kSettleAtLeast.size() : 0);
  if (text.empty()) return Problem("run.settle", "want a time after \"at least\"");
  if (!text.ends_with(kUnit)) return Read("run.settle", text, core::ParseDuration, to.plan.settle);
  const absl::StatusOr<std::uint64_t> count = core::ParseCount(text.substr(0, text.size() - kUnit.size()));
  if (!count.ok() || *count < 1 || *count > kMost) {
    return Problem("run.settle", "want a duration, or \"1 timeouts\" to \"10000 timeouts\", got \"" + text + "\"");
  }
  to.settle_timeouts = static_cast<std::uint32_t>(*count);
}

void Resolver::ReadSchedule(const faultline::scenarios::Run& from, sim::SchedulePlan& to) {
  constexpr std::string_view kPct = "pct ";
  const std::string& order = from.order();
  const bool is_pct = order.starts_with(kPct);
  const absl::StatusOr<std::uint64_t> depth = core::ParseCount(is_pct ? order.substr(kPct.size()) : "1");
  if (order == "random") {
    to.order = sim::TieOrder::kRandom;
  } else if (is_pct && depth.ok() && *depth >= 1 && *depth <= 5) {
    to.order = sim::TieOrder::kPct;
    to.depth = static_cast<std::uint32_t>(*depth);
  } else if (!order.empty() && order != "fifo") {
    Problem("run.order", "want \"fifo\", \"random\" or \"pct 1\" to \"pct 5\", got \"" + order + "\"");
  }
  if (to.quantum > 1s) Problem("run.quantum", "want at most 1s, got " + core::FormatDuration(to.quantum));
}

void Resolver::ReadExpect(const faultline::scenarios::Expect& from, sim::Plan& to) {
  constexpr int kMostNames = 100;
  if (from.holds_size() > kMostNames) return Problem("expect.holds", "want at most 100 names");
  to.holds.assign(from.holds().begin(), from.holds().end());
  if (from.without_size() > kMostNames) return Problem("expect.without", "want at most 100 names");
  to.without.assign(from.without().begin(), from.without().end());
  if (std::ranges::count(to.without, from.violates()) > 0)
    Problem("expect.without", "\"" + from.violates() + "\" is expected to be violated, so it must be checked");
  ReadPlainFields(*this, "expect", from, {}, to);
  if (std::ranges::count(sim::kSpanStageNames, to.delay_until) == 0) {
    Problem("expect.delay_until",
            "want \"acknowledged\", \"stored\" or \"everywhere\", got \"" + to.delay_until + "\"");
  }
  if (!to.max_delay && !(from.delay_until().empty() && from.delay_share().empty()))
    Problem("expect.max_delay", "want a limit, since delay_until and delay_share only say how it applies");
  if (to.delay_share.parts_per_billion == 0) Problem("expect.delay_share", "want more than 0%");
  const auto check = [&](const std::string& field, const auto& gaps) {
    if (gaps.size() > kMostNames) return Problem(field, "want at most 100 gaps");
    for (int i = 0; i < gaps.size(); ++i) {
      if (gaps[i].reason().empty()) Problem(Element(field, i), "want a reason");
    }
  };
  check("expect.known_gaps", from.known_gaps());
  check("expect.sooner", from.sooner());
  for (const auto& gap : from.known_gaps()) to.known_gaps.push_back({gap.monitor(), gap.reason()});
  if (std::find(to.holds.begin(), to.holds.end(), to.violates) != to.holds.end()) {
    Problem("expect.violates", "\"" + to.violates + "\" is also expected to hold");
  }
  const auto& protocols = from.protocols();
  if (protocols.empty() || std::find(protocols.begin(), protocols.end(), to.protocol) != protocols.end()) return;
  to.holds.clear();
  to.violates.clear();
  to.known_gaps.clear();
  to.availability.reset();
  to.downstream_availability.reset();
  to.max_delay.reset();
  to.pooled = true;
}

bool LooksLikePath(const std::string& scenario) {
  return scenario.find('/') != std::string::npos || scenario.find('.') != std::string::npos;
}

const EmbeddedFile* Shipped(const std::string& name) {
  for (const EmbeddedFile& file : EmbeddedFiles()) {
    if (file.path == name + ".txtpb" || file.path == "programs/" + name + ".txtpb") return &file;
  }
  return nullptr;
}

std::vector<std::string> BuiltInScenarios() {
  std::vector<std::string> names = ShippedScenarios();
  for (std::string& name : ProgramScenarios()) names.push_back(std::move(name));
  return names;
}

// A fault with an `at` that outlasts the default fault phase lengthens it. In an older seed file, it must begin after
// that phase, or need its whole window. The length becomes a field, so that swarms, seed files and the shrinker see it.
void MakeRoomForLateFaults(const sim::Quirks& quirks, Scenario& scenario) {
  if (!scenario.run().duration().empty()) return;
  Duration needed{}, last_end{};
  for (const faultline::scenarios::Fault& fault : scenario.faults()) {
    const absl::StatusOr<Duration> at = core::ParseDuration(fault.at());
    if (!at.ok()) continue;
    const Duration begin = std::min(*at, FieldReader::kLongest);
    const Duration lasts =
        ParseLatency(fault.lasts().empty() ? kDefaultLength : fault.lasts()).value_or(sim::Latency{}).Longest();
    const Duration end = begin + std::min(lasts, FieldReader::kLongest);
    const int kind = sim::FindFaultKind(fault.kind());
    const bool needs_end =
        !quirks.cuts_late_faults || (kind >= 0 && sim::FaultKinds()[kind]->traits.needs_whole_window);
    needed = std::max(needed, needs_end ? end : begin);
    last_end = std::max(last_end, end);
  }
  if (needed > kDefaultStorm)
    scenario.mutable_run()->set_duration(core::FormatDuration(std::min(last_end, FieldReader::kLongest)));
}

// Fills `to` with the valid fields even if others have errors.
absl::Status ResolveInto(Scenario proto, Locations where, const Origin& origin, const std::string& prefix,
                         LoadedScenario& to) {
  const bool has_default_storm = proto.run().duration().empty();
  MakeRoomForLateFaults(origin.quirks, proto);
  Resolver resolver(where, origin, prefix);
  resolver.Resolve(proto, to);
  to.plan.has_default_storm = has_default_storm;
  ReadPrograms(proto, origin, resolver, to);
  to.proto = std::move(proto);
  to.where = std::move(where);
  to.origin = origin;
  return resolver.status();
}

}  // namespace

absl::StatusOr<LoadedScenario> Resolve(Scenario proto, Locations where, const Origin& origin,
                                       const std::string& prefix) {
  LoadedScenario loaded;
  const absl::Status resolved = ResolveInto(std::move(proto), std::move(where), origin, prefix, loaded);
  if (!resolved.ok()) return Together(loaded.where, {resolved});
  return loaded;
}

std::string ProtocolOf(const Scenario& scenario) {
  if (HasPrograms(scenario)) return std::string(sim::programs::kProtocol);
  const std::string& named = scenario.cluster().protocol();
  return named.empty() && scenario.has_traces() ? std::string(kPlainBackend) : named;
}

absl::StatusOr<LoadedScenario> ParseScenario(std::string_view text, const Origin& origin,
                                             std::span<const std::string> sets, const CheckNames& check) {
  if (text.size() > kMostScenarioBytes) return absl::InvalidArgumentError(origin.file + ": larger than 1 MiB");
  Scenario proto;
  Locations where;
  std::vector<absl::Status> wrong{ParseText(text, origin.file, proto, where)};
  if (absl::IsDataLoss(wrong.front())) return Together(where, wrong);
  LoadedScenario loaded;
  for (const auto& variant : proto.variants()) loaded.variants.push_back(variant.name());
  wrong.push_back(ChooseVariant(origin.variant, proto, where));
  loaded.has_own_swarm = proto.has_swarm() && !proto.swarm().explore();
  loaded.is_pooled_to_explore = !proto.expect().pooled() && std::ranges::count(sets, kSetToExplore) > 0 &&
                                std::ranges::count(sets, kSetToPool) == 1;
  for (const std::string& assignment : sets) wrong.push_back(Set(assignment, proto, where));
  wrong.push_back(ResolveInto(std::move(proto), std::move(where), origin, "", loaded));
  if (std::all_of(wrong.begin(), wrong.end(), [](const absl::Status& status) { return status.ok(); })) return loaded;
  if (check) wrong.push_back(check(loaded));
  return Together(loaded.where, wrong);
}

absl::StatusOr<LoadedScenario> LoadScenario(const std::string& name, std::span<const std::string> sets,
                                            const CheckNames& check, bool own_input) {
  if (IsTestCommand(name)) return LoadTestCommand(name, sets, check);
  const auto [scenario, variant] = SplitVariant(name);
  if (!LooksLikePath(scenario)) {
    const EmbeddedFile* shipped = Shipped(scenario);
    if (shipped != nullptr)
      return ParseScenario(shipped->bytes,
                           {.name = scenario,
                            .file = scenario + ".txtpb",
                            .folder = "",
                            .own_input = own_input,
                            .variant = variant,
                            .built_in = true},
                           sets, check);
    return absl::NotFoundError("no shipped scenario \"" + Printable(scenario) + "\"" +
                               core::DidYouMean(scenario, BuiltInScenarios()) + " (`" + ProgramName() +
                               " list scenarios` has them all; a path needs a \"/\" or a \".\")");
  }
  const absl::StatusOr<std::string> text = ReadTextFile(scenario, kMostScenarioBytes);
  if (!text.ok()) {
    if (absl::Status other = InsteadOfScenario(scenario); !other.ok()) return other;
    return absl::NotFoundError(Printable(std::string(text.status().message())) +
                               core::DidYouMean(FileStem(scenario), BuiltInScenarios()));
  }
  const std::string folder = std::filesystem::path(scenario).parent_path().string();
  absl::StatusOr<LoadedScenario> loaded = ParseScenario(*text,
                                                        {.name = FileStem(scenario),
                                                         .file = Printable(scenario),
                                                         .folder = folder,
                                                         .own_input = own_input,
                                                         .variant = variant},
                                                        sets, check);
  const absl::Status other = loaded.ok() ? absl::OkStatus() : InsteadOfScenario(scenario);
  if (!other.ok()) return other;
  return loaded;
}

std::optional<std::string> ShippedText(const std::string& name) {
  const EmbeddedFile* shipped = Shipped(name);
  return shipped == nullptr ? std::nullopt : std::optional<std::string>(shipped->bytes);
}

std::vector<std::string> ShippedScenarios() {
  std::vector<std::string> names;
  for (const EmbeddedFile& file : EmbeddedFiles()) {
    if (file.path.ends_with(".txtpb") && file.path.find('/') == file.path.npos)
      names.emplace_back(file.path.substr(0, file.path.size() - 6));
  }
  return names;
}

std::vector<std::string> EmbeddedSources() {
  constexpr std::string_view kData = "data/";
  std::set<std::string> names;
  for (const EmbeddedFile& file : EmbeddedFiles()) {
    if (!file.path.starts_with(kData)) continue;
    const std::string_view rest = file.path.substr(kData.size());
    names.emplace(rest.substr(0, rest.find('/')));
  }
  return {names.begin(), names.end()};
}

}  // namespace scenarios
