// size: answers an operator's questions about Collector configurations, or about a scenario's tiers.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "scenarios/format/file.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/inputs/collector_config/import.h"
#include "tools/reports/text/report_text.h"
#include "tools/sizing/answers.h"
#include "tools/sizing/answers_report.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"

namespace tools {
namespace {

constexpr std::uint64_t kMostAnswerSeeds = 1000;

struct SizeOptions {
  ImportOptions input;             // its files are configurations, or one scenario
  std::optional<SeedRange> seeds;  // none: the default
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  OutputOptions output;
  sizing::Questionnaire questionnaire;
  std::uint64_t downtime = 0;  // seconds; 0: the default
  std::string save;

  [[nodiscard]] const std::string& scenario() const { return input.files.front(); }
};

bool NamesConfigurations(const SizeOptions& options) {
  return options.input.files.size() > 1 || IsYamlName(options.scenario());
}

Command::Reader WholeSecondsReader(std::uint64_t& seconds, std::chrono::hours most) {
  return [&seconds, most](const std::string& typed) {
    const absl::StatusOr<core::Duration> time = core::ParseDuration(typed);
    if (!time.ok()) return time.status();
    if (*time < std::chrono::seconds(1) || *time > most)
      return absl::InvalidArgumentError(absl::StrCat("want 1s..", most.count(), "h, got ", typed));
    seconds = std::chrono::ceil<std::chrono::seconds>(*time).count();
    return absl::OkStatus();
  };
}

absl::Status CheckAnswerOptions(const SizeOptions& options) {
  if (options.seeds && options.seeds->last - options.seeds->first >= kMostAnswerSeeds)
    return absl::InvalidArgumentError(absl::StrCat("--seeds: want at most ", kMostAnswerSeeds, " seeds for answers"));
  if (options.questionnaire.peak > sizing::kHighestRate)
    return absl::InvalidArgumentError(absl::StrCat("--peak: want at most ", sizing::kHighestRate, " spans a second"));
  if (!NamesConfigurations(options) && options.input != ImportOptions{options.input.files, options.input.rate})
    return absl::InvalidArgumentError("of the options of `import`, a scenario takes only --rate; use --set");
  return absl::OkStatus();
}

sizing::Gap GapOf(const ImportNote& note) {
  using sizing::Question;
  sizing::Gap gap{NoteText(note), {}, (note.risks & kRiskOfFalseLoss) != 0, (note.risks & kRiskOfFalseLoad) != 0};
  for (const auto& [question, risk] :
       {std::pair(Question::kSteady, kNoRisk), std::pair(Question::kOutage, kRiskUnderLoad),
        std::pair(Question::kPeak, kRiskUnderLoad), std::pair(Question::kRestart, kRiskAtRestart),
        std::pair(Question::kKill, kRiskAtKill), std::pair(Question::kPower, kRiskAtPowerFailure),
        std::pair(Question::kScaleOut, kNoRisk)}) {
    if ((note.risks & (risk | kRiskWithoutFault)) != 0) gap.questions.insert(question);
  }
  return gap;
}

absl::Status ReadConfigurations(const SizeOptions& options, sizing::Subject& subject) {
  absl::StatusOr<Imported> imported = Import(options.input);
  if (!imported.ok()) return imported.status();
  auto loaded = scenarios::ParseScenario(imported->scenario, {"imported", "the imported scenario", ""}, options.sets);
  if (!loaded.ok()) return loaded.status();
  for (const std::string& tier : imported->tiers) {
    if (!imported->KeyOf(tier + ".batch")) subject.options.stand_ins.insert(tier);
  }
  for (const std::string& set : options.sets)
    std::erase_if(imported->assumed,
                  [&](const ImportNote& note) { return !note.field.empty() && set.starts_with(note.field); });
  for (const ImportNote& note : imported->not_modelled) subject.options.gaps.push_back(GapOf(note));
  subject.options.compacts_elsewhere = imported->compacts_elsewhere;
  subject.options.fixed_fields = imported->fixed_fields;
  subject.options.rollouts = imported->rollouts;
  subject.options.backends = {imported->backends.begin(), imported->backends.end()};
  subject.options.outage_targets = imported->outage_targets;
  subject.imported = *std::move(imported);
  subject.scenario = *std::move(loaded);
  return absl::OkStatus();
}

absl::Status ReadScenarioWithTiers(const SizeOptions& options, sizing::Subject& subject) {
  std::vector<std::string> sets;
  if (options.input.rate) {
    sets = {"traces.source=", "traces.speed=", "traces.generated.every=",
            absl::StrCat("traces.generated.spans_per_second=", *options.input.rate)};
  }
  sets.insert(sets.end(), options.sets.begin(), options.sets.end());
  auto loaded = Load(options.scenario(), sets);
  if (!loaded.ok()) return loaded.status();
  subject.scenario = *std::move(loaded);
  return absl::OkStatus();
}

absl::Status ReadSubject(const SizeOptions& options, sizing::Subject& subject) {
  const auto read = NamesConfigurations(options) ? ReadConfigurations : ReadScenarioWithTiers;
  if (absl::Status status = read(options, subject); !status.ok()) return status;
  const std::string name = scenarios::Printable(subject.scenario.plan.name);
  if (subject.scenario.plan.tiers.empty() || subject.scenario.plan.programs)
    return absl::InvalidArgumentError(name + " names no tiers of collectors");
  if (!subject.scenario.traces->source.empty())
    return absl::InvalidArgumentError(name + " replays a recording, but answers need load of any length: add --rate");
  const absl::StatusOr<Experiment> experiment = Prepare(subject.scenario, "");
  if (!experiment.ok()) return experiment.status();
  // An import has said the same in the terms of its files. The trials replace the block `run`.
  for (const sim::Note& note : experiment->notes) {
    if ((!subject.imported || !options.sets.empty()) && !note.field.starts_with("run."))
      subject.notes.push_back(NoteText(note));
  }
  return CheckOutputs({{"--save", options.save}}, subject.imported ? subject.imported->files : experiment->inputs);
}

void AddQuestions(Command& command, SizeOptions& options) {
  sizing::Questionnaire& questions = options.questionnaire;
  command.Group("Questions and requirements");
  command.Add("--ask", questions.asked, "answer only these questions (default: all)")
      .SplitAt(',')
      .OneOf({sizing::kQuestionNames.begin(), sizing::kQuestionNames.end()});
  command.AddParsed("--survives DURATION", "require no loss in a backend outage of this length, such as 5m",
                    WholeSecondsReader(questions.survives, std::chrono::hours(12)));
  command.AddCount("--peak", questions.peak, "require no loss at this many spans a second");
  command.Add("--lossless", questions.lossless, "require no loss in these cases")
      .SplitAt(',')
      .OneOf({"steady", "restart", "kill", "power", "scale-out"});
  command.AddParsed("--downtime DURATION", "how long a stopped node is away (default: 10s)",
                    WholeSecondsReader(options.downtime, std::chrono::hours(1)));
  command.AddParsed("--budget SPANS", "spans that a search may simulate per seed; 0: only decide (default: 3000000)",
                    [&questions](const std::string& typed) {
                      const absl::StatusOr<std::uint64_t> spans = core::ParseCount(typed);
                      if (spans.ok()) questions.budget = *spans;
                      return spans.status();
                    });
  command.Add("--save FILE", options.save, "write a scenario whose variants are the runs of the answers");
  command.Group("Load and deployment");
  AddImportOptions(command, options.input);
  command.Then([&options] { return CheckAnswerOptions(options); });
}

int SizeCommand(const SizeOptions& options) {
  sizing::Subject subject;
  subject.saved = options.save;
  subject.options.jobs = options.jobs;
  if (options.seeds) subject.options.seeds = *options.seeds;
  if (options.downtime != 0) subject.options.downtime = std::chrono::seconds(options.downtime);
  if (const absl::Status read = ReadSubject(options, subject); !read.ok()) return PrintErrors(read);

  CatchInterrupts();
  Progress progress(options.output.progress);
  sizing::Trials trials(subject.scenario, subject.options);
  const auto decided = [&](const sizing::Requirement& requirement, const sizing::Sample& steady) {
    if (options.output.quiet || options.output.json) return;
    progress.Clear();
    std::fprintf(stderr, "decided: %s\n", VerdictText(subject, requirement, steady).c_str());
  };
  const sizing::Answers answers =
      Ask(trials, options.questionnaire, {[&](const std::string& line) { progress.Show(line); }, decided});
  progress.Clear();
  if (const absl::Status status = trials.status(); !status.ok() && !absl::IsCancelled(status))
    return PrintErrors(status);

  const int code = ExitCodeOf(answers);
  if (options.output.json) {
    Print(AnswersJson(subject, answers) + "\n");
  } else if ((!answers.answers.empty() || !answers.requirements.empty()) &&
             (!options.output.quiet || code != kAsExpected)) {
    Print(AnswersText(subject, answers, options.output));
  }
  if (!options.save.empty() && !answers.answers.empty()) {
    const absl::Status written = scenarios::WriteFile(options.save, SavedRuns(subject, answers, trials.scenario()));
    if (!written.ok()) return PrintErrors(written);
  }
  if (!answers.is_interrupted) return code;
  std::fprintf(stderr, "interrupted after %zu of %zu answers\n", answers.answers.size(), answers.questions);
  return InterruptCode();
}

void DescribeSize(Command& command) {
  SizeOptions& options = command.Runs(&SizeCommand);
  command
      .Add("FILE", options.input.files,
           "Collector configurations, manifests or Helm values; or one scenario with tiers")
      .Required();
  command.AddSeeds(options.seeds, "run the seeds A..B (default: 1..3)");
  command.AddJobs(options.jobs);
  command.AddSets(options.sets);
  AddQuestions(command, options);
  command.AddOutput(options.output, "print whole paths, and the option for each assumption");
  command.SetFooter(
      "The answers give the losses of an outage, a peak, a restart or a crash, and the key that fixes each.\n"
      "Exit status: 0 all requirements are met; 1 one is not met; 2 inconclusive.\n"
      "Examples:\n"
      "  faultline size gateway.yaml --rate 5000\n"
      "  faultline size agent.yaml gateway.yaml --rate 1000 --survives 5m --lossless restart");
}
REGISTER_COMMAND(97, "size", "Find the outages, peaks and restarts that a Collector configuration survives",
                 DescribeSize);

}  // namespace

}  // namespace tools
