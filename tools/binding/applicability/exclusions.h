// Exclusions: the one list of the facts that a run turns off, each with its reason.
//
// An invariant applies if the run announces all facts that it names (invariants/invariant.h). The node's type decides
// most of that, and the settings decide the rest here. TigerBeetle's `cluster_recoverable` likewise keeps its excuses
// in one function, and logs each.
#pragma once

#include <span>
#include <vector>

#include "invariants/invariant.h"
#include "protocols/collector/traffic.h"
#include "sim/liveness/assumptions.h"
#include "sim/plan.h"
#include "tools/binding/applicability/guarantees.h"

namespace tools {

// The properties of a run that its plan does not have.
struct KindOfRun {
  const collector::Traffic* traffic = nullptr;      // null: it has no simulated collectors
  std::span<const invariants::FactTag> unstated{};  // facts that the protocol never announces with its parameters
  bool has_model = false;                           // its clients make the calls of a `workload.model`
};

// A fact is listed once for each assumption that the run breaks.
std::vector<sim::Exclusion> ExclusionsOf(const sim::Plan& plan, const KindOfRun& kind);

// Those that take effect if the run breaks an assumption that only a run can check. `plan.exclusions` must be set.
std::vector<sim::Exclusion> ProvisionalExclusionsOf(const sim::Plan& plan);

// The facts of the exclusions, each once, as a Panel takes them.
std::vector<invariants::FactTag> SilentFacts(std::span<const sim::Exclusion> exclusions);

// The facts to supply at the start: those of the guarantees that `plan.exclusions` leave.
std::vector<Bounds> BoundsOf(const sim::Plan& plan);

}  // namespace tools
