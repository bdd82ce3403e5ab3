#include "tools/options.h"

#include <cstdio>
#include <filesystem>
#include <thread>

#include "CLI/CLI.hpp"
#include "invariants/consistency/check.h"
#include "protocols/core/nearest.h"
#include "protocols/core/params.h"
#include "scenarios/embedded.h"
#include "scenarios/text.h"
#include "tools/build_info.h"
#include "tools/exit_code.h"
#include "tools/pages.h"

namespace tools {
namespace {

constexpr std::uint64_t kMostJobs = 256;
constexpr std::uint32_t kPermille = 1'000'000;  // in parts per billion

// The arguments as typed. We parse numbers ourselves, because CLI11 reads 010 as 8 and saturates on overflow.
struct Typed {
  std::string seed, seeds, jobs, format = "text", color = "auto", progress = "auto", expect = "recorded", max_steps,
                                 max_bytes, max_events, runs, time, shard, max_causes, repeat, odds, shell,
                                 max_skew = "0s";
  bool keep_going = false, no_odds = false, no_twin = false;
};

void AddOutput(CLI::App& command, Typed& typed, OutputOptions& output) {
  command.add_option("--format", typed.format, "text or json")->check(CLI::IsMember({"text", "json"}));
  command.add_flag("--quiet", output.quiet, "print only unexpected results");
  command.add_flag("--verbose", output.verbose, "also print every seed and every fault window");
  command.add_option("--color", typed.color, "auto, always or never")
      ->check(CLI::IsMember({"auto", "always", "never"}));
  command.add_option("--progress", typed.progress, "auto or never")->check(CLI::IsMember({"auto", "never"}));
}

void AddJobs(CLI::App& command, Typed& typed) {
  command.add_option("--jobs", typed.jobs, "threads, one run each (default: one per processor)");
}

void AddSets(CLI::App& command, std::vector<std::string>& sets) {
  command.add_option("--set", sets, "PATH=VALUE: change one field, as in cluster.nodes=7")->allow_extra_args(false);
}

void DescribeRun(CLI::App& root, Typed& typed, RunOptions& options) {
  CLI::App& command = *root.add_subcommand("run", "Run a scenario and check every invariant on every step");
  command.add_option("SCENARIO", options.scenario, "a file, or a name from `faultline list scenarios`")->required();
  CLI::Option* seed = command.add_option("--seed", typed.seed, "run this seed, decimal or 0x...");
  command.add_option("--seeds", typed.seeds, "run the seeds A..B, both included")->excludes(seed);
  AddJobs(command, typed);
  AddSets(command, options.sets);
  command.add_option("--traces", options.traces,
                     "use these traces instead: a file or folder from a collector, SDK, Tempo or Jaeger");
  CLI::Option* save =
      command.add_option("--save", options.save, "write a seed file of the run, or of the first violated seed");
  CLI::Option* recording = command.add_option("--recording", options.recording,
                                              "write every event of the run, or of the first violated seed");
  CLI::Option* history =
      command.add_option("--history", options.history,
                         "write the client history of the run, or of the first violated seed, for `faultline check`");
  CLI::Option* junit = command.add_option("--junit", options.junit, "write the verdicts as JUnit XML");
  CLI::Option* margin =
      command
          .add_option("--margin", options.margin,
                      "PATH=LO..HI: find the smallest value of a duration, share or count that breaks each invariant")
          ->excludes(save)
          ->excludes(recording)
          ->excludes(history)
          ->excludes(junit);
  command
      .add_flag("--downward", options.downward, "with --margin: search from HI to LO, as for a wait or a queue size")
      ->needs(margin);
  command
      .add_option("--view", options.view,
                  "with --margin: write an HTML page of a run that breaks beside one that holds")
      ->needs(margin);
  command.add_option("--plot", options.plot, "with --margin: write the values tried and their results as SVG")
      ->needs(margin);
  command.add_flag("--keep-going", typed.keep_going,
                   "continue after a violation and report every violated invariant (--set run.keep_going=true)");
  AddOutput(command, typed, options.output);
  command.footer(
      "--margin finds the value at which each invariant breaks, for example:\n"
      "  faultline run lossy_links --seeds 1..10 --margin cluster.network.loss=0%..50%\n"
      "  faultline run leader_crash --seeds 1..10 --margin cluster.config.heartbeat=10ms..2s\n"
      "It tries both ends and a coarse grid, then bisects each invariant's first break to within 1 % or one\n"
      "unit. It assumes that an invariant that breaks at one value breaks at every larger one, and reports any\n"
      "exception that it finds.\n"
      "With --margin the exit status is 0 if any invariant was checked, even if some broke.\n"
      "Examples:\n"
      "  faultline run flagship --seed 42\n"
      "  faultline run leader_crash --seeds 1..100 --set cluster.nodes=7 --save first.seed");
}

void DescribeReplay(CLI::App& root, Typed& typed, ReplayOptions& options) {
  CLI::App& command = *root.add_subcommand("replay", "Repeat recorded runs and compare the results");
  command.add_option("SEEDFILE", options.paths, "seed files, or folders of *.seed")->required();
  command.add_option("--expect", typed.expect, "the outcome that gives exit status 0: recorded, holds or violated")
      ->check(CLI::IsMember({"recorded", "holds", "violated"}));
  command.add_flag("--bisect", options.bisect,
                   "for `git bisect run`: 0 holds, 1 violated as recorded, 125 anything else;\n"
                   "--expect violated swaps 0 and 1, to find the commit with the fix");
  command.add_option("--recording", options.recording, "write every event of the first file's run");
  command.add_option("--junit", options.junit, "write the outcomes as JUnit XML");
  AddOutput(command, typed, options.output);
  command.footer(
      "Examples:\n"
      "  faultline replay first.seed\n"
      "  faultline replay tests/seeds --expect holds");
}

void DescribeShrink(CLI::App& root, Typed& typed, ShrinkCommandOptions& options) {
  CLI::App& command = *root.add_subcommand("shrink", "Find the smallest cause of a violation");
  command.add_option("SEEDFILE", options.file, "a seed file whose run violates an invariant")->required();
  command.add_option("-o,--output", options.output_file,
                     "the seed file to write (default: NAME.shrunk.seed for NAME.seed)");
  AddJobs(command, typed);
  command.add_option("--max-events", typed.max_events,
                     "event budget of all runs together; starting a run costs 350 (default: 45000000)");
  AddOutput(command, typed, options.output);
  command.footer(
      "Removes faults, requests, nodes and settings as long as the same invariant is violated, then reports the\n"
      "effect of each remaining part. The result depends only on the seed file and --max-events.\n"
      "If interrupted, it writes the smallest version so far.\n"
      "Exit status: 0 written; 1 the file no longer violates any invariant.\n"
      "Examples:\n"
      "  faultline run volatile_votes --save found.seed\n"
      "  faultline shrink found.seed -o small.seed");
}

void DescribeFuzz(CLI::App& root, Typed& typed, FuzzOptions& options) {
  CLI::App& command =
      *root.add_subcommand("fuzz", "Search many generated runs for violations, then shrink and save them");
  command.add_option("SCENARIO", options.scenarios,
                     "files, or names from `faultline list scenarios` (default: swarm); all: every shipped scenario on "
                     "every protocol that can run it");
  command.add_option("--protocol", options.protocols, "run them on this protocol; may be given several times")
      ->allow_extra_args(false);
  AddSets(command, options.sets);
  CLI::Option* runs = command.add_option("--runs", typed.runs, "total number of runs (default: 1000)");
  CLI::Option* seeds = command.add_option("--seeds", typed.seeds,
                                          "run the seeds A..B, both included, of each scenario on each protocol");
  seeds->excludes(runs);
  command
      .add_option("--for", typed.time, "time limit, such as 90s, 10m or 2h; violations found by then are still shrunk")
      ->excludes(runs)
      ->excludes(seeds);
  command.add_option("--seed", typed.seed, "the first seed, decimal or 0x... (default: 1)")->excludes(seeds);
  AddJobs(command, typed);
  command.add_option("--shard", typed.shard, "I/N: run shard I of N, counted from 0");
  command.add_option("--corpus", options.corpus, "the folder to write to (default: found)");
  CLI::Option* most = command.add_option("--max-violations", typed.max_causes,
                                         "stop after this many violations with distinct causes (default: 1)");
  command.add_flag("--keep-going", typed.keep_going, "do not stop at violations")->excludes(most);
  command.add_option("--recheck", typed.repeat, "share of the runs to repeat as a determinism check (default: 5%)");
  command.add_option("--shrink-events", typed.max_events,
                     "event budget for shrinking each violation (default: 5000000)");
  command.add_option("--junit", options.junit, "write the verdicts as JUnit XML");
  AddOutput(command, typed, options.output);
  command.footer(
      "Each violation is shrunk and saved in a folder named after the invariant and its cause.\n"
      "A run depends only on its number. So a campaign resumes if it is restarted with the same arguments and\n"
      "corpus, unless the program has changed. Shards joined by `faultline merge` equal the unsharded campaign\n"
      "if none of them stopped at a violation: use --keep-going.\n"
      "Exit status: 0 nothing found, 1 violations, 2 a run was inconclusive or none was made, 3 could not run,\n"
      "4 a repeated run gave another digest.\n"
      "Examples:\n"
      "  faultline fuzz --for 10m\n"
      "  faultline fuzz all --seeds 1..1000 --keep-going\n"
      "  faultline fuzz --protocol raft --runs 100000 --shard 3/16 --corpus shard-3 --keep-going");
}

void DescribeMerge(CLI::App& root, Typed& typed, MergeOptions& options) {
  CLI::App& command = *root.add_subcommand("merge", "Merge the results of the shards of a fuzz campaign");
  command.add_option("OUT", options.out, "the corpus to write to; without IN, print its results")->required();
  command.add_option("IN", options.in, "the corpora to merge, in any order");
  AddOutput(command, typed, options.output);
  command.footer(
      "Exit status: 0 nothing found, 1 violations, 2 a shard is missing, 3 the corpora are not of one campaign.\n"
      "Examples:\n"
      "  faultline merge all shard-0 shard-1\n"
      "  faultline merge all shard-* --format json");
}

void DescribeExplain(CLI::App& root, Typed& typed, ExplainOptions& options) {
  CLI::App& command = *root.add_subcommand("explain", "Describe the events that led to a violation");
  command.add_option("SEEDFILE", options.file, "a seed file whose run violates an invariant")->required();
  command.add_option("--odds", typed.odds, "re-randomised runs per sampled event, to estimate the odds (default: 100)");
  command.add_flag("--no-odds", typed.no_odds, "show only the events, without the odds");
  AddJobs(command, typed);
  AddOutput(command, typed, options.output);
  command.footer(
      "Shows the causal past of the violation and the state of each node. It also shows when the violation\n"
      "became likely and inevitable (the odds), and which faults and requests matter.\n"
      "Small causes are easier to read, so shrink first.\n"
      "Exit status: 0 explained; 1 the file no longer violates any invariant.\n"
      "Examples:\n"
      "  faultline shrink found.seed -o small.seed\n"
      "  faultline explain small.seed");
}

void DescribeView(CLI::App& root, Typed& typed, ViewOptions& options) {
  CLI::App& command = *root.add_subcommand("view", "Draw a run: time, messages, states, faults and the violation");
  command
      .add_option("SEEDFILE|SCENARIO", options.input,
                  "a seed file, a scenario file, or a name from `faultline list scenarios`")
      ->required();
  command.add_option("-o,--output", options.output_file,
                     "the file to write, - for standard output (default: named after the input)");
  command.add_option("--as", options.as, "html, or the format of another viewer (default: html)")
      ->check(CLI::IsMember({"html", "mermaid", "shiviz", "perfetto", "jaeger", "otlp"}));
  command.add_option("--events", typed.max_events,
                     "with --as: the number of events to export, up to the violation or the end");
  command.add_option("--seed", typed.seed, "with a scenario: run this seed, decimal or 0x...");
  AddSets(command, options.sets);
  command.add_option("--traces", options.traces,
                     "with a scenario: use these recorded traces instead, a file or a folder");
  CLI::Option* odds = command.add_option(
      "--odds", typed.odds, "re-randomised runs per sampled event (default: 100; no odds beyond 2000 events)");
  command.add_flag("--no-odds", typed.no_odds, "leave out the odds")->excludes(odds);
  command.add_flag("--no-twin", typed.no_twin, "leave out the twin, the nearest run that holds");
  AddJobs(command, typed);
  AddOutput(command, typed, options.output);
  command.footer(
      "The page is one file that needs no network. It opens at the violation; press ? for its keys.\n"
      "Small causes are easier to read, so shrink first.\n"
      "Exit status: 0 written, even if the run has a violation.\n"
      "Examples:\n"
      "  faultline view small.seed\n"
      "  faultline view flagship --seed 42 -o run.html\n"
      "  faultline view small.seed --as mermaid -o -");
}

void DescribeCheck(CLI::App& root, Typed& typed, CheckOptions& options) {
  CLI::App& command =
      *root.add_subcommand("check", "Check the consistency of a client history, from a run or a real cluster");
  command
      .add_option("HISTORY", options.history,
                  "a file in faultline's format, or Jepsen's in EDN or JSON; \"-\" is standard input")
      ->required();
  command.add_option("--model", options.model, "the data model, from `faultline list models` (default: register)");
  const CLI::Option* named =
      command.add_option("--consistency", options.consistency,
                         "the consistency to check: a name or column from `faultline list consistencies`, or all "
                         "(default: linearizable, or the guarantee of a coordination model)");
  command.callback([named, &options] {
    const consistency::Model* model = consistency::FindModel(options.model);
    const consistency::ConsistencyName* guarantee = model == nullptr ? nullptr : consistency::GuaranteeOf(*model);
    if (guarantee != nullptr && named->count() == 0) options.consistency = guarantee->name;
  });
  command.add_option("--initial", options.initial, "the initial value of every key: 0, abc, '' (default: null)");
  command.add_option("--max-steps", typed.max_steps, "stop a search after this many steps");
  command.add_option("--max-memory", typed.max_bytes, "stop a search when it uses this many bytes");
  AddOutput(command, typed, options.output);
  command.footer(
      "A violation is shown with the smallest counterexample found; --quiet omits it, and is quicker.\n"
      "--consistency all prints a line for each consistency of the model, strongest first. It includes\n"
      "convergence only if the history has audits.\n"
      "\"ok\":false says that a cas, acquire or release was tried and found another value or lock state.\n"
      "\"ok\":\"refused\" says that it was never tried, as Jepsen's :fail does.\n"
      "Exit status: 0 holds, 1 violated, 2 inconclusive (a limit was reached, or no operation was checked),\n"
      "3 could not check.\n"
      "Examples:\n"
      "  faultline check history.edn --model cas-register --initial 0\n"
      "  faultline check history.jsonl --consistency all --format json");
}

void DescribeCompare(CLI::App& root, Typed& typed, CompareOptions& options) {
  CLI::App& command =
      *root.add_subcommand("compare", "Compare the guarantees and costs of several protocols under the same faults");
  command.add_option("SCENARIO", options.scenario, "a file, or a name from `faultline list scenarios`")->required();
  command
      .add_option("--protocols", options.protocols,
                  "A,B,...: each is NAME or NAME:key=value[:key=value...] (default: the scenario's protocol in each "
                  "read mode, and those with the same kind of guarantee)")
      ->delimiter(',')
      ->allow_extra_args(false);
  CLI::Option* seed = command.add_option("--seed", typed.seed, "run this seed, decimal or 0x...");
  command.add_option("--seeds", typed.seeds, "run the seeds A..B, both included")->excludes(seed);
  AddJobs(command, typed);
  AddSets(command, options.sets);
  command.add_option("--histories", options.histories, "write the history of each run to this folder");
  command.add_option("--view", options.view,
                     "write a page with each protocol's run of the first seed, on one time axis");
  AddOutput(command, typed, options.output);
  command.footer(
      "For each seed, the first protocol's run draws the faults. The others get the same windows and victims,\n"
      "so \"leader\" is the same node for all. Every history is checked against every consistency in\n"
      "`faultline list consistencies`. If there are collectors, their spans are counted.\n"
      "A swarm draws each seed's cluster once; every protocol draws its own parameters to suit it.\n"
      "Unavailable is the time in the storm between commits or replies while a request is pending. Only gaps\n"
      "longer than the protocol's recovery timeout (its patience) count.\n"
      "Healing is the time from the end of the storm until a new request is committed, and until the whole core\n"
      "has applied it.\n"
      "A commit is one entry, counted once per cluster. Messages and bytes are those between its nodes.\n"
      "Exit status: 0 everything was checked, even if a consistency is violated; 1 an invariant is violated;\n"
      "2 a result is inconclusive; 4 a repeated run gave another digest.\n"
      "Examples:\n"
      "  faultline compare flagship --protocols raft,raft:heartbeat=20ms:election_timeout=100ms..200ms --seeds 1..20\n"
      "  faultline compare consistency --protocols raft,raft:reads=follower --seed 3 --histories found");
}

void DescribeSweep(CLI::App& root, Typed& typed, SweepOptions& options) {
  CLI::App& command =
      *root.add_subcommand("sweep", "Count the outcomes of traces under several configurations of collector tiers");
  command
      .add_option("SCENARIO", options.scenario,
                  "a scenario with tiers: a file, or a name from `faultline list scenarios`")
      ->required();
  command.add_option("--vary", options.vary,
                     "PATH=A,B,C or PATH=LO..HI: a column for each value (default: for each variant)");
  CLI::Option* seed = command.add_option("--seed", typed.seed, "run this seed, decimal or 0x...");
  command.add_option("--seeds", typed.seeds, "run the seeds A..B (default: the scenario's)")->excludes(seed);
  AddJobs(command, typed);
  AddSets(command, options.sets);
  command.add_option("--traces", options.traces, "use these recorded traces instead: a file or a folder");
  AddOutput(command, typed, options.output);
  command.footer(
      "Every column sums the runs of the same seeds. Runs continue after a violation.\n"
      "Exit status: 0 all runs reached their end, even with violations; 2 some were cut short.\n"
      "Examples:\n"
      "  faultline sweep gateway_restart\n"
      "  faultline sweep gateway_restart --vary gateway.nodes=2..8");
}

void DescribeTraces(CLI::App& root, Typed& typed, TracesOptions& options) {
  CLI::App& command = *root.add_subcommand("traces", "Summarise recorded traces and report their defects");
  command.add_option("PATH", options.path, "traces of a collector, SDK, Tempo or Jaeger: a file or a folder")
      ->required();
  command.add_option("--max-skew", typed.max_skew, "how long a child span may start before its parent (default: 0s)");
  command.add_flag("--strict", options.strict, "exit with 1 if there is a finding or an invalid span");
  AddOutput(command, typed, options.output);
  command.get_option("--verbose")->description("list every finding, not five of each kind");
  command.footer(
      "Findings: orphan, cycle, self-parent, several-roots, duplicate, conflicting-duplicate, child-before-parent.\n"
      "A service's clock offset is estimated from its calls, against the median service.\n"
      "Exit status: 0 read, even with findings; 3 could not be read.\n"
      "Examples:\n"
      "  faultline traces exported.jsonl\n"
      "  faultline traces recorded/ --max-skew 5ms --strict --format json");
}

void DescribeList(CLI::App& root, Typed& typed, ListOptions& options) {
  CLI::App& command = *root.add_subcommand("list", "List protocols, faults, invariants, scenarios and more");
  command
      .add_option("WHAT", options.what,
                  "protocols, faults, targets (of faults), invariants, scenarios, models or consistencies; or the\n"
                  "name of a scenario, to print it as a template for your own")
      ->required();
  AddOutput(command, typed, options.output);
  command.footer(
      "Examples:\n"
      "  faultline list invariants --format json\n"
      "  faultline list always_available >mine.txtpb");
}

void DescribeDoctor(CLI::App& root, Typed& typed, DoctorOptions& options) {
  CLI::App& command = *root.add_subcommand("doctor", "Describe this build and machine, or check determinism on them");
  command.add_option("--determinism", options.determinism,
                     "SCENARIO: run it in processes with perturbed environments, and compare the results");
  CLI::Option* seed = command.add_option("--seed", typed.seed, "compare this seed, decimal or 0x...");
  command.add_option("--seeds", typed.seeds, "compare the seeds A..B, both included")->excludes(seed);
  AddOutput(command, typed, options.output);
  command.footer(
      "Examples:\n"
      "  faultline doctor\n"
      "  faultline doctor --determinism flagship --seeds 1..20");
}

// The commands that print the help in another form: the manual page and shell completions.
void DescribePages(CLI::App& root, Typed& typed) {
  root.add_subcommand("manual", "Print the manual page")->footer("Examples:\n  faultline manual | man -l -");
  CLI::App& command = *root.add_subcommand("completion", "Print a shell completion script");
  command.add_option("SHELL", typed.shell, "bash or zsh")->required()->check(CLI::IsMember({"bash", "zsh"}));
  command.footer("Examples:\n  source <(faultline completion bash)");
}

std::vector<std::string> ShippedScenarios() {
  constexpr std::string_view kEnding = ".txtpb";
  std::vector<std::string> names;
  for (const scenarios::EmbeddedFile& file : scenarios::EmbeddedFiles()) {
    if (!file.path.ends_with(kEnding) || file.path.find('/') != std::string_view::npos) continue;
    names.emplace_back(file.path.substr(0, file.path.size() - kEnding.size()));
  }
  return names;
}

OptionPage PageOf(const CLI::Option& option) {
  OptionPage page;
  page.description = option.get_description();
  page.positional = option.get_positional();
  page.many = option.get_expected_max() > 1;
  page.takes_value = !page.positional && option.get_items_expected_max() > 0;
  for (const std::string& name : option.get_snames()) page.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) page.names.push_back("--" + name);
  if (page.positional) page.names = {option.get_name()};
  // An option with a fixed set of values has a type name such as "TEXT:{text,json}".
  const std::string type = option.get_type_name();
  const std::size_t begin = type.find('{'), end = type.find('}');
  if (end != std::string::npos) page.values = CLI::detail::split(type.substr(begin + 1, end - begin - 1), ',');
  const std::string& name = page.names.front();
  if (name.ends_with("SCENARIO") || name == "--determinism") page.offered = ShippedScenarios();
  if (name == "WHAT") {
    page.offered = {"protocols", "faults", "targets", "invariants", "scenarios", "models", "consistencies"};
  }
  return page;
}

CommandPage PageOf(const CLI::App& command) {
  CommandPage page{command.get_name(), command.get_description(), command.get_footer(), {}};
  for (const CLI::Option* option : command.get_options()) page.options.push_back(PageOf(*option));
  return page;
}

int PrintPage(const CLI::App& root, const std::string& command, const Typed& typed) {
  ProgramPage page{PageOf(root), {}};
  for (const CLI::App* one : root.get_subcommands([](const CLI::App*) { return true; })) {
    page.commands.push_back(PageOf(*one));
  }
  const std::string text = command == "manual"    ? ManualPage(page, std::string(Version()))
                           : typed.shell == "zsh" ? ZshCompletion(page)
                                                  : BashCompletion(page);
  std::fputs(text.c_str(), stdout);
  return kAsExpected;
}

void ReadOutput(const Typed& typed, OutputOptions& output) {
  output.json = typed.format == "json";
  output.progress = typed.progress == "auto" && !output.quiet;
  if (typed.color == "always") output.color = Color::kAlways;
  if (typed.color == "never") output.color = Color::kNever;
}

std::string& Name() {
  static std::string name = "faultline";
  return name;
}

int Complain(const std::string& problem, const std::string& command) {
  std::fprintf(stderr, "error: %s\n  see `%s %s--help`\n", problem.c_str(), ProgramName().c_str(), command.c_str());
  return kCouldNotRun;
}

// The message for an unknown option, such as "--sed" in `faultline run x --sed 4`. It suggests the closest option.
std::string Unknown(const CLI::App& command, const std::string& word) {
  std::vector<std::string> known;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& name : option->get_lnames()) known.push_back("--" + name);
  }
  const std::string typed = word.substr(0, word.find('='));
  return "unknown argument \"" + scenarios::Printable(word) + "\"" + core::DidYouMean(typed, known);
}

int ExplainParseError(const CLI::App& root, const CLI::ParseError& error) {
  const std::vector<CLI::App*> commands = root.get_subcommands();
  const CLI::App& command = commands.empty() ? root : *commands.front();
  const std::string name = commands.empty() ? "" : command.get_name() + " ";
  const std::vector<std::string> extras = root.remaining(true);
  // A misspelt option's argument looks like one more positional: blame the option.
  for (const std::string& extra : extras) {
    if (extra.starts_with("-")) return Complain(Unknown(command, extra), name);
  }
  if (!extras.empty()) return Complain(Unknown(command, extras.front()), name);
  return Complain(scenarios::Printable(error.what()), name);
}

// The first word must be a command: CLI11 would only say that one is missing.
std::optional<std::string> UnknownCommand(const CLI::App& root, int argc, char** argv) {
  if (argc < 2 || argv[1][0] == '-') return std::nullopt;
  std::vector<std::string> names;
  for (const CLI::App* command : root.get_subcommands({})) names.push_back(command->get_name());
  const std::string word = argv[1];
  if (std::find(names.begin(), names.end(), word) != names.end()) return std::nullopt;
  return "unknown command \"" + scenarios::Printable(word) + "\"" + core::DidYouMean(word, names);
}

absl::Status Refused(const char* option, const absl::Status& status) {
  return absl::InvalidArgumentError(std::string(option) + ": " + scenarios::Printable(std::string(status.message())));
}

absl::Status ReadSeeds(const Typed& typed, std::optional<SeedRange>& into) {
  if (!typed.seed.empty()) {
    const absl::StatusOr<std::uint64_t> seed = core::ParseCount(typed.seed);
    if (!seed.ok()) return Refused("--seed", seed.status());
    into = SeedRange{*seed, *seed};
  }
  if (!typed.seeds.empty()) {
    const absl::StatusOr<SeedRange> seeds = ParseSeedRange(typed.seeds);
    if (!seeds.ok()) return Refused("--seeds", seeds.status());
    into = *seeds;
  }
  return absl::OkStatus();
}

template <class Options>
absl::Status ReadJobs(const Typed& typed, Options& options) {
  options.jobs = std::max(1u, std::thread::hardware_concurrency());
  if (typed.jobs.empty()) return absl::OkStatus();
  const absl::StatusOr<std::uint64_t> jobs = core::ParseCount(typed.jobs);
  if (!jobs.ok()) return Refused("--jobs", jobs.status());
  if (*jobs < 1 || *jobs > kMostJobs)
    return Refused("--jobs", absl::InvalidArgumentError("want 1..256, got " + typed.jobs));
  options.jobs = static_cast<std::uint32_t>(*jobs);
  return absl::OkStatus();
}

template <class Options>
absl::Status ReadNumbers(const Typed& typed, Options& options) {
  if (absl::Status seeds = ReadSeeds(typed, options.seeds); !seeds.ok()) return seeds;
  return ReadJobs(typed, options);
}

absl::Status ReadCount(const char* option, const std::string& typed, std::optional<std::uint64_t>& into) {
  if (typed.empty()) return absl::OkStatus();
  const absl::StatusOr<std::uint64_t> count = core::ParseCount(typed);
  if (!count.ok()) return Refused(option, count.status());
  if (*count == 0) return Refused(option, absl::InvalidArgumentError("want at least 1"));
  into = *count;
  return absl::OkStatus();
}

Invocation ReadCheck(const Typed& typed, CheckOptions check) {
  ReadOutput(typed, check.output);
  absl::Status read = ReadCount("--max-steps", typed.max_steps, check.max_steps);
  if (read.ok()) read = ReadCount("--max-memory", typed.max_bytes, check.max_bytes);
  if (!read.ok()) return Done{Complain(std::string(read.message()), "check ")};
  return check;
}

Invocation ReadShrink(const Typed& typed, ShrinkCommandOptions shrink) {
  ReadOutput(typed, shrink.output);
  std::optional<std::uint64_t> max_events;
  absl::Status read = ReadJobs(typed, shrink);
  if (read.ok()) read = ReadCount("--max-events", typed.max_events, max_events);
  if (!read.ok()) return Done{Complain(std::string(read.message()), "shrink ")};
  if (max_events) shrink.max_events = *max_events;
  return shrink;
}

absl::Status ReadShard(const std::string& typed, FuzzOptions& fuzz) {
  if (typed.empty()) return absl::OkStatus();
  const std::size_t slash = typed.find('/');
  const auto index = core::ParseCount(typed.substr(0, slash));
  const auto of = core::ParseCount(slash == std::string::npos ? "" : typed.substr(slash + 1));
  constexpr std::uint64_t kMostShards = 1'000'000;
  if (!index.ok() || !of.ok() || *of == 0 || *of > kMostShards || *index >= *of)
    return Refused("--shard", absl::InvalidArgumentError("want I/N with I from 0 to N-1, got \"" + typed + "\""));
  fuzz.shard = *index;
  fuzz.shards = *of;
  return absl::OkStatus();
}

absl::Status ReadCampaign(const Typed& typed, FuzzOptions& fuzz) {
  absl::Status read = ReadJobs(typed, fuzz);
  if (read.ok()) read = ReadCount("--runs", typed.runs, fuzz.runs);
  if (read.ok()) read = ReadShard(typed.shard, fuzz);
  std::optional<std::uint64_t> causes, events;
  if (read.ok()) read = ReadCount("--max-violations", typed.max_causes, causes);
  if (read.ok()) read = ReadCount("--shrink-events", typed.max_events, events);
  if (!read.ok()) return read;
  if (causes) fuzz.max_causes = *causes;
  if (events) fuzz.shrink_events = *events;
  if (typed.keep_going) fuzz.max_causes = 0;
  if (!typed.seed.empty()) {
    const absl::StatusOr<std::uint64_t> seed = core::ParseCount(typed.seed);
    if (!seed.ok()) return Refused("--seed", seed.status());
    fuzz.first_seed = *seed;
  }
  if (!typed.seeds.empty()) {
    const absl::StatusOr<SeedRange> seeds = ParseSeedRange(typed.seeds);
    if (!seeds.ok()) return Refused("--seeds", seeds.status());
    constexpr std::uint64_t kMostSeeds = 1'000'000'000'000;
    if (seeds->last - seeds->first >= kMostSeeds)
      return Refused("--seeds", absl::InvalidArgumentError("want at most 10^12 seeds"));
    fuzz.first_seed = seeds->first;
    fuzz.seeds_each = seeds->last - seeds->first + 1;
  }
  if (!typed.time.empty()) {
    const absl::StatusOr<core::Duration> time = core::ParseDuration(typed.time);
    if (!time.ok()) return Refused("--for", time.status());
    fuzz.for_ = *time;
  }
  if (!typed.repeat.empty()) {
    const absl::StatusOr<std::uint32_t> share = core::ParsePartsPerBillion(typed.repeat);
    if (!share.ok()) return Refused("--recheck", share.status());
    if (*share % kPermille != 0)
      return Refused("--recheck",
                     absl::InvalidArgumentError("want whole tenths of a percent, got \"" + typed.repeat + "\""));
    fuzz.repeat_permille = *share / kPermille;
  }
  constexpr std::uint64_t kRuns = 1000;
  if (!fuzz.runs && !fuzz.for_ && !fuzz.seeds_each) fuzz.runs = kRuns;
  return absl::OkStatus();
}

Invocation ReadFuzz(const Typed& typed, FuzzOptions fuzz) {
  ReadOutput(typed, fuzz.output);
  const absl::Status read = ReadCampaign(typed, fuzz);
  if (!read.ok()) return Done{Complain(std::string(read.message()), "fuzz ")};
  return fuzz;
}

Invocation ReadExplain(const Typed& typed, ExplainOptions explain) {
  ReadOutput(typed, explain.output);
  std::optional<std::uint64_t> odds;
  absl::Status read = ReadJobs(typed, explain);
  if (read.ok()) read = ReadCount("--odds", typed.odds, odds);
  if (!read.ok()) return Done{Complain(std::string(read.message()), "explain ")};
  if (odds) explain.odds = *odds;
  if (typed.no_odds) explain.odds = 0;
  return explain;
}

Invocation ReadView(const Typed& typed, ViewOptions view) {
  ReadOutput(typed, view.output);
  std::optional<SeedRange> seeds;
  absl::Status read = ReadJobs(typed, view);
  if (read.ok()) read = ReadSeeds(typed, seeds);
  if (read.ok()) read = ReadCount("--odds", typed.odds, view.odds);
  if (read.ok()) read = ReadCount("--events", typed.max_events, view.events);
  if (!read.ok()) return Done{Complain(std::string(read.message()), "view ")};
  if (view.events && view.as == "html") return Done{Complain("--events needs --as: the page has every event", "view ")};
  if (seeds) view.seed = seeds->first;
  if (typed.no_odds) view.odds = 0;
  view.twin = !typed.no_twin;
  return view;
}

Invocation ReadDoctor(const Typed& typed, DoctorOptions doctor) {
  ReadOutput(typed, doctor.output);
  const absl::Status seeds = ReadSeeds(typed, doctor.seeds);
  if (!seeds.ok()) return Done{Complain(std::string(seeds.message()), "doctor ")};
  if (doctor.seeds && doctor.determinism.empty()) return Done{Complain("seeds of what? want --determinism", "doctor ")};
  return doctor;
}

Invocation ReadCompare(const Typed& typed, CompareOptions compare) {
  ReadOutput(typed, compare.output);
  const absl::Status numbers = ReadNumbers(typed, compare);
  if (!numbers.ok()) return Done{Complain(std::string(numbers.message()), "compare ")};
  return compare;
}

Invocation ReadSweep(const Typed& typed, SweepOptions sweep) {
  ReadOutput(typed, sweep.output);
  const absl::Status numbers = ReadNumbers(typed, sweep);
  if (!numbers.ok()) return Done{Complain(std::string(numbers.message()), "sweep ")};
  return sweep;
}

Invocation ReadTraces(const Typed& typed, TracesOptions traces) {
  ReadOutput(typed, traces.output);
  const absl::StatusOr<core::Duration> skew = core::ParseDuration(typed.max_skew);
  if (!skew.ok()) return Done{Complain(std::string(Refused("--max-skew", skew.status()).message()), "traces ")};
  traces.max_skew = *skew;
  return traces;
}

// The options of all commands. Only those of the chosen command are used.
struct Options {
  RunOptions run;
  ReplayOptions replay;
  ShrinkCommandOptions shrink;
  FuzzOptions fuzz;
  MergeOptions merge;
  ExplainOptions explain;
  ViewOptions view;
  CheckOptions check;
  CompareOptions compare;
  SweepOptions sweep;
  TracesOptions traces;
  ListOptions list;
  DoctorOptions doctor;
};

Invocation ReadRun(const Typed& typed, RunOptions run) {
  ReadOutput(typed, run.output);
  if (typed.keep_going) run.sets.emplace_back("run.keep_going=true");
  const absl::Status numbers = ReadNumbers(typed, run);
  if (!numbers.ok()) return Done{Complain(std::string(numbers.message()), "run ")};
  return run;
}

Invocation ReadReplay(const Typed& typed, ReplayOptions replay) {
  ReadOutput(typed, replay.output);
  if (typed.expect == "holds") replay.expect = ReplayExpect::kHolds;
  if (typed.expect == "violated") replay.expect = ReplayExpect::kViolated;
  return replay;
}

// For commands without numeric options.
template <class CommandOptions>
Invocation ReadPlain(const Typed& typed, CommandOptions options) {
  ReadOutput(typed, options.output);
  return options;
}

Invocation Read(const CLI::App& root, const Typed& typed, Options options) {
  if (root.get_subcommands().empty()) {
    std::fputs(root.help().c_str(), stdout);
    return Done{kAsExpected};
  }
  const std::string& command = root.get_subcommands().front()->get_name();
  if (command == "list") return ReadPlain(typed, std::move(options.list));
  if (command == "replay") return ReadReplay(typed, std::move(options.replay));
  if (command == "shrink") return ReadShrink(typed, std::move(options.shrink));
  if (command == "fuzz") return ReadFuzz(typed, std::move(options.fuzz));
  if (command == "merge") return ReadPlain(typed, std::move(options.merge));
  if (command == "explain") return ReadExplain(typed, std::move(options.explain));
  if (command == "view") return ReadView(typed, std::move(options.view));
  if (command == "check") return ReadCheck(typed, std::move(options.check));
  if (command == "compare") return ReadCompare(typed, std::move(options.compare));
  if (command == "sweep") return ReadSweep(typed, std::move(options.sweep));
  if (command == "traces") return ReadTraces(typed, std::move(options.traces));
  if (command == "doctor") return ReadDoctor(typed, std::move(options.doctor));
  if (command == "manual" || command == "completion") return Done{PrintPage(root, command, typed)};
  return ReadRun(typed, std::move(options.run));
}

}  // namespace

Invocation ParseArguments(int argc, char** argv) {
  if (argc > 0 && std::filesystem::path(argv[0]).filename() != "faultline") Name() = ShellQuoted(argv[0]);
  Typed typed;
  Options options;
  CLI::App root("A deterministic simulator for distributed systems: same scenario, same seed, same run.",
                ProgramName());
  root.set_version_flag("--version", "faultline " + std::string(Version()));
  root.footer(
      "Examples:\n"
      "  faultline list scenarios\n"
      "  faultline run flagship --seed 42\n"
      "Exit status: 0 as expected, 1 not as expected, 2 inconclusive, 3 could not run,\n"
      "4 not deterministic, 70 internal error, 130 and 143 interrupted.");
  DescribeRun(root, typed, options.run);
  DescribeReplay(root, typed, options.replay);
  DescribeShrink(root, typed, options.shrink);
  DescribeFuzz(root, typed, options.fuzz);
  DescribeMerge(root, typed, options.merge);
  DescribeExplain(root, typed, options.explain);
  DescribeView(root, typed, options.view);
  DescribeCheck(root, typed, options.check);
  DescribeCompare(root, typed, options.compare);
  DescribeSweep(root, typed, options.sweep);
  DescribeTraces(root, typed, options.traces);
  DescribeList(root, typed, options.list);
  DescribeDoctor(root, typed, options.doctor);
  DescribePages(root, typed);
  if (const auto unknown = UnknownCommand(root, argc, argv)) return Done{Complain(*unknown, "")};
  try {
    root.parse(argc, argv);
  } catch (const CLI::Success& help) {
    return Done{root.exit(help)};
  } catch (const CLI::ParseError& error) {
    return Done{ExplainParseError(root, error)};
  }
  return Read(root, typed, std::move(options));
}

const std::string& ProgramName() { return Name(); }

std::string ShellQuoted(const std::string& word) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./=:,%+@";
  if (!word.empty() && word.find_first_not_of(kPlain) == std::string::npos) return word;
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

std::string SeedWords(std::uint64_t seed) { return "--seed " + std::to_string(seed); }

std::string SeedWords(std::uint64_t first, std::uint64_t last) {
  return first == last ? SeedWords(first) : "--seeds " + std::to_string(first) + ".." + std::to_string(last);
}

std::string CommandLine(const RunOptions& options, const std::string& seeds) {
  std::string line = ProgramName() + " run " + ShellQuoted(options.scenario);
  for (const std::string& set : options.sets) line += " --set " + ShellQuoted(set);
  if (!options.traces.empty()) line += " --traces " + ShellQuoted(options.traces);
  return line + " " + seeds;
}

std::string CommandLine(const FuzzOptions& options) {
  std::string line = ProgramName() + " fuzz";
  for (const std::string& scenario : options.scenarios) line += " " + ShellQuoted(scenario);
  for (const std::string& protocol : options.protocols) line += " --protocol " + ShellQuoted(protocol);
  for (const std::string& set : options.sets) line += " --set " + ShellQuoted(set);
  if (options.runs) line += " --runs " + std::to_string(*options.runs);
  if (options.for_) line += " --for " + core::FormatDuration(*options.for_);
  if (options.first_seed != 1) line += " " + SeedWords(options.first_seed);
  if (options.shards != 1) line += " --shard " + std::to_string(options.shard) + "/" + std::to_string(options.shards);
  line += " --corpus " + ShellQuoted(options.corpus);
  if (options.max_causes != 1)
    line += options.max_causes == 0 ? " --keep-going" : " --max-violations " + std::to_string(options.max_causes);
  // These options must be repeated too: other values would make it a different campaign.
  const FuzzOptions usual;
  if (options.repeat_permille != usual.repeat_permille)
    line += " --recheck " + core::FormatPartsPerBillion(options.repeat_permille * kPermille);
  if (options.shrink_events != usual.shrink_events) line += " --shrink-events " + std::to_string(options.shrink_events);
  return line;
}

std::string CommandLine(const CompareOptions& options, const std::vector<std::string>& protocols,
                        const std::string& seeds) {
  std::string line = ProgramName() + " compare " + ShellQuoted(options.scenario);
  for (const std::string& set : options.sets) line += " --set " + ShellQuoted(set);
  std::string names;
  for (const std::string& protocol : protocols) names += (names.empty() ? "" : ",") + protocol;
  if (!names.empty()) line += " --protocols " + ShellQuoted(names);
  return line + " " + seeds;
}

std::string CommandLine(const CheckOptions& options, const std::string& consistency) {
  return ProgramName() + " check " + ShellQuoted(options.history) + " --model " + ShellQuoted(options.model) +
         " --consistency " + ShellQuoted(consistency) +
         (!options.initial           ? ""
          : options.initial->empty() ? " --initial ''"  // nothing after "=" would take the next argument
                                     : " --initial=" + ShellQuoted(*options.initial));
}

}  // namespace tools
