// check: checks a client history from any source, or the logs of a real cluster.
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "invariants/consistency/check.h"
#include "invariants/workloads/ledger.h"
#include "protocols/core/params.h"
#include "protocols/core/support/json.h"
#include "protocols/core/support/nearest.h"
#include "protocols/core/types.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/printable.h"
#include "tools/commands/command.h"
#include "tools/commands/printing.h"
#include "tools/inputs/histories/history_file.h"
#include "tools/inputs/histories/unnamed_changes.h"
#include "tools/inputs/histories/workload_rules.h"
#include "tools/reports/comparing/comparison.h"
#include "tools/reports/text/cluster_report.h"
#include "tools/reports/text/cycle_picture.h"
#include "tools/reports/text/judgement_json.h"
#include "tools/reports/text/judgement_text.h"
#include "tools/reports/text/output_options.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/support/exit_code.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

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

// The command that repeats this check with another consistency.
std::string CommandLine(const CheckOptions& options, const std::string& consistency) {
  std::string folders;
  for (const std::string& folder : options.folders) folders += " " + ShellQuoted(folder);
  if (!folders.empty()) return ProgramName() + " check" + folders;
  return ProgramName() + " check " + ShellQuoted(options.history) + " --model " + ShellQuoted(options.model) +
         " --consistency " + ShellQuoted(consistency) + (options.workload ? " --workload" : "") +
         (options.lease != core::Duration{} ? " --lease " + core::FormatDuration(options.lease) : "") +
         (!options.initial           ? ""
          : options.initial->empty() ? " --initial ''"  // nothing after "=" would take the next argument
                                     : " --initial=" + ShellQuoted(*options.initial));
}

using consistency::Consistency;
using consistency::ConsistencyName;
using consistency::History;
using consistency::Judgement;
using consistency::Model;
using consistency::Verdict;

constexpr std::string_view kAll = "all";

template <class Named>
std::vector<std::string_view> NamesOf(const std::vector<Named>& all) {
  std::vector<std::string_view> names;
  for (const Named& one : all) names.push_back(one.name);
  return names;
}

absl::Status Unknown(const std::string& option, const std::string& what, const std::string& name,
                     std::vector<std::string_view> names, const std::string& list) {
  return absl::InvalidArgumentError(option + ": no " + what + " \"" + scenarios::Printable(name) + "\"" +
                                    core::DidYouMean(name, names) + "\n  see `" + ProgramName() + " list " + list +
                                    "`");
}

absl::StatusOr<Model> ModelOf(const std::string& name) {
  if (const Model* model = consistency::FindModel(name == "rw-register" ? "txn-rw-register" : name)) return *model;
  std::vector<std::string_view> names = NamesOf(consistency::Models());
  for (const Model& model : consistency::CoordinationModels()) names.push_back(model.name);
  for (const Model& model : consistency::TransactionModels()) names.push_back(model.name);
  return Unknown("--model", "model", name, std::move(names), "models");
}

// Elle calls the model of such transactions list-append too. With the default model, their steps decide.
Model ModelFor(const History& history, const Model& named) {
  using consistency::Function;
  using consistency::ModelKind;
  if (history.operations.empty() || history.operations.front().function != Function::kTransaction) return named;
  if (named.kind != ModelKind::kListAppend && named.kind != ModelKind::kRegister) return named;
  const auto has = [&](Function function) {
    return std::ranges::count(history.steps, function, &consistency::Step::function) > 0;
  };
  const bool has_lists = named.kind == ModelKind::kListAppend || has(Function::kAppend);
  return *consistency::FindModel(has_lists ? "txn-list-append" : "txn-rw-register");
}

// For transactions, strict serializability takes the place of linearizability (Herlihy & Wing, §3.3).
Consistency StrongestFor(const Model& model, Consistency named) {
  return named == Consistency::kLinearizable && HasTransactions(model) ? Consistency::kStrictSerializable : named;
}

// Whether this consistency is defined for the model, regardless of the history.
bool Defined(const Model& model, Consistency consistency) { return consistency::Validate({}, model, consistency).ok(); }

// Parses --initial: null, an integer, a quoted JSON string, or any other text as a plain string.
absl::StatusOr<Initial> InitialOf(const std::optional<std::string>& typed) {
  if (!typed || *typed == "null") return Initial();
  std::int64_t number = 0;
  const char* end = typed->data() + typed->size();
  const auto parsed = std::from_chars(typed->data(), end, number);
  if (parsed.ec == std::errc{} && parsed.ptr == end) return Initial(number);
  if (typed->starts_with("--"))
    return absl::InvalidArgumentError(
        "--initial: want a value, got " + tracing::Quoted(*typed) +
        "; write an empty string as '', and quote one that begins with --, as in '\"--a\"'");
  if (!typed->starts_with('"')) return Initial(*typed);
  tracing::JsonReader in(*typed, "--initial");
  std::string text = in.ReadString();
  in.Finish();
  if (!in.ok()) return in.status();
  return Initial(std::move(text));
}

// The inverse of InitialOf. Nothing for lists, and for values that are unsafe to print on a terminal.
std::optional<std::string> TypedInitial(const consistency::Values& values, consistency::ValueId value) {
  using Kind = consistency::Values::Kind;
  if (values.kind(value) == Kind::kList) return std::nullopt;
  std::string typed = values.Text(value);
  if (values.kind(value) == Kind::kString) {
    const std::string& text = values.string(value);
    const absl::StatusOr<Initial> plain = InitialOf(text);
    if (plain.ok() && *plain == Initial(text)) typed = text;
  }
  return scenarios::Printable(typed) == typed ? std::optional(typed) : std::nullopt;
}

// Whether the model allows this initial value.
absl::Status CheckInitial(const Initial& initial, const Model& model) {
  const absl::StatusOr<History> nothing = ParseHistory("", "--initial", {}, initial);
  const ConsistencyName* guarantee = consistency::GuaranteeOf(model);
  const absl::Status valid = consistency::Validate(
      *nothing, model, guarantee != nullptr ? guarantee->consistency : StrongestFor(model, Consistency::kLinearizable));
  return valid.ok() ? valid
                    : absl::InvalidArgumentError("--initial: " + scenarios::Printable(std::string(valid.message())));
}

// Whether only workloads define this consistency, such as `lease`.
bool IsOfWorkloadsOnly(std::string_view name) {
  return consistency::FindConsistency(name) == nullptr && !WorkloadsWith(name).empty();
}

bool UsesWorkload(const CheckOptions& options) { return options.workload || IsOfWorkloadsOnly(options.consistency); }

absl::Status CheckWorkloadOptions(const CheckOptions& options, const Model& model) {
  if (options.lease != core::Duration{} && options.consistency != "lease")
    return absl::InvalidArgumentError("--lease: needs --consistency lease");
  if (!UsesWorkload(options)) return absl::OkStatus();
  if (options.initial || options.max_steps || options.max_bytes || options.consistency == kAll)
    return absl::InvalidArgumentError(
        "a workload's rules take one consistency, and no --initial, --max-steps or --max-memory");
  const ConsistencyName* const named = consistency::FindConsistency(options.consistency);
  const std::string level(named != nullptr ? consistency::Describe(StrongestFor(model, named->consistency)).name
                                           : options.consistency);
  const std::vector<std::string_view> models = WorkloadsWith(level);
  if (std::ranges::count(models, model.name) > 0) return absl::OkStatus();
  if (models.empty()) return absl::InvalidArgumentError("--workload: no workload has the consistency " + level);
  return absl::InvalidArgumentError("--model: the workloads with the consistency " + level + " are " +
                                    absl::StrJoin(std::vector<std::string>(models.begin(), models.end()), ", "));
}

// Real time contains the order of each process, so a level with real time needs no processes.
absl::Status CheckOmissions(Omissions omissions, Consistency level) {
  const bool needs_times = consistency::Implies(level, Consistency::kStrongSnapshotIsolation);
  const bool needs_processes = consistency::Implies(level, Consistency::kStrongSessionSnapshotIsolation);
  if (needs_times ? !omissions.calls : !needs_processes || !omissions.processes) return absl::OkStatus();
  return absl::InvalidArgumentError(
      std::string(consistency::Describe(level).name) + " needs the " + (needs_times ? "start and end" : "process") +
      " of each transaction; without that, use --consistency serializable or a weaker level");
}

// Whether `path` is the history's file, also if that is standard input.
bool IsTheHistory(const std::string& path, const std::string& history) {
  struct stat output {
  }, input{};
  if (::stat(path.c_str(), &output) != 0) return false;
  const int result = history == "-" ? ::fstat(STDIN_FILENO, &input) : ::stat(history.c_str(), &input);
  return result == 0 && input.st_dev == output.st_dev && input.st_ino == output.st_ino;
}

// The consistencies to check, in order. One that only workloads define reads a history as linearizability does.
absl::StatusOr<std::vector<Consistency>> ConsistenciesOf(const std::string& name, const Model& model,
                                                         const History& history) {
  if (const ConsistencyName* one = consistency::FindConsistency(name))
    return std::vector{StrongestFor(model, one->consistency)};
  if (IsOfWorkloadsOnly(name)) return std::vector{Consistency::kLinearizable};
  if (name != kAll) {
    std::vector<std::string_view> names = NamesOf(consistency::Consistencies());
    for (const ConsistencyName& guarantee : consistency::CoordinationGuarantees()) names.push_back(guarantee.name);
    for (const ConsistencyName& level : consistency::IsolationLevels()) names.push_back(level.name);
    for (const std::string_view level : ConsistenciesOfWorkload(model.name)) names.push_back(level);
    names.push_back(kAll);
    return Unknown("--consistency", "consistency", name, std::move(names), "consistencies");
  }
  if (const ConsistencyName* guarantee = consistency::GuaranteeOf(model)) return std::vector{guarantee->consistency};
  std::vector<Consistency> all;
  for (const ConsistencyName& one :
       HasTransactions(model) ? consistency::IsolationLevels() : consistency::Consistencies()) {
    // Reads show convergence only after a quiet period, which histories do not record. So it needs audits.
    const bool observed = one.consistency != Consistency::kConvergence || !history.audits.empty();
    if (observed && Defined(model, one.consistency)) all.push_back(one.consistency);
  }
  return all;
}

// A check that examined no operation is inconclusive. So is a history without a successful operation, which even a
// store that is down can give. Convergence has other evidence: the audits.
Judgement Settled(Judgement judgement, const History& history, Consistency consistency) {
  const auto succeeded = [](const consistency::Operation& o) { return o.outcome == consistency::Outcome::kOk; };
  const bool in_vain = consistency != Consistency::kConvergence && !history.operations.empty() &&
                       std::none_of(history.operations.begin(), history.operations.end(), succeeded);
  if (judgement.verdict != Verdict::kHolds || (judgement.judged != 0 && !in_vain)) return judgement;
  judgement.judged = 0;
  judgement.verdict = Verdict::kInconclusive;
  judgement.reason = in_vain ? "no operation succeeded" : "no operation was checked";
  return judgement;
}

Judgement ImpliedBy(const std::pair<Consistency, std::uint64_t>& stronger) {
  Judgement judgement;
  judgement.verdict = Verdict::kHolds;
  judgement.reason = std::string(consistency::Describe(stronger.first).name) + " implies it";
  judgement.judged = stronger.second;
  return judgement;
}

int ExitCodeOfVerdict(Verdict verdict) {
  if (verdict == Verdict::kHolds) return kAsExpected;
  return verdict == Verdict::kViolated ? kUnexpected : kInconclusive;
}

class CheckSession {
 public:
  CheckSession(const CheckOptions& options, Model model, History history, Omissions omissions)
      : options_(options),
        model_(std::move(model)),
        history_(std::move(history)),
        omissions_(omissions),
        name_(HistoryName(options.history)),
        style_(StyleOf(options.output.color)) {
    limits_.max_steps = options.max_steps.value_or(limits_.max_steps);
    limits_.max_bytes = options.max_bytes.value_or(limits_.max_bytes);
  }

  const Model& model() const { return model_; }
  const History& history() const { return history_; }

  int One(Consistency consistency);
  int All(const std::vector<Consistency>& consistencies);

 private:
  [[nodiscard]] std::string_view LevelOf(Consistency consistency) const;
  [[nodiscard]] absl::Status Validate(Consistency consistency) const;
  std::string Where(const absl::Status& invalid) const;
  Judgement Judge(Consistency consistency, bool explain) const;
  void Report(Consistency consistency, const Judgement& judgement) const;
  std::string FatesText() const;
  void ReportUnjudged(Consistency consistency, const std::string& why) const;
  std::string OtherReadings(Consistency consistency, const consistency::Counterexample& counterexample) const;
  std::string NextStep(Consistency consistency, const Judgement& judgement) const;
  std::string Typed(Consistency consistency, std::uint64_t steps, std::uint64_t bytes) const;

  const CheckOptions& options_;
  const Model model_;
  const History history_;
  const Omissions omissions_;
  const std::string name_;
  const Style style_;
  consistency::Options limits_;
  std::size_t width_ = 0;  // of names of consistencies
};

int CheckSession::One(Consistency consistency) {
  const absl::Status valid = Validate(consistency);
  if (!valid.ok()) return PrintErrors(absl::InvalidArgumentError(Where(valid)));
  const Judgement judgement = Judge(consistency, !options_.output.quiet || !options_.picture.empty());
  Report(consistency, judgement);
  const bool draws = judgement.counterexample && !options_.picture.empty();
  if (draws) {
    const absl::Status written =
        scenarios::WriteFile(options_.picture, CounterexampleSvg(history_, *judgement.counterexample));
    if (!written.ok()) return PrintErrors(written);
  }
  if (!options_.output.json && !options_.output.quiet) {
    if (judgement.counterexample) {
      Print("\n" + CounterexampleText(history_, *judgement.counterexample) + "\n");
      Print(OtherReadings(consistency, *judgement.counterexample));
    }
    if (draws) Print("wrote         " + scenarios::Printable(options_.picture) + "\n");
    Print(NextStep(consistency, judgement));
  }
  return ExitCodeOfVerdict(judgement.verdict);
}

// A consistency that needs unique values cannot be checked without them, unless a stronger one holds and implies it.
// The other results are still valid. The file is an error only if no consistency can be checked.
int CheckSession::All(const std::vector<Consistency>& consistencies) {
  std::vector<absl::Status> valid;
  for (const Consistency consistency : consistencies) {
    width_ = std::max(width_, consistency::Describe(consistency).name.size());
    valid.push_back(Validate(consistency));
  }
  if (std::none_of(valid.begin(), valid.end(), [](const absl::Status& status) { return status.ok(); }))
    return PrintErrors(absl::InvalidArgumentError(Where(valid.front())));
  int code = kAsExpected;
  std::optional<Consistency> violated;                      // the weakest: its violation also refutes the stronger ones
  std::vector<std::pair<Consistency, std::uint64_t>> held;  // each with its number of checked operations
  for (std::size_t i = 0; i < consistencies.size(); ++i) {
    const auto stronger = std::find_if(held.begin(), held.end(), [&](const auto& known) {
      return consistency::Implies(known.first, consistencies[i]);
    });
    if (!valid[i].ok() && stronger != held.end()) {
      Report(consistencies[i], ImpliedBy(*stronger));
      continue;
    }
    if (!valid[i].ok()) {
      ReportUnjudged(consistencies[i], Where(valid[i]));
      code = Worse(code, kInconclusive);
      continue;
    }
    Judgement judgement = Judge(consistencies[i], false);
    if (judgement.verdict == Verdict::kInconclusive && stronger != held.end()) judgement = ImpliedBy(*stronger);
    if (judgement.verdict == Verdict::kHolds) held.emplace_back(consistencies[i], judgement.judged);
    Report(consistencies[i], judgement);
    code = Worse(code, ExitCodeOfVerdict(judgement.verdict));
    if (judgement.verdict == Verdict::kViolated) violated = consistencies[i];
  }
  if (options_.output.json || options_.output.quiet) return code;
  Print(violated ? "why           " + Typed(*violated, limits_.max_steps, limits_.max_bytes) + "\n"
                 : "as data       " + CommandLine(options_, std::string(kAll)) + " --format json\n");
  return code;
}

std::string_view CheckSession::LevelOf(Consistency consistency) const {
  if (IsOfWorkloadsOnly(options_.consistency)) return options_.consistency;
  return consistency::Describe(consistency).name;
}

absl::Status CheckSession::Validate(Consistency consistency) const {
  absl::Status valid = consistency::Validate(history_, model_, consistency);
  if (valid.ok()) valid = CheckOmissions(omissions_, consistency);
  if (!valid.ok() || !UsesWorkload(options_)) return valid;
  if (omissions_.calls) return absl::InvalidArgumentError("--workload needs the start and end of each transaction");
  return ValidateForWorkload(history_, model_);
}

// Adds the file's name to an error from Validate, which names only the line and the field.
std::string CheckSession::Where(const absl::Status& invalid) const {
  constexpr std::string_view kLine = "line ";
  const std::string whole(invalid.message());
  std::string_view message = whole;
  if (message.starts_with(kLine)) message.remove_prefix(kLine.size());
  const bool numbered = !message.empty() && message[0] >= '0' && message[0] <= '9';
  return name_ + (numbered ? ":" : ": ") + scenarios::Printable(message);
}

Judgement CheckSession::Judge(Consistency consistency, bool explain) const {
  if (UsesWorkload(options_)) {
    Judgement judgement = Settled(JudgeByWorkload(history_, model_, LevelOf(consistency)), history_, consistency);
    if (!explain) judgement.counterexample.reset();
    return options_.workload ? judgement : DoubtLastReads(history_, model_, judgement);
  }
  consistency::Options limits = limits_;
  limits.explain = explain;
  const auto check = [&](const History& history) { return consistency::Check(history, model_, consistency, limits); };
  Judgement judgement = model_.name == "set" ? JudgeWithUnnamedChanges(history_, check) : check(history_);
  if (!explain && model_.name == "set") judgement.counterexample.reset();
  return Settled(std::move(judgement), history_, consistency);
}

void CheckSession::Report(Consistency consistency, const Judgement& judgement) const {
  if (options_.output.json)
    return Print(JudgementJson(name_, history_, model_.name, consistency, judgement, LevelOf(consistency)) + "\n");
  if (options_.output.quiet && judgement.verdict == Verdict::kHolds) return;
  Print(JudgementLine(name_, history_, consistency, judgement, style_, width_, LevelOf(consistency)));
  if (consistency == Consistency::kConvergence) Print(FatesText());
  if (options_.output.verbose)
    Print("  searched " + Grouped(judgement.steps) + " steps, held at most " + Grouped(judgement.bytes) + " bytes\n");
}

// The outcomes of the writes. Delays are included only if the history has true times.
std::string CheckSession::FatesText() const {
  const Fates fates = FatesIn(history_);
  const std::uint64_t everywhere = fates.acknowledged - fates.nowhere;
  std::string text =
      "  of " + Grouped(fates.acknowledged) + " acknowledged writes " + Grouped(everywhere) + " were seen everywhere";
  if (everywhere != 0)
    text += " (within " + core::FormatDuration(fates.visible.Median()) + " at the median, " +
            core::FormatDuration(fates.visible.Longest()) + " at most)";
  text += ", " + Grouped(fates.stale) + " were missed by a later read";
  if (fates.stalest.count() > 0) text += " (for " + core::FormatDuration(fates.stalest) + " at most)";
  return text + ", " + Grouped(fates.lost) + " were lost, " + Grouped(fates.resurrected) +
         " were replaced by older values\n";
}

void CheckSession::ReportUnjudged(Consistency consistency, const std::string& why) const {
  if (options_.output.json) return Print(UnjudgedJson(name_, model_.name, consistency, why) + "\n");
  std::string name(consistency::Describe(consistency).name);
  name.resize(std::max(name.size(), width_), ' ');
  Print(name_ + "  " + name + "  " + style_.Doubtful("unchecked") + ": " + why + "\n");
}

std::string CheckSession::Typed(Consistency consistency, std::uint64_t steps, std::uint64_t bytes) const {
  std::string line = CommandLine(options_, std::string(LevelOf(consistency)));
  if (steps != consistency::Options().max_steps) line += " --max-steps " + std::to_string(steps);
  if (bytes != consistency::Options().max_bytes) line += " --max-memory " + std::to_string(bytes);
  return line;
}

// Hints for the cases in which a correct store looks wrong because the file omits something.
std::string CheckSession::OtherReadings(Consistency consistency,
                                        const consistency::Counterexample& counterexample) const {
  std::string text;
  if (counterexample.unwritten && !options_.initial && !UsesWorkload(options_)) {
    CheckOptions begun = options_;
    begun.initial = TypedInitial(history_.values, *counterexample.unwritten);
    if (begun.initial)
      text += "there before  " + CommandLine(begun, std::string(consistency::Describe(consistency).name)) + "\n";
  }
  const auto failed =
      std::find_if(counterexample.operations.begin(), counterexample.operations.end(),
                   [&](std::uint32_t o) { return history_.operations[o].outcome == consistency::Outcome::kFailed; });
  if (failed == counterexample.operations.end()) return text;
  const consistency::Operation& operation = history_.operations[*failed];
  return text + "never tried   if line " + std::to_string(operation.line) +
         " was refused before it was tried, say \"ok\":\"refused\"\n";
}

std::string CheckSession::NextStep(Consistency consistency, const Judgement& judgement) const {
  const std::uint64_t steps = limits_.max_steps;
  const std::uint64_t bytes = limits_.max_bytes;
  if (UsesWorkload(options_)) return "as data       " + Typed(consistency, steps, bytes) + " --format json\n";
  if (judgement.verdict == Verdict::kInconclusive && judgement.steps >= steps && steps < UINT64_MAX / 10)
    return "search more   " + Typed(consistency, steps * 10, bytes) + "\n";
  if (judgement.verdict == Verdict::kInconclusive && judgement.bytes >= bytes / 2 && bytes < UINT64_MAX / 4)
    return "search more   " + Typed(consistency, steps, std::max(bytes, judgement.bytes) * 4) + "\n";
  // Linearizable implies all the others.
  const bool settled =
      judgement.verdict == Verdict::kHolds && consistency == StrongestFor(model_, Consistency::kLinearizable);
  if ((Defined(model_, Consistency::kSequential) || HasTransactions(model_)) && !settled && judgement.judged != 0)
    return "the others    " + CommandLine(options_, std::string(kAll)) + "\n";
  return "as data       " + Typed(consistency, steps, bytes) + " --format json\n";
}

}  // namespace

namespace {

// On a signal the process exits immediately: a checker has no results to save.
char interrupted[4096];

void OnSignal(int signal) {
  const ssize_t ignored = ::write(STDERR_FILENO, interrupted, std::strlen(interrupted));
  static_cast<void>(ignored);
  ::_exit(signal == SIGTERM ? kTerminated : kInterrupted);
}

void CatchInterruptsOf(const CheckOptions& options) {
  const std::string text = "\ninterrupted: the remaining results are unknown; start again with\n  " +
                           CommandLine(options, options.consistency) + "\n";
  std::snprintf(interrupted, sizeof(interrupted), "%s", text.c_str());
  std::signal(SIGINT, OnSignal);
  std::signal(SIGTERM, OnSignal);
}

int CheckFolders(const CheckOptions& options) {
  const absl::StatusOr<fact_logs::ClusterReport> report = fact_logs::CheckCluster(options.folders);
  if (!report.ok())
    return PrintErrors(absl::InvalidArgumentError(scenarios::Printable(std::string(report.status().message()))));
  Print(options.output.json ? ClusterJson(*report) + "\n" : ClusterText(*report, options.output));
  if (report->outcome == sim::Outcome::kHolds) return kAsExpected;
  return report->outcome == sim::Outcome::kViolated ? kUnexpected : kInconclusive;
}

int CheckCommand(const CheckOptions& options) {
  CatchInterruptsOf(options);
  if (!options.folders.empty()) return CheckFolders(options);
  const absl::StatusOr<Model> model = ModelOf(options.model);
  if (!model.ok()) return PrintErrors(model.status());
  // Validate the options first, since reading the file may take long.
  const absl::StatusOr<std::vector<Consistency>> known = ConsistenciesOf(options.consistency, *model, {});
  if (!known.ok()) return PrintErrors(known.status());
  if (absl::Status fits = CheckWorkloadOptions(options, *model); !fits.ok()) return PrintErrors(fits);
  const bool has_balances = options.workload && model->kind == consistency::ModelKind::kBank;
  const absl::StatusOr<Initial> initial =
      has_balances ? Initial(invariants::workloads::kInitialBalance) : InitialOf(options.initial);
  if (!initial.ok()) return PrintErrors(initial.status());
  if (absl::Status begins = CheckInitial(*initial, *model); !begins.ok()) return PrintErrors(begins);
  Progress progress(options.output.progress);
  const auto hear = [&](std::uint64_t lines) {
    progress.Show("  reading " + HistoryName(options.history) + "  " + Grouped(lines) + " lines");
  };
  Omissions omissions;
  absl::StatusOr<History> history = ReadHistory(options.history, hear, *initial, &*model, &omissions);
  progress.Clear();
  if (!history.ok()) {
    const absl::Status other = scenarios::InsteadOfHistory(options.history);
    return PrintErrors(other.ok() ? history.status() : other);
  }
  history->lease_ns = options.lease.count();
  const Model judged = ModelFor(*history, *model);
  CheckOptions for_hints = options;
  if (judged.kind != model->kind) for_hints.model = judged.name;
  CheckSession session(for_hints, judged, *std::move(history), omissions);
  const std::vector<Consistency> all = *ConsistenciesOf(options.consistency, judged, session.history());
  return options.consistency == kAll ? session.All(all) : session.One(all.front());
}

void DescribeCheck(Command& command) {
  CheckOptions& options = command.Runs(&CheckCommand);
  command
      .Add("HISTORY", options.history,
           "a file in faultline's format, or Jepsen's in EDN, JSON or a log; \"-\" is standard input; or a data folder")
      .Required();
  command.Add("FOLDER", options.folders, "the data folders of the other nodes");
  command.Add("--model NAME", options.model,
              "the data model, from `" + ProgramName() + " list models` (default: register)");
  auto& named = command.Variable<std::optional<std::string>>();
  command.Add(
      "--consistency NAME", named,
      "the consistency to check: a name or column from `" + ProgramName() +
          " list consistencies`, or all "
          "(default: linearizable, strict-serializable for transactions, or the guarantee of a coordination model)");
  command.Add("--workload", options.workload, "judge as a run of the model's workload does, with its final reads");
  command.AddParsed("--lease DURATION", "with --consistency lease: a lock lasts at least this long",
                    [&options](const std::string& typed) {
                      const absl::StatusOr<core::Duration> lease = core::ParseDuration(typed);
                      if (!lease.ok()) return lease.status();
                      options.lease = *lease;
                      const bool fits = lease->count() > 0 && lease->count() < kLatestTime;
                      return fits ? absl::OkStatus()
                                  : absl::InvalidArgumentError("want more than 0s, and less than 2^62 ns");
                    });
  command.Add("--picture FILE", options.picture, "draw the counterexample into this SVG file");
  command.Add("--initial VALUE", options.initial, "the initial value of every key: 0, abc, '' (default: null)");
  command.AddCount("--max-steps", options.max_steps, "stop a search after this many steps");
  command.AddCount("--max-memory BYTES", options.max_bytes, "stop a search when it uses this many bytes");
  command.AddOutput(options.output, "also print the steps and the memory that the search took");
  command.Then([&] {
    const consistency::Model* model = consistency::FindModel(options.model);
    const consistency::ConsistencyName* guarantee = model == nullptr ? nullptr : consistency::GuaranteeOf(*model);
    if (guarantee != nullptr) options.consistency = guarantee->name;
    if (named) options.consistency = *named;
    if (IsTheHistory(options.picture, options.history))
      return absl::InvalidArgumentError("--picture: this is the history; want another file");
    if (!options.picture.empty() && (options.consistency == kAll || !options.folders.empty()))
      return absl::InvalidArgumentError("--picture: want one history and one consistency");
    return absl::OkStatus();
  });
  command.Then([&] {
    if (std::error_code error; options.history == "-" || !std::filesystem::is_directory(options.history, error)) {
      if (options.folders.empty()) return absl::OkStatus();
      return absl::InvalidArgumentError("want one history or several folders, but " +
                                        scenarios::Printable(options.history) + " is not a folder");
    }
    if (named || options.initial || options.max_steps || options.max_bytes || options.model != CheckOptions().model)
      return absl::InvalidArgumentError(
          "a folder takes no --model, --consistency, --initial, --max-steps or --max-memory");
    if (options.workload || options.lease != core::Duration{})
      return absl::InvalidArgumentError("a folder takes no --workload or --lease");
    options.folders.insert(options.folders.begin(), options.history);
    return absl::OkStatus();
  });
  command.SetFooter(
      "A violation is shown with the smallest counterexample found; --quiet omits it, and is quicker.\n"
      "--consistency all prints a line for each consistency of the model, strongest first. It includes\n"
      "convergence only if the history has audits.\n"
      "\"ok\":false says that a cas, acquire or release was tried and found another value or lock state.\n"
      "\"ok\":\"refused\" says that it was never tried, as Jepsen's :fail does.\n"
      "Folders hold the logs of nodes that ran with --facts. They are merged in causal order, and checked by\n"
      "the safety invariants that need no global clock. The other invariants are named.\n"
      "Exit status: 0 holds, 1 violated, 2 inconclusive (a limit was reached, no operation succeeded, or\n"
      "facts are missing), 3 could not check.\n"
      "Examples:\n"
      "  faultline check history.edn --model cas-register --initial 0\n"
      "  faultline check data --format json");
}
REGISTER_COMMAND(80, "check", "Check the consistency of a client history, or the logs of a real cluster",
                 DescribeCheck);

}  // namespace
}  // namespace tools
