// Exports: --logs, --files and --pcap write the output, disks and packets of one run of programs.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/programs/capture.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/programs/export/pcap.h"

namespace tools {

// The exports of a run of programs. An empty path: not wanted.
struct ExportOptions {
  std::string logs{};   // a folder
  std::string files{};  // a folder
  std::string pcap{};
  std::optional<std::uint64_t> at_event{};  // none: at the end of the run
};

void AddExports(Command& command, ExportOptions& options);
// As typed, each after a space. Empty: nothing is exported.
std::string ExportWords(const ExportOptions& options);
// The first option that is given, such as "--logs"; empty: none.
std::string FirstExport(const ExportOptions& options);

class Exports {
 public:
  // No export may replace one of the command's other outputs, or an input.
  Exports(ExportOptions options, std::vector<OutputFile> outputs, std::vector<std::string> inputs);
  Exports(const Exports&) = delete;
  Exports& operator=(const Exports&) = delete;

  // Call it before any run. It checks the paths and creates the folders.
  absl::Status Prepare(const sim::Plan& plan);
  // For the RunOptions of one run, which then writes the files. Null: nothing is exported.
  [[nodiscard]] const sim::programs::Capture* capture() const;
  [[nodiscard]] bool done() const { return events_.has_value(); }
  // Call it after that run. It prints what the files lack, and returns the first error of writing them.
  absl::Status Finish() const;

 private:
  [[nodiscard]] std::string LogPath(const std::string& node) const;
  [[nodiscard]] absl::Status CheckLog(const std::string& node) const;
  void WriteLog(const std::string& node, const std::string& text);
  void WriteDisk(const std::string& node, const sim::programs::Machine& machine);
  void OnDone(std::uint64_t events);

  ExportOptions options_;
  std::vector<OutputFile> outputs_;
  std::vector<std::string> inputs_;
  sim::programs::Capture capture_;
  programs::Pcap pcap_;
  std::set<std::string> old_logs_;       // the nodes whose logs were in the folder, and are not yet replaced
  std::optional<std::uint64_t> events_;  // that the files cover; none: nothing is written
  absl::Status written_;
};

}  // namespace tools
