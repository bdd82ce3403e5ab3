// The lines of a violation's report that lead to its place in the code.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocols/core/support/json.h"
#include "scenarios/format/text.h"
#include "sim/report.h"
#include "tools/support/number_text.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {

inline constexpr const char* kUnderGdb = "gdb -ex run -ex step --args ";
inline constexpr const char* kUnderLldb = "lldb -o run -o step -- ";

// The command that stops in the handler of this event.
inline std::string DebugCommand(const std::string& file, std::uint64_t event, const char* debugger = kUnderGdb) {
  return debugger + Suggest("replay") + " " + ShellQuoted(file) + " --break-at " + std::to_string(event);
}

// For a report. `options` are those of `replay`.
inline std::string DebugLines(const std::string& file, std::uint64_t event, const std::string& options = "") {
  return "debug         " + DebugCommand(file, event) + options +
         "\n              for source lines, build the program with cmake -DCMAKE_BUILD_TYPE=Debug\n";
}

// The command that writes the core file of a program that crashes in this event.
inline std::string CoreCommand(const std::string& file, std::uint64_t event) { return DebugCommand(file, event, ""); }

// For a report. Empty: no program has crashed.
inline std::string CoreLine(const std::string& file, const sim::Violation& violation, const std::string& options = "") {
  const std::uint64_t event = violation.details.crash_event;
  return event == 0 ? "" : "core          " + CoreCommand(file, event) + options + "\n";
}

// Follows the moment of a violation that its invariant has reported later than it happened.
inline std::string EarlierCauseText(const sim::Violation& violation) {
  const std::optional<core::Duration>& cause = violation.details.cause_at;
  return cause && !violation.details.nodes.empty() && *cause < violation.time ? ", caused at " + Seconds(*cause) : "";
}

// A line for each function of a crash.
inline std::string StackText(const sim::Violation& violation) {
  std::string text;
  for (const std::string& function : violation.stack) text += "    in " + scenarios::Printable(function) + "\n";
  return text;
}

// The fields `stack` and `crash_event`, where the violation has them.
inline void WritePlaceOfCrash(const sim::Violation& violation, tracing::JsonWriter& out) {
  if (!violation.stack.empty()) {
    out.Key("stack");
    out.BeginArray();
    for (const std::string& function : violation.stack) out.String(scenarios::Printable(function));
    out.EndArray();
  }
  if (violation.details.crash_event == 0) return;
  out.Key("crash_event");
  out.NumberAsString(violation.details.crash_event);
}

}  // namespace tools
