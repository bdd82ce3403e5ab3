#include "tools/commands/logs.h"

#include <filesystem>

#include "scenarios/format/file.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"

namespace tools {
namespace {

std::string LogPath(const std::string& folder, const std::string& node) {
  return (std::filesystem::path(folder) / (node + ".log")).string();
}

}  // namespace

absl::Status PrepareLogs(const std::string& folder, const sim::Plan& plan, std::vector<OutputFile> outputs,
                         const std::vector<std::string>& inputs) {
  if (folder.empty()) return absl::OkStatus();
  if (!plan.programs)
    return absl::InvalidArgumentError("--logs: " + plan.name + " runs no programs; --recording writes its events");
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) {
    return absl::InvalidArgumentError("--logs " + scenarios::Printable(folder) +
                                      ": cannot create the folder: " + error.message());
  }
  for (const sim::programs::MachinePlan& machine : plan.programs->machines)
    outputs.push_back({"--logs", LogPath(folder, machine.hosts[machine.node].front())});
  return CheckOutputs(outputs, inputs);
}

absl::Status WriteLogs(const std::string& folder, const sim::Report& report) {
  if (folder.empty() || !report.programs) return absl::OkStatus();
  absl::Status written;
  for (const sim::programs::NodeReport& node : report.programs->nodes)
    written.Update(scenarios::WriteFile(LogPath(folder, node.name), node.log));
  return written;
}

}  // namespace tools
