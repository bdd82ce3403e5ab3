#include "scenarios/swarm/swarm.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/chooser.h"
#include "scenarios/format/latency.h"
#include "scenarios/swarm/swarm_applications.h"
#include "scenarios/swarm/swarm_capacity.h"
#include "scenarios/swarm/swarm_config.h"
#include "scenarios/swarm/swarm_faults.h"
#include "scenarios/swarm/swarm_open_tiers.h"
#include "scenarios/swarm/swarm_programs.h"
#include "scenarios/swarm/swarm_promise.h"
#include "scenarios/swarm/swarm_rare_settings.h"
#include "scenarios/swarm/swarm_stream.h"
#include "scenarios/swarm/swarm_tiers.h"
#include "sim/faults/fault.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;
using core::Duration;

// A drawn rate leaves a given bandwidth this many times the room that it needs, for copies and for backlogs.
constexpr std::int64_t kSpareBandwidth = 8;

bool AsksForTiers(const Scenario& scenario) { return scenario.swarm().tiers() || !scenario.traces().tiers().empty(); }

bool GivesTimes(const Scenario& scenario) {
  const faultline::scenarios::Run& run = scenario.run();
  const bool in_run = !run.duration().empty() || !run.warm_up().empty() || !run.settle().empty() ||
                      !run.serve_within().empty() || run.has_quiet();
  return in_run || !scenario.faults().empty() || !scenario.workload().timeout().empty() ||
         scenario.traces().has_exporter() || !scenario.traces().tiers().empty();
}

// Such times were chosen for a storm of 10 s and for timers that suit the network.
bool HasTimesOfItsOwn(const Scenario& scenario) { return GivesTimes(scenario) || scenario.swarm().tiers(); }

// A scenario's own times and expectations were not chosen for lossy links, or for other components in its tiers.
bool AllowsRareSettings(const Scenario& scenario) {
  faultline::scenarios::Expect expect = scenario.expect();
  expect.clear_pooled();
  return !scenario.swarm().explore() && !GivesTimes(scenario) && expect.ByteSizeLong() == 0;
}

// Asks for tiers in a fifth of the seeds, if the scenario leaves the load and all times open. Such a run takes
// about twice as long as another.
Scenario WithTiersByChance(Scenario base, std::uint64_t seed, const SwarmProtocol& protocol) {
  const bool is_open = !base.has_workload() && !base.has_traces() && !HasTimesOfItsOwn(base);
  core::Seeded chooser(seed);
  if (is_open && (protocol.has_log || protocol.is_backend) && !protocol.is_compared &&
      Stream(chooser, "has tiers").Chance(20))
    base.mutable_swarm()->set_tiers(true);
  return base;
}

// The time by which the fault's first window has ended, as far as the scenario tells. A trigger may fire at any time.
Duration EndOfFirstWindow(const faultline::scenarios::Fault& fault) {
  const auto longest = [](const std::string& shape, Duration otherwise) {
    const absl::StatusOr<sim::Latency> latency = ParseLatency(shape);
    if (!latency.ok()) return otherwise;
    return std::min<Duration>(latency->mean > 0s ? latency->mean : latency->max, 24h);
  };
  return core::ParseDuration(fault.at()).value_or(longest(fault.every(), 0s)) + longest(fault.lasts(), 1s);
}

// A typical value of a given latency; 0 if none is given. The limit keeps the times that derive from it valid.
Duration TypicalOf(const std::string& text) {
  if (text.empty()) return {};
  const sim::Latency latency = ParseLatency(text).value_or(sim::Latency{});
  return std::clamp<Duration>(latency.mean > 0s ? latency.mean : (latency.min + latency.max) / 2, 50us, 10s);
}

// The delay that the scenario adds to the latency between nodes, or that its other links have.
Duration GivenExtraDelay(const faultline::scenarios::Cluster& cluster) {
  Duration between{};
  for (const auto& link : cluster.region_links()) between = std::max(between, TypicalOf(link.latency()));
  return between + TypicalOf(cluster.network().jitter()) / 2 + TypicalOf(cluster.network().base_latency()) +
         std::max(TypicalOf(cluster.clients().latency()), TypicalOf(cluster.exports().latency()));
}

// The least skew that the scenario's assemblers and `expect.max_clock_skew` tolerate.
std::optional<Duration> SkewAllowedBy(const Scenario& scenario) {
  constexpr Duration kOfAssembler = 1s;  // by default
  std::optional<Duration> least;
  if (const auto expected = core::ParseDuration(scenario.expect().max_clock_skew()); expected.ok()) least = *expected;
  for (const auto& tier : scenario.traces().tiers()) {
    if (!tier.has_assemble()) continue;
    least = std::min(least.value_or(Duration::max()),
                     core::ParseDuration(tier.assemble().max_clock_skew()).value_or(kOfAssembler));
  }
  return least;
}

// The typical round trip that the typed timeouts of an explored scenario allow. A reply takes up to five round trips,
// and some of those are slow. A crowd of clients also waits for `turns` rounds.
Duration RoundTripAllowedBy(const Scenario& scenario, std::int64_t turns) {
  const std::int64_t round_trips = RoundTripsOfReply(1) + RoundTripsOfReply(turns);
  Duration least = Duration::max();
  const auto allow = [&](const std::string& timeout) {
    const Duration typed = core::ParseDuration(timeout).value_or(0s);
    if (typed > 0s) least = std::min(least, typed / round_trips);
  };
  if (!scenario.swarm().explore()) return least;
  allow(scenario.workload().timeout());
  allow(scenario.traces().exporter().timeout());
  for (const auto& tier : scenario.traces().tiers()) {
    for (const auto& exporter : tier.exporters()) allow(exporter.timeout());
  }
  return least;
}

// Whether the log may move on further than it is kept while one snapshot travels. Under a steady load, a member then
// gets one snapshot after another, and rightly serves no client.
bool KeepsShortLog(const core::Needs& needs) {
  constexpr std::uint32_t kEnoughEntries = 64;
  return needs.kept_entries.value_or(kEnoughEntries) < kEnoughEntries;
}

// A fault that moves or stops a clock could exceed any tolerated skew.
void SpareClocks(Scenario& scenario) {
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    if (kind->traits.moves_clocks || kind->name == "vm_pause")
      scenario.mutable_swarm()->add_without(std::string(kind->name));
  }
}

// Regional applications need a node of their own region. A minority of damaged disks may halt all of those, and a short
// log may keep them lagging for good.
void SpareRegions(const Scenario& given, const core::Needs& needs, Scenario& scenario) {
  const auto sets_length = [&](const auto& parameter) { return parameter.key() == needs.keeps; };
  auto& config = *scenario.mutable_cluster()->mutable_config();
  const auto drawn = std::ranges::find_if(config, sets_length);
  if (KeepsShortLog(needs) && drawn != config.end() && std::ranges::none_of(given.cluster().config(), sets_length))
    config.erase(drawn);
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    if (kind->traits.loses_synced_data()) scenario.mutable_swarm()->add_without(std::string(kind->name));
  }
}

class Swarm {
 public:
  Swarm(const Scenario& base, std::uint64_t seed, const SwarmProtocol& protocol)
      : scenario_(WithTiersByChance(base, seed, protocol)),
        given_(base),
        load_(GivenLoad::Of(base)),
        chooser_(seed),
        protocol_(protocol),
        scales_(!protocol.is_compared && !HasTimesOfItsOwn(scenario_)),
        draws_rare_settings_(!protocol.is_compared && AllowsRareSettings(base)),
        features_(protocol.is_compared || AsksForTiers(scenario_) ? SwarmFeatures{} : SwarmFeatures::Of(seed)) {}

  Scenario Draw() {
    if (given_.swarm().explore() && SkewAllowedBy(given_)) SpareClocks(scenario_);
    DrawCluster();
    if (overloads_link_ && given_.swarm().explore() && !given_.swarm().tiers()) return AsGiven();
    ChooseLoad();
    if (MayChangeLinks()) DrawRareLinks(chooser_, delay_, scenario_);
    DrawStorm();
    if (scenario_.has_workload()) DrawClients(*scenario_.mutable_workload());
    if (scenario_.has_traces()) DrawTraces(*scenario_.mutable_traces());
    if (scenario_.has_traces() && (protocol_.is_backend || scenario_.traces().has_readers())) DrawReaders();
    if (draws_rare_settings_) DrawRareSettings(chooser_, given_, scenario_);
    if (scenario_.has_traces() && !protocol_.is_compared) DrawTransport(chooser_, given_, scenario_);
    DrawRun();
    if (scenario_.has_traces() && !protocol_.is_compared) {
      DrawStormWithApplications(chooser_, Conditions(), given_, scenario_);
    } else {
      DrawFaults(chooser_, Conditions(), scenario_);
    }
    if (scenario_.traces().has_readers() && !protocol_.is_compared)
      DrawStormWithinPromise(chooser_, Conditions(), needs_.answers.value_or(core::AnswerPromise{}), given_, scenario_);
    if (!protocol_.is_compared) DrawFaultPoints(chooser_, Conditions(), scenario_);
    scenario_.clear_swarm();
    return std::move(scenario_);
  }

 private:
  Stream Of(std::string_view part) { return Stream(chooser_, part); }

  // No draw can carry the given load, so the seed runs without one.
  [[nodiscard]] Scenario AsGiven() const {
    Scenario scenario = given_;
    scenario.clear_swarm();
    return scenario;
  }

  // The rules that need a calm start also need perfect links.
  [[nodiscard]] bool MayChangeLinks() const {
    const faultline::scenarios::Cluster& given = given_.cluster();
    const bool gives_links = given.has_network() || given.has_clients() || given.has_exports();
    return draws_rare_settings_ && !gives_links && !features_.Has(SwarmFeature::kCalmStart);
  }

  void DrawCluster();
  void DrawDelays(faultline::scenarios::Cluster& cluster, std::int64_t speedup);
  void DrawDelaysWithin(faultline::scenarios::Cluster& cluster, Duration most);
  void DrawConfiguration(faultline::scenarios::Cluster& cluster);
  std::optional<DrawnCluster> AttemptConfiguration(int attempt, const std::vector<core::Parameter>& given,
                                                   faultline::scenarios::Cluster& cluster);
  [[nodiscard]] DrawnCluster ClusterWith(std::vector<core::Parameter> config) const;
  std::uint32_t ClocksAreOff() const;
  void DrawNetwork(faultline::scenarios::Link& link, std::int64_t speedup);
  void DrawRegions(faultline::scenarios::Cluster& cluster, std::int64_t speedup);
  void DrawDisk(faultline::scenarios::Disk& disk, std::int64_t speedup);
  void DrawClock(faultline::scenarios::Clock& clock);
  void ChooseLoad();
  void DrawStorm();
  Duration DrawTimeout(Stream& draw);
  void DrawClients(faultline::scenarios::Workload& workload);
  void DrawMix(faultline::scenarios::Workload& workload);
  void DrawTraces(faultline::scenarios::Traces& traces);
  void DrawGenerated(Stream& draw, faultline::scenarios::Traces& traces);
  void DrawExporter(Stream& draw, Duration schedule, Duration timeout, faultline::scenarios::Traces& traces);
  void DrawReaders();
  void DrawRun();
  [[nodiscard]] std::uint64_t DrawSettle(Stream& draw) const;
  [[nodiscard]] StormConditions Conditions() const;
  [[nodiscard]] Duration round_trip() const { return 2 * (delay_ + sync_) + sending_; }

  Scenario scenario_;
  const Scenario& given_;
  const GivenLoad load_;
  core::Seeded chooser_;
  const SwarmProtocol& protocol_;
  const bool scales_;  // the storm and the timers may have any length
  const bool draws_rare_settings_;
  const SwarmFeatures features_;
  bool has_tiers_ = false;
  bool overloads_link_ = false;
  Duration timeout_ = 300ms;  // the protocol's recovery timeout, which is the unit of most drawn times
  Duration storm_{};
  core::Needs typed_needs_;  // of the given parameters alone, if the scenario is explored
  core::Needs needs_;        // the assumptions of the configuration
  Duration delay_ = 5ms;     // typical packet delay
  Duration sync_ = 5ms;      // typical sync latency
  Duration sending_{};       // of one round's items, over a given bandwidth
  Duration assumed_{};       // the round trip that the timers allow for
};

void Swarm::DrawCluster() {
  faultline::scenarios::Cluster& cluster = *scenario_.mutable_cluster();
  // In a small cluster, every node has seen nearly everything that the others have.
  constexpr std::array<std::uint32_t, 20> kNodes{1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7};
  // Behind drawn tiers, a large cluster would take most of the run's time.
  constexpr std::array<std::uint32_t, 6> kBehindTiers{1, 1, 1, 2, 3, 3};
  if (cluster.nodes() == 0 && scenario_.swarm().tiers()) cluster.set_nodes(Of("nodes").OneOf(kBehindTiers));
  if (cluster.nodes() == 0) cluster.set_nodes(features_.Has(SwarmFeature::kFiveNodes) ? 5 : Of("nodes").OneOf(kNodes));
  DrawDelaysWithin(cluster, Duration::max());
  DrawClock(*cluster.mutable_clock());
  cluster.mutable_clock()->MergeFrom(given_.cluster().clock());
  DrawConfiguration(cluster);
  if (!given_.cluster().config().empty() && needs_.room < kRoomForTiers)
    scenario_.mutable_swarm()->set_tiers(given_.swarm().tiers());
  // A guarantee that assumes a bound on drift is closest to breaking at that bound.
  constexpr std::uint32_t kMostPerMillion = 100'000;
  const std::uint32_t bound = std::min(needs_.drift.value_or(0), kMostPerMillion);
  if (!given_.cluster().clock().drift().empty() || protocol_.is_compared || bound == 0 || SkewAllowedBy(given_)) return;
  if (Of("drift").Chance(50) || bound <= ClocksAreOff())
    cluster.mutable_clock()->set_drift(std::to_string(bound - 1) + "ppm");
}

// Draws the network and the disks, with the drawn latencies divided by `speedup`.
void Swarm::DrawDelays(faultline::scenarios::Cluster& cluster, std::int64_t speedup) {
  const faultline::scenarios::Cluster& given = given_.cluster();
  DrawNetwork(*cluster.mutable_network(), speedup);
  cluster.mutable_network()->MergeFrom(given.network());
  if (given.regions().empty() && given.network().latency().empty()) DrawRegions(cluster, speedup);
  delay_ += GivenExtraDelay(given);
  DrawDisk(*cluster.mutable_disk(), speedup);
  cluster.mutable_disk()->MergeFrom(given.disk());
}

// Halves the drawn latencies until a round trip takes at most `most`, or they are at their minimum.
void Swarm::DrawDelaysWithin(faultline::scenarios::Cluster& cluster, Duration most) {
  constexpr std::int64_t kMostSpeedup = 512;
  const std::int64_t turns = load_.clients > kMostDrawnClients ? load_.Turns(typed_needs_.room) : 1;
  most = std::min(most, RoundTripAllowedBy(given_, turns));
  for (std::int64_t speedup = 1; speedup <= kMostSpeedup; speedup *= 2) {
    DrawDelays(cluster, speedup);
    if (round_trip() <= most) return;
  }
}

// The clocks' baseline drift without faults, in parts per million.
std::uint32_t Swarm::ClocksAreOff() const {
  constexpr std::uint32_t kPerMillion = 1000;
  const auto drift = core::ParsePartsPerBillion(scenario_.cluster().clock().drift());
  return drift.ok() ? (*drift + kPerMillion - 1) / kPerMillion : 0;
}

DrawnCluster Swarm::ClusterWith(std::vector<core::Parameter> config) const {
  DrawnCluster drawn{.config = std::move(config), .needs = {}, .given_needs = typed_needs_};
  if (protocol_.needs) drawn.needs = protocol_.needs(drawn.config);
  const auto removes = [](const auto& fault) { return fault.kind() == "remove_member"; };
  if (protocol_.can_remove && std::ranges::any_of(given_.faults(), removes))
    drawn.can_remove = protocol_.can_remove(scenario_.cluster().nodes(), drawn.config);
  drawn.has_tiers = scenario_.swarm().tiers() || (given_.swarm().explore() && AsksForTiers(given_));
  drawn.drift = ClocksAreOff();
  drawn.round_trip = round_trip() - sending_;
  return drawn;
}

// Draws a configuration, and delays that suit its given timers. Empty: the given timers are too short for this draw.
std::optional<DrawnCluster> Swarm::AttemptConfiguration(int attempt, const std::vector<core::Parameter>& given,
                                                        faultline::scenarios::Cluster& cluster) {
  constexpr int kMostForTimers = 10;  // a given timer may be shorter than in any draw
  // Some timers are generous, as the defaults of real systems are. Much then happens within one timeout.
  Stream timers = Of("timers");
  const auto generosity = static_cast<std::int64_t>(scales_ && timers.Chance(20) ? timers.Magnitude(2, 30) : 1);
  const DrawConfig configure =
      features_.Has(SwarmFeature::kLowLimits) ? WithLowLimits(protocol_.configure) : protocol_.configure;
  const Stream draw = Of(attempt == 0 ? "config" : "config " + std::to_string(attempt));
  const std::optional<core::Between> suited = RoundTripsOf(given, configure, draw);
  if (suited && suited->min == 0s && attempt < kMostForTimers) return std::nullopt;
  if (load_.per_item > 0s) {  // the sizes of batches do not depend on the round trip
    const DrawnCluster sizes = ClusterWith(DrawAround(given, configure, draw, {2 * delay_, 2 * delay_}));
    sending_ = load_.TimeOfRound(sizes.config, sizes.needs);
  }
  if (!protocol_.is_compared && (suited || load_.clients > kMostDrawnClients || sending_ > 0s))
    DrawDelaysWithin(cluster, suited ? suited->min : Duration::max());
  assumed_ = suited ? std::max(suited->max, round_trip()) : std::min<Duration>(generosity * round_trip(), 2min);
  if (!suited && scenario_.swarm().tiers()) assumed_ = std::max<Duration>(assumed_, 50ms);  // fewer heartbeats
  const Duration least = suited ? std::max(suited->min, round_trip()) : assumed_;
  std::vector<core::Parameter> config = DrawAround(given, configure, draw, {least, assumed_});
  const bool is_valid =
      given.empty() || !protocol_.recovery_timeout || protocol_.recovery_timeout(cluster.nodes(), config) > 0s;
  if (!is_valid) config = given;  // the scenario was validated with the defaults
  DrawnCluster drawn = ClusterWith(std::move(config));
  drawn.is_valid = is_valid;
  if (suited) drawn.allowed_round_trip = suited->min;
  return drawn;
}

// Redraws a configuration that cannot carry the given load. The given values themselves may break a need. The draw
// with the least shortfall then keeps the other needs.
void Swarm::DrawConfiguration(faultline::scenarios::Cluster& cluster) {
  constexpr int kMostAttempts = 100;
  constexpr std::int64_t kMostRoundTrips = 20;
  std::vector<core::Parameter> given;
  for (const auto& parameter : cluster.config()) {
    if (!parameter.value().empty()) given.push_back({parameter.key(), parameter.value()});
  }
  if (given_.swarm().explore() && protocol_.needs) typed_needs_ = protocol_.needs(given);
  std::optional<Shortfall> least;
  std::optional<DrawnCluster> drawn;
  int best = 0;
  for (int attempt = 0; attempt < kMostAttempts && least != Shortfall{}; ++attempt) {
    drawn = AttemptConfiguration(attempt, given, cluster);
    if (!drawn) continue;
    const Shortfall shortfall = ShortfallOf(*drawn, given_, load_);
    if (least && *least < shortfall) continue;
    least = shortfall;
    best = attempt;
  }
  if (least != Shortfall{}) drawn = AttemptConfiguration(best, given, cluster);
  CHECK(drawn.has_value());
  overloads_link_ = least->overloads_link;
  if (!drawn->can_remove) drawn = ClusterWith(given);  // the given faults were validated with the defaults
  const std::vector<core::Parameter>& config = drawn->config;
  needs_ = drawn->needs;
  if (!needs_.drift) needs_.drift = StatedDrift(given);
  if (protocol_.is_compared) sending_ = load_.TimeOfRound({}, {});
  if (protocol_.recovery_timeout) timeout_ = protocol_.recovery_timeout(cluster.nodes(), config);
  // A recovery timeout may span many rounds, as in gossip. Faults should recur within fewer.
  if (given.empty() || config.size() > given.size()) timeout_ = std::min(timeout_, kMostRoundTrips * (assumed_ + 10ms));
  timeout_ = Rounded(std::clamp<Duration>(std::max(timeout_, 2 * round_trip()), 10ms, 60s));
  cluster.clear_config();
  for (const core::Parameter& parameter : config) {
    faultline::scenarios::Parameter& added = *cluster.add_config();
    added.set_key(parameter.key);
    added.set_value(parameter.value);
  }
}

// Favours long delays, so that a fault is likely to find a proposal in flight or a write not yet synced.
Duration DrawDelay(Stream& draw, Duration low, Duration high, std::int64_t speedup) {
  return std::max(low, (draw.Chance(75) ? draw.Length(high / 10, high) : draw.Length(low, high / 10)) / speedup);
}

// The baseline network only delays packets. Loss and other failures are left to the faults, and to DrawRareLinks.
void Swarm::DrawNetwork(faultline::scenarios::Link& link, std::int64_t speedup) {
  Stream draw = Of("network");
  delay_ = DrawDelay(draw, 100us, 30ms, speedup);
  if (const Duration given = TypicalOf(given_.cluster().network().latency()); given > 0s) delay_ = given;
  const std::string mean = core::FormatDuration(delay_);
  switch (draw(4)) {
    case 0:
      link.set_latency(mean);
      break;
    case 1:
      link.set_latency(RangeText(delay_ / 5, 2 * delay_));
      break;
    case 2:
      link.set_latency("exponential " + mean + " max " + core::FormatDuration(10 * delay_));
      break;
    default:
      link.set_latency("lognormal " + mean + " sigma 0.5 max " + core::FormatDuration(10 * delay_));
  }
  // In a given block, `fifo: false` looks the same as no value.
  if (draw.Chance(30) && !given_.cluster().has_network()) link.set_fifo(true);
  if (draw.Chance(30)) link.set_jitter(core::FormatDuration(delay_ / 2));
  if (draw.Chance(30)) link.set_base_latency(RangeText(0ms, delay_));
  if (draw.Chance(30)) link.set_correlation(draw.OneOf(std::array{"25%", "50%", "75%"}));
}

// A quarter of the clusters that are large enough lie in two or three regions.
void Swarm::DrawRegions(faultline::scenarios::Cluster& cluster, std::int64_t speedup) {
  Stream draw = Of("regions");
  const bool spread = draw.Chance(25);
  const auto count = static_cast<std::uint32_t>(2 + draw(2));
  const Duration between = draw.Length(1ms, 50ms) / speedup;
  const auto is_uneven = [count](const auto& tier) {
    return tier.regional() && std::max(tier.nodes(), 1U) % count != 0;
  };
  if (!spread || cluster.nodes() < count || std::ranges::any_of(given_.traces().tiers(), is_uneven)) return;
  cluster.clear_regions();
  cluster.clear_region_links();
  for (std::uint32_t region = 0; region < count; ++region) {
    faultline::scenarios::Region& added = *cluster.add_regions();
    added.set_name("r" + std::to_string(region));
    added.set_nodes(cluster.nodes() / count + (region < cluster.nodes() % count ? 1 : 0));
    for (std::uint32_t other = 0; other < region; ++other) {
      faultline::scenarios::RegionLink& link = *cluster.add_region_links();
      link.set_from("r" + std::to_string(other));
      link.set_to(added.name());
      link.set_latency(RangeText(between, between * 11 / 10));
    }
  }
  delay_ += between;  // the configuration must allow for the delay between regions
}

void Swarm::DrawDisk(faultline::scenarios::Disk& disk, std::int64_t speedup) {
  Stream draw = Of("disk");
  sync_ = DrawDelay(draw, 50us, 20ms, speedup);
  if (const Duration given = TypicalOf(given_.cluster().disk().sync_latency()); given > 0s) sync_ = given;
  disk.set_sync_latency(RangeText(sync_ / 2, 2 * sync_));
  disk.set_torn(draw.OneOf(std::array{"0%", "50%", "100%"}));
  disk.set_order(draw.OneOf(std::array{"prefix", "barrier", "arbitrary"}));
  if (draw.Chance(50)) disk.set_read_latency(RangeText(sync_, 20 * sync_));
}

void Swarm::DrawClock(faultline::scenarios::Clock& clock) {
  Stream draw = Of("clock");
  if (draw.Chance(30)) return;
  clock.set_offset(draw.OneOf(std::array{"0s", "1ms", "100ms", "5s"}));
  clock.set_drift(draw.OneOf(std::array{"0ppm", "50ppm", "200ppm", "500ppm"}));
  if (draw.Chance(30)) clock.set_timer_slack("bimodal 0s..1ms slow 0.1% 10ms..100ms");
  if (const std::optional<Duration> skew = SkewAllowedBy(given_)) {
    // Two clocks differ by up to twice the offset, and drift would add to that without a bound.
    const Duration offset = core::ParseDuration(clock.offset()).value_or(0s);
    clock.set_offset(core::FormatDuration(std::clamp<Duration>(*skew / 2 - 1ms, 0s, offset)));
    clock.clear_drift();
  }
}

// Collectors only write. Clients also read and give orders, which reaches more code. So most runs have clients.
void Swarm::ChooseLoad() {
  has_tiers_ = AsksForTiers(scenario_);
  if (!scenario_.has_workload() && !scenario_.has_traces()) {
    const bool clients = !has_tiers_ && !protocol_.is_backend && (Of("load").Chance(75) || features_.NeedClients());
    clients ? scenario_.mutable_workload()->Clear() : scenario_.mutable_traces()->Clear();
  }
  has_tiers_ = has_tiers_ && scenario_.has_traces();
  if (has_tiers_) timeout_ = std::max<Duration>(timeout_, 1s);  // they batch, retry and sample for about that long
}

// Short storms find simple bugs sooner. Others need many recoveries in a row.
void Swarm::DrawStorm() {
  faultline::scenarios::Run& run = *scenario_.mutable_run();
  Stream draw = Of("storm");
  Duration drawn =
      scenario_.swarm().tiers() && scenario_.faults().empty() ? 18s : 10s;  // for several restarts in a row
  if (scales_)
    drawn = draw.Chance(15) ? draw.Length(timeout_, 10 * timeout_) : draw.Length(15 * timeout_, 80 * timeout_);
  // The given faults were validated with the default storm.
  constexpr Duration kDefaultStorm = 30s;
  const auto is_later = [&](const auto& fault) {
    return std::max(core::ParseDuration(fault.at()).value_or(0s),
                    ParseLatency(fault.every()).value_or(sim::Latency{}).min) >= drawn;
  };
  if (std::ranges::any_of(given_.faults(), is_later) || core::ParseDuration(run.warm_up()).value_or(0s) >= drawn)
    drawn = kDefaultStorm;
  const Duration usual_warm_up = std::min(timeout_, drawn / 10);
  Duration typed_end{};  // exploring cuts no typed fault short
  for (const auto& fault : given_.faults()) {
    const Duration start = fault.at().empty() ? core::ParseDuration(run.warm_up()).value_or(usual_warm_up) : 0s;
    if (given_.swarm().explore()) typed_end = std::max(typed_end, start + EndOfFirstWindow(fault));
  }
  drawn = std::max(drawn, std::min(typed_end, kDefaultStorm));
  if (run.duration().empty()) run.set_duration(core::FormatDuration(drawn));
  storm_ = std::max<Duration>(core::ParseDuration(run.duration()).value_or(drawn), 1ms);
  Duration warm_up = features_.Has(SwarmFeature::kCalmStart) ? storm_ / 2 : std::min(timeout_, storm_ / 10);
  if (typed_end > 0s) warm_up = std::min(warm_up, std::max(storm_ - typed_end, 0ns) + usual_warm_up);
  if (run.warm_up().empty()) run.set_warm_up(core::FormatDuration(warm_up));
}

// The timeout must be long enough for a reply to arrive. A shorter one would be a misconfiguration, not a fault. If the
// protocol admits few concurrent requests, the timeout also covers the wait for earlier ones.
Duration Swarm::DrawTimeout(Stream& draw) {
  // After an outage, an export may wait for the link to send all spans of the storm, and their copies.
  const Duration reply = load_.TimeOfReply(needs_, round_trip()) + needs_.request + 2 * load_.TimeToSend(load_.spans);
  return std::min<Duration>(draw.Length(timeout_ / 20, timeout_) + reply, 24h);
}

void Swarm::DrawClients(faultline::scenarios::Workload& workload) {
  Stream draw = Of("clients");
  const auto clients = static_cast<std::uint32_t>(1 + draw(kMostDrawnClients));
  if (workload.clients() == 0) workload.set_clients(std::min(clients, std::max(needs_.clients.value_or(clients), 1u)));
  // The number of requests is drawn, not their rate, so a long storm costs little more than a short one.
  const auto requests = static_cast<std::int64_t>(draw.Magnitude(150, 3000));
  const auto asking = static_cast<std::int64_t>(load_.clients > kMostDrawnClients ? load_.clients : clients);
  Duration think = Rounded(std::clamp<Duration>(storm_ / requests * asking, 100us, timeout_));
  think = std::max(think, Rounded(kSpareBandwidth * load_.TimeToSend(workload.clients())));
  if (workload.think().empty()) workload.set_think(RangeText(think / 5, think));
  // Only a client that waits for the slowest answer can tell that a member has forgotten its request.
  constexpr int kPatientRoundTrips = 50;
  const bool is_patient = scales_ && needs_.every_member_serves && Of("patient clients").Chance(12);
  const Duration more = is_patient ? Rounded(kPatientRoundTrips * round_trip() + 2 * needs_.heartbeat) : 0s;
  if (workload.timeout().empty())
    workload.set_timeout(core::FormatDuration(std::min<Duration>(DrawTimeout(draw) + more, 24h)));
  DrawMix(workload);
  // Clients that stay with a good member would never notice a bad one.
  const bool roams = (is_patient || features_.Has(SwarmFeature::kCalmStart)) && Of("roaming").Chance(50);
  const bool may_lag = given_.swarm().explore() && KeepsShortLog(needs_);
  if (roams && needs_.every_member_serves && !workload.sticky() && !may_lag) workload.set_roaming(true);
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
  const char* changes = order.OneOf(std::array{"0%", "0%", "5%", "25%"});
  const char* transfers = order.OneOf(std::array{"0%", "0%", "2%", "10%"});
  if (features_.Has(SwarmFeature::kChanges)) changes = "20%";
  if (features_.Has(SwarmFeature::kTransfers)) transfers = "15%";
  if (features_.Has(SwarmFeature::kCalmStart)) changes = transfers = "0%";
  if (workload.changes().empty()) workload.set_changes(load_.ShareOfOrders(changes));
  if (workload.transfers().empty()) workload.set_transfers(load_.ShareOfOrders(transfers));
}

void Swarm::DrawGenerated(Stream& draw, faultline::scenarios::Traces& traces) {
  const auto services = static_cast<std::uint32_t>(has_tiers_ ? 2 + draw(3) : 1 + draw(5));
  Duration every = has_tiers_ ? draw.Length(80ms, 1s) : draw.Length(storm_ / 100, storm_ / 3);
  const Duration work = draw.Length(1ms, 50ms);
  auto depth = static_cast<std::uint32_t>(1 + draw(4));
  auto fan_out = static_cast<std::uint32_t>(1 + draw(3));
  if (load_.per_item > 0s) {
    depth = std::min(depth, kDefaultDepth);
    fan_out = std::min(fan_out, kDefaultFanOut);
    every = std::max(every, Rounded(kSpareBandwidth * load_.TimeToSend(load_.spans_per_trace)));
  }
  if (has_tiers_) every = std::max<Duration>(every, 20ms * depth * fan_out * fan_out);  // large traces
  const faultline::scenarios::Generated& given = given_.traces().generated();
  if (!traces.source().empty() && given.services() == 0 && given.spans_per_second() == 0) return;
  faultline::scenarios::Generated& generated = *traces.mutable_generated();
  if (given.spans_per_second() == 0) {
    generated.set_services(services);
    generated.set_every(RangeText(every / 2, 2 * every));
  }
  generated.set_work(RangeText(work / 5, work));
  // The size of a call tree is limited, and a given dimension was validated with the other's default.
  generated.set_depth(given.fan_out() > 3 ? std::min(depth, 3U) : depth);
  generated.set_fan_out(given.depth() > 4 ? std::min(fan_out, 2U) : fan_out);
  generated.MergeFrom(given);
}

void Swarm::DrawTraces(faultline::scenarios::Traces& traces) {
  Stream draw = Of("traces");
  DrawGenerated(draw, traces);
  // Other forms of spans are larger or more, and a given bandwidth was not chosen for them.
  if (!protocol_.is_compared && load_.per_item == 0s) DrawSpanForms(chooser_, given_, scenario_);
  const Duration schedule = std::max<Duration>(draw.Length(timeout_ / 20, 2 * timeout_), 1ms);
  const Duration timeout = DrawTimeout(draw);
  DrawExporter(draw, schedule, timeout, traces);
  if (scenario_.swarm().explore() && !traces.tiers().empty()) DrawOpenTierSettings(Of("open tiers"), scenario_);
  if (traces.exporter().regional() && traces.tiers().empty() && !scenario_.swarm().tiers())
    SpareRegions(given_, needs_, scenario_);
  if (!scenario_.swarm().tiers() || !traces.tiers().empty()) return;
  const TierConditions conditions = DrawTiers(Of("tiers"), timeout, protocol_.has_log, scenario_);
  if (draws_rare_settings_) DrawRareTierSettings(chooser_, conditions, scenario_);
  traces.mutable_exporter()->MergeFrom(given_.traces().exporter());
  // Some region has no node of the first tier.
  if (std::cmp_less(std::max(traces.tiers(0).nodes(), 1U), scenario_.cluster().regions_size()))
    traces.mutable_exporter()->clear_regional();
}

void Swarm::DrawExporter(Stream& draw, Duration schedule, Duration timeout, faultline::scenarios::Traces& traces) {
  Duration backoff = std::max<Duration>(draw.Length(timeout_ / 20, timeout_ / 2), 1ms);
  const faultline::scenarios::Exporter& given = given_.traces().exporter();
  if (!given.like().empty()) return;  // it selects all values
  if (!given.max_backoff().empty())
    backoff = std::min(backoff, core::ParseDuration(given.max_backoff()).value_or(backoff));
  if (!given.initial_backoff().empty()) backoff = core::ParseDuration(given.initial_backoff()).value_or(backoff);
  faultline::scenarios::Exporter& exporter = *traces.mutable_exporter();
  exporter.set_schedule_delay(core::FormatDuration(schedule));
  exporter.set_timeout(core::FormatDuration(timeout));
  exporter.set_initial_backoff(core::FormatDuration(backoff));
  exporter.set_max_backoff(core::FormatDuration(4 * backoff));
  // A limit on losses is a claim about the given exporter, which a tiny queue would refute.
  const bool may_drop = given_.expect().max_dropped().empty();
  if (draw.Chance(25) && may_drop) exporter.set_max_queue(static_cast<std::uint32_t>(draw.Magnitude(16, 256)));
  exporter.MergeFrom(given);
}

// A fault beyond the backend's promise would leave the run's answers unjudged; see also swarm_promise.h.
void Swarm::DrawReaders() {
  Stream draw = Of("readers");
  faultline::scenarios::Readers& readers = *scenario_.mutable_traces()->mutable_readers();
  readers.set_traces(static_cast<std::uint32_t>(draw.Magnitude(20, 200)));
  readers.set_first_pause(core::FormatDuration(std::max<Duration>(draw.Length(timeout_ / 50, timeout_ / 2), 1ms)));
  readers.set_timeout(core::FormatDuration(std::min<Duration>(4 * DrawTimeout(draw), 24h)));
  readers.set_unread(draw.OneOf(std::array{"25%", "25%", "25%", "50%", "75%", "100%"}));
  readers.MergeFrom(given_.traces().readers());
  if (!needs_.answers || protocol_.is_compared) return;
  if (!needs_.answers->survives_wrong_clocks) SpareClocks(scenario_);
  if (!readers.lost_nodes().empty() || needs_.answers->lost_nodes > 0) return;
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    if (kind->traits.loses_synced_data()) scenario_.mutable_swarm()->add_without(std::string(kind->name));
  }
}

// In timeouts. An idle cluster shows few bugs, so the settle time is short. But if the protocol admits few concurrent
// requests, a node that missed the whole storm may catch up by only one request per round trip.
std::uint64_t Swarm::DrawSettle(Stream& draw) const {
  constexpr std::uint64_t kMostTimeouts = 100;
  constexpr std::uint64_t kDeepestPipeline = 32;
  const faultline::scenarios::Workload& workload = scenario_.workload();
  const core::Between think = core::ParseBetween(workload.think()).value_or(core::Between{timeout_, timeout_});
  const Duration each = (think.min + think.max) / 2 + round_trip();
  const auto requests = static_cast<std::uint64_t>(storm_ / each) * std::max(workload.clients(), 1U);
  const std::uint64_t round_trips = requests / std::max<std::uint64_t>(needs_.room / kDeepestPipeline, 1);
  const auto per_timeout = static_cast<std::uint64_t>(timeout_ / round_trip()) + 5;  // a client waits for 5 or more
  return std::clamp(round_trips / per_timeout, kFewestTimeouts, kMostTimeouts) + draw(3);
}

void Swarm::DrawRun() {
  faultline::scenarios::Run& run = *scenario_.mutable_run();
  Stream draw = Of("run");
  const std::uint64_t timeouts = DrawSettle(draw);
  const std::uint64_t order = draw(4);
  const std::uint64_t depth = 2 + draw(4);
  // Each hop may wait for a whole quantum, and the shortest drawn timeout must still allow for five hops.
  Duration quantum = std::min(draw.Length(10us, 5ms), Rounded((delay_ + sync_) / 2 + timeout_ / 100));
  if (given_.swarm().explore() && !given_.workload().timeout().empty())  // a typed one allows only for the latency
    quantum = std::min(quantum, Rounded(delay_ / 2));
  const bool coarse = draw.Chance(50);
  const bool quorum = draw.Chance(80);
  const bool calms_down = draw.Chance(15);
  const Duration quiet_every = draw.Length(2 * timeout_, 15 * timeout_);
  const Duration quiet_lasts = draw.Length(timeout_, 5 * timeout_);
  if (run.has_quiet() || calms_down) {
    run.mutable_quiet()->set_every(RangeText(quiet_every / 2, 2 * quiet_every));
    run.mutable_quiet()->set_lasts(RangeText(quiet_lasts / 4, quiet_lasts));
    run.mutable_quiet()->MergeFrom(given_.run().quiet());
  }
  // The timeouts and the load of an explored scenario were not drawn to suit that time, so it keeps its default. A
  // typed time was chosen for the typed faults alone.
  if (run.settle().empty() && !given_.swarm().explore()) run.set_settle(std::to_string(timeouts) + " timeouts");
  const bool is_fixed =
      !run.settle().empty() && run.settle() != kSettleUntilDone && !run.settle().starts_with(kSettleAtLeast);
  if (given_.swarm().explore() && is_fixed) run.set_settle(std::string(kSettleAtLeast) + run.settle());
  // A quorum may leave out a whole region, whose applications then know no node.
  if (run.core().empty()) run.set_core(quorum && !given_.traces().exporter().regional() ? "quorum" : "all");
  if (run.order().empty() && order == 2) run.set_order("random");
  if (run.order().empty() && order == 3) run.set_order("pct " + std::to_string(depth));
  if (run.quantum().empty() && !run.order().empty() && coarse) run.set_quantum(core::FormatDuration(quantum));
}

StormConditions Swarm::Conditions() const {
  StormConditions conditions{storm_, timeout_, scenario_.has_traces() ? protocol_.of_collectors : protocol_.of_clients};
  if (needs_.drift) conditions.spare_drift = *needs_.drift - std::min(*needs_.drift, ClocksAreOff());
  std::vector<core::Parameter> config;
  for (const auto& one : scenario_.cluster().config()) config.push_back({one.key(), one.value()});
  conditions.can_remove = protocol_.can_remove && protocol_.can_remove(scenario_.cluster().nodes(), config);
  conditions.features = features_;
  // A new disk loses the spans that only the old one had.
  conditions.members_rejoin = protocol_.members_rejoin && given_.expect().max_dropped().empty();
  return conditions;
}

}  // namespace

Scenario DrawSwarm(const Scenario& base, std::uint64_t seed, const SwarmProtocol& protocol) {
  if (!base.cluster().programs().empty()) return DrawSwarmOfPrograms(base, seed);
  return Swarm(base, seed, protocol).Draw();
}

Scenario DrawSwarm(const Scenario& base, std::uint64_t seed, const DrawConfig& configure, const NeedsOfConfig& needs,
                   bool has_log) {
  return DrawSwarm(base, seed, SwarmProtocol{.configure = configure, .needs = needs, .has_log = has_log});
}

core::Fingerprint ConfigurationOf(const Scenario& scenario) { return core::FingerprintOf(PrintText(scenario)); }

}  // namespace scenarios
