#include "scenarios/swarm.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>

#include "protocols/core/chooser.h"
#include "scenarios/swarm_stream.h"
#include "scenarios/swarm_tiers.h"
#include "sim/distribution.h"
#include "sim/fault.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using sim::FaultParameter;
using Form = FaultParameter::Form;

std::string Range(Duration from, Duration to) { return core::FormatBetween({from, to}); }

constexpr std::uint64_t kMostDrawn = 8;
constexpr std::array<std::string_view, 3> kUsual{"crash", "partition", "pause"};

// Which faults take part.
enum class Mix {
  kNone,
  kAll,
  kSingle,
  kReturns,  // leaders disappear briefly and repeatedly, while links are cut
  kFew,      // mostly the kinds in kUsual
  kHalf,     // each with a chance of one half
};
using enum Mix;
constexpr std::array<Mix, 20> kMixes{kNone,    kNone,    kAll,     kSingle, kReturns, kReturns, kReturns,
                                     kReturns, kReturns, kReturns, kFew,    kFew,     kFew,     kHalf,
                                     kHalf,    kHalf,    kHalf,    kHalf,   kHalf,    kHalf};

// How often faults of a kind begin, and for how long they last.
struct Rhythm {
  Duration every_low, every_high;
  Duration lasts_low, lasts_high;
  std::uint32_t at_leaders = 0;  // the chance, in percent, that the victim is the leader
  std::string_view shapes = "";  // the allowed partition shapes; empty: all
};
constexpr Rhythm kAnyRhythm{500ms, 5s, 20ms, 2500ms};
constexpr Rhythm kLong{500ms, 5s, 100ms, 5s, 50};  // the other nodes progress without the victims
// The victims return at about the time when they are replaced, before all nodes know the new leader.
constexpr Rhythm kBrief{500ms, 3s, 200ms, 1500ms, 90};
constexpr Rhythm kPartial{500ms, 5s, 100ms, 5s, 50, "random_edges|random_edges|majorities_ring|bridge"};

bool IsUsual(const sim::FaultKind& kind) { return std::find(kUsual.begin(), kUsual.end(), kind.name) != kUsual.end(); }

// In percent.
std::uint32_t ChanceOf(const sim::FaultKind& kind, Mix mix) {
  switch (mix) {
    case kNone:
      return 0;
    case kAll:
    case kSingle:
      return 100;
    case kReturns:
      return IsUsual(kind) ? 100 : 8;
    case kFew:
      return IsUsual(kind) ? 70 : 8;
    case kHalf:
      return 50;
  }
  return 0;
}

const Rhythm& RhythmOf(const sim::FaultKind& kind, Mix mix) {
  if (!IsUsual(kind)) return kAnyRhythm;
  return mix != kReturns ? kLong : kind.name == "partition" ? kPartial : kBrief;
}

class Swarm {
 public:
  Swarm(const Scenario& base, std::uint64_t seed, const DrawConfig& configure, const NeedsOfConfig& needs, bool has_log)
      : scenario_(base), chooser_(seed), configure_(configure), needs_of_(needs), has_log_(has_log) {}

  Scenario Draw() {
    DrawCluster();
    DrawLoad();
    DrawRun();
    DrawFaults();
    scenario_.clear_swarm();
    return std::move(scenario_);
  }

 private:
  Stream Of(std::string_view part) { return Stream(chooser_, part); }

  void DrawCluster();
  void DrawConfiguration(faultline::scenarios::Cluster& cluster);
  std::uint32_t ClocksAreOff() const;
  void DrawNetwork(faultline::scenarios::Link& link);
  void DrawRegions(faultline::scenarios::Cluster& cluster);
  void DrawDisk(faultline::scenarios::Disk& disk);
  void DrawClock(faultline::scenarios::Clock& clock);
  void DrawLoad();
  Duration DrawTimeout(Stream& draw);
  void DrawClients(faultline::scenarios::Workload& workload);
  void DrawMix(faultline::scenarios::Workload& workload);
  void DrawTraces(faultline::scenarios::Traces& traces);
  void DrawRun();
  void DrawFaults();
  void DrawBlackout();
  std::string RangeOf(const FaultParameter& parameter) const;
  void DrawFault(const sim::FaultKind& kind, const std::string& which, const Rhythm& rhythm);

  Scenario scenario_;
  core::Seeded chooser_;
  const DrawConfig& configure_;
  const NeedsOfConfig& needs_of_;
  const bool has_log_;
  core::Needs needs_;     // the assumptions of the configuration
  Duration delay_ = 5ms;  // typical packet delay
  Duration sync_ = 5ms;   // typical sync latency
};

void Swarm::DrawCluster() {
  faultline::scenarios::Cluster& cluster = *scenario_.mutable_cluster();
  // In a small cluster, every node has seen nearly everything that the others have.
  constexpr std::array<std::uint32_t, 12> kNodes{1, 2, 3, 3, 3, 4, 5, 5, 5, 6, 7, 7};
  if (cluster.nodes() == 0) cluster.set_nodes(Of("nodes").OneOf(kNodes));
  if (!cluster.has_network()) {
    DrawNetwork(*cluster.mutable_network());
    if (cluster.regions().empty()) DrawRegions(cluster);
  }
  if (!cluster.has_disk()) DrawDisk(*cluster.mutable_disk());
  if (!cluster.has_clock()) DrawClock(*cluster.mutable_clock());
  DrawConfiguration(cluster);
}

// The clocks' baseline drift without faults, in parts per million.
std::uint32_t Swarm::ClocksAreOff() const {
  constexpr std::uint32_t kPerMillion = 1000;
  const auto drift = core::ParsePartsPerBillion(scenario_.cluster().clock().drift());
  return drift.ok() ? (*drift + kPerMillion - 1) / kPerMillion : 0;
}

// Redraws a configuration whose guarantees need less clock drift than this cluster has.
void Swarm::DrawConfiguration(faultline::scenarios::Cluster& cluster) {
  constexpr int kMostAttempts = 100;
  std::vector<core::Parameter> config;
  for (const auto& given : cluster.config()) config.push_back({given.key(), given.value()});
  const bool is_given = !config.empty();
  for (int attempt = 0; attempt < kMostAttempts; ++attempt) {
    Stream draw = Of(attempt == 0 ? "config" : "config " + std::to_string(attempt));
    if (!is_given) config = configure_(2 * (delay_ + sync_), std::ref(draw));
    if (needs_of_) needs_ = needs_of_(config);
    if (is_given || !needs_.drift || *needs_.drift > ClocksAreOff()) break;
  }
  if (is_given) return;
  for (const core::Parameter& parameter : config) {
    faultline::scenarios::Parameter& added = *cluster.add_config();
    added.set_key(parameter.key);
    added.set_value(parameter.value);
  }
}

// Favours long delays, so that a fault is likely to find a proposal in flight or a write not yet synced.
Duration DrawDelay(Stream& draw, Duration low, Duration high) {
  return draw.Chance(75) ? draw.Length(high / 10, high) : draw.Length(low, high / 10);
}

// The baseline network only delays packets. Loss and other failures are left to the faults.
void Swarm::DrawNetwork(faultline::scenarios::Link& link) {
  Stream draw = Of("network");
  delay_ = DrawDelay(draw, 100us, 30ms);
  const std::string mean = core::FormatDuration(delay_);
  switch (draw(4)) {
    case 0:
      link.set_latency(mean);
      break;
    case 1:
      link.set_latency(Range(delay_ / 5, 2 * delay_));
      break;
    case 2:
      link.set_latency("exponential " + mean + " max " + core::FormatDuration(10 * delay_));
      break;
    default:
      link.set_latency("lognormal " + mean + " sigma 0.5 max " + core::FormatDuration(10 * delay_));
  }
  if (draw.Chance(30)) link.set_fifo(true);
  if (draw.Chance(30)) link.set_jitter(core::FormatDuration(delay_ / 2));
  if (draw.Chance(30)) link.set_base_latency(Range(0ms, delay_));
  if (draw.Chance(30)) link.set_correlation(draw.OneOf(std::array{"25%", "50%", "75%"}));
}

// A quarter of the clusters that are large enough lie in two or three regions.
void Swarm::DrawRegions(faultline::scenarios::Cluster& cluster) {
  Stream draw = Of("regions");
  const bool spread = draw.Chance(25);
  const auto count = static_cast<std::uint32_t>(2 + draw(2));
  const Duration between = draw.Length(1ms, 50ms);
  if (!spread || cluster.nodes() < count) return;
  for (std::uint32_t region = 0; region < count; ++region) {
    faultline::scenarios::Region& added = *cluster.add_regions();
    added.set_name("r" + std::to_string(region));
    added.set_nodes(cluster.nodes() / count + (region < cluster.nodes() % count ? 1 : 0));
    for (std::uint32_t other = 0; other < region; ++other) {
      faultline::scenarios::RegionLink& link = *cluster.add_region_links();
      link.set_from("r" + std::to_string(other));
      link.set_to(added.name());
      link.set_latency(Range(between, between * 11 / 10));
    }
  }
  delay_ += between;  // the configuration must allow for the delay between regions
}

void Swarm::DrawDisk(faultline::scenarios::Disk& disk) {
  Stream draw = Of("disk");
  sync_ = DrawDelay(draw, 50us, 20ms);
  disk.set_sync_latency(Range(sync_ / 2, 2 * sync_));
  disk.set_torn(draw.OneOf(std::array{"0%", "50%", "100%"}));
  disk.set_order(draw.OneOf(std::array{"prefix", "barrier", "arbitrary"}));
  if (draw.Chance(50)) disk.set_read_latency(Range(sync_, 20 * sync_));
}

void Swarm::DrawClock(faultline::scenarios::Clock& clock) {
  Stream draw = Of("clock");
  if (draw.Chance(30)) return;
  clock.set_offset(draw.OneOf(std::array{"0s", "1ms", "100ms", "5s"}));
  clock.set_drift(draw.OneOf(std::array{"0ppm", "50ppm", "200ppm", "500ppm"}));
  if (draw.Chance(30)) clock.set_timer_slack("bimodal 0s..1ms slow 0.1% 10ms..100ms");
}

void Swarm::DrawLoad() {
  Stream draw = Of("load");
  if (scenario_.swarm().tiers() && !scenario_.has_workload()) scenario_.mutable_traces();
  if (!scenario_.has_workload() && !scenario_.has_traces()) {
    draw.Chance(50) ? scenario_.mutable_workload()->Clear() : scenario_.mutable_traces()->Clear();
  }
  if (scenario_.has_workload()) DrawClients(*scenario_.mutable_workload());
  if (scenario_.has_traces()) DrawTraces(*scenario_.mutable_traces());
}

// The timeout must be long enough for a reply to arrive. A shorter one would be a misconfiguration, not a fault. If the
// protocol admits few concurrent requests, the timeout also covers the wait for earlier ones.
Duration Swarm::DrawTimeout(Stream& draw) {
  const auto turns = static_cast<std::int64_t>(kMostDrawn / std::clamp<std::uint64_t>(needs_.room, 1, kMostDrawn));
  return draw.Length(200ms, 2s) + (10 + 4 * (turns - 1)) * (delay_ + sync_) + needs_.request;
}

void Swarm::DrawClients(faultline::scenarios::Workload& workload) {
  Stream draw = Of("clients");
  const auto clients = static_cast<std::uint32_t>(1 + draw(kMostDrawn));
  if (workload.clients() == 0) workload.set_clients(std::min(clients, std::max(needs_.clients.value_or(clients), 1u)));
  const Duration think = draw.Length(5ms, 500ms);
  if (workload.think().empty()) workload.set_think(Range(think / 5, think));
  if (workload.timeout().empty()) workload.set_timeout(core::FormatDuration(DrawTimeout(draw)));
  DrawMix(workload);
}

// Frequent reads of few keys expose the most anomalies, and frequent writes cause them.
void Swarm::DrawMix(faultline::scenarios::Workload& workload) {
  Stream draw = Of("mix");
  const auto keys = static_cast<std::uint32_t>(draw.Magnitude(1, 64));
  const char* reads = draw.OneOf(std::array{"10%", "50%", "90%"});
  const char* hot = draw.OneOf(std::array{"0%", "0%", "25%", "75%"});
  if (workload.keys() == 0) workload.set_keys(keys);
  if (workload.reads().empty()) workload.set_reads(reads);
  if (workload.hot().empty()) workload.set_hot(hot);
  Stream order = Of("orders");
  const char* changes = order.OneOf(std::array{"0%", "0%", "2%", "10%"});
  const char* transfers = order.OneOf(std::array{"0%", "0%", "1%", "5%"});
  if (workload.changes().empty()) workload.set_changes(changes);
  if (workload.transfers().empty()) workload.set_transfers(transfers);
}

void Swarm::DrawTraces(faultline::scenarios::Traces& traces) {
  Stream draw = Of("traces");
  const auto services = static_cast<std::uint32_t>(1 + draw(5));
  const Duration every = draw.Length(20ms, 500ms);
  const Duration work = draw.Length(1ms, 50ms);
  const auto depth = static_cast<std::uint32_t>(1 + draw(4));
  const auto fan_out = static_cast<std::uint32_t>(1 + draw(3));
  if (!traces.has_generated() && traces.source().empty()) {
    faultline::scenarios::Generated& generated = *traces.mutable_generated();
    generated.set_services(services);
    generated.set_every(Range(every / 2, 2 * every));
    generated.set_work(Range(work / 5, work));
    generated.set_depth(depth);
    generated.set_fan_out(fan_out);
  }
  const Duration schedule = draw.Length(50ms, 2s);
  const Duration timeout = DrawTimeout(draw);
  const Duration backoff = draw.Length(50ms, 500ms);
  if (scenario_.swarm().tiers() && traces.tiers().empty()) DrawTiers(Of("tiers"), timeout, has_log_, scenario_);
  if (traces.has_exporter()) return;
  faultline::scenarios::Exporter& exporter = *traces.mutable_exporter();
  exporter.set_schedule_delay(core::FormatDuration(schedule));
  exporter.set_timeout(core::FormatDuration(timeout));
  exporter.set_initial_backoff(core::FormatDuration(backoff));
  exporter.set_max_backoff(core::FormatDuration(4 * backoff));
  if (draw.Chance(25)) exporter.set_max_queue(static_cast<std::uint32_t>(draw.Magnitude(16, 256)));
}

void Swarm::DrawRun() {
  faultline::scenarios::Run& run = *scenario_.mutable_run();
  Stream draw = Of("run");
  const std::uint64_t timeouts = kFewestTimeouts + draw(41);
  const std::uint64_t order = draw(4);
  const std::uint64_t depth = 2 + draw(4);
  const Duration quantum = draw.Length(10us, 5ms);
  const bool coarse = draw.Chance(50);
  const bool quorum = draw.Chance(80);
  const bool calms_down = draw.Chance(50);
  const Duration quiet_every = draw.Length(500ms, 4s);
  const Duration quiet_lasts = draw.Length(200ms, 2s);
  if (run.duration().empty()) run.set_duration("10s");
  if (run.warm_up().empty()) run.set_warm_up("1s");
  if (!run.has_quiet() && calms_down) {
    run.mutable_quiet()->set_every(Range(quiet_every / 2, 2 * quiet_every));
    run.mutable_quiet()->set_lasts(Range(quiet_lasts / 4, quiet_lasts));
  }
  if (run.settle().empty()) run.set_settle(std::to_string(timeouts) + " timeouts");
  if (run.core().empty()) run.set_core(quorum ? "quorum" : "all");
  if (run.order().empty() && order == 2) run.set_order("random");
  if (run.order().empty() && order == 3) run.set_order("pct " + std::to_string(depth));
  if (run.quantum().empty() && !run.order().empty() && coarse) run.set_quantum(core::FormatDuration(quantum));
}

// With few faults a cluster makes progress, so it has data to lose when its old leaders return.
void Swarm::DrawFaults() {
  std::vector<const sim::FaultKind*> kinds;
  const auto& without = scenario_.swarm().without();
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    const bool excluded = std::find(without.begin(), without.end(), kind->name) != without.end();
    if (kind->beyond.empty() && !excluded) kinds.push_back(kind);
  }
  Stream draw = Of("faults");
  const Mix mix = draw.OneOf(kMixes);
  const bool is_storm = mix == kReturns || mix == kFew || mix == kHalf;
  if (is_storm && std::find(without.begin(), without.end(), "crash") == without.end()) DrawBlackout();
  const std::size_t single = kinds.empty() ? 0 : draw(kinds.size());
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    Stream part = Of("take part " + std::string(kinds[i]->name));
    const bool takes_part = part.Chance(ChanceOf(*kinds[i], mix));
    const bool twice = part.Chance(50);
    if (mix == kSingle ? i != single : !takes_part) continue;
    const Rhythm& rhythm = RhythmOf(*kinds[i], mix);
    DrawFault(*kinds[i], "fault ", rhythm);
    if (twice && IsUsual(*kinds[i]) && (mix == kReturns || mix == kFew)) DrawFault(*kinds[i], "another ", rhythm);
  }
}

// Half of the storms end with a power failure of all nodes. Each node must then recover its state from disk, which
// exposes any earlier failure to persist promised data.
void Swarm::DrawBlackout() {
  Stream draw = Of("blackout");
  const auto duration = core::ParseDuration(scenario_.run().duration());
  const Duration before = draw.Length(10ms, 500ms);
  if (!draw.Chance(50) || !duration.ok() || *duration <= before) return;
  faultline::scenarios::Fault& fault = *scenario_.add_faults();
  fault.set_kind("crash");
  fault.set_at(core::FormatDuration(*duration - before));
  fault.set_lasts(Range(before / 10, before));
  fault.add_targets("all");
}

std::uint32_t Parts(std::string_view text) { return core::ParsePartsPerBillion(text).value(); }

// Draws a value log-uniformly from `range`, "low..high". A duration is returned as a range that ends at that value.
std::string DrawValue(const FaultParameter& parameter, std::string_view range, Stream& draw) {
  const std::size_t dots = range.find("..");
  const std::string_view low = range.substr(0, dots);
  const std::string_view high = dots == std::string_view::npos ? low : range.substr(dots + 2);
  switch (parameter.form) {
    case Form::kDuration: {
      const core::Between between = core::ParseBetween(range).value();
      const Duration most = draw.Length(between.min, between.max);
      return Range(std::max(most / 10, between.min), most);
    }
    case Form::kShare:
      return core::FormatPartsPerBillion(static_cast<std::uint32_t>(draw.Magnitude(Parts(low), Parts(high))));
    case Form::kCount:
      return std::to_string(draw.Magnitude(core::ParseCount(low).value(), core::ParseCount(high).value()));
    case Form::kPlace:
    case Form::kSetting:
    case Form::kMessage:
      break;  // a swarm does not draw these
    case Form::kFlag:
    case Form::kWord: {
      std::vector<std::string_view> words;
      for (std::string_view rest = range; !rest.empty();) {
        const std::size_t bar = rest.find('|');
        words.push_back(rest.substr(0, bar));
        rest.remove_prefix(bar == std::string_view::npos ? rest.size() : bar + 1);
      }
      return std::string(draw.OneOf(words));
    }
  }
  return "";
}

// If a guarantee assumes bounded drift, keeps the clock faults within that bound. Two kinds of faults change a clock's
// rate and can affect the same node, so each gets half of the allowance.
std::string Swarm::RangeOf(const FaultParameter& parameter) const {
  if (!needs_.drift || parameter.steady.empty()) return std::string(parameter.swarm);
  if (parameter.steady != sim::kMostDrift) return std::string(parameter.steady);
  constexpr std::uint32_t kPerMillion = 1000;
  constexpr std::uint32_t kKinds = 2;
  const std::uint32_t allowed = std::min(*needs_.drift, 1'000'000u) * kPerMillion;
  const std::uint32_t left = allowed - std::min(ClocksAreOff() * kPerMillion, allowed);
  const std::size_t dots = parameter.swarm.find("..");
  const std::uint32_t high = std::clamp(left / kKinds, 1u, Parts(parameter.swarm.substr(dots + 2)));
  const std::uint32_t low = std::min(high, Parts(parameter.swarm.substr(0, dots)));
  return core::FormatPartsPerBillion(low) + ".." + core::FormatPartsPerBillion(high);
}

void Swarm::DrawFault(const sim::FaultKind& kind, const std::string& which, const Rhythm& rhythm) {
  const std::string part = which + std::string(kind.name);
  Stream draw = Of(part);
  faultline::scenarios::Fault& fault = *scenario_.add_faults();
  fault.set_kind(std::string(kind.name));
  const Duration every = draw.Length(rhythm.every_low, rhythm.every_high);
  const Duration lasts = draw.Length(rhythm.lasts_low, rhythm.lasts_high);
  fault.set_every(Range(every / 2, 2 * every));
  fault.set_lasts(Range(lasts / 4, lasts));
  constexpr std::array kTargets{"leader",   "follower",  "any", "minority", "shortest_log",
                                "majority", "candidate", "all", "voter",    "in_doubt"};
  const char* target = draw.OneOf(kTargets);
  const bool named = draw.Chance(50);
  const auto& tiers = scenario_.traces().tiers();
  if (!tiers.empty() && draw.Chance(60)) {
    const std::string tier = "tier:" + tiers[static_cast<int>(draw(static_cast<std::uint64_t>(tiers.size())))].name();
    fault.add_targets(draw.Chance(80) ? tier + "/any" : tier);
  } else if (draw.Chance(rhythm.at_leaders)) {
    fault.add_targets("leader");
  } else if (named) {
    fault.add_targets(target);
  }
  for (const FaultParameter& parameter : kind.parameters) {
    if (parameter.swarm.empty()) continue;
    faultline::scenarios::Parameter& added = *fault.add_params();
    added.set_key(std::string(parameter.name));
    Stream magnitude = Of(part + " " + std::string(parameter.name));
    const bool is_shape = !rhythm.shapes.empty() && parameter.name == "shape";
    added.set_value(DrawValue(parameter, is_shape ? std::string(rhythm.shapes) : RangeOf(parameter), magnitude));
  }
}

}  // namespace

Scenario DrawSwarm(const Scenario& base, std::uint64_t seed, const DrawConfig& configure, const NeedsOfConfig& needs,
                   bool has_log) {
  return Swarm(base, seed, configure, needs, has_log).Draw();
}

core::Fingerprint ConfigurationOf(const Scenario& scenario) { return core::FingerprintOf(PrintText(scenario)); }

}  // namespace scenarios
