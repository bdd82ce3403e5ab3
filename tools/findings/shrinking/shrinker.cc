#include "tools/findings/shrinking/shrinker.h"

#include <algorithm>

#include "invariants/traits.h"
#include "scenarios/format/seed_file.h"
#include "scenarios/swarm/swarm.h"
#include "sim/programs/report.h"
#include "tools/binding/availability.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/findings/shrinking/protocols/fewer_faults.h"
#include "tools/findings/shrinking/protocols/plainest.h"
#include "tools/findings/shrinking/protocols/search.h"
#include "tools/findings/shrinking/protocols/trials.h"
#include "tools/findings/stored_signature.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace {

using scenarios::Part;
using scenarios::SeedFile;
using trials::PrepareFile;
using trials::RunFile;
using trials::WithSeed;

// Once the bug is fixed, so little happens in the shrunk run that other invariants have nothing to check.
void ExpectOnly(const std::string& monitor, SeedFile& file) {
  faultline::scenarios::Expect& expect = *file.mutable_scenario()->mutable_expect();
  expect.clear_violates();
  expect.clear_holds();
  expect.add_holds(monitor);
}

// A trial may end before the violation that would replace a backstop's, so the file must ask for the backstop. Empty:
// it needs no change.
std::optional<SeedFile> EndingAtBackstop(SeedFile file, const std::string& monitor) {
  if (!invariants::HasTraits(monitor, invariants::kBackstop) || file.scenario().run().until() == monitor) return {};
  file.mutable_scenario()->mutable_run()->set_until(monitor);
  return file;
}

// The times of requests after the storm depend on all of the clients' draws during it, which a seed file does not
// record. If the violation depends on those times, clients keep generating their own requests.
absl::StatusOr<ShrinkOutcome> Begin(const SeedFile& file) {
  std::uint64_t seed = 0;
  const absl::StatusOr<Experiment> experiment = PrepareFile(file, seed);
  if (!experiment.ok()) return experiment.status();
  const absl::StatusOr<sim::Report> report = Run(*experiment, {.seed = seed, .trail = true});
  if (!report.ok()) return report.status();
  if (!report->violation && !file.expected().monitor().empty()) {
    if (const auto other = NearbyFailingSeed(*experiment, seed, RecordedFailureOf(file.expected()), nullptr))
      return Begin(WithSeed(file, *other));
  }
  if (!report->violation) {
    return absl::FailedPreconditionError(file.name() + ": violates nothing now, so that there is nothing to shrink");
  }
  if (const auto ending = EndingAtBackstop(file, report->violation->monitor)) return Begin(*ending);
  ShrinkOutcome outcome;
  outcome.monitor = report->violation->monitor;
  outcome.failure = FailureOf(*report);
  outcome.runs = 1;
  outcome.events = report->events;
  for (const RequestsAs requests : {RequestsAs::kParts, RequestsAs::kLoad}) {
    if (requests == RequestsAs::kParts && LimitsOutages(outcome.monitor)) continue;  // see fewer_faults.h
    outcome.last = {PartsOf(*experiment, *report, file.version(), requests), report->violation->event,
                    report->violation->time};
    ExpectOnly(outcome.monitor, outcome.last.file);
    // The other invariants decide how long the run settles, and so how many requests it counts.
    if (LimitsOutages(outcome.monitor))
      *outcome.last.file.mutable_scenario()->mutable_expect()->mutable_holds() = file.scenario().expect().holds();
    outcome.first = outcome.last;
    if (Violates(RunFile(outcome.last.file, UINT64_MAX), outcome.monitor)) return outcome;
  }
  // Faults that never began still widen the time bounds. Without them, another invariant may be violated first.
  *outcome.last.file.mutable_scenario()->mutable_faults() = file.scenario().faults();
  outcome.first = outcome.last;
  if (Violates(RunFile(outcome.last.file, UINT64_MAX), outcome.monitor)) return outcome;
  // The run may have lasted until the violation only because other invariants were still undecided.
  outcome.last.file.mutable_scenario()->mutable_expect()->clear_holds();
  outcome.first = outcome.last;
  if (Violates(RunFile(outcome.last.file, UINT64_MAX), outcome.monitor)) return outcome;
  return absl::InternalError("internal error: " + file.name() +
                             " holds when it is replayed from its recorded schedule\n  this is a bug in faultline: " +
                             "please report this text with the seed file");
}

constexpr std::uint32_t kWeighedSeeds = 20;
constexpr std::uint32_t kRareSeeds = 200;  // used if fewer than kRarelyViolated of those seeds violate
constexpr std::uint32_t kRarelyViolated = 5;
constexpr std::uint64_t kMostEventsOfRare = 20'000;  // longer runs get only kWeighedSeeds
constexpr std::size_t kMostAblated = 12;             // parts

// Whether a plain run fails the same check. The cause's own load may have shrunk too far to show that.
bool HappensWithoutFaults(const Shrunk& cause, ShrinkOutcome& wanted, trials::Runner& trials) {
  constexpr std::size_t kSeeds = 3;
  if (LimitsOutages(wanted.monitor)) return false;  // its load has not shrunk
  const absl::StatusOr<sim::Report> report = RunFile(cause.file, UINT64_MAX);
  if (!Violates(report, wanted.monitor)) return false;
  wanted.failure = FailureOf(*report);
  std::vector<SeedFile> versions = scenarios::PlainestVersions(cause.file);
  std::erase_if(versions, [](const SeedFile& version) { return !version.windows().empty(); });
  versions.push_back(scenarios::WithOrdinaryLoad(cause.file));
  const auto make = [&](std::size_t place) {
    return WithSeed(versions[place / kSeeds], trials::SeedOf(cause.file) + place % kSeeds);
  };
  return trials.First(versions.size() * kSeeds, make, 4 * cause.events + 10'000, [](const Shrunk&) { return true; })
      .has_value();
}

}  // namespace

const Protocol& EntryFor(const SeedFile& file) {
  static const Protocol unknown;
  const Protocol* found = FindProtocol(scenarios::ProtocolOf(file.scenario()));
  return found != nullptr ? *found : unknown;
}

std::vector<core::Parameter> LeastConfiguration(const Protocol& protocol) {
  return protocol.draw_config(core::Duration{}, [](std::uint64_t) { return 0; });
}

SeedFile PartsOf(const Experiment& experiment, const sim::Report& report, std::string_view version,
                 RequestsAs requests) {
  scenarios::LoadedScenario scenario = experiment.scenario;
  if (scenario.plan.workload.clients > 0 && requests == RequestsAs::kParts) {
    for (sim::SentRequest& request : scenario.plan.workload.sent.emplace(report.sent))
      request.at -= sim::programs::ReportOf(report).storm_began;
  }
  SeedFile parts = scenarios::SeedFileOf(scenario, report, AllInput(experiment), version);
  parts.clear_expected();
  parts.mutable_scenario()->clear_faults();
  // Set explicitly even if the scenario omits it, since the shrinker can only reduce a number that is there.
  parts.mutable_scenario()->mutable_cluster()->set_nodes(scenario.plan.nodes);
  if (parts.scenario().run().duration().empty())
    parts.mutable_scenario()->mutable_run()->set_duration(core::FormatDuration(scenario.plan.storm));
  if (!parts.scenario().has_traces())
    parts.mutable_scenario()->mutable_workload()->set_clients(scenario.plan.workload.clients);
  return parts;
}

absl::StatusOr<ShrinkOutcome> Shrink(const SeedFile& file, const ShrinkOptions& options,
                                     const std::function<void(const ShrinkOutcome&)>& progress) {
  const Protocol& protocol = EntryFor(file);
  if (protocol.ways.shrink != nullptr) {
    absl::StatusOr<ShrinkOutcome> outcome = protocol.ways.shrink(file, options, progress);
    if (!outcome.ok()) return outcome;
    for (SeedFile* result : {&outcome->last.file, &*outcome->recorded}) ExpectOnly(outcome->monitor, *result);
    return outcome;
  }
  absl::StatusOr<ShrinkOutcome> outcome = Begin(file);
  if (!outcome.ok()) return outcome;
  if (LimitsOutages(outcome->monitor)) {
    trials::SearchForFewerFaults(options, *outcome, progress);
  } else {
    trials::SearchForSmaller(options, LeastConfiguration(protocol), *outcome, progress);
  }
  return outcome;
}

absl::StatusOr<SeedFile> Recorded(const SeedFile& file, std::string_view version) {
  std::uint64_t seed = 0;
  const absl::StatusOr<Experiment> experiment = PrepareFile(file, seed);
  if (!experiment.ok()) return experiment.status();
  const absl::StatusOr<sim::Report> report = Run(*experiment, {.seed = seed, .trail = true});
  if (!report.ok()) return report.status();
  SeedFile recorded = scenarios::SeedFileOf(experiment->scenario, *report, OwnInput(*experiment), version);
  recorded.set_shrunk(file.shrunk());
  return recorded;
}

absl::StatusOr<SeedFile> RecordedResult(const ShrinkOutcome& outcome, std::string_view version) {
  if (!outcome.recorded) return Recorded(outcome.last.file, version);
  SeedFile recorded = *outcome.recorded;
  recorded.set_version(std::string(version));
  recorded.set_shrunk(outcome.last.file.shrunk());
  return recorded;
}

Counterfactuals Ablate(const Shrunk& cause, const std::string& monitor, const ShrinkOptions& options) {
  const SeedFile& file = cause.file;
  if (const auto ablate = EntryFor(file).ways.ablate) return ablate(file, monitor, options);
  ShrinkOutcome spent;
  spent.monitor = monitor;
  ShrinkOptions free = options;
  free.max_events = UINT64_MAX;
  trials::Runner trials(free, spent);
  std::uint32_t seeds = kWeighedSeeds;
  const auto count = [&](const SeedFile& version) {
    const trials::Sample sample =
        trials.SampleSeeds(version, trials::SeedOf(file), trials::AllOf(seeds), 4 * cause.events + 10'000);
    return static_cast<std::uint32_t>(sample.violated.size());
  };
  std::uint32_t with_all = count(file);
  if (with_all < kRarelyViolated && cause.events < kMostEventsOfRare) {
    seeds = kRareSeeds;
    with_all = count(file);
  }
  Counterfactuals ablation{seeds, with_all, {}, 0};
  trials.AblateParts(file, kMostAblated, count, ablation);
  const auto seems_needed = [](const Counterfactual& one) { return one.part == Part::kWindow && one.without == 0; };
  if (std::ranges::any_of(ablation.parts, seems_needed) && HappensWithoutFaults(cause, spent, trials)) {
    for (Counterfactual& one : ablation.parts) one.is_avoidable = one.part == Part::kWindow;
  }
  return ablation;
}

}  // namespace tools
