// Trials: runs of one pipeline of collectors under a stress, such as an outage, with some settings changed.
//
// A trial is the scenario plus a list of --set assignments, so a user can repeat it. Its result depends only on its
// arguments. Results are therefore cached, and any thread may ask for them.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <semaphore>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "scenarios/format/load.h"
#include "sim/results/delays.h"
#include "tools/inputs/collector_config/import.h"
#include "tools/running/seeds.h"
#include "tools/sizing/gauges.h"

namespace tools::sizing {

inline constexpr std::uint32_t kMostRestarted = 4;  // nodes of one tier; further nodes would repeat the same events
inline constexpr std::chrono::seconds kStall{1};    // of a node's exports before its crash, so that its queue has spans

enum class Question : std::uint8_t { kSteady, kOutage, kPeak, kRestart, kKill, kPower, kScaleOut };

struct Stress {
  Question question{};
  int tier = -1;             // its position; -1: the whole pipeline
  std::uint64_t amount = 0;  // seconds of an outage, or spans a second of a peak

  auto operator<=>(const Stress&) const = default;
  [[nodiscard]] bool crashes() const { return question == Question::kKill || question == Question::kPower; }
};

struct Setting {
  std::string tier;   // empty: `key` is a whole path
  std::string key;    // "exporters[0].sending_queue.queue_size"
  std::string value;  // empty: the block is absent

  auto operator<=>(const Setting&) const = default;
  [[nodiscard]] std::string path() const { return tier.empty() ? key : tier + "." + key; }
};
using Settings = std::vector<Setting>;

// A later value of a key replaces the earlier one.
Settings Merged(Settings settings, const Settings& later);

using LossCause = std::pair<std::string, std::string>;  // a tier or "application", and the reason

struct Trial {
  std::uint64_t seed = 0;
  std::vector<std::string> sets{};                                 // turn Trials::scenario() into this run
  core::Duration load{};                                           // how long the applications worked
  std::uint64_t emitted = 0, stored = 0, lost = 0, in_flight = 0;  // spans
  std::uint64_t split = 0, partial = 0;                            // traces
  std::map<LossCause, std::uint64_t> causes{};
  bool struck = true;      // false: a node that should have stopped did not
  std::string doubt{};     // why more spans may be lost than `lost`
  bool is_cut = false;     // the load ended at the first loss
  std::uint64_t cost = 0;  // the spans of all its simulations
  Readings readings{};
  std::optional<Growth> growth{};  // only if that is a failure
  std::uint64_t too_early = 0;     // traces that were dropped before the span for which a policy wants them
  sim::Delays delays{};            // of the spans, until they are stored

  [[nodiscard]] bool fails() const { return lost > 0 || growth; }
  [[nodiscard]] bool lossless() const { return !fails() && doubt.empty(); }
  [[nodiscard]] std::uint64_t LostTo(const LossCause& cause) const;
};
using Sample = std::vector<Trial>;  // a trial for each seed

// The causes of all losses, the largest first.
std::vector<LossCause> CausesOf(const Sample& sample);
// Of all trials together.
sim::Delays DelaysOf(const Sample& sample);
// The position of the trial with the most damage.
std::size_t Worst(const Sample& sample);

// A search needs to know only whether spans are lost, not how many.
enum class Depth : std::uint8_t { kFirstLoss, kWhole };

// Something that is not modelled, and could lose or save spans.
struct Gap {
  std::string text;
  std::set<Question> questions;  // whose requirement it leaves inconclusive
  bool hides_survival = false;   // the model may also lose spans that the real pipeline keeps
  bool lowers_load = false;      // the same, but only for lack of capacity

  [[nodiscard]] bool MaySave(Question question) const { return hides_survival && questions.contains(question); }
};

struct TrialOptions {
  SeedRange seeds{1, 3};
  std::uint32_t jobs = 1;
  core::Duration downtime = std::chrono::seconds(10);  // of a node that restarts
  std::set<std::string> stand_ins{};                   // tiers that an import made up: the user cannot change them
  std::vector<Gap> gaps{};
  std::map<std::string, Rollout> rollouts{};
  std::set<std::string> backends{};  // tiers that stand for backends; they are also stand-ins
  std::vector<std::string> outage_targets{"backend"};
  std::set<std::string> compacts_elsewhere{};  // tiers whose storage may copy its file between file systems
  std::vector<std::string> fixed_fields{};     // paths for which the real component has no key
};

class Trials {
 public:
  // The scenario must have tiers and generated load. Its own faults, times and expectations are dropped.
  Trials(scenarios::LoadedScenario scenario, const TrialOptions& options);

  struct Request {
    Stress stress;
    Settings settings;
    std::size_t seed_index = 0;
    Depth depth = Depth::kWhole;

    auto operator<=>(const Request&) const = default;
  };
  // After an error or an interruption, every trial returns at once with a doubt, and `status` says why.
  Trial Run(Request request);
  Sample RunAll(const Stress& stress, const Settings& settings, Depth depth = Depth::kWhole);
  void ForEachSeed(const std::function<void(std::size_t seed_index)>& work) const;

  [[nodiscard]] absl::StatusOr<scenarios::LoadedScenario> With(const Settings& settings) const;
  [[nodiscard]] const scenarios::Scenario& scenario() const { return base_.proto; }
  [[nodiscard]] const TrialOptions& options() const { return options_; }
  [[nodiscard]] std::size_t seeds() const { return options_.seeds.last - options_.seeds.first + 1; }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }
  [[nodiscard]] std::uint64_t spans() const { return spans_; }
  [[nodiscard]] absl::Status status() const;

 private:
  class Attempts;

  Trial Fail(const absl::Status& status);
  [[nodiscard]] std::vector<std::string> Assignments(const Settings& settings) const;
  [[nodiscard]] absl::StatusOr<scenarios::LoadedScenario> Apply(const std::vector<std::string>& sets) const;

  scenarios::LoadedScenario base_;
  TrialOptions options_;
  std::counting_semaphore<> idle_jobs_;
  std::atomic<std::uint64_t> runs_{0}, spans_{0};
  mutable std::mutex mutex_;                           // guards the members below
  std::map<Request, std::shared_future<Trial>> done_;  // or under way
  absl::Status status_;
};

// The deadline of a graceful stop.
core::Duration GracePeriod(const faultline::scenarios::Tier& tier);

}  // namespace tools::sizing
