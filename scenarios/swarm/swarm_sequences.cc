#include "scenarios/swarm/swarm_sequences.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>

#include "scenarios/swarm/swarm_fault_parts.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {
namespace {

class Sequences {
 public:
  using Duration = core::Duration;
  using Fault = faultline::scenarios::Fault;

  Sequences(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario)
      : chooser_(chooser),
        conditions_(conditions),
        timeout_(conditions.timeout),
        scenario_(scenario),
        draw_(chooser, "sequences") {}

  // Half of the seeds repeat one pattern with other times. The others draw each pattern anew.
  void Draw() {
    constexpr int kMostSequences = 16;
    const bool repeats = draw_.Chance(50);
    Duration at = core::ParseDuration(scenario_.run().warm_up()).value_or(Duration{});
    for (int number = 0; number < kMostSequences && at < conditions_.storm; ++number) {
      const Duration end = DrawSequence(Stream(chooser_, "sequence " + std::to_string(repeats ? 0 : number)), at);
      at = std::max(end + draw_.Length(timeout_ / 10, 2 * timeout_), at + conditions_.storm / (2 * kMostSequences));
    }
  }

 private:
  // Each fault begins during the previous one, or just as that ends. Returns the end of the last.
  Duration DrawSequence(Stream pattern, Duration at) {
    constexpr std::array kKinds{"partition", "partition", "partition", "crash", "crash", "crash", "pause", "clog"};
    const std::uint64_t steps = 2 + pattern(3), first_node = draw_(scenario_.cluster().nodes());
    const bool by_number = pattern.Chance(50), has_triggers = pattern.Chance(50);
    Duration end = at;
    for (std::uint64_t step = 0; step < steps && at < conditions_.storm; ++step) {
      Fault fault;
      fault.set_kind(step == 0 && pattern.Chance(60) ? "partition" : pattern.OneOf(kKinds));
      const Duration lasts = std::min(DrawLength(pattern, fault, step), conditions_.storm - at);
      fault.set_lasts(core::FormatDuration(lasts));
      fault.add_targets(by_number ? "n" + std::to_string((first_node + step) % scenario_.cluster().nodes())
                                  : pattern.OneOf(std::array{"leader", "follower"}));
      DrawState(pattern, conditions_.names, fault);
      if (has_triggers && pattern.Chance(70)) DrawTrigger(pattern, conditions_, fault);
      SetBegin(pattern, at, fault);
      if (fault.kind() == "partition") DrawCut(pattern, fault);
      if (AllowsFault(scenario_, fault.kind())) *scenario_.add_faults() = std::move(fault);
      end = std::max(end, at + lasts);
      at += pattern.Chance(40) ? lasts : lasts * static_cast<std::int64_t>(draw_(10)) / 10;
    }
    return end;
  }

  // Most restarts are too quick to be noticed. A long first fault leaves its victim far behind.
  Duration DrawLength(Stream& pattern, const Fault& fault, std::uint64_t step) {
    if (fault.kind() == "crash" && pattern.Chance(70)) return draw_.Length(timeout_ / 200, timeout_ / 4);
    if (step == 0 && pattern.Chance(30)) return draw_.Length(2 * timeout_, 9 * timeout_);
    return draw_.Length(timeout_ / 2, 3 * timeout_);
  }

  static void SetBegin(Stream& pattern, Duration at, Fault& fault) {
    if (fault.when().empty()) return fault.set_at(core::FormatDuration(at));
    fault.set_when(fault.when() + " @" + core::FormatDuration(at));
    if (pattern.Chance(60)) fault.set_targets(0, "trigger");
  }

  static void DrawCut(Stream& pattern, Fault& fault) {
    if (pattern.Chance(50))
      SetFaultParameter("shape", pattern.OneOf(std::array{"spur", "halves", "uniform_size"}), fault);
    if (pattern.Chance(25)) SetFaultParameter("direction", pattern.OneOf(std::array{"in", "out"}), fault);
  }

  core::Chooser& chooser_;
  const StormConditions& conditions_;
  const Duration timeout_;
  Scenario& scenario_;
  Stream draw_;  // for everything that differs between the repeats of a pattern
};

}  // namespace

void DrawSequences(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario) {
  Sequences(chooser, conditions, scenario).Draw();
}

}  // namespace scenarios
