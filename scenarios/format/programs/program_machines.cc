#include "scenarios/format/programs/program_machines.h"

#include <filesystem>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "protocols/core/os.h"
#include "scenarios/format/programs/command_words.h"
#include "scenarios/format/programs/placeholders.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/program_variables.h"
#include "scenarios/format/programs/roots/image.h"
#include "scenarios/format/programs/roots/pack.h"

namespace scenarios {
namespace {

using sim::programs::Command;
using sim::programs::MachinePlan;
using sim::programs::ProgramsPlan;

constexpr std::size_t kMostExpandedBytes = 64 << 20, kLongestProgramPath = 1024, kLongestHostName = 253;

std::string NormalPath(const std::string& path) { return std::filesystem::path(path).lexically_normal().string(); }

bool LiesBelow(const std::string& path, std::string_view folder) { return path.starts_with(std::string(folder) + "/"); }

// faultline-node is built and packed with faultline, in a folder that the PATH of programs may lack.
std::string PathOfCompanion(const std::string& program, const sim::programs::Root* root) {
  if (program != "faultline-node" || (root != nullptr && !root->name.empty())) return program;
  std::error_code unknown;
  std::filesystem::path folder = root != nullptr ? "" : std::filesystem::path(core::os::ProgramPath()).parent_path();
  if (root != nullptr) {
    for (const auto& [path, file] : root->index) {
      if (path.ends_with("/" + program) && file.exists()) folder = sim::programs::FolderAbove(path);
    }
  }
  const std::string searched = ":" + std::string(sim::programs::kDefaultPath) + ":";
  if (folder.empty() || absl::StrContains(searched, ":" + folder.string() + ":")) return program;
  return root != nullptr || std::filesystem::exists(folder / program, unknown) ? (folder / program).string() : program;
}

class MachineReader {
 public:
  MachineReader(Viewpoint viewpoint, const Origin& origin, FieldReader& reader)
      : viewpoint_(std::move(viewpoint)), origin_(origin), reader_(reader) {}

  // Reads the next node.
  void Add(const std::string& field, const Program& program, const std::vector<core::Parameter>& changes = {}) {
    machines_.emplace_back().node = viewpoint_.node;
    viewpoint_.variables = VariablesOf(program);
    for (const core::Parameter& change : changes) Change(field, program, change);
    hosts_.push_back({HostName(viewpoint_)});
    ReadRoot(field + ".root", program);
    ReadList(field + ".env", program.env(), &MachineReader::AddVariable);
    ReadList(field + ".volumes", program.volumes(), &MachineReader::AddVolume);
    ReadList(field + ".aliases", program.aliases(), &MachineReader::AddAlias);
    for (int i = 0; i < program.files_size(); ++i) AddFile(FieldReader::Element(field + ".files", i), program.files(i));
    if (!program.command().empty() || (!viewpoint_.root && !wrong_.contains(field + ".root")))
      machines_.back().command = ReadCommand(field + ".command", program.command());
    if (viewpoint_.root) AddDefaultsOfImage(field, viewpoint_.root->settings, program.command().empty());
    if (!program.working_folder().empty()) {
      const std::string folder = ExpandString(field + ".working_folder", program.working_folder());
      machines_.back().working_folder = std::filesystem::path(sim::programs::kNodeFolder) / folder;
    }
    machines_.back().is_test = program.is_test();
    if (viewpoint_.node < viewpoint_.members) AddOperator(field, program);
    ++viewpoint_.node;
  }

  // The next node is one that faultline plays.
  void AddPlayed(std::string host) {
    machines_.emplace_back().node = viewpoint_.node++;
    hosts_.push_back({std::move(host)});
  }
  // A client may name the bucket in the host, as in traces.s3.
  void AddObjectStore(const std::vector<std::string>& buckets) {
    const std::string host(sim::programs::kObjectStoreName);
    AddPlayed(host);
    for (const std::string& bucket : buckets) hosts_.back().push_back(absl::StrCat(bucket, ".", host));
  }
  void AddHost(std::string host) { hosts_.push_back({std::move(host)}); }

  void Finish(ProgramsPlan& to) && {
    for (MachinePlan& machine : machines_) machine.hosts = hosts_;
    to.machines = std::move(machines_);
    to.operators = std::move(operators_);
    to.root_paths.assign(root_paths_.begin(), root_paths_.end());
  }

 private:
  // A fault may choose another value of a variable. An error in that root must not wait for it.
  void ReadRoot(const std::string& field, const Program& program) {
    viewpoint_.root = machines_.back().packed = origin_.pack ? origin_.pack->RootNamed("") : nullptr;
    for (int i = 0; i < program.variables_size(); ++i) {
      if (!absl::StrContains(program.root(), program.variables(i).key())) continue;
      for (std::string value : program.variables(i).values()) {
        std::swap(value, viewpoint_.variables[i].value);
        OpenRoot(field, program.root());
        std::swap(value, viewpoint_.variables[i].value);
      }
    }
    machines_.back().root = viewpoint_.root = OpenRoot(field, program.root());
  }

  std::shared_ptr<const sim::programs::Root> OpenRoot(const std::string& field, const std::string& typed) {
    std::string name = ExpandString(field, typed);
    if (typed.starts_with("{{scenario}}") && !name.empty()) name.replace(0, sim::programs::kScenarioFolder.size(), ".");
    if (origin_.pack) return origin_.pack->RootNamed(name);
    if (name.empty()) return nullptr;
    const auto root = roots::OpenRoot(name, origin_.folder);
    if (!root.ok()) Problem(field, std::string(root.status().message()));
    root_paths_.insert(roots::PathOfRoot(name, origin_.folder));
    return root.value_or(nullptr);
  }

  // A later variable replaces an earlier one of the same name.
  void AddDefaultsOfImage(const std::string& field, const sim::programs::ImageSettings& image, bool needs_command) {
    MachinePlan& machine = machines_.back();
    machine.environment.insert(machine.environment.begin(), image.environment.begin(), image.environment.end());
    if (!needs_command) return;
    if (image.command.empty()) Problem(field + ".command", "want a command, since the root supplies none");
    machine.command = image.command;
    machine.working_folder = image.working_folder;
  }

  // Only a declared value, since the user has trusted no other.
  void Change(const std::string& field, const Program& program, const core::Parameter& change) {
    const auto variable = std::ranges::find(program.variables(), change.key, &Program::Variable::key);
    if (variable == program.variables().end()) return Problem(field, "there is no variable \"" + change.key + "\"");
    if (std::ranges::count(variable->values(), change.value) == 0)
      return Problem(field, "\"" + change.value + "\" is not among the `values` of " + change.key);
    viewpoint_.variables[static_cast<std::size_t>(variable - program.variables().begin())].value = change.value;
  }

  void AddOperator(const std::string& field, const Program& program) {
    const bool is_first = std::ranges::count(viewpoint_.groups, viewpoint_.node, &sim::programs::GroupPlan::first) > 0;
    sim::programs::OperatorPlan& plan = operators_.emplace_back();
    plan.setup = ReadCommands(field + ".setup", program.setup());
    plan.after_start = is_first ? ReadCommands(field + ".bootstrap", program.bootstrap())
                                : ReadCommands(field + ".join", program.join());
    if (!program.ready().command().empty())
      plan.ready_command = ReadCommand(field + ".ready.command", program.ready().command());
    plan.ready_line = program.ready().logged();
    for (int i = 0; i < program.operations_size(); ++i) {
      const Program::Operation& from = program.operations(i);
      const std::string element = FieldReader::Element(field + ".operations", i);
      plan.operations.push_back({from.name(), ReadCommands(element + ".begin", from.begin()),
                                 from.stops() || !from.set().empty(), ReadCommands(element + ".end", from.end())});
      const std::vector<core::Parameter> own = viewpoint_.variables;
      for (const std::string& text : from.set()) {
        const std::pair<std::string, std::string> parts = absl::StrSplit(text, absl::MaxSplits('=', 1));
        Change(element + ".set", program,
               plan.operations.back().set.emplace_back(core::Parameter{parts.first, parts.second}));
      }
      viewpoint_.variables = own;
    }
  }

  std::vector<Command> ReadCommands(const std::string& list,
                                    const google::protobuf::RepeatedPtrField<std::string>& texts) {
    std::vector<Command> commands;
    commands.reserve(static_cast<std::size_t>(texts.size()));
    for (int i = 0; i < texts.size(); ++i) commands.push_back(ReadCommand(FieldReader::Element(list, i), texts[i]));
    return commands;
  }

  void ReadList(const std::string& list, const google::protobuf::RepeatedPtrField<std::string>& texts,
                void (MachineReader::*add)(const std::string&, const std::string&)) {
    for (int i = 0; i < texts.size(); ++i) {
      const std::string field = FieldReader::Element(list, i);
      (this->*add)(field, ExpandString(field, texts[i]));
    }
  }

  void AddVariable(const std::string& field, const std::string& variable) {
    const std::size_t equals = variable.find('=');
    if (equals == 0 || equals == variable.npos) return Problem(field, "want NAME=VALUE, got \"" + variable + "\"");
    for (const std::string& other : machines_.back().environment) {
      if (other.starts_with(variable.substr(0, equals + 1))) Problem(field, "this variable is given twice");
    }
    machines_.back().environment.push_back(variable);
  }

  void AddVolume(const std::string& field, const std::string& typed) {
    std::string volume = NormalPath(typed);
    while (volume.ends_with('/')) volume.pop_back();
    if (!volume.starts_with('/') || volume.size() > kLongestProgramPath)
      return Problem(field, "want an absolute folder such as /var/lib/server, got \"" + typed + "\"");
    if (LiesBelow(volume + "/", sim::programs::kScenarioFolder)) Problem(field, "the scenario's folder is read-only");
    machines_.back().volumes.push_back(std::move(volume));
  }

  void AddAlias(const std::string& field, const std::string& alias) {
    if (!IsHostName(alias)) return Problem(field, "want a host name, got \"" + alias + "\"");
    hosts_.back().push_back(alias);
  }

  void AddFile(const std::string& field, const Program::File& file) {
    if (!file.from().empty() || !file.template_().empty()) return;  // it could not be read, and that is reported
    const std::string path_field = field + ".path";
    std::string path = NormalPath(ExpandString(path_field, file.path()));
    if (LiesBelow(path, sim::programs::kNodeFolder)) path.erase(0, sim::programs::kNodeFolder.size() + 1);
    if (path.empty() || path == "." || path.ends_with('/') || LiesBelow(path + "/", "..") ||
        path.size() > kLongestProgramPath) {
      return Problem(path_field, "want the path of a file in the node's folder, got \"" + file.path() + "\"");
    }
    MachinePlan& machine = machines_.back();
    const auto holds_it = [&](const std::string& volume) { return LiesBelow(path, volume); };
    if (path.starts_with('/') && std::none_of(machine.volumes.begin(), machine.volumes.end(), holds_it))
      Problem(path_field, "want a relative path, or one below one of `volumes`");
    for (const auto& [other, text] : machine.files) {
      if (other == path || LiesBelow(other, path) || LiesBelow(path, other))
        Problem(path_field, "there is already a file \"" + other + "\"");
    }
    machine.files[path] = Expand(field, file.text());
  }

  Command ReadCommand(const std::string& field, const std::string& command) {
    absl::StatusOr<std::vector<std::string>> words = SplitCommand(ExpandString(field, command));
    if (!words.ok()) {
      Problem(field, std::string(words.status().message()));
      return {};
    }
    std::string& program = words->front();
    if (const std::size_t slash = program.find('/'); slash != 0 && slash != program.npos) {
      const std::string path = NormalPath(program);
      if (LiesBelow(path, "..")) Problem(field, "want an absolute path for a program outside the scenario's folder");
      const bool is_own = machines_.back().files.contains(path);
      program = std::string(is_own ? sim::programs::kNodeFolder : sim::programs::kScenarioFolder) + "/" + path;
    }
    program = PathOfCompanion(program, viewpoint_.root.get());
    return *std::move(words);
  }

  std::string Expand(const std::string& field, const std::string& text) {
    if (wrong_.contains(field)) return "";
    absl::StatusOr<std::string> expanded = ExpandPlaceholders(text, viewpoint_, bytes_left_);
    if (!expanded.ok()) {
      Problem(field, std::string(expanded.status().message()));
      return "";
    }
    bytes_left_ -= expanded->size();
    return *std::move(expanded);
  }

  // For a text that becomes a C string.
  std::string ExpandString(const std::string& field, const std::string& text) {
    std::string expanded = Expand(field, text);
    if (expanded.find('\0') != expanded.npos) Problem(field, "want no NUL byte");
    return expanded;
  }

  // Reports a field once, and not once for each node.
  void Problem(const std::string& field, const std::string& problem) {
    if (wrong_.insert(field).second) reader_.Problem(field, problem);
  }

  Viewpoint viewpoint_;
  const Origin& origin_;
  FieldReader& reader_;
  std::vector<MachinePlan> machines_;
  std::vector<sim::programs::OperatorPlan> operators_;
  std::vector<std::vector<std::string>> hosts_;
  std::set<std::string> wrong_, root_paths_;
  std::size_t bytes_left_ = kMostExpandedBytes;
};

bool MentionsScenarioFolder(const std::string& text) { return text.find(sim::programs::kScenarioFolder) != text.npos; }

bool AnyMentionsScenarioFolder(const std::vector<Command>& commands) {
  return std::ranges::any_of(commands,
                             [](const Command& words) { return std::ranges::any_of(words, MentionsScenarioFolder); });
}

bool UsesScenarioFolder(const ProgramsPlan& plan) {
  std::vector<Command> texts;
  const auto add = [&](const std::vector<Command>& commands) {
    texts.insert(texts.end(), commands.begin(), commands.end());
  };
  for (const MachinePlan& machine : plan.machines) {
    add({machine.command, machine.environment, {machine.working_folder}});
    if (std::ranges::any_of(machine.files, [](const auto& file) { return MentionsScenarioFolder(file.second); }))
      return true;
  }
  for (const sim::programs::OperatorPlan& one : plan.operators) {
    for (const std::vector<Command>& commands : {one.setup, one.after_start, {one.ready_command}}) add(commands);
    for (const sim::programs::OperationPlan& operation : one.operations) {
      add(operation.begin);
      add(operation.end);
    }
  }
  return AnyMentionsScenarioFolder(texts);
}

// Gives all variables their first values, then their second ones, and so on. With very many values, it assumes a use.
bool MayUseScenarioFolder(const Program& program, std::uint32_t member, const ProgramsPlan& plan) {
  constexpr int kMostTriedValues = 64;
  for (int place = 0; place < kMostTriedValues; ++place) {
    std::vector<core::Parameter> changes;
    for (const Program::Variable& variable : program.variables()) {
      if (place < variable.values_size()) changes.push_back({variable.key(), variable.values(place)});
    }
    if (changes.empty()) return false;
    const absl::StatusOr<sim::programs::MemberPlan> revised = plan.revise(member, changes);
    if (revised.ok() && UsesScenarioFolder({.machines = {revised->machine}, .operators = {revised->commands}}))
      return true;
  }
  return true;
}

bool NeedsScenarioFolder(const Scenario& scenario, const ProgramsPlan& plan) {
  if (UsesScenarioFolder(plan)) return true;
  // A fault may choose another program beside the scenario.
  auto group = plan.groups.begin();
  for (const Program& program : scenario.cluster().programs()) {
    if (MayUseScenarioFolder(program, (group++)->first, plan)) return true;
    for (const Program::Variable& variable : program.variables()) {
      if (std::ranges::any_of(variable.values(), [](const std::string& value) { return value.starts_with("./"); }))
        return true;
    }
  }
  return false;
}

absl::StatusOr<sim::programs::MemberPlan> ReviseMember(const faultline::scenarios::Cluster& cluster,
                                                       const Origin& origin, Viewpoint viewpoint,
                                                       const std::vector<core::Parameter>& changes) {
  int group = 0;
  while (viewpoint.node >= viewpoint.groups[group].first + viewpoint.groups[group].nodes) ++group;
  const Locations nowhere;
  FieldReader reader(nowhere, "");
  MachineReader machines(std::move(viewpoint), origin, reader);
  machines.Add(ProgramField(group), cluster.programs(group), changes);
  ProgramsPlan revised;
  std::move(machines).Finish(revised);
  if (!reader.status().ok()) return reader.status();
  return sim::programs::MemberPlan{std::move(revised.machines[0]), std::move(revised.operators[0])};
}

}  // namespace

bool IsHostName(const std::string& name) {
  constexpr const char* kOfHostNames = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  return !name.empty() && name.size() <= kLongestHostName && name.find_first_not_of(kOfHostNames) == name.npos;
}

sim::programs::Ip FirstIpOf(const faultline::scenarios::Cluster& cluster) {
  return cluster.kernel().addresses() == "private" ? sim::programs::kFirstPrivateIp : sim::programs::kFirstIp;
}

void ReadMachines(const Scenario& scenario, const Origin& origin, const sim::Plan& plan, FieldReader& reader,
                  ProgramsPlan& to) {
  using sim::programs::OwnServer;
  MachineReader machines({to.groups, plan.nodes, 0, to.own_server, {}, FirstIpOf(scenario.cluster())}, origin, reader);
  for (int i = 0; i < scenario.cluster().programs_size(); ++i) {
    for (std::uint32_t k = 0; k < to.groups[static_cast<std::size_t>(i)].nodes; ++k)
      machines.Add(ProgramField(i), scenario.cluster().programs(i));
  }
  if (to.own_server == OwnServer::kBackend) to.services ? machines.AddPlayed("backend") : machines.AddHost("backend");
  if (to.own_server == OwnServer::kObjectStore) machines.AddObjectStore(to.buckets);
  for (std::uint32_t k = 0; !scenario.workload().urls().empty() && k < plan.workload.clients; ++k)
    machines.AddPlayed("c" + std::to_string(k));
  for (std::uint32_t k = 0; scenario.workload().has_client() && k < plan.workload.clients; ++k)
    machines.Add(kClientField, scenario.workload().client());
  if (scenario.workload().has_test()) machines.Add(kTestField, scenario.workload().test());
  std::move(machines).Finish(to);
  to.revise = [cluster = scenario.cluster(), origin, groups = to.groups, members = plan.nodes, own = to.own_server](
                  std::uint32_t member, const std::vector<core::Parameter>& changes) {
    return ReviseMember(cluster, origin, {groups, members, member, own, {}, FirstIpOf(cluster)}, changes);
  };
}

void ShareScenarioFolder(const Scenario& scenario, const Origin& origin, ProgramsPlan& plan) {
  if (!NeedsScenarioFolder(scenario, plan)) return;
  std::error_code ignored;
  const std::string real =
      origin.pack ? std::string(sim::programs::kScenarioFolder)
                  : std::filesystem::canonical(origin.folder.empty() ? "." : origin.folder, ignored).string();
  for (MachinePlan& machine : plan.machines) machine.scenario_folder = real;
}

}  // namespace scenarios
