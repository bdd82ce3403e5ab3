#include "tools/commands/printing.h"

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "scenarios/format/printable.h"
#include "tools/commands/command.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/reports/text/wrapping.h"
#include "tools/running/confirmation.h"
#include "tools/running/notes.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"

namespace tools {
namespace {

// A command in backquotes is part of a sentence.
bool HasCommand(std::string_view line) {
  return line.find("  git bisect ") != std::string_view::npos ||
         std::ranges::any_of(RegisteredCommands(), [line](const CommandEntry& command) {
           const std::size_t at = line.find(ProgramName() + " " + command.name + " ");
           return at != std::string_view::npos && (at == 0 || line[at - 1] != '`');
         });
}

}  // namespace

std::string ForScreen(const std::string& text) { return Wrapped(text, ScreenWidth(), HasCommand); }

void Print(const std::string& text) { PrintVerbatim(text.starts_with('{') ? text : ForScreen(text)); }

void PrintVerbatim(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

void PrintAside(const std::string& text) { std::fputs(Wrapped(text, ErrorWidth(), HasCommand).c_str(), stderr); }

int PrintErrors(const absl::Status& status) {
  std::fflush(stdout);
  const bool internal = absl::IsInternal(status);
  std::istringstream lines{std::string(status.message())};
  for (std::string line; std::getline(lines, line);) {
    const bool goes_on = internal || line.starts_with(" ");
    PrintAside((goes_on ? "" : "error: ") + line + "\n");
  }
  if (IsNotDeterministic(status)) return kNotDeterministic;
  return internal ? kInternalError : kCouldNotRun;
}

int PrintPictureError(const absl::Status& status) {
  if (absl::IsCancelled(status)) {
    std::fputs("interrupted: no picture was written\n", stderr);
    return InterruptCode();
  }
  const int code = PrintErrors(status);
  return absl::IsDataLoss(status) ? kNotDeterministic : code;
}

void PrintPack(const std::string& contents, const OutputOptions& output) {
  std::fputs(contents.c_str(), output.json || output.quiet ? stderr : stdout);
}

void PrintNote(const std::string& text) { PrintAside("note: " + scenarios::Printable(text) + "\n"); }

int RequireAssertions(const sim::AssertionCounts& counts) {
  const std::string unmet = UnmetAssertion(counts);
  if (unmet.empty()) return kAsExpected;
  PrintNote("inconclusive: " + unmet + " (--require-assertions)");
  return kInconclusive;
}

void PrintLeftOut(const Experiment& experiment) {
  for (const std::string& file : experiment.left_out) PrintNote("left out: " + file);
  if (const std::optional<sim::Note> note = LongRecording(experiment)) PrintNote(NoteText(*note));
}

void PrintNotes(const Experiment& experiment) {
  for (const sim::Note& note : experiment.notes) PrintNote(NoteText(note));
}

}  // namespace tools
