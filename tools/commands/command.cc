#include "tools/commands/command.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <thread>

#include "protocols/core/params.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/program_trust.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

constexpr std::uint64_t kMostJobs = 256;

std::vector<CommandEntry>& CommandTable() {
  static std::vector<CommandEntry> table;
  return table;
}

std::string WithoutValueName(const std::string& name) { return name.substr(0, name.find(' ')); }
std::string WithCountName(const std::string& name) { return name == WithoutValueName(name) ? name + " N" : name; }

// We parse numbers ourselves, because CLI11 reads 010 as 8 and saturates on overflow.
template <class Count>
Command::Reader CountReader(Count& count) {
  return [&count](const std::string& typed) {
    const absl::StatusOr<std::uint64_t> parsed = core::ParseCount(typed);
    if (!parsed.ok()) return parsed.status();
    if (*parsed == 0) return absl::InvalidArgumentError("want at least 1");
    count = *parsed;
    return absl::OkStatus();
  };
}

}  // namespace

Argument& Argument::Required() {
  required = true;
  return *this;
}

Argument& Argument::OneOf(std::vector<std::string> allowed) {
  values = std::move(allowed);
  return *this;
}

Argument& Argument::SplitAt(char separator) {
  delimiter = separator;
  return *this;
}

Argument& Argument::Excludes(std::vector<std::string> options) {
  excludes = std::move(options);
  return *this;
}

Argument& Argument::Needs(std::string option) {
  needs.push_back(std::move(option));
  return *this;
}

Argument& Command::AddArgument(const std::string& name, std::string help, Argument::Target target) {
  Argument& argument = arguments_.emplace_back(Argument{WithoutValueName(name), std::move(help), target});
  argument.value_name = name.substr(std::min(argument.name.size() + 1, name.size()));
  argument.group = group_;
  return argument;
}

Argument& Command::AddParsed(const std::string& name, std::string help, Reader read) {
  auto& typed = Variable<std::string>();
  Then([name = WithoutValueName(name), &typed, read = std::move(read)] {
    const absl::Status status = typed.empty() ? absl::OkStatus() : read(typed);
    if (status.ok()) return absl::OkStatus();
    return absl::InvalidArgumentError(name + ": " + scenarios::Printable(std::string(status.message())));
  });
  return Add(name, typed, std::move(help));
}

Argument& Command::AddCount(const std::string& name, std::optional<std::uint64_t>& count, std::string help) {
  return AddParsed(WithCountName(name), std::move(help), CountReader(count));
}

Argument& Command::AddCount(const std::string& name, std::uint64_t& count, std::string help) {
  return AddParsed(WithCountName(name), std::move(help), CountReader(count));
}

Argument& Command::AddSeed(std::string help, std::function<void(std::uint64_t)> take) {
  return AddParsed("--seed N", std::move(help), [take = std::move(take)](const std::string& typed) {
    const absl::StatusOr<std::uint64_t> seed = core::ParseCount(typed);
    if (seed.ok()) take(*seed);
    return seed.status();
  });
}

void Command::AddSeeds(std::optional<SeedRange>& seeds, std::string help_of_range) {
  AddSeed("run this seed, decimal or 0x...", [&seeds](std::uint64_t seed) { seeds = SeedRange{seed, seed}; });
  AddParsed("--seeds A..B", std::move(help_of_range), [&seeds](const std::string& typed) {
    const absl::StatusOr<SeedRange> range = ParseSeedRange(typed);
    if (range.ok()) seeds = *range;
    return range.status();
  }).Excludes({"--seed"});
}

void Command::AddJobs(std::uint32_t& jobs) {
  Then([&jobs] {
    jobs = std::max(1U, std::thread::hardware_concurrency());
    return absl::OkStatus();
  });
  AddParsed("--jobs N", "threads, one run each (default: one per processor)", [&jobs](const std::string& typed) {
    const absl::StatusOr<std::uint64_t> count = core::ParseCount(typed);
    if (!count.ok()) return count.status();
    if (*count < 1 || *count > kMostJobs) return absl::InvalidArgumentError("want 1..256, got " + typed);
    jobs = static_cast<std::uint32_t>(*count);
    return absl::OkStatus();
  });
}

void Command::AddSets(std::vector<std::string>& sets) {
  Add("--set PATH=VALUE", sets, "change one field, as in cluster.nodes=7");
}

namespace {
constexpr std::array<std::string_view, 2> kSetsOfExplore{scenarios::kSetToExplore, scenarios::kSetToPool};
}  // namespace

void Command::AddExplore(std::vector<std::string>& sets, std::function<bool()> applies) {
  auto& explore = Variable<bool>();
  Add("--explore", explore, "let nine seeds in ten draw more faults, and the settings that the scenario leaves open");
  Then([&explore, &sets, applies = std::move(applies)] {
    if (explore && applies()) sets.insert(sets.begin(), kSetsOfExplore.begin(), kSetsOfExplore.end());
    return absl::OkStatus();
  });
}

std::string SetWords(const std::vector<std::string>& sets) {
  const bool explores = std::ranges::mismatch(kSetsOfExplore, sets).in1 == kSetsOfExplore.end();
  std::string words = explores ? " --explore" : "";
  for (std::size_t i = explores ? kSetsOfExplore.size() : 0; i < sets.size(); ++i)
    words += " --set " + ShellQuoted(sets[i]);
  return words;
}

void Command::AddMaxUndecided(std::optional<std::uint32_t>& share, const std::string& usual) {
  const auto read = [&share](const std::string& typed) {
    const absl::StatusOr<std::uint32_t> parts = core::ParsePartsPerBillion(typed == "0" ? "0%" : typed);
    if (parts.ok()) share = *parts;
    return parts.status();
  };
  AddParsed("--max-undecided SHARE",
            "exit with 2 if more of a scenario's runs are undecided; 0 allows none (default: " + usual + ")", read);
}

std::string MaxUndecidedWords(std::optional<std::uint32_t> share) {
  return share ? " --max-undecided " + core::FormatPartsPerBillion(*share) : "";
}

Argument& Command::AddAllowPrograms() {
  auto& allowed = Variable<bool>();
  Then([&allowed] {
    if (allowed) scenarios::AllowPrograms(true);
    return absl::OkStatus();
  });
  // PrepareTracers has already chosen the tracer.
  Add("--ptrace", forces_ptrace, "run programs under ptrace, and not with the faster tracer");
  return Add("--allow-programs", allowed, "run the commands that a scenario or seed file names; this is no sandbox");
}

void Command::AddOutput(OutputOptions& output, std::string help_of_verbose) {
  auto& format = Variable<std::string>();
  auto& color = Variable<std::string>();
  auto& progress = Variable<std::string>();
  const std::string group = std::exchange(group_, "Output");
  Add("--format", format, "for people, or for scripts (default: text)").OneOf({"text", "json"});
  Add("--quiet", output.quiet, "print only unexpected results");
  Argument& verbose = Add("--verbose", output.verbose, std::move(help_of_verbose));
  if (verbose.help.empty()) verbose.group.clear();
  Add("--color", color, "when to use colours (default: auto, on a terminal)").OneOf({"auto", "always", "never"});
  Add("--progress", progress, "when to show a line of progress (default: auto, on a terminal)")
      .OneOf({"auto", "never"});
  group_ = group;
  Then([&] {
    output.json = format == "json";
    output.progress = progress != "never" && !output.quiet;
    if (color == "always") output.color = Color::kAlways;
    if (color == "never") output.color = Color::kNever;
    return absl::OkStatus();
  });
}

absl::Status Command::Complete() const {
  for (const auto& step : steps_) {
    if (absl::Status status = step(); !status.ok()) return status;
  }
  return absl::OkStatus();
}

const std::vector<CommandEntry>& RegisteredCommands() { return CommandTable(); }

bool RegisterCommand(const CommandEntry& entry) {
  std::vector<CommandEntry>& table = CommandTable();
  table.insert(std::ranges::upper_bound(table, entry.place, {}, &CommandEntry::place), entry);
  return true;
}

}  // namespace tools
