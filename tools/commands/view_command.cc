// view: writes a run as an HTML page, or in the format of another viewer.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "scenarios/format/file.h"
#include "tools/commands/chosen_run.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/pictures/exports.h"
#include "tools/reports/pictures/page.h"
#include "tools/reports/pictures/pipeline.h"
#include "tools/reports/pictures/service_chart.h"
#include "tools/reports/pictures/story_picture.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"

namespace tools {
namespace {

struct ViewOptions {
  std::string input;        // a seed file or a scenario
  std::string output_file;  // empty: named after the input; "-": standard output
  std::string as = "html";
  RunChoice run;
  std::optional<std::uint64_t> events;  // to export; none: as many as the format's viewer can handle
  std::optional<std::uint64_t> odds;    // runs per sampled event; none: depends on the length of the run
  bool twin = true;
  std::uint32_t jobs = 1;
  OutputOptions output;
};

// The timeline of a large run with spans may end before the violation.
const std::optional<sim::Violation>& ViewedViolation(const Picture& picture) {
  const std::optional<sim::Violation>& in_timeline = picture.runs.front().violation;
  return in_timeline || !picture.pipeline ? in_timeline : picture.pipeline->report.violation;
}

// Like `explain`, tries other seeds if the file's own seed no longer shows the recorded violation.
absl::StatusOr<Picture> DepictViewed(const ChosenRun& viewed, const PictureOptions& how) {
  absl::StatusOr<Picture> picture = Depict(viewed.experiment, viewed.seed, how);
  if (!picture.ok() || ViewedViolation(*picture) || viewed.recorded_violation.empty()) return picture;
  const auto other = NearbyViolatingSeed(viewed.experiment, viewed.seed, viewed.recorded_violation, how.stop);
  if (other) picture = Depict(viewed.experiment, *other, how);
  if (picture.ok()) {
    picture->notes.push_back("Under its own seed the file no longer violates " + viewed.recorded_violation + ".");
  }
  return picture;
}

// It draws the story or the service and not the events, so ExportFormats lacks it.
constexpr ExportFormat kSvgFormat{"svg", ".svg", kDrawnLines, "open it in a browser", nullptr, R"(class="faultline")"};

// Null: the HTML page.
const ExportFormat* FormatNamed(const std::string& name) {
  if (name == kSvgFormat.name) return &kSvgFormat;
  const auto found = std::ranges::find(ExportFormats(), name, &ExportFormat::name);
  return found == ExportFormats().end() ? nullptr : &*found;
}

bool IsAnotherFile(const std::string& path, const ExportFormat* format) {
  constexpr std::size_t kHead = 1024;
  const std::string head = scenarios::ReadBeginning(path, kHead);
  return !head.empty() && head.find(format != nullptr ? format->mark : "<title>faultline</title>") == std::string::npos;
}

// By default the file is in the current folder, and is named after the input.
absl::StatusOr<std::string> ViewPathOf(const ViewOptions& options, const ExportFormat* format,
                                       const std::vector<std::string>& inputs) {
  std::string path = options.output_file;
  if (path == "-") return path;
  if (path.empty()) {
    path = std::filesystem::path(options.input).stem().string() + std::string(format ? format->ending : ".html");
    std::ranges::replace(path, ':', '-');  // of a scenario's variant
    if (IsAnotherFile(path, format)) {
      return absl::InvalidArgumentError(scenarios::Printable(path) +
                                        ": faultline did not write this file; -o replaces it, or names another file");
    }
  }
  if (absl::Status outputs = CheckOutputs({{"-o", path}}, inputs); !outputs.ok()) return outputs;
  return path;
}

std::string ViewedLosses(const sim::TierCounts& counts) {
  std::string text;
  for (const sim::DestinationCounts& at : counts.destinations) {
    for (const auto& [cause, spans] : at.lost) {
      absl::StrAppend(&text, "lost          ", Count(spans, "span"), " for ", at.name, " at ", cause.first, ": ",
                      cause.second, "\n");
    }
  }
  return text;
}

std::string ViewText(const Picture& picture, const std::string& path, const ExportFormat* format, EventWindow window) {
  const PicturedRun& run = picture.runs.front();
  std::string text = "view          " + picture.about + ": " + run.result + "\n";
  if (picture.twin) text += "              " + picture.runs.back().name + ": " + picture.runs.back().result + "\n";
  if (picture.pipeline) text += ViewedLosses(picture.pipeline->Totals());
  for (const std::string& note : picture.notes) text += "note          " + note + "\n";
  if (window.first > 0) {
    text += "left out      the events before " + Grouped(window.first) + "; --events " + std::to_string(window.last) +
            " keeps them\n";
  }
  return text + "wrote         " + scenarios::Printable(path) + ": " +
         std::string(format ? format->viewer : "open it in a browser") + "\n";
}

std::string ViewJson(const Picture& picture, const std::string& path, const std::string& as, EventWindow window) {
  const PicturedRun& run = picture.runs.front();
  FieldWriter out;
  out.BeginObject();
  out.Text("file", path);
  out.Text("as", as);
  out.Text("digest", run.digest);
  out.Whole("first_event", window.first);
  out.Whole("last_event", window.last);
  if (const auto& violation = ViewedViolation(picture)) out.Text("monitor", violation->monitor);
  if (picture.twin) out.Text("twin", picture.runs.back().name);
  out.EndObject();
  return out.Take() + "\n";
}

// The file's bytes, and the events that it covers.
std::pair<std::string, EventWindow> RenderView(const Picture& picture, const ExportFormat* format,
                                               std::optional<std::uint64_t> events) {
  const PicturedRun& run = picture.runs.front();
  if (run.timeline.events.empty())
    return {ServiceSvg(ChartOfService(picture), SvgUse::kAlone), {0, run.service->events}};
  const EventWindow all{0, run.NumberOf(run.timeline.events.size() - 1)};
  if (format == nullptr) return {PageOf(picture), all};
  if (run.story) {
    const std::size_t lines = events.value_or(std::min(kDrawnLines, run.story->essential));
    if (format == &kSvgFormat) return {StorySvg(picture, lines), all};
    if (format->write == MermaidOf && run.story->is_whole) return {StoryMermaid(run, lines), all};
  }
  const EventWindow window = WindowOf(run, events.value_or(format->most_events));
  return {format->write(run, window), {run.NumberOf(window.first), run.NumberOf(window.last)}};
}

int ViewCommand(const ViewOptions& options) {
  const ExportFormat* format = FormatNamed(options.as);
  const absl::StatusOr<ChosenRun> viewed = LoadChosenRun(options.input, options.run);
  if (!viewed.ok()) return PrintErrors(viewed.status());
  const absl::StatusOr<std::string> path = ViewPathOf(options, format, viewed->experiment.inputs);
  if (!path.ok()) return PrintErrors(path.status());

  CatchInterrupts();
  Progress progress(options.output.progress);
  const auto show = [&progress](const std::string& line) { progress.Show(line); };
  const bool page = format == nullptr;
  // --events and a question ask for the story.
  const bool may_draw_service = format == &kSvgFormat && !options.events && options.run.question.empty();
  using Timelines = PictureOptions::Timelines;
  const Timelines timelines = may_draw_service ? Timelines::kOfViolationsAndIdleRuns : Timelines::kAll;
  const absl::StatusOr<Picture> picture = DepictViewed(*viewed, {.odds = page ? options.odds : 0,
                                                                 .twin = page && options.twin,
                                                                 .fields = page,
                                                                 .jobs = options.jobs,
                                                                 .stop = &StopRequested(),
                                                                 .progress = show,
                                                                 .pipeline = page,
                                                                 .story = format == &kSvgFormat,
                                                                 .question = options.run.question,
                                                                 .service = page || may_draw_service,
                                                                 .timelines = timelines});
  progress.Clear();
  if (!picture.ok()) return PrintPictureError(picture.status());

  const auto [bytes, window] = RenderView(*picture, format, options.events);
  if (StopRequested()) return PrintPictureError(absl::CancelledError());
  if (*path == "-") {
    PrintVerbatim(bytes);
    return kAsExpected;
  }
  if (const absl::Status written = scenarios::WriteFile(*path, bytes); !written.ok()) return PrintErrors(written);
  if (options.output.json) {
    Print(ViewJson(*picture, *path, options.as, window));
  } else if (!options.output.quiet) {
    Print(ViewText(*picture, *path, format, window));
  }
  return kAsExpected;
}

void DescribeView(Command& command) {
  ViewOptions& options = command.Runs(&ViewCommand);
  command
      .Add("SEEDFILE|SCENARIO", options.input,
           "a seed file, a scenario file, or a name from `faultline list scenarios`")
      .Required();
  command.Add("-o,--output FILE", options.output_file,
              "the file to write, - for standard output (default: named after the input)");
  command.Add("--as", options.as, "html, or the format of another viewer (default: html)")
      .OneOf({"html", "mermaid", "shiviz", "perfetto", "jaeger", "otlp", "svg"});
  command.AddCount("--events", options.events,
                   "with --as: the number of events to export, up to the violation or the end");
  command.AddCount("--odds", options.odds,
                   "re-randomised runs per sampled event (default: 100; no odds beyond 2000 events)");
  auto& no_odds = command.Variable<bool>();
  auto& no_twin = command.Variable<bool>();
  command.Add("--no-odds", no_odds, "leave out the odds").Excludes({"--odds"});
  command.Add("--no-twin", no_twin, "leave out the twin, the nearest run that holds");
  command.AddJobs(options.jobs);
  command.AddAllowPrograms();
  AddRunChoice(command, options.run);
  command.AddOutput(options.output);
  command.Then([&] {
    options.input = FileOfRun(options.input);
    if (no_odds) options.odds = 0;
    options.twin = !no_twin;
    if (!options.events || options.as != "html") return absl::OkStatus();
    return absl::InvalidArgumentError("--events needs --as: the page has every event");
  });
  command.SetFooter(
      "The page is one file that needs no network. It opens at the story of a violation; press ? for its keys.\n"
      "A run that holds opens at its service over time: delays, backlog, failures and faults.\n"
      "A run with spans also has the pipeline: where, when and why spans were lost.\n"
      "svg draws the view at which the page opens. With --events it draws that many lines of the story, as\n"
      "mermaid does for programs.\n"
      "Small causes are easier to read, so shrink first.\n"
      "Exit status: 0 written, even if the run has a violation.\n"
      "Examples:\n"
      "  faultline view small.seed\n"
      "  faultline view flagship --seed 42 -o run.html\n"
      "  faultline view small.seed --as svg\n"
      "  faultline view small.seed --as mermaid -o -");
}
REGISTER_COMMAND(70, "view", "Draw a run: time, messages, states, faults and the violation", DescribeView);

}  // namespace
}  // namespace tools
