#include "tools/reports/explaining/twin.h"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <utility>
#include <vector>

#include "protocols/core/text.h"
#include "sim/programs/plan.h"
#include "tools/reports/explaining/story.h"

namespace tools {
namespace {

class TwinSearch {
 public:
  TwinSearch(Experiment experiment, const sim::Report& violated, std::atomic<bool>* stop)
      : base_(std::move(experiment)), violated_(violated), stop_(stop) {
    if (!base_.scenario.plan.windows) base_.scenario.plan.windows = violated.windows;
  }

  std::optional<Twin> WithoutAFault() {
    const std::vector<sim::FaultWindow>& windows = *base_.scenario.plan.windows;
    std::vector<std::ptrdiff_t> places(windows.size());
    std::iota(places.begin(), places.end(), 0);
    std::ranges::stable_sort(places, std::greater{},
                             [&](std::ptrdiff_t place) { return windows.begin()[place].begin; });
    for (const std::ptrdiff_t place : places) {
      const sim::FaultWindow& window = windows.begin()[place];
      if (window.begin > violated_.violation->time) continue;
      Twin twin{base_, std::nullopt, "without " + window.kind};
      if (window.nodes.size() > story::kMostNamed) {
        twin.difference += core::Texts(" of ", window.nodes.size(), " nodes");
      } else {
        for (const core::NodeId victim : window.nodes) twin.difference += " " + core::Text(victim);
      }
      twin.difference += " at " + core::Text(window.begin);
      std::vector<sim::FaultWindow>& fewer = *twin.experiment.scenario.plan.windows;
      fewer.erase(fewer.begin() + place);
      if (Holds(twin)) return twin;
    }
    return second_best_;
  }

  std::optional<Twin> WithoutStalls() {
    if (!sim::programs::IsLoneTest(base_.scenario.plan)) return std::nullopt;
    Twin twin{base_, std::nullopt, "without stalls"};
    using sim::programs::StallList;
    ListStalls(std::make_shared<StallList>(StallList{.seed = violated_.seed}), twin.experiment.scenario.plan);
    return Holds(twin) ? std::optional(twin) : second_best_;
  }

  std::optional<Twin> WithoutARequest() {
    constexpr std::ptrdiff_t kMostTried = 32;
    const auto& sent = base_.scenario.plan.workload.sent;
    const std::ptrdiff_t count = sent ? std::ssize(*sent) : 0;
    for (std::ptrdiff_t place = count - 1; place >= std::max<std::ptrdiff_t>(count - kMostTried, 0); --place) {
      const sim::SentRequest& request = sent->begin()[place];
      Twin twin{
          base_, std::nullopt,
          "without the request of " + core::Text(core::ClientId{request.client}) + " at " + core::Text(request.at)};
      std::vector<sim::SentRequest>& fewer = *twin.experiment.scenario.plan.workload.sent;
      fewer.erase(fewer.begin() + place);
      if (Holds(twin)) return twin;
    }
    return second_best_;
  }

  // Re-randomises from one event before the violation, then from two, four and so on.
  std::optional<Twin> WithOtherChoices() {
    constexpr std::uint64_t kSeedsEach = 8;
    const std::uint64_t last = violated_.violation->event;
    for (std::uint64_t back = 1; back < 2 * last; back *= 2) {
      const std::uint64_t after = last - std::min(back, last);
      for (std::uint64_t other = 1; other <= kSeedsEach; ++other) {
        Twin twin{base_, sim::FreshChoices{after, violated_.seed + other},
                  "with other random choices after event " + std::to_string(after)};
        if (Holds(twin)) return twin;
      }
    }
    return second_best_;
  }

 private:
  bool Holds(const Twin& twin) {
    constexpr std::uint64_t kBudget = 5'000'000;
    if (spent_ >= kBudget || (stop_ != nullptr && stop_->load())) return false;
    spent_ += kBudget / base_.protocol->efforts.twin_trials;
    Experiment bounded = twin.experiment;
    bounded.scenario.plan.max_events = std::min(bounded.scenario.plan.max_events, kBudget);
    const absl::StatusOr<sim::Report> report =
        Run(bounded, {.seed = violated_.seed, .fresh = twin.fresh, .stop = stop_});
    if (!report.ok()) return false;
    spent_ += report->events;
    const std::optional<sim::Violation>& other = report->violation;
    const bool gets_past =
        other && other->monitor != violated_.violation->monitor && other->time > violated_.violation->time;
    if (gets_past && !second_best_) second_best_ = twin;
    return !other && report->cut_short.empty();
  }

  Experiment base_;
  const sim::Report& violated_;
  std::atomic<bool>* stop_;
  std::optional<Twin> second_best_;  // the first that violates only another invariant, and later
  std::uint64_t spent_ = 0;          // events
};

}  // namespace

std::optional<Twin> FindTwin(const Experiment& experiment, const sim::Report& violated, std::atomic<bool>* stop) {
  TwinSearch search(experiment, violated, stop);
  std::optional<Twin> twin = search.WithoutAFault();
  if (!twin) twin = search.WithoutStalls();
  if (!twin) twin = search.WithoutARequest();
  if (!twin) twin = search.WithOtherChoices();
  return twin;
}

}  // namespace tools
