// Picture: runs with all their recorded data, ready to be written as a page (page.h) or for another viewer (exports.h).
// Those writers are pure functions of the picture, which depends only on the experiment and the seed.
//
// All texts in a picture are UTF-8 without control characters. They may still contain any markup.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/observers/timeline.h"
#include "sim/report.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/running/experiment.h"

namespace tools {

// The operations that prove a violation of consistency.
struct Proof {
  struct Operation {
    std::string client;
    std::string text;
    std::int64_t called = 0;  // `called` and `returned` give only an order
    std::optional<std::int64_t> returned;
    std::uint64_t event = 0;  // in which it was called
  };
  std::vector<Operation> operations;
  std::vector<std::string> sentences;
};

struct RunService;

struct PicturedRun {
  std::string name;    // among the runs of its picture
  std::string result;  // "holds for 45.000 s and 7 612 events"
  sim::Outcome outcome{};
  std::string digest;
  core::Duration end{};                    // of the pictured part
  sim::Timeline timeline;                  // its lines are worded as `explain` has them
  std::vector<std::string> request_texts;  // of Timeline::requests

  std::optional<sim::Violation> violation;
  std::string rule_summary;
  std::vector<std::uint64_t> past;   // the causal past of the violation, sorted
  std::vector<std::uint64_t> steps;  // the events of the story
  std::optional<Proof> proof;
  std::uint64_t odds_runs = 0;
  std::vector<Odds> odds;

  std::optional<std::uint64_t> parting;   // the first event in which it differs from the picture's first run
  std::vector<std::string> node_names{};  // as in sim::Report; the page shows "gateway/0" for "n5"

  // A run of protocols has a story only if it violates an invariant, or if PictureOptions ask for one.
  std::shared_ptr<const story::Story> story{};
  bool opens_at_story = false;
  // Only of programs. Their timeline leaves events out, so this has the run's own number for each that remains.
  std::vector<std::uint64_t> numbers{};
  std::shared_ptr<const RunService> service{};  // only on request, and never of a twin
  std::uint64_t NumberOf(std::uint64_t event) const { return numbers.empty() ? event : numbers[event]; }

  // "n3", "c0".
  std::string NameOf(sim::Timeline::Endpoint endpoint) const;
  // "partition n0 n2 shape=halves".
  std::string TextOf(const sim::Timeline::Fault& fault) const;
  // Works for delivered and undelivered packets.
  std::string TextOf(const sim::Timeline::Packet& packet) const;
  core::Duration TimeOf(std::uint64_t event) const { return timeline.events[event].time; }
  core::Duration EndOf(const sim::Timeline::Interval& during) const { return during.end ? TimeOf(*during.end) : end; }
};

struct PipelinePicture;

struct Picture {
  std::string about;                  // "volatile_votes · raft · seed 1"
  std::vector<std::string> settings;  // that are not at their defaults: "cluster.disk.no_sync: true"
  std::vector<PicturedRun> runs;
  bool twin = false;               // the second run is the first one's twin
  std::vector<std::string> notes;  // omissions, with their reasons
  std::shared_ptr<const PipelinePicture> pipeline{};
  bool opens_at_service = false;  // if the runs have any load
  bool has_cut_timeline = false;  // of a large run; `notes` say so
};

struct PictureOptions {
  // Runs per sampled event, for the odds. None: 100 for runs of up to `odds_up_to_events` events, otherwise no odds.
  std::optional<std::uint64_t> odds{};
  std::uint64_t odds_up_to_events = 2'000;
  bool twin = true;
  bool fields = true;  // of nodes; only the page shows them
  std::uint32_t jobs = 1;
  std::atomic<bool>* stop = nullptr;                   // once it is set, the result is a CancelledError
  std::function<void(const std::string&)> progress{};  // as ExplainHow::progress
  // With applications: fill Picture::pipeline. The timeline of a large run then has only its first events.
  bool pipeline = false;
  bool story = false;   // also of a run that holds
  Question question{};  // about a span or a trace, which is then the story's subject
  // Fill PicturedRun::service. The timeline of a large run that holds then has only its first events.
  bool service = false;
  // A run without a timeline has only its names, its result and its service.
  enum class Timelines : std::uint8_t { kAll, kOfViolationsAndIdleRuns, kNone };
  Timelines timelines = Timelines::kAll;
};

inline constexpr std::uint64_t kMostPicturedEvents = 2'000'000;

// One run, and its twin. A DataLossError: the run gave two digests.
absl::StatusOr<Picture> Depict(const Experiment& experiment, std::uint64_t seed, const PictureOptions& options);

struct NamedExperiment {
  std::string name;
  Experiment experiment;
};
// One run of each, under the same seed, without twins, and with its service. Only the first has odds.
absl::StatusOr<Picture> DepictSideBySide(const std::vector<NamedExperiment>& experiments, std::uint64_t seed,
                                         const PictureOptions& options);

// A text as a picture holds it: printable, and cut if it is long.
std::string Displayable(std::string text);
absl::Status TwoDigestsError(std::uint64_t seed);

}  // namespace tools
