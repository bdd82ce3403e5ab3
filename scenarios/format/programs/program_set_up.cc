#include "scenarios/format/programs/program_set_up.h"

#include <algorithm>
#include <set>
#include <string>

#include "scenarios/format/programs/program_trust.h"
#include "sim/faults/pattern.h"

namespace scenarios {
namespace {

constexpr core::Duration kDefaultReadyTimeout = std::chrono::minutes(2);

void CheckOperations(const std::string& list, const Program& program, FieldReader& reader) {
  constexpr int kMostSteps = 32;
  std::set<std::string> names;
  for (int i = 0; i < program.operations_size(); ++i) {
    const Program::Operation& operation = program.operations(i);
    const std::string field = FieldReader::Element(list, i);
    const int steps = operation.begin_size() + operation.end_size() + operation.set_size();
    reader.NewName(field + ".name", operation.name(), names);
    if (steps == 0 && !operation.stops()) reader.Problem(field, "want `begin`, `end`, `set` or `stops`");
    if (steps > kMostSteps) reader.Problem(field, "want at most 32 commands and changes");
  }
}

}  // namespace

bool HasSetUp(const Program& program) {
  return program.has_ready() || program.setup_size() + program.bootstrap_size() + program.join_size() > 0;
}

void ReadSetUp(const Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to) {
  const auto& programs = scenario.cluster().programs();
  bool has_condition = false, has_setup = false;
  for (int i = 0; i < programs.size(); ++i) {
    const Program::Ready& ready = programs[i].ready();
    const std::string field = ProgramField(i);
    CheckOperations(field + ".operations", programs[i], reader);
    if (!HasSetUp(programs[i])) continue;
    if (!ready.logged().empty() && !sim::IsPattern(ready.logged()))
      reader.Problem(field + ".ready.logged", sim::kWantPattern);
    core::Duration timeout = kDefaultReadyTimeout;
    reader.Read(field + ".ready.timeout", ready.timeout(), core::ParseDuration, timeout);
    reader.AtLeast(field + ".ready.timeout", std::chrono::milliseconds(1), timeout);
    to.ready_timeout = std::max(to.ready_timeout, timeout);
    has_condition = has_condition || !ready.command().empty() || !ready.logged().empty();
    has_setup = has_setup || !programs[i].setup().empty();
  }
  const bool has_any = std::ranges::any_of(programs, HasSetUp);
  to.attacks_first_start = has_any && scenario.run().first_start();
  to.awaits_ready = to.attacks_first_start ? has_setup : has_any;
  const bool has_clients = scenario.workload().has_client() || !scenario.workload().urls().empty();
  to.ready_by_write = has_any && !to.attacks_first_start && !has_condition && has_clients;
}

void CheckReadyWithoutClients(const Scenario& scenario, FieldReader& reader) {
  const auto& programs = scenario.cluster().programs();
  const bool waits = std::ranges::any_of(programs, [](const Program& program) {
    return !program.ready().command().empty() || !program.ready().logged().empty() ||
           program.bootstrap_size() + program.join_size() > 0;
  });
  for (int i = 0; i < programs.size() && !waits; ++i) {
    if (programs[i].has_ready())
      reader.Problem(ProgramField(i) + ".ready",
                     std::string(scenario.workload().has_test() ? "with a test" : "with `traces`") +
                         ", no client tries a write; want ready.command or ready.logged");
  }
}

}  // namespace scenarios
