#include "tools/findings/symptom.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "invariants/traits.h"
#include "scenarios/format/programs/programs.h"
#include "sim/faults/fault.h"
#include "tools/findings/stored_signature.h"

namespace tools {
namespace {

const char* HarshestFault(const scenarios::SeedFile& file) {
  using Stop = sim::FaultTraits::Stop;
  Stop harshest = Stop::kNone;
  for (const faultline::scenarios::Window& window : file.windows()) {
    std::vector<core::Parameter> params;
    for (const auto& parameter : window.params()) params.push_back({parameter.key(), parameter.value()});
    harshest = std::max(harshest, sim::StopOf(window.kind(), params));
  }
  if (harshest == Stop::kPowerFailure) return " after a power failure";
  return harshest == Stop::kNone ? "" : " after a kill";
}

}  // namespace

std::string SymptomOf(const scenarios::SeedFile& file) {
  const auto& cluster = file.scenario().cluster();
  const Failure failure = RecordedFailureOf(file.expected());
  const std::string& signature = failure.signature;
  if (!scenarios::HasPrograms(file.scenario()))
    return signature.empty() ? "" : absl::StrCat(cluster.protocol(), ": ", signature);
  const std::string program = scenarios::NameOfProgram(cluster.programs(0)) +
                              (file.scenario().run().first_start() ? " in its first start" : "");
  // A node that loses data in a crash fails many checks of its facts, and must not hide their other causes.
  if (!signature.empty() && invariants::HasTraits(failure.invariant, invariants::kInCausalOrder))
    return absl::StrCat(program, ": ", failure.invariant, HarshestFault(file), ": ", signature);
  if (!signature.empty() || !failure.function.empty()) return absl::StrCat(program, ": ", failure.Name());
  return absl::StrCat(program, ": ", failure.IsWrongRead() ? "wrong read" : failure.invariant,
                      scenarios::MembersOf(cluster) == 1 ? " in one node" : " in a cluster", HarshestFault(file));
}

}  // namespace tools
