#include "scenarios/format/programs/programs.h"

#include <array>
#include <filesystem>
#include <memory>
#include <set>

#include "absl/time/civil_time.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/format/calls.h"
#include "scenarios/format/latency.h"
#include "scenarios/format/programs/command_words.h"
#include "scenarios/format/programs/program_facts.h"
#include "scenarios/format/programs/program_machines.h"
#include "scenarios/format/programs/program_set_up.h"
#include "scenarios/format/programs/program_storage.h"
#include "scenarios/format/programs/program_traces.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/program_variables.h"
#include "sim/faults/pattern.h"
#include "sim/faults/targets.h"
#include "sim/programs/plan.h"

namespace scenarios {
namespace {

using sim::programs::ProgramsPlan;

constexpr int kMostPrograms = 16, kMostOfProgramList = 256;
constexpr std::uint32_t kDefaultProgramNodes = 3, kMostMachines = 100, kHighestPort = 65'535, kLargestValue = 1 << 20;
constexpr std::uint64_t kDefaultMaxCalls = 20'000'000, kMostCalls = 1'000'000'000'000;
constexpr core::Duration kDefaultRecoveryTimeout = std::chrono::seconds(10);
constexpr core::Between kThinkOfPrograms{std::chrono::milliseconds(50), std::chrono::milliseconds(300)};
// A service must have time to notice a silent peer, and to take its path for errors.
constexpr core::Duration kTimeoutOfUrls = std::chrono::seconds(5);
constexpr std::array kMaelstromWorkloads{"echo",   "unique-ids", "broadcast",       "g-set",
                                         "set",    "g-counter",  "pn-counter",      "counter",
                                         "lin-kv", "kafka",      "txn-list-append", "txn-rw-register"};
constexpr std::array kTopologies{"grid", "line", "total", "tree", "tree2", "tree3", "tree4"};

std::uint32_t NodesOfProgram(const faultline::scenarios::Cluster& cluster, const Program& program) {
  const std::uint32_t nodes = cluster.programs_size() == 1 && cluster.nodes() > 0 ? cluster.nodes() : program.nodes();
  if (nodes == 0 && program.is_test()) return 1;
  return nodes == 0 ? kDefaultProgramNodes : std::min(nodes, kMostMachines);
}

// Placeholders and fault targets give these names another meaning.
bool IsReservedName(const std::string& name) {
  for (const sim::Target& target : sim::Targets()) {
    if (target.name == name) return true;
  }
  const bool is_node =
      name.size() > 1 && (name[0] == 'n' || name[0] == 'c') && name.find_first_not_of("0123456789", 1) == name.npos;
  return is_node || name == "nodes" || name == "peers" || name == "backend" || name == "client";
}

// The package is printed in a command to type (Debian Policy Manual, section 5.6.1).
bool AreDebianPackages(const std::string& text) {
  return text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+-. ") == text.npos &&
         (" " + text).find(" -") == text.npos && (text + " ").find("- ") == text.npos;
}

// False: the block is too large to read.
bool CheckBlock(const std::string& field, const Program& program, FieldReader& reader) {
  if (!AreDebianPackages(program.package()))
    reader.Problem(field + ".package", "want names of Debian packages, with spaces between them");
  const int longest =
      std::max({program.env_size(), program.files_size(), program.volumes_size(), program.aliases_size(),
                program.needs_size(), program.variables_size(), program.setup_size(), program.bootstrap_size(),
                program.join_size(), program.operations_size()});
  if (longest > kMostOfProgramList) reader.Problem(field, "want at most 256 entries in each list");
  if (longest <= kMostOfProgramList) CheckVariables(field, program, reader);
  return longest <= kMostOfProgramList;
}

sim::programs::RolePatterns ReadRoles(const std::string& field, const Program::Roles& from, FieldReader& reader) {
  constexpr int kMostPatterns = 16;
  const auto read = [&](const char* role, const auto& patterns) {
    if (patterns.size() > kMostPatterns) reader.Problem(field, "want at most 16 patterns for each role");
    std::vector<std::string> list;
    for (int i = 0; i < std::min(patterns.size(), kMostPatterns); ++i) {
      if (!sim::IsPattern(patterns[i])) reader.Problem(FieldReader::Element(field + role, i), sim::kWantPattern);
      list.push_back(patterns[i]);
    }
    return list;
  };
  if (from.leader().empty()) reader.Problem(field, "want a pattern for `leader`");
  return {read(".leader", from.leader()), read(".follower", from.follower()), read(".candidate", from.candidate())};
}

// Clients keep the default schedule.
void ReadThreads(const faultline::scenarios::Cluster& cluster, FieldReader& reader, ProgramsPlan& to) {
  sim::programs::ThreadsPlan threads;
  reader.Read("cluster.threads.preempt", cluster.threads().preempt(), ParseRatio, threads.preempt);
  reader.Read("cluster.threads.stall", cluster.threads().stall(), ParseRatio, threads.stall);
  reader.Read("cluster.threads.stall_time", cluster.threads().stall_time(), core::ParseBetween, threads.stall_time);
  reader.Read("cluster.threads.stall_at_locks", cluster.threads().stall_at_locks(), ParseRatio, threads.stall_at_locks);
  if (threads.preempt == sim::Ratio{})
    reader.Problem("cluster.threads.preempt", "want more than 0%, or a thread that polls would starve the others");
  if (threads.stall_time.max > sim::programs::Stall::kLongest)
    reader.Problem("cluster.threads.stall_time", "want at most 1s");
  for (sim::programs::MachinePlan& machine : to.machines) {
    if (machine.node < MembersOf(cluster)) machine.threads = threads;
  }
}

void ReadKernel(const Scenario& scenario, const sim::programs::Quirks& quirks, FieldReader& reader, ProgramsPlan& to) {
  const faultline::scenarios::Kernel& from = scenario.cluster().kernel();
  using sim::programs::kDiskModelNames;
  constexpr std::uint32_t kLargestDiskMebibytes = 1 << 20, kMostMappedFiles = 65'530;  // vm.max_map_count
  constexpr sim::programs::KernelPlan kUsual{.tcp_splits = {sim::Ratio::kBillion / 50}};
  sim::programs::KernelPlan kernel = quirks.has_plain_defaults ? sim::programs::kPlainKernel : kUsual;
  kernel.quirks = quirks;
  const auto* const model = std::ranges::find(kDiskModelNames, from.file_system());
  if (model != kDiskModelNames.end()) {
    kernel.file_system = static_cast<sim::programs::DiskModel>(model - kDiskModelNames.begin());
  } else if (!from.file_system().empty()) {
    reader.Problem("cluster.kernel.file_system", R"(want "ordered", "ext4", "xfs" or "posix")");
  }
  if (!from.listing().empty()) kernel.sorts_listings = from.listing() == "sorted";
  if (!from.listing().empty() && from.listing() != "sorted" && from.listing() != "random")
    reader.Problem("cluster.kernel.listing", R"(want "random" or "sorted")");
  reader.Read("cluster.kernel.tcp_splits", from.tcp_splits(), ParseRatio, kernel.tcp_splits);
  auto mebibytes = static_cast<std::uint32_t>(kernel.disk_bytes >> 20);
  reader.Count("cluster.kernel.disk_size_mib", from.disk_size_mib(), kLargestDiskMebibytes, mebibytes);
  kernel.disk_bytes = std::uint64_t{mebibytes} << 20;
  reader.Count("cluster.kernel.mapped_files", from.mapped_files(), kMostMappedFiles, kernel.mapped_files);
  kernel.first_ip = FirstIpOf(scenario.cluster());
  if (!from.addresses().empty() && from.addresses() != "loopback" &&
      (from.addresses() != "private" || scenario.has_traces() || to.own_server != sim::programs::OwnServer::kNone))
    reader.Problem("cluster.kernel.addresses", R"(want "loopback", or without `traces` and `object_store` "private")");
  kernel.members = static_cast<std::uint32_t>(to.operators.size());
  for (sim::programs::MachinePlan& machine : to.machines) machine.kernel = kernel;
}

void ReadDate(const std::string& text, FieldReader& reader, ProgramsPlan& to) {
  constexpr absl::CivilDay kEpoch(1970), kEarliest(1980), kLatest(2200);  // a clock may step back by a day
  if (text.empty()) return;
  absl::CivilDay day;
  if (!absl::ParseCivilTime(text, &day) || absl::FormatCivilTime(day) != text || day < kEarliest || day > kLatest)
    return reader.Problem("cluster.kernel.date", R"(want a day from 1980 to 2199, such as "2027-03-31")");
  to.date = std::chrono::days(day - kEpoch);
}

void ReadGroups(const faultline::scenarios::Cluster& cluster, FieldReader& reader, ProgramsPlan& to) {
  std::set<std::string> names;
  std::uint32_t members = 0, checked = 0;
  for (int i = 0; i < std::min(cluster.programs_size(), kMostPrograms); ++i) {
    const Program& program = cluster.programs(i);
    const std::string field = ProgramField(i);
    sim::programs::GroupPlan group{NameOfProgram(program), members, NodesOfProgram(cluster, program)};
    reader.NewName(field + ".name", group.name, names);
    if (IsReservedName(group.name)) reader.Problem(field + ".name", "the name \"" + group.name + "\" is reserved");
    reader.Count(field + ".nodes", program.nodes(), kMostMachines, checked);
    reader.Count(field + ".otlp_port", program.otlp_port(), kHighestPort, group.otlp_port);
    core::Duration timeout = kDefaultRecoveryTimeout;
    reader.Read(field + ".recovery_timeout", program.recovery_timeout(), core::ParseDuration, timeout);
    reader.AtLeast(field + ".recovery_timeout", std::chrono::milliseconds(1), timeout);
    to.recovery_timeout = std::max(to.recovery_timeout, timeout);
    if (program.has_roles()) group.roles = ReadRoles(field + ".roles", program.roles(), reader);
    if (program.has_query()) group.query = ReadQuery(field + ".query", program.query(), reader);
    members += group.nodes;
    to.groups.push_back(std::move(group));
  }
  reader.Count("cluster.nodes", std::max(cluster.nodes(), members), kMostMachines, checked);
  if (cluster.programs_size() > 1 && cluster.nodes() != 0 && cluster.nodes() != members) {
    reader.Problem("cluster.nodes", "the programs have " + std::to_string(members) +
                                        " nodes together; change the `nodes` of one program instead");
  }
}

// A model has consistencies of its own, which the tools know.
void ReadPromise(const faultline::scenarios::Workload& from, bool has_model, FieldReader& reader, ProgramsPlan& to) {
  if (has_model || from.consistency() == "none") {
    to.consistency = sim::programs::Consistency::kNone;
  } else if (from.consistency() == "sequential") {
    to.consistency = sim::programs::Consistency::kSequential;
  } else if (!from.consistency().empty() && from.consistency() != "linearizable") {
    reader.Problem("workload.consistency",
                   "want \"linearizable\", \"sequential\" or \"none\", got \"" + from.consistency() + "\"");
  }
  reader.Count("workload.value_size", from.value_size(), kLargestValue, to.value_size);
  if (from.served_by().empty()) return;
  std::vector<std::string> names;
  for (const sim::programs::GroupPlan& group : to.groups) {
    if (group.name == from.served_by()) to.served_by = static_cast<std::uint32_t>(names.size());
    names.push_back(group.name);
  }
  if (names[to.served_by] == from.served_by()) return;
  reader.Problem("workload.served_by",
                 "no program \"" + from.served_by() + "\"" + core::DidYouMean(from.served_by(), names));
}

void ReadClients(const faultline::scenarios::Workload& from, FieldReader& reader, sim::WorkloadPlan& to) {
  if (from.think().empty()) to.think = kThinkOfPrograms;
  reader.Count("workload.clients", from.clients(), kMostMachines, to.clients);
  const int kinds =
      int{from.has_client()} + int{from.has_test()} + int{!from.maelstrom().empty()} + int{!from.urls().empty()};
  if (!from.urls().empty() && from.timeout().empty()) to.timeout = kTimeoutOfUrls;
  if (!from.urls().empty() && (from.keys() != 0 || from.value_size() != 0 || from.sticky() ||
                               !(from.reads() + from.hot() + from.consistency() + from.served_by()).empty()))
    reader.Problem("workload", "beside `urls`, want only `clients`, `think`, `timeout` and `requests`");
  if (kinds != 1 || from.has_test()) to.clients = 0;
  if (kinds != 1 && from.ByteSizeLong() > 0)
    reader.Problem("workload", "programs want either a `client`, a `test`, `urls` or `maelstrom`");
  if (!from.model().empty() && !from.has_client())
    reader.Problem("workload.model", "needs a `client` that performs its operations");
  faultline::scenarios::Workload rest = from;
  rest.clear_test();
  rest.clear_served_by();
  if (kinds == 1 && from.has_test() && rest.ByteSizeLong() > 0)
    reader.Problem("workload", "a `test` makes its own load, so only `served_by` may stand beside it");

  const Program& client = from.has_test() ? from.test() : from.client();
  const std::string field = from.has_test() ? kTestField : kClientField;
  if (client.nodes() != 0)
    reader.Problem(field + ".nodes", from.has_test() ? "a test runs once" : "set workload.clients instead");
  if (client.has_roles()) reader.Problem(field + ".roles", "a client has no roles");
  if (client.has_query()) reader.Problem(field + ".query", "only the cluster's programs can be queried");
  if (!client.name().empty() || client.otlp_port() != 0 || !client.recovery_timeout().empty())
    reader.Problem(field, "a client has no `name`, `otlp_port` or `recovery_timeout`");
  if (HasSetUp(client) || !client.operations().empty())
    reader.Problem(field, "only the cluster's programs have a set-up and `operations`");
}

void ReadMaelstrom(const Scenario& scenario, FieldReader& reader) {
  const faultline::scenarios::Workload& from = scenario.workload();
  if (std::find(kMaelstromWorkloads.begin(), kMaelstromWorkloads.end(), from.maelstrom()) ==
      kMaelstromWorkloads.end()) {
    reader.Problem("workload.maelstrom", "want one of " + absl::StrJoin(kMaelstromWorkloads, ", ") +
                                             core::DidYouMean(from.maelstrom(), kMaelstromWorkloads));
  }
  if (!from.served_by().empty() || from.value_size() != 0)
    reader.Problem("workload", "a Maelstrom workload has no `served_by` or `value_size`");
  if (!from.consistency().empty() && !from.maelstrom().starts_with("txn-"))
    reader.Problem("workload.consistency", "of Maelstrom's workloads, only those of transactions have one");
}

void CheckFieldsOfMaelstrom(const Scenario& scenario, FieldReader& reader) {
  const std::string &workload = scenario.workload().maelstrom(), &topology = scenario.workload().topology();
  const faultline::scenarios::Expect& expect = scenario.expect();
  if (!topology.empty() && workload != "broadcast")
    reader.Problem("workload.topology", "needs the Maelstrom workload broadcast");
  if (!topology.empty() && std::ranges::count(kTopologies, topology) == 0)
    reader.Problem("workload.topology", "want one of " + absl::StrJoin(kTopologies, ", "));
  if (expect.max_messages_per_operation() != 0 && workload.empty())
    reader.Problem("expect.max_messages_per_operation", "needs workload.maelstrom");
  if (!expect.availability().empty() && HasPrograms(scenario) && workload.empty() &&
      !scenario.workload().has_client() && scenario.workload().urls().empty() && !HasQueries(scenario))
    reader.Problem("expect.availability", "needs workload.client, workload.urls, workload.maelstrom or a `query`");
  if (workload == "broadcast" || workload == "g-set" || workload == "set") return;
  constexpr const char* kWantSet = "needs the Maelstrom workload broadcast or g-set";
  if (!expect.max_median_spread().empty()) reader.Problem("expect.max_median_spread", kWantSet);
  if (!expect.max_spread().empty()) reader.Problem("expect.max_spread", kWantSet);
}
// Later checks know only the other targets, so they could not suggest a program.
void CheckSpellingOfTargets(const sim::Plan& plan, FieldReader& reader) {
  std::vector<std::string> names;
  for (const sim::programs::GroupPlan& group : plan.programs->groups) names.push_back(group.name);
  int fault_index = 0;
  for (const sim::FaultPlan& fault : plan.faults) {
    const std::string list = FieldReader::Element("faults", fault_index++) + ".targets";
    for (std::size_t i = 0; i < fault.targets.size(); ++i) {
      const std::string& target = fault.targets[i];
      const std::string_view nearest = core::Nearest(target, names);
      if (nearest.empty() || nearest == target || IsReservedName(target) ||
          sim::CheckTarget(target, plan.nodes, plan.regions, plan.tiers).ok())
        continue;
      reader.Problem(FieldReader::Element(list, static_cast<int>(i)),
                     "no such target" + core::DidYouMean(target, names));
    }
  }
}

// A program's name stands for all of its nodes.
std::vector<std::string> NodesOfTargets(const std::vector<std::string>& targets, const ProgramsPlan& programs) {
  std::vector<std::string> expanded;
  for (const std::string& target : targets) {
    const auto group = std::find_if(programs.groups.begin(), programs.groups.end(),
                                    [&](const sim::programs::GroupPlan& each) { return each.name == target; });
    if (group == programs.groups.end()) {
      expanded.push_back(target);
      continue;
    }
    for (std::uint32_t i = 0; i < group->nodes; ++i) expanded.push_back("n" + std::to_string(group->first + i));
  }
  return expanded;
}

// Its storm is its limit of time.
void ReadLoneTest(const Scenario& scenario, FieldReader& reader, sim::Plan& plan, ProgramsPlan& to) {
  constexpr core::Duration kDefaultLimit = std::chrono::minutes(10);
  if (scenario.workload().client().is_test() || scenario.workload().test().is_test())
    reader.Problem("workload", "only a program of the cluster has `is_test`");
  if (std::ranges::none_of(scenario.cluster().programs(), &Program::is_test)) return;
  const Program& test = scenario.cluster().programs(0);
  if (plan.nodes != 1 || scenario.workload().ByteSizeLong() > 0 || scenario.has_traces() ||
      !scenario.faults().empty() || HasSetUp(test) || !test.operations().empty()) {
    reader.Problem("cluster.programs",
                   "with `is_test`, want one node, and no workload, faults, traces, set-up or operations; "
                   "a test of servers belongs in workload.test");
  }
  if (scenario.run().duration().empty()) plan.storm = kDefaultLimit;
  plan.settles_until_done = false;
  to.settles_until_served = true;
}

void CheckTracesOfPrograms(const Scenario& scenario, FieldReader& reader) {
  if (scenario.traces().tiers_size() > 0)
    reader.Problem("traces.tiers[0]", "a scenario has programs or tiers, not both");
}

void RejectFieldsOfPrograms(const Scenario& scenario, FieldReader& reader) {
  const auto reject = [&](const char* field, bool given) {
    if (given) reader.Problem(field, "needs cluster.programs");
  };
  reject("cluster.protocol", scenario.cluster().protocol() == sim::programs::kProtocol);
  reject("cluster.threads", scenario.cluster().has_threads());
  reject("cluster.kernel", scenario.cluster().has_kernel());
  reject("cluster.object_store", scenario.cluster().has_object_store());
  reject(kTestField, scenario.workload().has_test());
  reject("run.first_start", scenario.run().first_start());
  reject(kClientField, scenario.workload().has_client());
  reject("workload.served_by", !scenario.workload().served_by().empty());
  reject("workload.consistency", !scenario.workload().consistency().empty() && scenario.workload().model().empty());
  reject("workload.value_size", scenario.workload().value_size() != 0);
  reject("workload.maelstrom", !scenario.workload().maelstrom().empty());
  reject("run.max_calls", scenario.run().max_calls() != 0);
  reject("run.max_calls_after_violation", scenario.run().max_calls_after_violation() != 0);
}

// Under this promise, every violation of `durability` is also one of `linearizability`.
void ExtendKnownGap(sim::Plan& plan) {
  if (plan.programs->consistency != sim::programs::Consistency::kLinearizable) return;
  const auto gap = std::ranges::find(plan.known_gaps, "linearizability", &sim::KnownGap::monitor);
  if (gap != plan.known_gaps.end()) plan.known_gaps.push_back({"durability", gap->reason});
}

}  // namespace

std::string NameOfProgram(const Program& program) {
  if (!program.name().empty()) return program.name();
  const auto words = SplitCommand(program.command());
  const std::string first = words.ok() ? words->front() : program.command().substr(0, program.command().find(' '));
  const std::string name = std::filesystem::path(first).stem().string();
  return FieldReader::IsName(name) && !IsReservedName(name) ? name : "program";
}

std::uint32_t MembersOf(const faultline::scenarios::Cluster& cluster) {
  std::uint32_t members = 0;
  for (int i = 0; i < std::min(cluster.programs_size(), kMostPrograms); ++i)
    members += NodesOfProgram(cluster, cluster.programs(i));
  return members;
}

void ReadPrograms(Scenario& scenario, const Origin& origin, FieldReader& reader, LoadedScenario& to) {
  CheckFieldsOfMaelstrom(scenario, reader);
  const bool has_services = HasServices(scenario, origin.own_input);
  if (!has_services) RejectFieldsOfServices(scenario, reader);
  if (!HasPrograms(scenario)) return RejectFieldsOfPrograms(scenario, reader);
  const faultline::scenarios::Cluster& cluster = scenario.cluster();
  const auto plan = std::make_shared<ProgramsPlan>();
  to.plan.programs = plan;
  if (has_services) plan->services.emplace();
  if (!cluster.protocol().empty() && cluster.protocol() != sim::programs::kProtocol)
    reader.Problem("cluster.protocol", "a cluster runs a protocol or programs, not both");
  ReadGroups(cluster, reader, *plan);
  ReadFacts(scenario, reader, *plan);
  to.plan.workload.model = ModelOf(scenario.workload());
  ReadPromise(scenario.workload(), !to.plan.workload.model.empty(), reader, *plan);
  ExtendKnownGap(to.plan);
  ReadClients(scenario.workload(), reader, to.plan.workload);
  if (scenario.has_traces()) CheckTracesOfPrograms(scenario, reader);
  plan->maelstrom = scenario.workload().maelstrom();
  plan->topology = scenario.workload().topology();
  if (!plan->maelstrom.empty()) ReadMaelstrom(scenario, reader);
  ReadOwnServer(scenario, reader, to.plan, *plan);
  CheckSpellingOfTargets(to.plan, reader);
  for (sim::FaultPlan& fault : to.plan.faults) fault.targets = NodesOfTargets(fault.targets, *plan);
  plan->has_test = scenario.workload().has_test();
  if (scenario.workload().has_client() || plan->has_test || !plan->maelstrom.empty() || has_services)
    plan->settles_until_served = std::exchange(to.plan.settles_until_done, false);
  if (plan->settles_until_served && scenario.run().settle().starts_with(kSettleAtLeast))
    reader.Problem("run.settle", "with this workload, want \"auto\" or a time without \"at least\"");
  ReadLoneTest(scenario, reader, to.plan, *plan);
  plan->max_calls = scenario.run().max_calls() == 0 ? kDefaultMaxCalls : scenario.run().max_calls();
  if (plan->max_calls > kMostCalls) reader.Problem("run.max_calls", "want at most 10^12");
  plan->max_calls_after_violation = scenario.run().max_calls_after_violation();

  if (cluster.programs_size() > kMostPrograms) return reader.Problem("cluster.programs", "want at most 16 programs");
  bool is_bounded = CheckBlock(kClientField, scenario.workload().client(), reader) && to.plan.nodes <= kMostMachines;
  is_bounded &= CheckBlock(kTestField, scenario.workload().test(), reader);
  for (int i = 0; i < cluster.programs_size(); ++i)
    is_bounded &= CheckBlock(ProgramField(i), cluster.programs(i), reader);
  const Trust trust = is_bounded ? AdmitPrograms(scenario, origin, reader, to.copied) : Trust::kRefused;
  if (trust == Trust::kRefused) return;
  ReadSetUp(scenario, reader, *plan);
  if ((plan->has_test && !origin.program_quirks) || (scenario.has_traces() && !has_services))
    CheckReadyWithoutClients(scenario, reader);  // a test's seed file stays valid
  ReadMachines(scenario, origin, to.plan, reader, *plan);
  ReadThreads(cluster, reader, *plan);
  ReadKernel(scenario, origin.program_quirks.value_or(sim::programs::Quirks{}), reader, *plan);
  ReadDate(cluster.kernel().date(), reader, *plan);
  if (scenario.has_traces() || has_services) ReadTracesOfPrograms(scenario, reader, *plan);
  // A seed file chooses the folder, so programs that run without permission get none.
  if (trust == Trust::kAllowed) ShareScenarioFolder(scenario, origin, *plan);
  if (!reader.status().ok()) plan->machines.clear();
}

}  // namespace scenarios
