#include "tools/commands/break_at.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "protocols/core/os.h"
#include "scenarios/format/file.h"
#include "scenarios/format/programs/platform.h"
#include "sim/observers/breakpoint.h"
#include "sim/programs/capture.h"
#include "sim/programs/machine.h"
#include "tools/findings/program_changes.h"
#include "tools/programs/acts.h"
#include "tools/reports/text/debug_text.h"
#include "tools/running/difference.h"
#include "tools/support/optimisation.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

void TellDebugging(const std::string& line) { std::fprintf(stderr, "%s\n", scenarios::Printable(line).c_str()); }

absl::StatusOr<sim::Report> RunTo(const Experiment& experiment, std::uint64_t seed, sim::Breakpoint& breakpoint) {
  return Run(experiment,
             {.seed = seed, .record = true, .record_from_event = breakpoint.event, .breakpoint = &breakpoint});
}

// gdb would take this machine's libraries. Returns the options with which it looks them up by name in the folder.
std::string LinkLibraries(const sim::programs::CoreFile& core, const std::filesystem::path& folder) {
  if (core.libraries.empty()) return "";
  std::error_code ignored;
  std::filesystem::create_directory(folder, ignored);
  for (const auto& [name, real] : core.libraries) {
    if (std::filesystem::is_symlink(folder / name, ignored)) std::filesystem::remove(folder / name, ignored);
    std::filesystem::create_symlink(real, folder / name, ignored);
  }
  return "-iex " + ShellQuoted("set sysroot " + folder.string()) + " -iex " +
         ShellQuoted("set solib-search-path " + folder.string()) + " ";
}

// Go's linker puts a note with the build's id into the first pages (cmd/internal/buildid/note.go).
bool IsProgramOfGo(const std::string& executable) {
  using std::string_view_literals::operator""sv;
  constexpr std::size_t kFirstPages = 32 << 10;
  return scenarios::ReadBeginning(executable, kFirstPages).find("\4\0\0\0Go\0\0"sv) != std::string::npos;
}

// Writes core files, and collects the commands that open them.
struct CoreFolder {
  std::filesystem::path folder;
  std::vector<std::string> failing{}, running{};  // lines for the user
  absl::Status written{};

  // Only Delve shows goroutines.
  std::string Write(const std::string& node, const sim::programs::CoreFile& core) {
    const std::string path = folder / absl::StrCat(node, ".", core.process, ".core");
    std::error_code ignored;
    std::filesystem::create_directory(folder, ignored);
    if (!core.write(path)) {
      written.Update(absl::InvalidArgumentError("--break-at: cannot write " + path + ": " +
                                                std::generic_category().message(errno)));
    }
    return (IsProgramOfGo(core.executable) ? "  dlv core " : "  gdb " + LinkLibraries(core, path + ".libraries")) +
           ShellQuoted(core.executable) + " " + ShellQuoted(path);
  }

  void Tell(std::uint64_t event) const {
    for (const std::string& line : failing) TellDebugging(line);
    TellDebugging(running.empty()
                      ? absl::StrCat("no process runs after event ", event)
                      : absl::StrCat("each process after event ", event, "; in gdb, try `thread apply all backtrace`"));
    for (const std::string& line : running) TellDebugging(line);
  }
};

absl::StatusOr<AfterBreak> WriteCores(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                      std::uint64_t event) {
  CoreFolder cores{std::filesystem::path(seed.file).stem().concat(".cores")};
  sim::programs::Capture capture{.last_event = event};
  capture.failure = [&](const std::string& node, const sim::programs::FailingProcess& process) {
    cores.failing.push_back(
        absl::StrCat("the process of ", node, " that ", programs::WordsOf(programs::acts::Exits{process.exit})));
    cores.failing.push_back(cores.Write(node, process.core()));
  };
  capture.disk = [&](const std::string& node, const sim::programs::Machine& machine) {
    if (core::ThisThreadsCheckContext().event < event) return;
    for (const sim::programs::CoreFile& core : machine.CoreFiles()) cores.running.push_back(cores.Write(node, core));
  };
  const absl::StatusOr<sim::Report> report = Run(experiment, {.seed = seed.seed, .trail = true, .capture = &capture});
  if (!report.ok() || !cores.written.ok()) return report.ok() ? cores.written : report.status();
  if (report->events < event)
    return absl::InvalidArgumentError(
        absl::StrCat("--break-at: want an event up to ", report->events, ", got ", event));
  cores.Tell(event);
  const scenarios::Platform platform = scenarios::PlatformOf(seed.scenario, *report);
  const bool is_as_recorded = EventOfDifference(seed.expected, scenarios::ExpectedOf(*report)) == report->events &&
                              ProgramsAreUnchanged(seed.platform, platform);
  return is_as_recorded ? AfterBreak::kMayEnd : AfterBreak::kContinues;
}

absl::Status StopInHandler(const Experiment& experiment, std::uint64_t seed, std::uint64_t event,
                           const std::string& file) {
  sim::Breakpoint asked{event, core::os::IsDebugged()};
  if (asked.traps && FAULTLINE_IS_OPTIMISED && !internal::has_unoptimised_protocol)
    TellDebugging("note: this build is optimised; to step through handlers, use -DCMAKE_BUILD_TYPE=Debug");
  const absl::StatusOr<sim::Report> report = RunTo(experiment, seed, asked);
  if (!report.ok()) return report.status();
  if (!asked.nearest) {
    return absl::InvalidArgumentError(
        absl::StrCat("--break-at: want an event up to ", report->events, ", got ", event));
  }
  for (const std::string& line : report->recording) TellDebugging(line);
  if (*asked.nearest != event) {
    TellDebugging(
        absl::StrCat("event ", event, " runs no handler; the last one before it is at event ", *asked.nearest));
    sim::Breakpoint nearest{*asked.nearest, true};
    if (asked.traps) return RunTo(experiment, seed, nearest).status();
  }
  if (asked.traps) return absl::OkStatus();
  TellDebugging("no debugger is attached; with a Debug build, run one of");
  for (const char* debugger : {kUnderGdb, kUnderLldb}) TellDebugging("  " + DebugCommand(file, event, debugger));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<AfterBreak> BreakAt(Experiment experiment, const scenarios::LoadedSeed& seed, std::uint64_t event) {
  sim::Plan& plan = experiment.scenario.plan;
  plan.max_events = std::min(plan.max_events, std::max<std::uint64_t>(event, 1));
  if (!experiment.protocol->ways.has_handlers) return WriteCores(experiment, seed, event);
  if (absl::Status stopped = StopInHandler(experiment, seed.seed, event, seed.file); !stopped.ok()) return stopped;
  return AfterBreak::kContinues;
}

}  // namespace tools
