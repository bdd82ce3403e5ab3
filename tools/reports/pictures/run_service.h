// Run service: the delays and failures of one run's callers, in at most kMostSteps equal steps of time. When time
// outgrows the steps, neighbours merge. So the size depends neither on the length of the run nor on its load.
//
// A span belongs to the step in which it ended, and a request to the step in which it began. So a long wait stands
// under the fault that caused it, and not under the recovery.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/results/service_levels.h"
#include "tools/running/experiment.h"

namespace tools {

struct RunService {
  static constexpr std::size_t kMostSteps = 160;
  static constexpr std::size_t kMostRegions = 5;  // the last of them stands for all further ones
  static constexpr std::size_t kMostLanes = 4;    // of faults, and of outages

  struct Hop {
    bool is_later = false;  // its callers are collectors
    std::string receivers;
    auto operator<=>(const Hop&) const = default;
  };
  struct Step {
    sim::SpanDelays::ByStage spans{};
    std::array<sim::Delays, sim::kRequestKindNames.size()> requests{};  // of clients; a failure is kNever
    std::uint64_t lost = 0;                                             // spans that will never be stored
    std::map<Hop, std::uint64_t> failures{};
    // The waits that began minus those that ended, and the same sum of their times. Both give the mean backlog.
    std::int64_t waits = 0;
    __int128 wait_times = 0;

    void Add(const Step& other);
  };
  struct Region {
    std::string name{};  // empty: the run has no regions
    std::vector<Step> steps{};
    std::array<std::uint64_t, sim::kSpanStageNames.size()> pending{};  // spans on their way when the run ended
  };
  // Windows of one kind.
  struct Fault {
    std::string kind;
    std::string victims;  // "region ap"; empty: they differ between the windows, or the kind has none
    std::vector<sim::Outage> windows{};
  };

  bool has_spans = false;  // false: the callers are clients
  bool has_later_hops = false;
  std::vector<Region> regions{};
  core::Duration step = std::chrono::nanoseconds(1'953'125);  // doubles to a whole second
  core::Duration end{};                                       // of the fault phase, or of the last activity
  core::Duration storm{};                                     // the fault phase, as far as the run got
  std::vector<Fault> faults{};
  sim::ServiceLevels levels{};
  std::optional<sim::Violation> violation{};
  std::uint64_t vanished = 0;  // spans that the backend stored and then lost, so they have a delay
  std::uint64_t events = 0;

  [[nodiscard]] bool has_load() const;
  // Gives every region a step for this time.
  void ExtendTo(core::Duration time, std::size_t most_steps = kMostSteps);
  // For each step, in thousandths: the mean number of spans that are not yet stored, or of requests that wait. Lost
  // spans are not among them.
  [[nodiscard]] std::vector<std::int64_t> BacklogOf(const Region& region) const;
};

// Fills a RunService, as the RunOptions::service_observer of one run. The experiment must be no swarm.
class ServiceRecorder final : public sim::ServiceObserver {
 public:
  explicit ServiceRecorder(const Experiment& experiment);

  void OnSpan(const Span& span) override;
  void OnAttempt(const Attempt& attempt) override;
  RunService Finish(const sim::Report& report);

 private:
  RunService::Region& RegionAt(std::uint32_t region);
  RunService::Step& StepAt(std::uint32_t region, core::Duration time);
  void ChangeBacklog(std::uint32_t region, core::Duration time, std::int64_t by);

  const sim::Plan& plan_;
  RunService service_;
};

}  // namespace tools
