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

// The chances are in per cent. They are estimates: no measurement of a single value is on record.
// tests/mutants/fuzz measures the search as a whole.
struct SequenceChances {
  std::uint32_t repeats_pattern = 50;  // all sequences of the run have one pattern, with other times
  // These are drawn for each pattern.
  std::uint32_t targets_by_number = 50;  // the faults hit successive nodes; otherwise they target roles
  std::uint32_t has_triggers = 50;
  std::uint32_t begins_with_partition = 60;  // otherwise the first kind is drawn like the later ones
  // These are drawn for each fault.
  std::uint32_t triggered = 70;           // this applies only in a pattern that has triggers
  std::uint32_t next_begins_at_end = 40;  // otherwise the next fault overlaps this one
  std::uint32_t quick_restart = 70;
  std::uint32_t long_first_fault = 30;
  std::uint32_t targets_trigger = 60;  // a triggered fault hits the node that triggered it
  std::uint32_t shaped_partition = 50;
  std::uint32_t one_way_partition = 25;
};
constexpr SequenceChances kSequenceChances;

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

  void Draw() {
    constexpr int kMostSequences = 16;
    const bool repeats = draw_.Chance(kSequenceChances.repeats_pattern);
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
    const bool by_number = pattern.Chance(kSequenceChances.targets_by_number),
               has_triggers = pattern.Chance(kSequenceChances.has_triggers);
    Duration end = at;
    for (std::uint64_t step = 0; step < steps && at < conditions_.storm; ++step) {
      Fault fault;
      fault.set_kind(step == 0 && pattern.Chance(kSequenceChances.begins_with_partition) ? "partition"
                                                                                         : pattern.OneOf(kKinds));
      const Duration lasts = std::min(DrawLength(pattern, fault, step), conditions_.storm - at);
      fault.set_lasts(core::FormatDuration(lasts));
      fault.add_targets(by_number ? "n" + std::to_string((first_node + step) % scenario_.cluster().nodes())
                                  : pattern.OneOf(std::array{"leader", "follower"}));
      DrawState(pattern, conditions_.names, fault);
      if (has_triggers && pattern.Chance(kSequenceChances.triggered)) DrawTrigger(pattern, conditions_, fault);
      SetBegin(pattern, at, fault);
      if (fault.kind() == "partition") DrawCut(pattern, fault);
      if (AllowsFault(scenario_, fault.kind())) *scenario_.add_faults() = std::move(fault);
      end = std::max(end, at + lasts);
      at += pattern.Chance(kSequenceChances.next_begins_at_end) ? lasts
                                                                : lasts * static_cast<std::int64_t>(draw_(10)) / 10;
    }
    return end;
  }

  // Most restarts are too quick to be noticed. A long first fault leaves its victim far behind.
  Duration DrawLength(Stream& pattern, const Fault& fault, std::uint64_t step) {
    if (fault.kind() == "crash" && pattern.Chance(kSequenceChances.quick_restart))
      return draw_.Length(timeout_ / 200, timeout_ / 4);
    if (step == 0 && pattern.Chance(kSequenceChances.long_first_fault)) return draw_.Length(2 * timeout_, 9 * timeout_);
    return draw_.Length(timeout_ / 2, 3 * timeout_);
  }

  static void SetBegin(Stream& pattern, Duration at, Fault& fault) {
    if (fault.when().empty()) return fault.set_at(core::FormatDuration(at));
    fault.set_when(fault.when() + " @" + core::FormatDuration(at));
    if (pattern.Chance(kSequenceChances.targets_trigger)) fault.set_targets(0, "trigger");
  }

  static void DrawCut(Stream& pattern, Fault& fault) {
    if (pattern.Chance(kSequenceChances.shaped_partition))
      SetFaultParameter("shape", pattern.OneOf(std::array{"spur", "halves", "uniform_size"}), fault);
    if (pattern.Chance(kSequenceChances.one_way_partition))
      SetFaultParameter("direction", pattern.OneOf(std::array{"in", "out"}), fault);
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
