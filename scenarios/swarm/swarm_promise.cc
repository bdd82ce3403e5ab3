#include "scenarios/swarm/swarm_promise.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "protocols/core/params.h"
#include "scenarios/swarm/swarm_fault_parts.h"
#include "sim/faults/fault.h"

namespace scenarios {
namespace swarm_promise {
namespace {

using faultline::scenarios::Fault;
using Stop = sim::FaultTraits::Stop;

// As in tools/binding/readers.cc, a typed promise inherits no tolerance.
core::AnswerPromise PromiseOf(core::AnswerPromise promise, const faultline::scenarios::Readers& readers) {
  if (!readers.promise().empty()) {
    promise.crashes = core::AnswerPromise::kAny;
    promise.whole_during_stops = true;
  }
  if (!readers.crashes().empty()) {
    promise.crashes = static_cast<std::uint32_t>(std::min<std::uint64_t>(
        core::ParseCount(readers.crashes()).value_or(core::AnswerPromise::kAny), core::AnswerPromise::kAny));
  }
  return promise;
}

bool IsAtMembers(const Fault& fault) {
  return fault.targets().empty() || (fault.targets(0) != "application" && !fault.targets(0).starts_with("tier:"));
}
bool StopsMember(const Fault& fault) {
  return IsAtMembers(fault) && sim::TraitsOf(fault.kind()).stop == Stop::kShutdown;
}

// A node whose disk fails ends its process.
bool CrashesMember(const Fault& fault, const core::AnswerPromise& promise) {
  const sim::FaultTraits& traits = sim::TraitsOf(fault.kind());
  if (traits.stop == Stop::kShutdown && promise.drains) return false;
  return IsAtMembers(fault) && (traits.stop != Stop::kNone || traits.disk != sim::FaultTraits::Disk::kIntact);
}

void DrawRollingRestart(Stream& draw, const StormConditions& conditions, Scenario& scenario) {
  const core::Duration at = draw.Length(conditions.storm / 10, conditions.storm / 2);
  Fault& fault = *scenario.add_faults();
  fault.set_kind("rolling_restart");
  fault.set_at(core::FormatDuration(at));
  fault.set_lasts(core::FormatDuration(draw.Length(conditions.storm / 10, conditions.storm / 2)));
}

}  // namespace
}  // namespace swarm_promise

// A few runs go beyond the promise, since no answer may have a false span even then.
void DrawStormWithinPromise(core::Chooser& chooser, const StormConditions& conditions, core::AnswerPromise own,
                            const Scenario& given, Scenario& scenario) {
  using swarm_promise::Fault;
  Stream draw(chooser, "promise");
  const core::AnswerPromise promise = swarm_promise::PromiseOf(own, scenario.traces().readers());
  const std::uint32_t nodes = scenario.cluster().nodes();
  if (draw.Chance(20) && AllowsFault(scenario, "rolling_restart") && AllowsFault(scenario, "shutdown"))
    swarm_promise::DrawRollingRestart(draw, conditions, scenario);
  if (promise.crashes >= nodes || draw.Chance(4)) return;
  auto& faults = *scenario.mutable_faults();
  const std::uint64_t first_victim = draw(nodes);
  for (int place = faults.size(); place-- > given.faults_size();) {
    Fault& fault = faults[place];
    if (!swarm_promise::CrashesMember(fault, promise)) continue;
    if (promise.crashes == 0) {
      faults.DeleteSubrange(place, 1);
      continue;
    }
    const bool is_at_many = !fault.targets().empty() && (fault.targets(0) == "all" || fault.targets(0) == "majority");
    const std::uint64_t first = is_at_many ? 0 : draw(promise.crashes), end = is_at_many ? promise.crashes : first + 1;
    fault.clear_targets();
    for (std::uint64_t victim = first; victim < end; ++victim)
      fault.add_targets("n" + std::to_string((first_victim + victim) % nodes));
  }
  if (!promise.whole_during_stops && given.run().core().empty() &&
      std::ranges::any_of(faults, swarm_promise::StopsMember))
    scenario.mutable_run()->set_core("all");
}

}  // namespace scenarios
