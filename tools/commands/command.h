// A command of the program. Its file describes the arguments and registers the command:
//
//   void DescribeList(Command& command) {
//     ListOptions& options = command.Runs(&ListCommand);
//     command.Add("WHAT", options.what, "protocols, faults, ...").Required();
//     command.AddOutput(options.output);
//   }
//   REGISTER_COMMAND(120, "list", "List protocols, faults and more", DescribeList);
//
// Parsing, help, the manual page and the completions follow from that description. Only command_line.cc includes the
// argument parser, which takes ten seconds to compile.
#pragma once

#include <any>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "tools/reports/text/output_options.h"
#include "tools/running/seeds.h"

namespace tools {

struct Argument {
  using Target = std::variant<bool*, std::string*, std::optional<std::string>*, std::vector<std::string>*>;

  Argument& Required();
  Argument& OneOf(std::vector<std::string> allowed);
  Argument& SplitAt(char separator);
  // These two name options that were added earlier.
  Argument& Excludes(std::vector<std::string> options);
  Argument& Needs(std::string option);

  std::string name;  // "--seed", "-o,--output", or "SCENARIO" for a positional argument
  std::string help;
  Target target;  // a bool makes it a flag
  bool required = false;
  char delimiter = '\0';
  std::vector<std::string> values{}, excludes{}, needs{};
  std::string value_name{};  // "FILE"
  std::string group{};       // the heading in the help; empty: it is accepted, but not shown
};

class Command {
 public:
  using Reader = std::function<absl::Status(const std::string& typed)>;

  // Names the function that executes the command, and returns the options that it will get.
  template <class Options>
  Options& Runs(int (*execute)(const Options&)) {
    Options& options = Variable<Options>();
    run_ = [execute, &options] { return execute(options); };
    options_ = &options;
    return options;
  }

  // A variable that lives as long as the command, for a flag that is no field of its options.
  template <class T>
  T& Variable() {
    const auto variable = std::make_shared<T>();
    variables_.push_back(variable);
    return *variable;
  }

  // The options that follow stand under this heading in the help. An empty heading hides them.
  void Group(std::string heading) { group_ = std::move(heading); }

  // The name of an option's value follows its own: "--save FILE".
  template <class T>
  Argument& Add(const std::string& name, T& target, std::string help) {
    return AddArgument(name, std::move(help), &target);
  }
  // `read` gets the text as typed, unless the option is absent or empty. Its error is prefixed with `name`.
  Argument& AddParsed(const std::string& name, std::string help, Reader read);
  // A number of at least 1. Its name is N, unless `name` has another.
  Argument& AddCount(const std::string& name, std::optional<std::uint64_t>& count, std::string help);
  Argument& AddCount(const std::string& name, std::uint64_t& count, std::string help);
  Argument& AddSeed(std::string help, std::function<void(std::uint64_t)> take);
  // --seed and --seeds.
  void AddSeeds(std::optional<SeedRange>& seeds, std::string help_of_range = "run the seeds A..B, both included");
  void AddJobs(std::uint32_t& jobs);
  void AddSets(std::vector<std::string>& sets);
  // --explore, which stands for two of `sets`. They come first, so that --set may change them.
  void AddExplore(std::vector<std::string>& sets, std::function<bool()> applies);
  void AddMaxUndecided(std::optional<std::uint32_t>& share, const std::string& usual = "2%");
  // A test's command may follow "--". `take` gets the name of its scenario, and returns false if it has one already.
  void TakesTest(std::function<bool(const std::string&)> take) { take_test_ = std::move(take); }
  // For every command that can run a scenario.
  Argument& AddAllowPrograms();
  // Without a help of its own, --verbose has no effect and is not shown.
  void AddOutput(OutputOptions& output, std::string help_of_verbose = "");

  // Adds a step that completes or checks the options. After parsing, steps and readers run in the order of addition.
  void Then(std::function<absl::Status()> step) { steps_.push_back(std::move(step)); }
  void SetFooter(std::string text) { footer_ = std::move(text); }

  // For the parser.
  [[nodiscard]] const std::deque<Argument>& arguments() const { return arguments_; }
  [[nodiscard]] const std::string& footer() const { return footer_; }
  [[nodiscard]] const auto& take_test() const { return take_test_; }
  [[nodiscard]] absl::Status Complete() const;
  [[nodiscard]] int Run() const { return run_(); }
  // Those that `Runs` returned.
  template <class Options>
  [[nodiscard]] const Options& options() const {
    return *std::any_cast<Options*>(options_);
  }

 private:
  Argument& AddArgument(const std::string& name, std::string help, Argument::Target target);

  std::deque<Argument> arguments_;
  std::string group_ = "Options";
  std::string footer_;
  std::vector<std::shared_ptr<void>> variables_;
  std::vector<std::function<absl::Status()>> steps_;
  std::function<bool(const std::string&)> take_test_;
  std::function<int()> run_;
  std::any options_;
};

// The options that repeat these: " --explore --set cluster.nodes=3".
std::string SetWords(const std::vector<std::string>& sets);
std::string MaxUndecidedWords(std::optional<std::uint32_t> share);

struct CommandEntry {
  int place;  // the help lists commands in this order; command_line.cc has the headings
  const char* name;
  const char* summary;
  void (*describe)(Command&);
};

// Sorted by place.
const std::vector<CommandEntry>& RegisteredCommands();
bool RegisterCommand(const CommandEntry& entry);

}  // namespace tools

#define REGISTER_COMMAND(place, name, summary, describe) \
  const bool kRegistered##describe = ::tools::RegisterCommand({place, name, summary, &(describe)})
