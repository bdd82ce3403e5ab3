// Pipeline picture: a whole run with spans as its operator sees it. It has the fates of spans at each stage, levels
// and losses over time, and the hops of a few traces. Its size does not grow with the number of spans.
//
// The seed runs twice, past any violation. The first run finds the traces that went wrong, and the second follows them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/facts/tier_facts.h"
#include "tools/reports/explaining/waterfall.h"
#include "tools/reports/pictures/picture.h"
#include "tools/reports/pictures/time_series.h"

namespace tools {

struct PipelinePicture {
  // The applications, a tier, all programs, or the backend.
  struct Stage {
    std::string name;
    std::vector<std::string> components{};
  };
  struct Node {
    std::string name;
    std::size_t stage = 0;
    TimeSeries queue{TimeSeries::Kind::kLevel};    // parts per million of its fullest queue
    TimeSeries memory{TimeSeries::Kind::kLevel};   // bytes
    std::uint64_t queue_used = 0, queue_size = 0;  // at the peak
    std::uint64_t received = 0, forwarded = 0;     // spans, repeats included
  };
  struct Destination {
    facts::Destinations bit{};
    std::vector<std::size_t> path{};  // stages; the last one stores
  };

  // Each span has one of the first four for each destination. The last two are findings about traces.
  enum class Fate : std::uint8_t { kStored, kSampledOut, kInFlight, kLost, kSplit, kContradicted };
  struct Ending {
    std::size_t destination = 0;
    std::size_t stage = 0;
    Fate fate{};
    facts::DiscardReason reason{};  // of kLost
    bool is_missing = false;        // of kLost, instead of a reason: it was acknowledged, and never stored
    auto operator<=>(const Ending&) const = default;
  };
  // The spans or traces with one ending.
  struct Group {
    std::uint64_t count = 0;
    core::Duration first = core::Duration::max(), last{};
    TimeSeries series{TimeSeries::Kind::kCount};
    std::map<std::uint32_t, std::uint64_t> by_node{};
    std::map<core::Fingerprint, facts::TraceId> examples{};  // those with the lowest fingerprints: a fair sample
  };

  enum class Action : std::uint8_t { kEmitted, kReceived, kRestored, kForwarded, kDiscarded, kStored };
  struct Hop {
    core::Duration time{};
    std::uint32_t node = 0;
    Action action{};
    facts::DiscardReason reason{};  // of kDiscarded
  };
  // One span on its way to one destination.
  struct FollowedSpan {
    std::uint64_t id = 0;
    bool root = false;
    Ending ending{};
    std::vector<Hop> hops{};
    std::uint64_t hops_left_out = 0;  // before the last one
    std::uint64_t parent = 0;
    core::NodeId application{};
    core::Duration start{}, length{};  // of a generated span: its timestamp, and how long it ran in true time
  };
  struct Decision {
    core::Duration time{};
    std::uint32_t node = 0;
    bool keep = false;
  };
  struct FollowedTrace {
    std::vector<FollowedSpan> spans;
    std::vector<Decision> decisions;
    std::vector<Waterfall> waterfalls{};  // by destination
  };

  std::vector<Stage> stages;  // in the order of the spans' way
  std::vector<Node> nodes;
  std::vector<Destination> destinations;  // as in sim::TierCounts
  std::uint64_t application_queue_size = 0;
  std::map<Ending, Group> groups;
  std::map<facts::TraceId, FollowedTrace> traces;
  core::Duration plotted{};  // the end of all series: that of the run, unless most of the run is idle
  sim::Report report;
  bool has_tiers = false;
  // Count each backend node's copy of a span. That costs memory, so it is set only if the backend has lost spans.
  bool follows_backend = false;

  // The report's counts. Without tiers, the backend is the only destination.
  [[nodiscard]] sim::TierCounts Totals() const;
};

// These two need an experiment with applications that is no swarm. A layout has only stages, nodes and destinations.
PipelinePicture LayOutPipeline(const Experiment& experiment);
absl::StatusOr<PipelinePicture> DepictPipeline(const Experiment& experiment, std::uint64_t seed,
                                               const PictureOptions& options, sim::ServiceObserver* service = nullptr);

}  // namespace tools
