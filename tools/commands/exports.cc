#include "tools/commands/exports.h"

#include <filesystem>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/file.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/programs/export/disk_copy.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

constexpr std::size_t kMostPcapMebibytes = 256;

absl::Status CreateExportFolder(const std::string& option, const std::string& folder) {
  std::error_code error;
  if (!folder.empty()) std::filesystem::create_directories(folder, error);
  if (!error) return absl::OkStatus();
  return absl::InvalidArgumentError(option + " " + scenarios::Printable(folder) +
                                    ": cannot create the folder: " + error.message());
}

// A server would mistake the files of an earlier export for its own.
absl::Status PrepareFolderOfDisks(const std::string& folder) {
  if (folder.empty()) return absl::OkStatus();
  if (absl::Status created = CreateExportFolder("--files", folder); !created.ok()) return created;
  std::error_code ignored;
  if (std::filesystem::is_empty(folder, ignored)) return CheckWritable("--files", folder + "/n0");
  return absl::InvalidArgumentError("--files " + scenarios::Printable(folder) + ": want a new or empty folder");
}

// Empty: the whole path exists.
std::string OutermostNewFolder(const std::filesystem::path& path) {
  std::filesystem::path folder;
  for (const std::filesystem::path& part : path) {
    folder /= part;
    if (std::error_code ignored; !std::filesystem::exists(folder, ignored)) return folder.string();
  }
  return "";
}

// pytest searches the whole checkout, so a new folder would change the next run. A test may need an older one.
absl::Status HideFromTests(const std::string& folder) {
  return scenarios::WriteFile(folder + "/" + sim::programs::kMarkOfExports,
                              "While this file is here, the tests that faultline runs do not see this folder.\n");
}

std::set<std::string> NodesWithLogsIn(const std::string& folder) {
  std::set<std::string> nodes;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    const std::string name = entry->path().stem().string();
    const bool is_node = name.size() > 1 && (name[0] == 'n' || name[0] == 'c') &&
                         name.find_first_not_of("0123456789", 1) == std::string::npos;
    if (is_node && entry->path().extension() == ".log") nodes.insert(name);
  }
  return nodes;
}

}  // namespace

void AddExports(Command& command, ExportOptions& options) {
  command.Add("--logs FOLDER", options.logs, "write the output of each node's program into this folder");
  command.Add("--files FOLDER", options.files, "copy the disk of each node's program into this new or empty folder");
  command.Add("--pcap FILE", options.pcap, "write the packets between programs, for Wireshark or tshark");
  command.AddCount("--at-event EVENT", options.at_event,
                   "write --logs, --files and --pcap as they are after this event (default: the last)");
  command.Then([&options] {
    if (!options.at_event || !FirstExport(options).empty()) return absl::OkStatus();
    return absl::InvalidArgumentError("--at-event needs --logs, --files or --pcap");
  });
}

std::string ExportWords(const ExportOptions& options) {
  std::string words;
  if (!options.logs.empty()) words += " --logs " + ShellQuoted(options.logs);
  if (!options.files.empty()) words += " --files " + ShellQuoted(options.files);
  if (!options.pcap.empty()) words += " --pcap " + ShellQuoted(options.pcap);
  if (options.at_event) absl::StrAppend(&words, " --at-event ", *options.at_event);
  return words;
}

std::string FirstExport(const ExportOptions& options) {
  return !options.logs.empty() ? "--logs" : !options.files.empty() ? "--files" : !options.pcap.empty() ? "--pcap" : "";
}

Exports::Exports(ExportOptions options, std::vector<OutputFile> outputs, std::vector<std::string> inputs)
    : options_(std::move(options)),
      outputs_(std::move(outputs)),
      inputs_(std::move(inputs)),
      pcap_(kMostPcapMebibytes << 20) {
  outputs_.push_back({"--pcap", options_.pcap});
  if (options_.at_event) capture_.last_event = *options_.at_event;
  if (!options_.pcap.empty()) capture_.packet = std::bind_front(&programs::Pcap::Add, &pcap_);
  if (!options_.logs.empty()) capture_.log = std::bind_front(&Exports::WriteLog, this);
  if (!options_.files.empty()) capture_.disk = std::bind_front(&Exports::WriteDisk, this);
  capture_.done = std::bind_front(&Exports::OnDone, this);
}

absl::Status Exports::Prepare(const sim::Plan& plan) {
  if (capture() == nullptr) return plan.programs ? CheckOutputs(outputs_, inputs_) : absl::OkStatus();
  if (!plan.programs) {
    return absl::InvalidArgumentError(FirstExport(options_) + ": " + plan.name +
                                      " runs no programs; --recording writes its events");
  }
  const std::set new_folders{OutermostNewFolder(options_.files), OutermostNewFolder(options_.logs)};
  absl::Status status = PrepareFolderOfDisks(options_.files);
  if (status.ok()) status = CreateExportFolder("--logs", options_.logs);
  status.Update(CheckOutputs(outputs_, inputs_));
  for (const std::string& folder : new_folders) {
    if (status.ok() && !folder.empty() && sim::programs::IsLoneTest(plan)) status = HideFromTests(folder);
  }
  if (options_.logs.empty()) return status;
  old_logs_ = NodesWithLogsIn(options_.logs);
  for (const sim::programs::MachinePlan& machine : plan.programs->machines) {
    if (!machine.command.empty()) status.Update(CheckLog(machine.hosts[machine.node].front()));
  }
  return status;
}

const sim::programs::Capture* Exports::capture() const { return FirstExport(options_).empty() ? nullptr : &capture_; }

absl::Status Exports::Finish() const {
  if (!events_ || !written_.ok()) return written_;
  if (*events_ < options_.at_event.value_or(0))
    PrintNote(absl::StrCat("--at-event: the run ended after event ", *events_, ", so that event is exported"));
  if (!old_logs_.empty())
    PrintNote(options_.logs + " also has logs of an earlier run: " + absl::StrJoin(old_logs_, " "));
  if (!options_.pcap.empty() && pcap_.packets() == 0) PrintNote(options_.pcap + " is empty: no packet left a node");
  if (pcap_.left_out() > 0) {
    PrintNote(absl::StrCat(options_.pcap, " has reached ", kMostPcapMebibytes, " MiB, and lacks the last ",
                           pcap_.left_out(), " packets"));
  }
  return absl::OkStatus();
}

std::string Exports::LogPath(const std::string& node) const {
  return (std::filesystem::path(options_.logs) / (node + ".log")).string();
}

absl::Status Exports::CheckLog(const std::string& node) const {
  std::vector<OutputFile> outputs = outputs_;
  outputs.push_back({"--logs", LogPath(node)});
  return CheckOutputs(outputs, inputs_);
}

void Exports::WriteLog(const std::string& node, const std::string& text) {
  const absl::Status allowed = CheckLog(node);  // a swarm may draw more nodes than Prepare has seen
  written_.Update(allowed.ok() ? scenarios::WriteFile(LogPath(node), text) : allowed);
  old_logs_.erase(node);
}

void Exports::WriteDisk(const std::string& node, const sim::programs::Machine& machine) {
  programs::DiskCopy copy((std::filesystem::path(options_.files) / node).string());
  machine.VisitDisk(copy);
  written_.Update(copy.Finish());
}

void Exports::OnDone(std::uint64_t events) {
  events_ = events;
  if (!options_.pcap.empty()) written_.Update(scenarios::WriteFile(options_.pcap, pcap_.bytes()));
}

}  // namespace tools
