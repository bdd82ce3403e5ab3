// campaign: prints the script or the file that runs a sharded fuzz campaign on Slurm, Kubernetes or GitHub Actions.
//
// The command borrows the arguments of `fuzz` from that command's description. So a mistake is reported here and not by
// every shard, and a new option of `fuzz` needs no change in this file.
#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>

#include "absl/strings/match.h"
#include "protocols/core/check.h"
#include "protocols/core/os.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/test_command.h"
#include "tools/commands/campaign_engines.h"
#include "tools/commands/command.h"
#include "tools/commands/fuzz_command.h"
#include "tools/commands/merge_command.h"
#include "tools/commands/printing.h"
#include "tools/fuzzing/corpus.h"
#include "tools/running/casting.h"
#include "tools/support/exit_code.h"
#include "tools/support/shell_words.h"

namespace tools::engines {
namespace {

struct Options {
  std::string engine;
  Fleet fleet;
  bool submit = false;
  FuzzOptions fuzz;
  MergeOptions merge;
};

absl::Status Want(const std::string& option, const std::string& want, const std::string& typed) {
  return absl::InvalidArgumentError(option + ": want " + want + ", got \"" + scenarios::Printable(typed) + "\"");
}

// Quotes cannot protect control characters. YAML also ends a line at U+0085, U+2028 and U+2029, and forbids some other
// code points.
absl::Status CheckText(const std::string& option, const std::string& typed) {
  bool plain = scenarios::Printable(typed) == typed;
  for (int second = 0x80; second <= 0x9f; ++second) {
    plain &= !absl::StrContains(typed, std::string{'\xc2', static_cast<char>(second)});
  }
  for (const char* other : {"\u2028", "\u2029", "\ufeff", "\ufffe", "\uffff"})
    plain &= !absl::StrContains(typed, other);
  return plain ? absl::OkStatus() : absl::InvalidArgumentError(option + ": want one line of printable UTF-8");
}

bool ConsistsOf(const std::string& text, const std::string& others) {
  return !text.empty() && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789" + others) == std::string::npos;
}

// As Kubernetes wants it (RFC 1123).
bool IsName(const std::string& text, const std::string& inner, std::size_t longest) {
  return ConsistsOf(text, inner) && text.size() <= longest && ConsistsOf({text.front(), text.back()}, "");
}

// These texts appear in names, patterns and paths, where each engine has its own special characters.
absl::Status CheckNames(const Options& options) {
  constexpr std::size_t kLongestName = 50, kLongestClaim = 253;  // a pod's host name adds to the name
  const std::string capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  const Fleet& fleet = options.fleet;
  if (!IsName(fleet.name, "-", kLongestName))
    return Want("--name", "at most 50 small letters, digits and inner hyphens", fleet.name);
  if (!ConsistsOf(fleet.folder, capitals + "_-+@./") || fleet.folder.starts_with('-'))
    return Want("--folder", "a path of letters, digits and _-+@./ that does not begin with -", fleet.folder);
  if (options.engine != "slurm" && (fleet.folder.starts_with('/') || absl::StrContains(fleet.folder, "..")))
    return Want("--folder", "a relative path without \"..\"", fleet.folder);
  if (options.engine == "github" && !fleet.sightings.empty() && !ConsistsOf(fleet.sightings, capitals + "_-+@./"))
    return Want("--sightings", "a path of letters, digits and _-+@./", fleet.sightings);
  if (!fleet.image.empty() && !ConsistsOf(fleet.image, capitals + "_-.:/@"))
    return Want("--image", "a name such as registry.example/faultline:1", fleet.image);
  if (!fleet.claim.empty() && !IsName(fleet.claim, "-.", kLongestClaim))
    return Want("--claim", "small letters, digits, and inner hyphens or dots", fleet.claim);
  return CheckText("--setup", fleet.setup);
}

absl::Status CheckEngine(const Options& options) {
  const Fleet& fleet = options.fleet;
  const bool slurm = options.engine == "slurm", github = options.engine == "github", kubernetes = !slurm && !github;
  const auto refuse = [](const char* why) { return absl::InvalidArgumentError(why); };
  if (options.submit && !slurm) return refuse("--submit: only for slurm; save the output as a file instead");
  if (!fleet.image.empty() && slurm) return refuse("--image: only for kubernetes and github");
  if (!fleet.claim.empty() && !kubernetes) return refuse("--claim: only for kubernetes");
  if (!fleet.setup.empty() && !github) return refuse("--setup: only for github");
  if (options.merge.fails_on_changes && options.merge.baseline.empty())
    return refuse("--fail-on-changes: want --baseline too");
  if (kubernetes && (fleet.image.empty() || fleet.claim.empty()))
    return refuse("kubernetes needs --image, which has the program, and --claim, a volume that all pods can write");
  if (github && fleet.image.empty() && fleet.setup.empty())
    return refuse("github needs --image, which has the program, or --setup, a command that builds or installs it");
  const std::uint64_t most = github ? 256 : 10'000;  // GitHub's limit for a matrix; ours for one command line of merge
  if (fleet.shards > most) return Want("--shards", "1.." + std::to_string(most), std::to_string(fleet.shards));
  return absl::OkStatus();
}

// Loads the scenarios as `fuzz` will. The swarm stands for `all`, which includes it.
absl::Status CheckTargets(const FuzzOptions& fuzz, Fleet& fleet) {
  const bool swarm = fuzz.scenarios.empty() || fuzz.scenarios == std::vector<std::string>{"all"};
  for (const std::string& scenario : swarm ? std::vector<std::string>{"swarm"} : fuzz.scenarios) {
    for (const std::string& protocol : fuzz.protocols) {
      if (const auto cast = CastFor(protocol, scenario, fuzz.sets); !cast.ok()) return cast.status();
    }
    if (!fuzz.protocols.empty()) continue;
    absl::StatusOr<scenarios::LoadedScenario> loaded = Load(scenario, fuzz.sets);
    if (!loaded.ok()) return loaded.status();
    fleet.runs_programs = fleet.runs_programs || loaded->plan.programs != nullptr;
    if (swarm) continue;  // it will run on other protocols than its own
    if (const auto prepared = Prepare(*std::move(loaded), ""); !prepared.ok()) return prepared.status();
  }
  return absl::OkStatus();
}

// The first seed of a corpus. Unset: it cannot be read here, or its campaigns begin with different seeds.
std::optional<std::uint64_t> FirstSeedOf(const std::string& folder) {
  const absl::StatusOr<Corpus> corpus = Corpus::Read(folder);
  std::set<std::uint64_t> seeds;
  for (const auto& [name, results] : corpus.ok() ? corpus->ReadableResults() : Corpus::NamedResults())
    seeds.insert(results.first_seed);
  return seeds.size() == 1 ? std::optional(*seeds.begin()) : std::nullopt;
}

// Only runs with equal seeds are compared, but a workflow for GitHub takes new seeds each night.
absl::Status ChooseSeeds(const Options& options, Fleet& fleet) {
  if (fleet.seeded || options.merge.baseline.empty()) return absl::OkStatus();
  const bool is_nightly = options.engine == "github";
  if (!options.merge.fails_on_changes) {
    if (is_nightly) PrintNote("--baseline: each night has new seeds, so no counter is compared; --seed fixes them");
    return absl::OkStatus();
  }
  const std::optional<std::uint64_t> seed = FirstSeedOf(options.merge.baseline);
  if (!seed && is_nightly) {
    return absl::InvalidArgumentError("--fail-on-changes: only runs with the baseline's seeds are compared, and " +
                                      scenarios::Printable(options.merge.baseline) +
                                      " does not tell them; give its first seed with --seed");
  }
  if (seed) fleet.fuzz.insert(fleet.fuzz.end(), {"--seed", std::to_string(*seed)});
  fleet.seeded = seed.has_value();
  return absl::OkStatus();
}

int Submit(const std::string& script) {
  const int status = std::system(script.c_str());
  if (status == 0) return kAsExpected;
  if (status != -1 && WIFSIGNALED(status)) return kInterrupted;
  return PrintErrors(
      absl::InvalidArgumentError("the campaign was not submitted whole; without --submit, this command "
                                 "prints the script that failed"));
}

int Execute(const Options& options) {
  Fleet fleet = options.fleet;
  if (const absl::Status checked = CheckTargets(options.fuzz, fleet); !checked.ok()) return PrintErrors(checked);
  if (const absl::Status chosen = ChooseSeeds(options, fleet); !chosen.ok()) return PrintErrors(chosen);
  if (options.engine == "github" && options.fleet.duration > std::chrono::hours(6) - kReserve) {
    PrintNote("--for: GitHub ends a job after 6h, including set-up and shrinking; use more --shards and less time");
  }
  if (options.submit) return Submit(SlurmScript(fleet));
  PrintVerbatim(options.engine == "slurm"    ? SlurmScript(fleet)
                : options.engine == "github" ? GithubWorkflow(fleet)
                                             : KubernetesManifest(fleet));
  return kAsExpected;
}

// Describes another command, and adds those of its arguments that `wanted` accepts to `command`.
Command& Borrow(Command& command, std::string_view name, bool (*wanted)(const std::string&)) {
  const auto entry = std::ranges::find(RegisteredCommands(), name, &CommandEntry::name);
  CHECK(entry != RegisteredCommands().end());
  auto& other = command.Variable<Command>();
  entry->describe(other);
  for (const Argument& argument : other.arguments()) {
    if (!wanted(argument.name)) continue;
    const auto add = [&](auto* target) -> Argument& { return command.Add(argument.name, *target, argument.help); };
    std::visit(add, argument.target) = argument;
  }
  return other;
}

std::vector<std::string> ValuesOf(const Argument& argument) {
  if (const auto* many = std::get_if<std::vector<std::string>*>(&argument.target)) return **many;
  const auto* maybe = std::get_if<std::optional<std::string>*>(&argument.target);
  const auto* one = std::get_if<std::string*>(&argument.target);
  if (maybe != nullptr && (*maybe)->has_value()) return {***maybe};
  if (one != nullptr && !(*one)->empty()) return {**one};
  return {};
}

// Appends the borrowed arguments to `words`, as they were typed.
absl::Status Retype(const Command& other, bool (*wanted)(const std::string&), std::vector<std::string>& words) {
  for (const Argument& argument : other.arguments()) {
    if (!wanted(argument.name)) continue;
    if (const auto* flag = std::get_if<bool*>(&argument.target); flag != nullptr && **flag)
      words.push_back(argument.name);
    for (const std::string& value : ValuesOf(argument)) {
      if (absl::Status text = CheckText(argument.name, value); !text.ok()) return text;
      if (scenarios::IsTestCommand(value) && !argument.name.starts_with('-')) continue;  // see Fleet::test
      if (value.starts_with('-')) return Want(argument.name, "a value that does not begin with -", value);
      if (argument.name.starts_with('-')) words.push_back(argument.name);
      words.push_back(value);
    }
  }
  return absl::OkStatus();
}

// The other options of `fuzz` are set for each shard, or concern the output of one process.
bool IsSharedByShards(const std::string& argument) {
  return !absl::StrContains(
      " --jobs --shard --corpus --max-violations --keep-going --violations-exit --no-verdict --junit --format "
      "--quiet --verbose --color --progress --require-assertions ",
      " " + argument + " ");
}

bool IsChoiceOfMerge(const std::string& argument) {
  return argument == "--canary" || argument == "--baseline" || argument == "--sightings" ||
         argument == "--require-assertions" || argument == "--fail-on-changes";
}

// Slurm's nodes share our files, but our folder need not be on their PATH.
absl::Status ChooseProgram(const std::string& typed, Options& options) {
  const std::string own = options.engine == "slurm" ? core::os::ProgramPath() : "";
  if (typed.starts_with('-')) return Want("--program", "a path that does not begin with -", typed);
  options.fleet.program = !typed.empty() ? ShellQuoted(typed) : !own.empty() ? ShellQuoted(own) : ProgramName();
  return CheckText("--program", options.fleet.program);
}

void DescribeCampaign(Command& command) {
  Options& options = command.Runs(&Execute);
  Fleet& fleet = options.fleet;
  command.Add("ENGINE", options.engine, "slurm, kubernetes or github")
      .Required()
      .OneOf({"slurm", "kubernetes", "github"});
  const Command& fuzz = Borrow(command, "fuzz", IsSharedByShards);
  command.TakesTest([&](const std::string& name) { return fuzz.take_test()(fleet.test = name); });
  const Command& merge = Borrow(command, "merge", IsChoiceOfMerge);
  command.AddCount("--shards", fleet.shards, "the number of shards (default: 4)");
  auto& jobs = command.Variable<std::uint64_t>() = 1;
  command.AddCount("--jobs", jobs, "threads and processors of each shard (default: 1)");
  command.Add("--folder FOLDER", fleet.folder,
              "the folder of the corpora; use a new one for each campaign (default: campaign)");
  command.Add("--name NAME", fleet.name, "the name of the jobs (default: faultline)");
  auto& program = command.Variable<std::string>();
  command.Add("--program PATH", program, "the program's path where the jobs run (default: this program)");
  command.Add("--submit", options.submit, "slurm: run the script instead of printing it");
  command.Add("--image IMAGE", fleet.image, "kubernetes, github: a container image with /bin/sh and the program");
  command.Add("--claim NAME", fleet.claim, "kubernetes: a PersistentVolumeClaim that all pods can write");
  command.Add("--setup COMMAND", fleet.setup, "github: a shell command that builds or installs the program");
  command.Then([&] {
    constexpr std::uint64_t kMostThreads = 256;
    if (jobs > kMostThreads) return Want("--jobs", "1..256", std::to_string(jobs));
    absl::Status status = Retype(fuzz, IsSharedByShards, fleet.fuzz);
    status.Update(Retype(merge, IsChoiceOfMerge, fleet.merge));
    status.Update(fuzz.Complete());
    if (scenarios::ProgramsAreAllowed()) fleet.merge.emplace_back("--allow-programs");
    options.merge = merge.options<MergeOptions>();
    fleet.sightings = options.merge.sightings;
    status.Update(CheckEngine(options));
    status.Update(CheckNames(options));
    status.Update(ChooseProgram(program, options));
    if (!status.ok()) return status;
    options.fuzz = fuzz.options<FuzzOptions>();
    if (options.fuzz.runs && *options.fuzz.runs < fleet.shards)
      return Want("--shards", "no more shards than runs", std::to_string(fleet.shards));
    fleet.seeded = std::ranges::any_of(fleet.fuzz, [](const auto& word) { return word.starts_with("--seed"); });
    fleet.duration = options.fuzz.for_;
    fleet.jobs = static_cast<std::uint32_t>(jobs);
    fleet.fuzz.insert(fleet.fuzz.end(), {"--jobs", std::to_string(jobs)});
    return status;
  });
  command.SetFooter(
      "Each shard runs `faultline fuzz` with these arguments, --keep-going and --no-verdict. The merge runs however\n"
      "the shards ended, and gives the verdict: 0 if nothing was found, 1 after violations, and 2 if a shard is "
      "missing\n"
      "or unfinished.\n"
      "Examples:\n"
      "  faultline campaign slurm --shards 100 --for 10m --submit\n"
      "  faultline campaign kubernetes --runs 1000000 --image registry.example/faultline:1 --claim corpora\n"
      "  faultline campaign slurm --shards 20 --for 10m -- ./my_test\n"
      "  faultline campaign github all --for 2h --image registry.example/faultline:1");
}
REGISTER_COMMAND(45, "campaign", "Run the shards of a fuzz campaign on Slurm, Kubernetes or GitHub", DescribeCampaign);

}  // namespace
}  // namespace tools::engines
