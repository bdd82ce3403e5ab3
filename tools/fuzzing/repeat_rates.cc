#include "tools/fuzzing/repeat_rates.h"

#include <algorithm>

#include "protocols/core/fingerprint.h"
#include "sim/faults/fault.h"

namespace tools {

// All power failures count as one fault, and so do all kills. Each operation is a fault of its own.
std::set<std::string> RepeatRates::FaultsOf(const sim::Plan& plan) {
  std::set<std::string> faults;
  for (const sim::FaultPlan& fault : plan.faults) {
    const sim::FaultTraits::Stop stop = sim::StopOf(fault.kind, fault.params);
    const auto name = std::ranges::find(fault.params, "name", &core::Parameter::key);
    if (stop == sim::FaultTraits::Stop::kPowerFailure) {
      faults.insert("power failure");
    } else if (stop == sim::FaultTraits::Stop::kKill) {
      faults.insert("kill");
    } else {
      faults.insert(name == fault.params.end() ? fault.kind : fault.kind + " " + name->value);
    }
  }
  return faults;
}

void RepeatRates::Add(const sim::Plan& plan, bool repeats) {
  for (const std::string& fault : FaultsOf(plan)) {
    Count& count = by_fault_[fault];
    ++count.runs;
    count.repeats += repeats ? 1 : 0;
  }
}

// The share that is kept is the square of the worst fault's share of useful runs. Some seeds are always kept, since the
// same fault may reveal another defect.
bool RepeatRates::Skips(const sim::Plan& plan, std::uint64_t seed) const {
  constexpr std::uint64_t kAll = 1000, kFewest = 50;
  constexpr std::uint64_t kAssumedUseful = 2;  // runs, so that one repeat says little
  std::uint64_t useful = kAll;
  for (const std::string& fault : FaultsOf(plan)) {
    const auto found = by_fault_.find(fault);
    if (found == by_fault_.end()) continue;
    useful = std::min(useful, kAll - kAll * found->second.repeats / (found->second.runs + kAssumedUseful));
  }
  return core::FingerprintOf(seed).high % kAll >= std::max(useful * useful / kAll, kFewest);
}

}  // namespace tools
