#include "scenarios/format/program_machines.h"

#include <filesystem>
#include <set>

#include "absl/strings/match.h"
#include "scenarios/format/command_words.h"
#include "scenarios/format/placeholders.h"
#include "scenarios/format/program_trust.h"
#include "scenarios/format/program_variables.h"

namespace scenarios {
namespace {

using sim::programs::MachinePlan;

constexpr std::size_t kMostExpandedBytes = 64 << 20, kLongestProgramPath = 1024, kLongestHostName = 253;

std::string NormalPath(const std::string& path) { return std::filesystem::path(path).lexically_normal().string(); }

bool LiesBelow(const std::string& path, std::string_view folder) { return path.starts_with(std::string(folder) + "/"); }

// faultline-node is built and packed with faultline, in a folder that the PATH of programs may lack.
std::string PathOfCompanion(const std::string& program) {
  if (program != "faultline-node") return program;
  std::error_code unknown;
  const std::filesystem::path folder = std::filesystem::read_symlink("/proc/self/exe", unknown).parent_path();
  const std::string searched = ":" + std::string(sim::programs::kDefaultPath) + ":";
  if (unknown || absl::StrContains(searched, ":" + folder.string() + ":")) return program;
  return std::filesystem::exists(folder / program, unknown) ? (folder / program).string() : program;
}

class MachineReader {
 public:
  MachineReader(Viewpoint viewpoint, FieldReader& reader) : viewpoint_(std::move(viewpoint)), reader_(reader) {}

  // Reads the next node.
  void Add(const std::string& field, const Program& program) {
    machines_.emplace_back().node = viewpoint_.node;
    viewpoint_.variables = VariablesOf(program);
    hosts_.push_back({HostName(viewpoint_)});
    ReadList(field + ".env", program.env(), &MachineReader::AddVariable);
    ReadList(field + ".volumes", program.volumes(), &MachineReader::AddVolume);
    ReadList(field + ".aliases", program.aliases(), &MachineReader::AddAlias);
    for (int i = 0; i < program.files_size(); ++i) AddFile(FieldReader::Element(field + ".files", i), program.files(i));
    ReadCommand(field + ".command", program.command());
    ++viewpoint_.node;
  }

  std::vector<MachinePlan> Finish() && {
    if (viewpoint_.has_backend) hosts_.push_back({"backend"});
    for (MachinePlan& machine : machines_) machine.hosts = hosts_;
    return std::move(machines_);
  }

 private:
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
    constexpr const char* kOfHostNames = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
    if (alias.empty() || alias.size() > kLongestHostName || alias.find_first_not_of(kOfHostNames) != alias.npos)
      return Problem(field, "want a host name, got \"" + alias + "\"");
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

  void ReadCommand(const std::string& field, const std::string& command) {
    absl::StatusOr<std::vector<std::string>> words = SplitCommand(ExpandString(field, command));
    if (!words.ok()) return Problem(field, std::string(words.status().message()));
    std::string& program = words->front();
    if (const std::size_t slash = program.find('/'); slash != 0 && slash != program.npos) {
      const std::string path = NormalPath(program);
      if (LiesBelow(path, "..")) Problem(field, "want an absolute path for a program outside the scenario's folder");
      const bool is_own = machines_.back().files.contains(path);
      program = std::string(is_own ? sim::programs::kNodeFolder : sim::programs::kScenarioFolder) + "/" + path;
    }
    program = PathOfCompanion(program);
    machines_.back().command = *std::move(words);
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
  FieldReader& reader_;
  std::vector<MachinePlan> machines_;
  std::vector<std::vector<std::string>> hosts_;
  std::set<std::string> wrong_;
  std::size_t bytes_left_ = kMostExpandedBytes;
};

bool MentionsScenarioFolder(const MachinePlan& machine) {
  const auto mentions = [](const std::string& text) { return text.find(sim::programs::kScenarioFolder) != text.npos; };
  for (const auto& [path, text] : machine.files) {
    if (mentions(text)) return true;
  }
  return std::any_of(machine.command.begin(), machine.command.end(), mentions) ||
         std::any_of(machine.environment.begin(), machine.environment.end(), mentions);
}

}  // namespace

std::vector<MachinePlan> ReadMachines(const Scenario& scenario, const sim::Plan& plan, FieldReader& reader) {
  MachineReader machines({plan.programs->groups, plan.nodes, 0, scenario.has_traces()}, reader);
  for (int i = 0; i < scenario.cluster().programs_size(); ++i) {
    for (std::uint32_t k = 0; k < plan.programs->groups[static_cast<std::size_t>(i)].nodes; ++k)
      machines.Add(ProgramField(i), scenario.cluster().programs(i));
  }
  for (std::uint32_t k = 0; scenario.workload().has_client() && k < plan.workload.clients; ++k)
    machines.Add(kClientField, scenario.workload().client());
  return std::move(machines).Finish();
}

void ShareScenarioFolder(const std::string& folder, std::vector<MachinePlan>& machines) {
  if (std::none_of(machines.begin(), machines.end(), MentionsScenarioFolder)) return;
  std::error_code ignored;
  const std::string real = std::filesystem::canonical(folder.empty() ? "." : folder, ignored).string();
  for (MachinePlan& machine : machines) machine.scenario_folder = real;
}

}  // namespace scenarios
