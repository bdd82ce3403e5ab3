#include "tools/fuzzing/symptom.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "scenarios/format/programs.h"
#include "sim/node_crash.h"
#include "tools/shrinking/signature.h"

namespace tools {
namespace {

bool IsKill(const faultline::scenarios::Window& window) {
  const auto keeps_all = [](const auto& parameter) { return parameter.key() == "keeps" && parameter.value() == "all"; };
  return window.kind() == "hang" || window.kind() == "shutdown" || std::ranges::any_of(window.params(), keeps_all);
}

bool IsPowerFailure(const faultline::scenarios::Window& window) {
  return (window.kind().starts_with("crash") || window.kind() == "hazard") && !IsKill(window);
}

const char* HarshestFault(const scenarios::SeedFile& file) {
  if (std::ranges::any_of(file.windows(), IsPowerFailure)) return " after a power failure";
  return std::ranges::any_of(file.windows(), IsKill) ? " after a kill" : "";
}

}  // namespace

std::string SymptomOf(const scenarios::SeedFile& file) {
  const auto& cluster = file.scenario().cluster();
  const sim::Violation violation{file.expected().monitor(), 0, {}, {}, file.expected().explanation()};
  if (!scenarios::HasPrograms(file.scenario())) {
    const std::string crash = sim::ShapeOfCrash(violation);
    return crash.empty() ? "" : absl::StrCat(cluster.protocol(), ": ", crash);
  }
  const std::string program = scenarios::NameOfProgram(cluster.programs(0)), &monitor = file.expected().monitor();
  const std::string signature = SignatureOf(violation);
  if (signature != monitor) return absl::StrCat(program, ": ", signature);
  return absl::StrCat(program, ": ", JudgesReads(monitor) ? "wrong read" : monitor,
                      scenarios::MembersOf(cluster) == 1 ? " in one node" : " in a cluster", HarshestFault(file));
}

}  // namespace tools
