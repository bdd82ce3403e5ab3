// shrink: reduces a seed file to the parts that its violation needs, and reports the effect of each remaining part.
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <string>

#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "scenarios/format/seed_summary.h"
#include "scenarios/format/stored_search.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/findings/packing.h"
#include "tools/findings/program_changes.h"
#include "tools/findings/recurrence.h"
#include "tools/findings/shrinking/finding.h"
#include "tools/reports/text/explain_text.h"
#include "tools/reports/text/judgement_text.h"
#include "tools/reports/text/output_options.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/support/build_info.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

struct ShrinkCommandOptions {
  std::string file;
  std::string output_file;  // empty: beside `file`
  std::uint32_t jobs = 1;
  std::uint64_t max_events = 45'000'000;
  OutputOptions output;
};

using scenarios::SeedFile;

// "a.seed" becomes "a.shrunk.seed", in the same folder.
std::string DefaultOutput(const std::string& file) {
  std::filesystem::path path(file);
  return path.replace_extension(scenarios::HasEnding(file, scenarios::kPackEnding) ? ".shrunk.pack" : ".shrunk.seed")
      .string();
}

absl::Status SaveShrunk(const std::string& path, const SeedFile& file, const OutputOptions& output) {
  if (!scenarios::HasEnding(path, scenarios::kPackEnding)) return scenarios::SaveSeedFile(path, file);
  const absl::StatusOr<scenarios::LoadedSeed> seed = scenarios::ParseSeedFile(scenarios::PrintSeedFile(file), path);
  const absl::StatusOr<scenarios::Pack> pack = seed.ok() ? PackRun(*seed, path) : seed.status();
  if (pack.ok()) PrintPack(PackText(*pack), output);
  return pack.status();
}

void ShowProgress(Progress& progress, const ShrinkOutcome& outcome) {
  progress.Show("  " + outcome.monitor + "  " + Steps(outcome) + "  " + Grouped(outcome.runs) + " runs");
}

std::string Text(const ShrinkOutcome& outcome, const std::string& output, const Counterfactuals& ablation,
                 const Style& style) {
  const auto& rate = outcome.last.file.rate();
  const std::string rate_line = rate.runs() == 0 ? "" : "rate          " + scenarios::RateText(rate) + "\n";
  return "shrunk        " + style.Bad(outcome.monitor) + "  " + Steps(outcome) + "\n              " + "that took " +
         Count(outcome.runs, "run") + " with " + Count(outcome.events, "event") +
         (outcome.finished ? "" : "; the search ended early, so a smaller cause may exist") + "\n" +
         CauseText(outcome.last.file, ablation) + rate_line + "wrote         " + ShellQuoted(output) +
         "\nreplay        " + Suggest("replay") + " " + ShellQuoted(output) + "\n";
}

int ShrinkCommand(const ShrinkCommandOptions& options) {
  const std::string output = options.output_file.empty() ? DefaultOutput(options.file) : options.output_file;
  if (const absl::Status writable = CheckOutputs({{"-o", output}}, {options.file}); !writable.ok())
    return PrintErrors(writable);
  absl::StatusOr<SeedFile> file = scenarios::ReadSeedFile(options.file);
  if (!file.ok()) return PrintErrors(file.status());
  const scenarios::Search search = file->search();
  file->clear_search();  // or each trial would copy it
  std::vector<std::string> inputs = ProgramPaths(file->platform());
  inputs.push_back(file->platform().pack());
  if (const absl::Status spared = CheckOutputs({{"-o", output}}, inputs); !spared.ok()) return PrintErrors(spared);

  CatchInterrupts();
  Progress progress(options.output.progress);
  ShrinkOptions how{options.jobs, options.max_events, &StopRequested()};
  absl::StatusOr<ShrinkOutcome> outcome =
      Shrink(*file, how, [&](const ShrinkOutcome& so_far) { ShowProgress(progress, so_far); });
  progress.Clear();
  if (!outcome.ok()) {
    const int code = PrintErrors(outcome.status());
    return absl::IsFailedPrecondition(outcome.status()) ? kUnexpected : code;
  }
  outcome->last.file.set_shrunk(Steps(*outcome));
  absl::StatusOr<SeedFile> recorded = FindingOf(*outcome, how, Version());
  // A small budget measures no rate, but an unchanged run still has its old one.
  if (recorded.ok() && !recorded->has_rate() && file->has_rate() &&
      recorded->expected().digest() == file->expected().digest())
    *recorded->mutable_rate() = file->rate();
  // Shrinking a result again must not make it worse.
  if (recorded.ok() && !file->shrunk().empty() && ShareOf(recorded->rate()) < ShareOf(file->rate()) &&
      file->has_rate() && outcome->last.events == outcome->first.events &&
      recorded->windows_size() >= file->windows_size()) {
    const absl::StatusOr<SeedFile> again = Recorded(*file, Version());
    if (again.ok() && again->expected().digest() == file->expected().digest()) {
      recorded = *file;
      outcome->first.file = outcome->last.file = *file;
    }
  }
  const absl::Status saved =
      recorded.ok() ? SaveShrunk(output, scenarios::WithSearch(*recorded, search), options.output) : recorded.status();
  if (!saved.ok()) return PrintErrors(saved);
  *outcome->last.file.mutable_rate() = recorded->rate();
  Counterfactuals ablation;
  if (!options.output.quiet) ablation = Ablate(outcome->last, outcome->monitor, how);
  if (StopRequested()) ablation = {};  // the counts are incomplete
  Print(options.output.json ? ShrinkJson(*outcome, output, ablation)
                            : Text(*outcome, output, ablation, StyleOf(options.output.color)));
  return StopRequested() ? InterruptCode() : kAsExpected;
}

void DescribeShrink(Command& command) {
  ShrinkCommandOptions& options = command.Runs(&ShrinkCommand);
  command.Add("SEEDFILE", options.file, "a seed file or pack whose run violates an invariant").Required();
  command.Add("-o,--output FILE", options.output_file,
              "the seed file or pack to write (default: NAME.shrunk.seed for NAME.seed)");
  command.AddJobs(options.jobs);
  command.AddCount(
      "--max-events", options.max_events,
      "event budget of all runs together; starting a run costs 350, a program's call 4 (default: 45000000)");
  command.AddAllowPrograms();
  command.AddOutput(options.output);
  command.SetFooter(
      "Removes faults, requests, nodes and settings as long as the same invariant is violated, and raises the\n"
      "share of seeds that violate it. Then reports the effect of each remaining part.\n"
      "The result depends only on the seed file and --max-events.\n"
      "If interrupted, it writes the smallest version so far.\n"
      "Exit status: 0 written; 1 the file no longer violates any invariant.\n"
      "Examples:\n"
      "  faultline run volatile_votes --save found.seed\n"
      "  faultline shrink found.seed -o small.seed");
}
REGISTER_COMMAND(30, "shrink", "Find the smallest cause of a violation", DescribeShrink);

}  // namespace
}  // namespace tools
