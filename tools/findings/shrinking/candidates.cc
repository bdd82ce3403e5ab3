#include "tools/findings/shrinking/candidates.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/params.h"
#include "scenarios/swarm/swarm.h"
#include "tools/findings/shrinking/reduce.h"
#include "tools/findings/shrinking/reduce_tiers.h"

namespace scenarios {
namespace {

using core::Duration;
using faultline::scenarios::Window;

constexpr std::uint64_t kMostOfAKind = 3;
constexpr Duration kShortest = std::chrono::milliseconds(100);
constexpr std::uint64_t kLengths = 6;  // number of storm lengths, each twice the previous one
constexpr std::uint64_t kSeeds = 1'000'000;
constexpr std::uint64_t kMostChanges = 4;  // per variation

// Resets the links together with the protocol's timeouts, since either rarely works without the other.
void ResetTiming(SeedFile& file) {
  auto& cluster = *file.mutable_scenario()->mutable_cluster();
  cluster.clear_network();
  cluster.clear_clients();
  cluster.clear_exports();
  if (!cluster.disk().no_sync() && cluster.disk().write_back().empty()) cluster.clear_disk();
  for (int i = cluster.config_size(); i-- > 0;) {
    if (core::ParseBetween(cluster.config(i).value()).ok()) cluster.mutable_config()->DeleteSubrange(i, 1);
  }
}

constexpr int kSpeeds[] = {1, 2, 3, 5, 8, 12, 20, 32, 50, 80};

SeedFile AtDefaultTiming(SeedFile file, int speed) {
  ResetTiming(file);
  ChangeTimes(file, [speed](Duration time) { return time / speed; });
  auto& scenario = *file.mutable_scenario();
  scenario.mutable_run()->clear_warm_up();
  if (scenario.has_workload()) scenario.mutable_workload()->clear_think();
  if (scenario.traces().has_generated())
    DivideTime(*scenario.mutable_traces()->mutable_generated()->mutable_every(), speed);
  if (std::vector<SeedFile> hasty = AskingLess(file); !hasty.empty()) file = std::move(hasty.back());
  return SettlingLess(file).value_or(file);
}

class Sketcher {
 public:
  Sketcher(const SeedFile& file, std::uint64_t number) : file_(file), dice_(number) {}

  SeedFile Draw(std::uint32_t most_nodes) {
    nodes_ = 1 + static_cast<std::uint32_t>(Below(most_nodes));
    storm_ = kShortest * (1 << Below(kLengths));
    SeedFile candidate = Begin();
    candidate.set_seed(std::to_string(1 + Below(kSeeds)));
    DrawWindows(*candidate.mutable_windows());
    if (!file_.has_requests() && Below(2) == 0) {
      AskAtDrawnTimes(candidate);
    } else if (file_.has_requests()) {
      auto& requests = *candidate.mutable_requests()->mutable_request();
      DrawSome(file_.requests().request(), requests);
      for (auto& request : requests) request.set_node(request.node() % nodes_);
    }
    if (candidate.scenario().has_traces()) DrawSome(file_.input(), *candidate.mutable_input());
    if (Below(2) == 0) TakeOne(AskingLess(candidate), candidate, dice_);
    if (Below(2) == 0) TakeOne(WithFewerClients(candidate), candidate, dice_);
    for (std::uint64_t count = Below(1 + kMostOfAKind); count > 0; --count) {
      TakeOne(WithSimplerTiers(candidate), candidate, dice_);
      TakeOne(WithFewerSpans(candidate), candidate, dice_);
    }
    return SettlingLess(candidate).value_or(std::move(candidate));
  }

 private:
  std::uint64_t Below(std::uint64_t bound) { return dice_.Below(bound); }
  Duration Moment() { return dice_.Before(storm_); }

  SeedFile Begin() {
    SeedFile candidate;
    candidate.set_format(file_.format());
    candidate.set_version(file_.version());
    candidate.set_name(file_.name());
    candidate.set_model(file_.model());
    *candidate.mutable_scenario() = file_.scenario();
    DrawSettings(candidate);
    auto& cluster = *candidate.mutable_scenario()->mutable_cluster();
    cluster.set_nodes(nodes_);
    cluster.clear_regions();
    cluster.clear_region_links();
    if (file_.scenario().traces().exporter().regional())
      candidate.mutable_scenario()->mutable_traces()->mutable_exporter()->clear_regional();
    auto& run = *candidate.mutable_scenario()->mutable_run();
    run.set_duration(core::FormatDuration(storm_));
    run.clear_warm_up();
    run.clear_quiet();
    return candidate;
  }

  // Keeps all settings, none, a random subset, or all but the timing.
  void DrawSettings(SeedFile& candidate) {
    const std::uint64_t which = Below(4);
    if (which == 0) candidate = WithoutSettingsIf(std::move(candidate), [] { return true; });
    if (which == 1) candidate = WithoutSettingsIf(std::move(candidate), [&] { return Below(2) == 0; });
    if (which == 2) ResetTiming(candidate);
  }

  void DrawWindows(google::protobuf::RepeatedPtrField<Window>& windows) {
    if (file_.windows().empty()) return;
    for (std::uint64_t count = Below(1 + kMostOfAKind); count > 0; --count) {
      Window& window = *windows.Add();
      window = file_.windows(static_cast<int>(Below(static_cast<std::uint64_t>(file_.windows_size()))));
      const std::pair<Duration, Duration> times = std::minmax({Moment(), Moment()});
      window.set_begin(core::FormatDuration(times.first));
      window.set_end(core::FormatDuration(times.second));
      window.clear_when();
      if (std::ranges::count(window.targets(), "trigger") > 0) window.clear_targets();
      if (window.nodes().empty()) continue;  // the fault affects links
      const std::uint32_t victim = window.nodes(static_cast<int>(Below(window.nodes_size())));
      const std::uint32_t cluster = file_.scenario().cluster().nodes();
      const bool in_tier = victim >= cluster && !file_.scenario().traces().tiers().empty();
      window.clear_nodes();
      window.add_nodes(in_tier ? victim - cluster + nodes_ : static_cast<std::uint32_t>(Below(nodes_)));
    }
  }

  // Replaces the generated load with clients that send one request each.
  void AskAtDrawnTimes(SeedFile& candidate) {
    constexpr std::uint64_t kContents = 100;
    std::vector<Duration> times;
    for (std::uint64_t count = Below(1 + kMostOfAKind); count > 0; --count) times.push_back(Moment());
    std::sort(times.begin(), times.end());
    candidate.mutable_scenario()->clear_traces();
    candidate.mutable_scenario()->mutable_workload()->set_clients(
        std::max(1u, static_cast<std::uint32_t>(times.size())));
    auto& requests = *candidate.mutable_requests();
    requests.set_idle_in_gaps(true);
    for (std::uint32_t client = 0; client < times.size(); ++client) {
      auto& request = *requests.add_request();
      request.set_client(client);
      request.set_sequence("1");
      request.set_at(core::FormatDuration(times[client]));
      request.set_draws(std::to_string(Below(kContents)));
      request.set_node(static_cast<std::uint32_t>(Below(nodes_)));
    }
  }

  // Copies up to three random elements, in their original order but at new times.
  template <class List>
  void DrawSome(const List& from, List& to) {
    if (from.empty()) return;
    std::vector<int> places;
    std::vector<Duration> times;
    for (std::uint64_t count = Below(1 + kMostOfAKind); count > 0; --count) {
      places.push_back(static_cast<int>(Below(static_cast<std::uint64_t>(from.size()))));
      times.push_back(Moment());
    }
    std::sort(places.begin(), places.end());
    places.erase(std::unique(places.begin(), places.end()), places.end());
    std::sort(times.begin(), times.end());
    for (std::size_t i = 0; i < places.size(); ++i) {
      *to.Add() = from.Get(places[i]);
      to.rbegin()->set_at(core::FormatDuration(times[i]));
    }
  }

  const SeedFile& file_;
  Dice dice_;
  std::uint32_t nodes_ = 1;
  Duration storm_{};
};

void MoveOneTime(SeedFile& file, Dice& dice) {
  const std::vector<std::string*> times = TimesOf(file);
  const absl::StatusOr<Duration> storm = core::ParseDuration(*times.back());
  if (!storm.ok() || *storm <= Duration{}) return;
  const Duration moment = dice.Before(*storm);
  *times[dice.Below(times.size())] = core::FormatDuration(moment);
}

}  // namespace

std::vector<SeedFile> WithDefaultTiming(const SeedFile& file) {
  std::vector<SeedFile> versions;
  for (const int speed : kSpeeds) versions.push_back(AtDefaultTiming(file, speed));
  return versions;
}

SeedFile WithoutSomeParts(const SeedFile& file, Dice& dice) {
  const Part part = kParts[dice.Below(std::size(kParts))];
  const std::size_t count = CountParts(file, part);
  if (count == 0) return file;
  std::size_t size = 1;
  while (size < count && dice.Below(2) == 0) size *= 2;
  const std::size_t begin = dice.Below(count);
  return WithoutParts(file, part, begin, begin + size);
}

SeedFile MutatedCandidate(const SeedFile& file, std::uint64_t number) {
  Dice dice(number);
  SeedFile varied = file;
  for (std::uint64_t changes = dice.Below(1 + kMostChanges); changes > 0; --changes) {
    switch (dice.Below(10)) {
      case 0:
        varied = OneSooner(std::move(varied), [&](std::size_t count) { return dice.Below(count); });
        break;
      case 1:
        TakeOne(WithFewerNodes(varied), varied, dice);
        break;
      case 2:
        MoveOneTime(varied, dice);
        break;
      case 3:
        TakeOne(AskingLess(varied), varied, dice);
        break;
      case 4:
        TakeOne(WithFewerClients(varied), varied, dice);
        break;
      case 5:
        TakeOne(dice.Below(2) == 0 ? WithSimplerTiers(varied) : WithFewerSpans(varied), varied, dice);
        break;
      case 6:
        if (auto less = SettlingLess(varied)) varied = *std::move(less);
        break;
      default:
        varied = WithoutSomeParts(varied, dice);
    }
  }
  // A rare violation is likelier under its own seed.
  if (dice.Below(2) == 0 && varied.SerializeAsString() != file.SerializeAsString()) return varied;
  varied.set_seed(std::to_string(1 + dice.Below(kSeeds)));
  return varied;
}

SeedFile RandomCandidate(const SeedFile& file, std::uint32_t most_nodes, std::uint64_t number) {
  return Sketcher(file, number).Draw(most_nodes);
}

}  // namespace scenarios
