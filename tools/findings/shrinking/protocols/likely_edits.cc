#include "tools/findings/shrinking/protocols/likely_edits.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>
#include <utility>

#include "invariants/traits.h"
#include "scenarios/format/load.h"
#include "tools/findings/shrinking/protocols/edits.h"

namespace tools::trials {
namespace likely {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using faultline::scenarios::Request;
using faultline::scenarios::Window;
using scenarios::Dice;
using scenarios::SeedFile;
using scenarios::edits::Read;
using scenarios::edits::StormOf;

Duration DrawLength(const SeedFile& file, Dice& dice) {
  return std::chrono::ceil<std::chrono::milliseconds>(dice.OneIn(2) ? dice.PartOf(2 * StormOf(file)) : dice.PartOf(1s));
}

// --- times ---

// Everything from one of the file's times on happens later.
void Delay(SeedFile& file, Dice& dice) {
  const std::vector<std::string*> times = scenarios::TimesOf(file);
  const Duration from = dice.OneIn(3) ? 1ns : Read(*dice.ElementOf(times)), by = DrawLength(file, dice);
  scenarios::ChangeTimes(file, [=](Duration time) { return time < from ? time : time + by; });
}

void SlowDown(SeedFile& file, Dice& dice) {
  const int halves = dice.OneOf({3, 4, 6});
  scenarios::ChangeTimes(file, [=](Duration time) { return time * halves / 2; });
}

void Prolong(SeedFile& file, Dice& dice) {
  const Duration storm = StormOf(file) * dice.OneOf({2, 4});
  file.mutable_scenario()->mutable_run()->set_duration(core::FormatDuration(storm + DrawLength(file, dice)));
}

// --- faults ---

bool HitsOneMember(const SeedFile& file, const Window& window) {
  return window.nodes_size() == 1 && window.nodes(0) < file.scenario().cluster().nodes() &&
         file.scenario().cluster().nodes() > 1;
}

void TargetRole(SeedFile& file, Dice& dice) {
  if (file.windows().empty()) return;
  Window& window = dice.ElementOf(*file.mutable_windows());
  if (!HitsOneMember(file, window)) return;
  window.clear_targets();
  window.add_targets(dice.OneOf({"leader", "leader", "follower", "current_leader", "shortest_log", "all"}));
}

void Widen(SeedFile& file, Dice& dice) {
  if (file.windows().empty()) return;
  Window& window = dice.ElementOf(*file.mutable_windows());
  if (dice.OneIn(2))
    window.set_begin(core::FormatDuration(std::max(Read(window.begin()) - DrawLength(file, dice), 0ns)));
  if (dice.OneIn(2))
    window.set_end(core::FormatDuration(std::min(Read(window.end()) + DrawLength(file, dice), StormOf(file))));
}

void LoseAllUnsynced(SeedFile& file, Dice& /*dice*/) {
  for (Window& window : *file.mutable_windows()) {
    if (window.kind() != "crash") continue;
    const auto given = std::ranges::find(window.params(), "keeps", &faultline::scenarios::Parameter::key);
    if (given != window.params().end() && given->value() != "random") continue;
    if (given != window.params().end()) window.mutable_params()->erase(given);
    auto& keeps = *window.add_params();
    keeps.set_key("keeps");
    keeps.set_value("synced");
  }
}

void RepeatFault(SeedFile& file, Dice& dice) {
  if (file.windows().empty() || file.windows_size() >= kFewFaults) return;
  Window again = dice.ElementOf(file.windows());
  const Duration length = Read(again.end()) - Read(again.begin()), by = length + DrawLength(file, dice);
  if (absl::StatusOr<sim::Trigger> trigger = sim::ParseTrigger(again.when()); trigger.ok()) {
    trigger->since = Read(again.begin()) + by;
    again.set_when(sim::FormatTrigger(*trigger));
  }
  again.set_begin(core::FormatDuration(Read(again.begin()) + by));
  again.set_end(core::FormatDuration(Read(again.end()) + by));
  again.set_ordinal(again.ordinal() + 1);
  *file.add_windows() = std::move(again);
  file.mutable_scenario()->mutable_run()->set_duration(core::FormatDuration(StormOf(file) + by));
}

// --- load ---

// Clients that keep asking are under way whenever the decisive moment comes.
void KeepAsking(SeedFile& file, Dice& dice) {
  if (file.scenario().has_traces()) return;
  file.clear_requests();
  auto& workload = *file.mutable_scenario()->mutable_workload();
  if (dice.OneIn(2)) workload.set_clients(dice.OneOf({2, 3, 4}));
  if (dice.OneIn(2)) workload.set_think(dice.OneOf({"1ms..5ms", "20ms..100ms"}));
  if (dice.OneIn(4)) workload.set_roaming(true);
}

void RepeatRequest(SeedFile& file, Dice& dice) {
  constexpr std::uint64_t kContents = 1000;
  if (file.requests().request().empty()) return;
  Request again = dice.ElementOf(file.requests().request());
  again.set_draws(std::to_string(dice.Below(kContents)));
  if (dice.OneIn(2)) {
    again.set_client(file.scenario().workload().clients());
    file.mutable_scenario()->mutable_workload()->set_clients(again.client() + 1);
  }
  if (dice.OneIn(2)) again.set_node(scenarios::edits::DrawNode(file, dice));
  if (dice.OneIn(2)) again.set_at(core::FormatDuration(dice.Before(StormOf(file))));
  *file.mutable_requests()->add_request() = std::move(again);
  scenarios::edits::SortRequests(file);
}

void FocusRequests(SeedFile& file, Dice& dice) {
  if (!file.scenario().has_workload()) return;
  auto& workload = *file.mutable_scenario()->mutable_workload();
  if (dice.OneIn(2)) return workload.set_keys(1);
  workload.set_reads(dice.OneOf({"0%", "25%", "75%"}));
}

// --- settings ---

// A slower sync and a quicker link both widen the time in which a promise is not yet durable.
void ChangeLatency(SeedFile& file, Dice& dice) {
  auto& cluster = *file.mutable_scenario()->mutable_cluster();
  if (dice.OneIn(3)) return cluster.mutable_network()->set_latency("1ms..2ms");
  cluster.mutable_disk()->set_sync_latency(dice.OneOf({"10ms", "20ms", "1ms..30ms"}));
}

void RestoreSettings(const SeedFile& original, SeedFile& file, Dice& dice) {
  const auto& before = original.scenario();
  auto& scenario = *file.mutable_scenario();
  if (scenario.traces().has_generated() && before.traces().has_generated() && dice.OneIn(2)) {
    *scenario.mutable_traces()->mutable_generated() = before.traces().generated();
  } else if (scenario.has_workload() && before.has_workload() && !file.has_requests() && dice.OneIn(2)) {
    *scenario.mutable_workload() = before.workload();
  } else if (!before.cluster().config().empty()) {
    const auto& given = dice.ElementOf(before.cluster().config());
    if (std::ranges::count(scenario.cluster().config(), given.key(), &faultline::scenarios::Parameter::key) == 0)
      *scenario.mutable_cluster()->add_config() = given;
  }
}

// An edit that is listed twice is drawn twice as often.
constexpr std::array kEdits{Delay,         Delay,           Delay,         Delay,        SlowDown,
                            Prolong,       Prolong,         TargetRole,    TargetRole,   TargetRole,
                            Widen,         LoseAllUnsynced, RepeatFault,   KeepAsking,   KeepAsking,
                            RepeatRequest, RepeatRequest,   FocusRequests, FocusRequests};

// --- limits ---

// Slow disks can keep a correct protocol from making progress in time.
bool DependsOnPace(const std::string& monitor) {
  namespace traits = invariants;
  return std::ranges::any_of(std::array{traits::kOfHealedCore, traits::kOfService, traits::kOfPace, traits::kOfLosses},
                             [&](traits::Traits one) { return traits::HasTraits(monitor, one); });
}

Duration LongestOfKind(const SeedFile& file, const std::string& kind) {
  Duration longest{};
  for (const Window& window : file.windows()) {
    if (window.kind() == kind) longest = std::max(longest, Read(window.end()) - Read(window.begin()));
  }
  return longest;
}

// A pipeline is sized for its outages, so a longer one could fail without the bug.
bool IsHarsher(const SeedFile& file, const SeedFile& original) {
  if (StormOf(file) > StormOf(original) || file.windows_size() > original.windows_size()) return true;
  return std::ranges::any_of(file.windows(), [&](const Window& window) {
    return LongestOfKind(file, window.kind()) > LongestOfKind(original, window.kind());
  });
}

}  // namespace
}  // namespace likely

void LikelyEdits::Tie(scenarios::SeedFile& file, scenarios::Dice& dice) const {
  if (file.windows().empty() || cues.empty()) return;
  likely::Window& window = dice.ElementOf(*file.mutable_windows());
  std::vector<Cue> own;
  std::ranges::copy_if(cues, std::back_inserter(own),
                       [&](const Cue& cue) { return cue.fault == window.fault() && cue.ordinal == window.ordinal(); });
  const Cue& cue = dice.ElementOf(own.empty() ? cues : std::as_const(own));
  sim::Trigger trigger = cue.trigger;
  if (dice.OneIn(2)) {
    trigger.occurrence = 1;
    const core::Duration at = std::max(likely::Read(window.begin()) - trigger.after, core::Duration{});
    if (dice.OneIn(2)) trigger.since = std::chrono::floor<std::chrono::milliseconds>(at - dice.PartOf(at));
  }
  trigger.after = dice.OneIn(2) ? core::Duration{} : std::chrono::ceil<std::chrono::milliseconds>(trigger.after);
  window.set_when(sim::FormatTrigger(trigger));
  if (cue.is_at_victim && likely::HitsOneMember(file, window) && !dice.OneIn(4)) {
    window.clear_targets();
    window.add_targets("trigger");
  }
}

void LikelyEdits::PassOtherViolations(scenarios::SeedFile& file) const {
  if (file.scenario().run().until().empty()) file.mutable_scenario()->mutable_run()->set_until(monitor);
}

void LikelyEdits::Edit(scenarios::SeedFile& file, scenarios::Dice& dice) const {
  scenarios::SeedFile edited = file;
  if (dice.OneIn(4)) {
    Tie(edited, dice);
    if (dice.OneIn(2)) likely::Prolong(edited, dice);  // the cue may come later under another seed
  } else if (dice.OneIn(12)) {
    PassOtherViolations(edited);
  } else if (dice.OneIn(12)) {
    likely::RestoreSettings(original, edited, dice);
  } else if (dice.OneIn(12) && !likely::DependsOnPace(monitor)) {
    likely::ChangeLatency(edited, dice);
  } else {
    dice.ElementOf(likely::kEdits)(edited, dice);
  }
  const bool is_sized =
      !file.scenario().traces().tiers().empty() || invariants::HasTraits(monitor, invariants::kOfLosses);
  if (is_sized && likely::IsHarsher(edited, original)) return;
  if (likely::DependsOnPace(monitor) && likely::StormOf(edited) > likely::StormOf(original)) return;
  // A longer storm may need more time to settle.
  const bool was_reduced = edited.scenario().run().settle() != original.scenario().run().settle() &&
                           edited.scenario().run().settle() != scenarios::kSettleUntilDone;
  file = was_reduced ? scenarios::SettlingLess(edited).value_or(edited) : edited;
}

scenarios::SeedFile WithOtherTiming(scenarios::SeedFile file) {
  constexpr std::chrono::milliseconds kSlower{4};
  std::string& base = *file.mutable_scenario()->mutable_cluster()->mutable_network()->mutable_base_latency();
  const core::Between given = core::ParseBetween(base).value_or(core::Between{});
  base = core::FormatDuration(given.min + kSlower) + ".." + core::FormatDuration(given.max + kSlower);
  return file;
}

}  // namespace tools::trials
