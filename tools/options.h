// The options of the commands that other programs may call (tools/commands.h). Other commands keep theirs in their own
// file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "protocols/core/types.h"
#include "tools/experiments/seeds.h"
#include "tools/explaining/question.h"
#include "tools/findings/replay_expect.h"
#include "tools/support/shell_words.h"
#include "tools/views/output_options.h"

namespace tools {

// The exports of a run of programs. An empty path: not wanted.
struct ExportOptions {
  std::string logs{};   // a folder
  std::string files{};  // a folder
  std::string pcap{};
  std::optional<std::uint64_t> at_event{};  // none: at the end of the run
};

// The default share of a scenario's runs that may be undecided, in parts per billion.
inline constexpr std::uint32_t kUsualMaxUndecided = 20'000'000;

struct RunCommandOptions {
  std::string scenario;
  std::optional<SeedRange> seeds;  // none: the scenario's own first seed
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  std::string traces;
  std::string margin;  // PATH=LO..HI; empty: an ordinary run
  std::string save;
  std::string recording;
  std::string history;
  std::string junit;
  OutputOptions output;
  bool downward = false;   // with `margin`: search from HI to LO
  std::string view{};      // with `margin`: a page of the runs on both sides of the limit
  std::string plot{};      // with `margin`: an SVG file
  std::string protocol{};  // empty: the scenario's own
  ExportOptions exports{};
  std::optional<std::uint32_t> max_undecided{};  // none: kUsualMaxUndecided
};

struct CompareOptions {
  std::string scenario;
  std::vector<std::string> protocols;  // NAME or NAME:key=value…; none: all comparable protocols
  std::optional<SeedRange> seeds;      // none: the scenario's own first seed
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  std::string histories;  // a folder; empty: none is written
  OutputOptions output;
  std::string view{};  // a page of the first seed's runs
};

struct ReplayOptions {
  std::vector<std::string> paths;
  ReplayExpect expect = ReplayExpect::kRecorded;
  bool bisect = false;
  std::string junit;
  std::string recording;
  OutputOptions output;
  ExportOptions exports{};
  std::optional<std::uint64_t> break_at{};  // an event
  bool allow_empty = false;                 // a folder may be missing or have no seed file
  std::uint64_t max_events = 200'000'000;   // for the runs that check the fix of one file
  std::uint32_t jobs = 1;
  std::string pack{};                       // to write; empty: none
  std::vector<std::string> replacements{};  // of files in a pack
  std::vector<std::string> sets{};
};

struct ShrinkCommandOptions {
  std::string file;
  std::string output_file;  // empty: beside `file`
  std::uint32_t jobs = 1;
  std::uint64_t max_events = 45'000'000;
  OutputOptions output;
};

struct FuzzOptions {
  std::vector<std::string> scenarios;  // none: the swarm
  std::vector<std::string> protocols;  // none: each scenario's own; for the swarm, all
  std::vector<std::string> sets;
  std::optional<std::uint64_t> runs;          // of all shards together
  std::optional<std::uint64_t> seeds_each{};  // instead of `runs`: per scenario and protocol
  std::optional<core::Duration> for_;         // instead of `runs`: a time limit
  std::uint64_t first_seed = 1;
  std::uint32_t jobs = 1;
  std::uint64_t shard = 0, shards = 1;
  std::string corpus = "found";
  std::uint64_t max_causes = 1;  // stop after this many distinct causes; 0: no limit
  std::uint32_t repeat_permille = 50;
  std::uint64_t shrink_events = 5'000'000;  // 0: --no-shrink
  std::string junit;
  OutputOptions output;
  bool violations_fail = true;        // false: violations do not change the exit code
  bool default_runs = false;          // `runs` was not typed, so programs get fewer
  bool default_shrink_events = true;  // `shrink_events` was not typed, so large runs get more
  bool packs = false;                 // each finding of programs also gets a pack
  bool requires_assertions = false;
  std::optional<std::uint32_t> max_undecided{};  // none: kUsualMaxUndecided
  bool gives_verdict = true;                     // false: a later merge judges the runs
};

// One run of a scenario, and a question about it.
struct RunChoice {
  std::optional<std::uint64_t> seed{};
  std::string protocol{};
  std::vector<std::string> sets{};
  std::string traces{};
  Question question{};
};

struct ExplainOptions {
  std::string file;          // a seed file or a scenario
  std::uint64_t odds = 100;  // re-randomised runs per sampled event; 0: none
  std::uint32_t jobs = 1;
  OutputOptions output;
  bool odds_of_programs = false;  // `odds` also applies to programs, whose runs take seconds
  RunChoice run{};
  bool steps = false;       // list the last events of the causal past, in place of the story
  std::string baseline{};   // an earlier build, or its recording
  std::string recording{};  // write the run's steps here, and explain nothing; "-": standard output
};

struct MergeOptions {
  std::string out;
  std::vector<std::string> in;
  OutputOptions output;
  bool all_shards = false;              // a missing or unfinished shard decides the exit code
  std::vector<std::string> canaries{};  // causes that must be found
  std::string baseline{};               // a corpus whose causes are no failure; empty: none
  std::string sightings{};              // a file of earlier campaigns, to which this one is added; empty: none
  std::string view{};                   // a page; empty: none
  bool requires_assertions = false;
  std::optional<std::uint32_t> max_undecided{};  // none: that of the shards
  bool fails_on_changes = false;
};

struct CheckOptions {
  std::string history;  // "-": standard input
  std::string model = "register";
  std::string consistency = "linearizable";  // a name, a column, or "all"
  std::optional<std::string> initial;        // the initial value of every key, as typed; none: null
  std::optional<std::uint64_t> max_steps;
  std::optional<std::uint64_t> max_bytes;
  OutputOptions output;
  std::vector<std::string> folders{};  // with the logs of real nodes, in place of a history
  std::string picture{};               // an SVG file for the cycle of a counterexample; empty: none
  bool workload = false;               // judge by the rules of the model's built-in workload
  core::Duration lease{};              // a lock lasts at least this long; 0: not stated
};

struct ListOptions {
  std::string what;
  OutputOptions output;
  std::string path{};  // of a block, for the list of fields
};

struct DoctorOptions {
  std::string determinism;  // a scenario; empty: describe the build and the machine
  std::optional<SeedRange> seeds;
  std::string program;  // the program to run; empty: this one
  OutputOptions output;
};

// Nothing is left to do: the help or an error has been printed.
struct Done {
  int exit_code = 0;
};

using Invocation = std::variant<Done, RunCommandOptions, ReplayOptions, ShrinkCommandOptions, FuzzOptions, MergeOptions,
                                ExplainOptions, CheckOptions, CompareOptions, ListOptions, DoctorOptions>;

// Parses the arguments and runs the command. Returns the exit code.
int RunCommandLine(int argc, char** argv);

// For a program that dispatches commands itself. A command without an alternative in `Invocation` is run here, and the
// result is `Done`.
Invocation ParseArguments(int argc, char** argv);

// The command that repeats this run, with `seeds` such as "--seed 7". Further options belong there too, since a test's
// command comes last.
std::string CommandLine(const RunCommandOptions& options, const std::string& seeds);

// The command that repeats this campaign.
std::string CommandLine(const FuzzOptions& options);

// The command that repeats this check with another consistency.
std::string CommandLine(const CheckOptions& options, const std::string& consistency);

// The command that repeats this comparison with these protocols.
std::string CommandLine(const CompareOptions& options, const std::vector<std::string>& protocols,
                        const std::string& seeds);

}  // namespace tools
