#include "scenarios/format/programs/platform.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "absl/strings/str_replace.h"
#include "scenarios/format/programs/checkout.h"
#include "scenarios/format/programs/input_lines.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/roots/pack.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"

namespace scenarios {
namespace {

// A program reads such files, and hardly ever creates them.
constexpr std::array kEndingsOfInputs{".py",  ".js",  ".mjs",  ".sh",   ".rb",  ".pl",   ".lua",
                                      ".jar", ".cfg", ".conf", ".yaml", ".yml", ".toml", ".ini"};

bool PathExists(const std::filesystem::path& path) { return ::access(path.c_str(), F_OK) == 0; }

bool IsExecutableFile(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0;
}

// `path` with the folder `to` in place of `from`, if it lies there.
std::string Rebased(const std::string& path, std::string_view from, std::string_view to) {
  if (from.empty() || !path.starts_with(std::string(from) + "/")) return path;
  return std::string(to) + path.substr(from.size());
}

// Checks one block of a scenario, as its first node sees it.
class Installation {
 public:
  Installation(const LoadedScenario& scenario, const Program& program, std::uint32_t node)
      : scenario_(scenario), program_(program), machine_(scenario.plan.programs->machines[node]) {}

  void Check(const std::string& field, FieldReader& reader) const {
    const std::string problem = CommandProblem();
    if (!problem.empty()) return reader.Problem(field + ".command", problem);
    for (int i = 0; i < program_.needs_size(); ++i) {
      const std::filesystem::path path = Beside(Rebased(program_.needs(i), "{{scenario}}", "."));
      if (IsInRoot(program_.needs(i)) ? machine_.root->Follow(program_.needs(i)).exists() : PathExists(path)) continue;
      return reader.Problem(FieldReader::Element(field + ".needs", i), "no such file: " + path.string() + Advice());
    }
    if (scenario_.origin.built_in || scenario_.plan.windows) return;  // it has run before
    if (!machine_.working_folder.empty()) return;
    for (const std::string& word : machine_.command) {
      const std::string path = word.substr(word.find('=') + 1);
      if (!IsInputBeside(path)) continue;
      reader.Problem(field + ".command", "a node starts in its own folder; write {{scenario}}/" + path);
    }
  }

 private:
  [[nodiscard]] std::string CommandProblem() const {
    std::string command = machine_.command.front();
    if (command.find('/') != std::string::npos) command = std::filesystem::path(machine_.working_folder) / command;
    if (command.starts_with('/')) {
      if (CanRun(command)) return "";
      if (IsInRoot(command)) return "the root " + machine_.root->name + " has no executable file " + command;
      const std::string real = Real(command);
      return PathExists(real) ? real + " is not an executable file; use chmod +x, or name its interpreter first"
                              : "no such program: " + real + Advice();
    }
    std::string search(sim::programs::kDefaultPath);
    for (const std::string& variable : machine_.environment) {
      if (variable.starts_with("PATH=")) search = variable.substr(variable.find('=') + 1);
    }
    std::istringstream folders(search);
    for (std::string folder; std::getline(folders, folder, ':');) {
      if (CanRun(std::filesystem::path(sim::programs::kNodeFolder) / folder / command)) return "";
    }
    if (machine_.root) return "the root " + machine_.root->name + " has no program " + command + " in " + search;
    const bool is_near = machine_.files.contains(command) || IsExecutableFile(Beside(command));
    if (is_near && program_.package().empty()) return command + " is not in the PATH of programs; write ./" + command;
    if (!program_.package().empty()) return command + " is not installed" + Advice();
    return "no program " + command + " in " + search + "; install it, or write its path";
  }

  [[nodiscard]] bool CanRun(const std::string& path) const {
    return IsOwnFile(Rebased(path, sim::programs::kNodeFolder, ".")) ||
           (IsInRoot(path) ? machine_.root->Follow(path).is_executable : IsExecutableFile(Real(path)));
  }

  [[nodiscard]] bool IsInRoot(const std::string& path) const {
    return machine_.root && path.starts_with('/') && Real(path) == path;
  }
  [[nodiscard]] bool IsOwnFile(const std::filesystem::path& path) const {
    return machine_.files.contains(path.lexically_normal().string());
  }
  [[nodiscard]] bool IsInputBeside(const std::filesystem::path& path) const {
    return std::count(kEndingsOfInputs.begin(), kEndingsOfInputs.end(), path.extension().string()) > 0 &&
           path.is_relative() && !IsOwnFile(path) && PathExists(Beside(path));
  }
  [[nodiscard]] std::string Real(const std::string& path) const {
    return Rebased(path, sim::programs::kScenarioFolder, machine_.scenario_folder);
  }
  [[nodiscard]] std::filesystem::path Beside(const std::filesystem::path& path) const {
    return (scenario_.origin.folder / path).lexically_normal();
  }
  [[nodiscard]] std::string Advice() const {
    return program_.package().empty() ? "" : "; on Debian: sudo apt-get install " + program_.package();
  }

  const LoadedScenario& scenario_;
  const Program& program_;
  const sim::programs::MachinePlan& machine_;
};

// A virtual machine may give several models one name, so the numbers count too.
std::string ProcessorModel() {
  std::map<std::string, std::string> values;
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line) && !line.empty();) {
    const std::size_t colon = line.find(": ");
    if (colon != line.npos) values[line.substr(0, line.find_first_of("\t:"))] = line.substr(colon + 2);
  }
  return Printable(values["model name"] + " (family " + values["cpu family"] + ", model " + values["model"] + ")");
}

std::string KernelRelease() {
  utsname name{};
  ::uname(&name);
  return Printable(name.release);
}

// It is the same in every checkout.
std::string HashOfConfiguration(const LoadedScenario& loaded, const std::string& checkout) {
  const Scenario& scenario = loaded.proto;
  std::string text = PrintText(scenario.workload());
  for (const Program& program : scenario.cluster().programs()) text += PrintText(program);
  for (const sim::programs::MachinePlan& machine : loaded.plan.programs->machines) {
    if (!machine.root) continue;
    const sim::programs::ImageSettings& image = machine.root->settings;
    for (const auto& words : {image.command, image.environment, image.volumes, {image.working_folder}})
      text += absl::StrJoin(words, "\n");
    if (const int signal = StopSignalOf(machine); signal != sim::programs::kTerminationSignal)
      text += std::to_string(signal);
  }
  if (!checkout.empty()) absl::StrReplaceAll({{checkout, ""}}, &text);
  return core::ToHex(core::FingerprintOf(text));
}

}  // namespace

std::string HashOfFile(const std::string& path) {
  constexpr std::size_t kPiece = 1 << 16;  // another size would give other hashes
  std::ifstream file(path, std::ios::binary);
  std::string piece(kPiece, '\0');
  core::Fingerprint hash;
  while (file) {
    file.read(piece.data(), kPiece);
    hash.MixBytes({piece.data(), static_cast<std::size_t>(file.gcount())});
  }
  return file.eof() ? core::ToHex(hash.Finished()) : "unreadable";
}

absl::Status CheckInstalled(const LoadedScenario& scenario) {
  if (!scenario.plan.programs || scenario.origin.pack) return absl::OkStatus();
  const Locations unknown{scenario.origin.file, {}};
  FieldReader reader(scenario.where.file.empty() ? unknown : scenario.where,
                     scenario.where.where.contains("scenario") ? "scenario." : "");
  int index = 0;
  for (const sim::programs::GroupPlan& group : scenario.plan.programs->groups) {
    Installation(scenario, scenario.proto.cluster().programs(index), group.first).Check(ProgramField(index), reader);
    ++index;
  }
  const std::uint32_t client = sim::programs::FirstClientOf(scenario.plan);
  if (scenario.proto.workload().has_client())
    Installation(scenario, scenario.proto.workload().client(), client).Check(kClientField, reader);
  if (scenario.proto.workload().has_test())
    Installation(scenario, scenario.proto.workload().test(), client).Check(kTestField, reader);
  return reader.status();
}

std::vector<std::string> InputsOfPrograms(const LoadedScenario& scenario) {
  std::vector<std::string> inputs = scenario.copied;
  if (!scenario.plan.programs) return inputs;
  if (scenario.origin.pack) return {scenario.origin.pack->path};
  inputs.insert(inputs.end(), scenario.plan.programs->root_paths.begin(), scenario.plan.programs->root_paths.end());
  for (const sim::programs::MachinePlan& machine : scenario.plan.programs->machines) {
    for (const std::string& word : machine.command) {
      const auto named = std::filesystem::path(machine.working_folder) / word.substr(word.find('=') + 1);
      std::string path = Rebased(named.string(), sim::programs::kScenarioFolder, machine.scenario_folder);
      if (std::error_code ignored; machine.is_test && !std::filesystem::is_regular_file(path, ignored)) continue;
      if (path.starts_with('/')) inputs.push_back(std::move(path));
    }
  }
  return inputs;
}

Platform PlatformOf(const sim::Plan& plan, const sim::Report& report) {
  const std::string& folder = plan.programs->machines.front().scenario_folder;
  Platform platform;
  platform.set_processor(ProcessorModel() + " under Linux " + KernelRelease());
  platform.set_scenario_folder(Printable(folder));
  platform.set_kernel(sim::programs::QuirksOf(plan).edition);
  std::map<std::pair<std::string, std::string>, std::string> code;
  for (const InputLine& line : InputLinesOf(report.programs->inputs)) {
    platform.add_inputs(line.Text());
    if (line.is_code)
      code[{line.root, line.root.empty() ? Rebased(line.path, folder, sim::programs::kScenarioFolder) : line.path}] =
          line.answer;
  }
  for (const auto& [place, hash] : code) {
    faultline::scenarios::LoadedFile& file = *platform.add_files();
    file.set_path(Printable(place.second));
    file.set_hash(hash);
    file.set_root(Printable(place.first));
  }
  return platform;
}

Platform PlatformOf(const LoadedScenario& scenario, const sim::Report& report) {
  Platform platform = PlatformOf(scenario.plan, report);
  if (scenario.origin.pack) {
    platform.set_pack(scenario.origin.pack->path);
    platform.set_configuration(HashOfConfiguration(scenario, ""));
    return platform;
  }
  std::error_code ignored;
  const std::filesystem::path folder =
      std::filesystem::canonical(scenario.origin.folder.empty() ? "." : scenario.origin.folder, ignored);
  for (const std::string& source : SourcesOfCopies(scenario.proto, folder)) {
    platform.set_scenario_folder(Printable(folder.string()));
    const std::string path = Printable((std::filesystem::path(sim::programs::kScenarioFolder) / source).string());
    if (std::ranges::count(platform.files(), path, &faultline::scenarios::LoadedFile::path) > 0) continue;
    faultline::scenarios::LoadedFile& file = *platform.add_files();
    file.set_path(path);
    file.set_hash(HashOfFile(folder / source));
  }
  if (HasRoots(scenario.proto)) platform.set_scenario_folder(Printable(folder.string()));
  const std::string checkout = Printable(CheckoutOf(folder).string());
  const std::string text = PrintText(scenario.proto);
  if (!platform.scenario_folder().empty() || text.find(checkout + "/") != std::string::npos)
    platform.set_checkout(checkout);
  platform.set_configuration(HashOfConfiguration(scenario, platform.checkout()));
  return platform;
}

std::string PlatformDifference(const Platform& recorded, const Platform& now) {
  constexpr std::size_t kMostNamed = 5;
  std::vector<std::string> differences, new_files;
  if (recorded.processor() != now.processor())
    differences.push_back("the machine was " + recorded.processor() + " and is " + now.processor());
  std::map<std::string, std::string> hashes;
  for (const auto& file : recorded.files()) hashes[PathInRoot(file.root(), file.path())] = file.hash();
  for (const auto& file : now.files()) {
    const std::string path = PathInRoot(file.root(), file.path());
    const auto then = hashes.extract(path);
    // Up to 0.2.0, seed files recorded neither the configuration nor the data files beside the scenario.
    const bool is_unknown = recorded.configuration().empty() && !now.configuration().empty() &&
                            file.path().starts_with(sim::programs::kScenarioFolder);
    if (!then && !is_unknown) new_files.push_back(path);
    if (then && then.mapped() != file.hash()) differences.push_back(path + " has changed");
  }
  for (const auto& [path, hash] : hashes) differences.push_back(path + " is no longer loaded");
  for (const std::string& path : new_files) differences.push_back(path + " is new");
  if (const std::size_t all = differences.size(); all > kMostNamed) {
    differences.resize(kMostNamed);
    differences.push_back("and " + std::to_string(all - kMostNamed) + " more");
  }
  return absl::StrJoin(differences, ", ");
}

}  // namespace scenarios
