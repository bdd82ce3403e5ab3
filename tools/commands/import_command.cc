// import: writes a scenario from configurations of the OpenTelemetry Collector, and lists how it treated each part.
#include <cstdio>
#include <string>
#include <vector>

#include "scenarios/format/file.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/inputs/collector_config/import.h"
#include "tools/reports/text/import_report.h"
#include "tools/support/exit_code.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

struct ImportCommandOptions {
  ImportOptions from;
  std::string output_file;  // empty: standard output
  bool strict = false;      // a part that is not modelled is a failure
  OutputOptions output;
};

template <class T>
struct ImportOption {
  const char* name;
  T ImportOptions::*field;
  const char* help;
};

constexpr ImportOption<std::optional<std::uint64_t>> kImportCounts[] = {
    {"--rate", &ImportOptions::rate, "spans a second, from all applications together (default: 1000)"},
    {"--span-size BYTES", &ImportOptions::span_size, "bytes of an encoded span (default: 500)"},
    {"--applications", &ImportOptions::applications, "how many (default: one per 100 spans a second, at least 10)"}};
constexpr ImportOption<std::string> kImportTexts[] = {
    {"--failed-traces SHARE", &ImportOptions::failed_traces, "the share of traces with an error (default: 1%)"},
    {"--slow-traces SHARE", &ImportOptions::slow_traces, "the share of slow traces (default: 1%)"},
    {"--backend-latency DURATION", &ImportOptions::backend_latency,
     "until a backend's answer (default: 50ms outside the cluster, else 0s)"}};
constexpr ImportOption<std::vector<std::string>> kImportLists[] = {
    {"--replicas [TIER=]N", &ImportOptions::replicas,
     "the number of nodes (default: the manifest's, or 2; 1 for a lone sampler)"},
    {"--memory [TIER=]SIZE", &ImportOptions::memory, "the container's limit, such as 2Gi"},
    {"--grace-period [TIER=]DURATION", &ImportOptions::grace_period,
     "the time to shut down (default: the manifest's, or 30s)"},
    {"--kind [TIER=]KIND", &ImportOptions::kind, "deployment, daemonset, statefulset, sidecar or host"},
    {"--env NAME=VALUE", &ImportOptions::env, "a variable of the configurations"},
    {"--link TIER=TARGET", &ImportOptions::links, "the tier exports to that tier, or to backend"},
    {"--pipeline [TIER=]ID", &ImportOptions::pipelines, "the trace pipeline to simulate, if there are several"},
    {"--exporter [TIER=]ID", &ImportOptions::exporters, "the exporter to simulate, if there are several"},
    {"--matches [POLICY=]SHARE", &ImportOptions::matches,
     "the share of traces that meet an attribute policy (default: 10%), or that a named filter drops"},
    {"--only TIER,...", &ImportOptions::only, "leave out the other collectors of the files"}};

std::string ImportJson(const Imported& imported) {
  FieldWriter out;
  out.BeginObject();
  out.Key("scenario");
  out.String(imported.scenario);
  WriteImportLists(imported, out);
  out.EndObject();
  return out.Take() + "\n";
}

absl::Status SaveImported(const Imported& imported, const std::string& file) {
  if (file.empty()) return absl::OkStatus();
  // `import -o agent.yaml gateway.yaml` would replace a configuration.
  if (IsYamlName(file)) return absl::InvalidArgumentError("--output: a scenario is not YAML; name it NAME.txtpb");
  const absl::Status free = CheckOutputs({{"--output", file}}, imported.files);
  return free.ok() ? scenarios::WriteFile(file, imported.scenario) : free;
}

int ImportCommand(const ImportCommandOptions& options) {
  const absl::StatusOr<Imported> imported = Import(options.from);
  if (!imported.ok()) return PrintErrors(imported.status());
  const std::string& file = options.output_file;
  if (const absl::Status saved = SaveImported(*imported, file); !saved.ok()) return PrintErrors(saved);
  if (options.output.json) {
    Print(ImportJson(*imported));
  } else if (file.empty()) {
    PrintVerbatim(imported->scenario);
    std::fputs(ImportText(*imported, options.output).c_str(), stderr);
  } else {
    const bool like_path = file.find_first_of("./") != std::string::npos && file[0] != '-';
    Print(ImportText(*imported, options.output) + "next: " + ProgramName() + " run " +
          ShellQuoted(scenarios::Printable(like_path ? file : "./" + file)) + "\n");
  }
  return options.strict && !imported->not_modelled.empty() ? kUnexpected : kAsExpected;
}

void DescribeImport(Command& command) {
  ImportCommandOptions& options = command.Runs(&ImportCommand);
  command.Add("FILE", options.from.files, "configurations, manifests or Helm values; A+B merges B over A").Required();
  command.Add("-o,--output FILE", options.output_file, "write the scenario to this file (default: standard output)");
  AddImportOptions(command, options.from);
  command.Add("--strict", options.strict, "exit with 1 if a part of the files is not modelled");
  command.AddOutput(options.output);
  command.SetFooter(
      "A tier is named after its workload or its file. Headers, tokens, passwords and addresses are never copied.\n"
      "Exit status: 0 imported; 3 could not be imported.\n"
      "Examples:\n"
      "  faultline import agent.yaml gateway.yaml --rate 5000 -o mine.txtpb\n"
      "  faultline import base.yaml+production.yaml --replicas 4 --memory 2Gi --env QUEUE_SIZE=5000");
}
REGISTER_COMMAND(95, "import", "Write a scenario from configurations of the OpenTelemetry Collector", DescribeImport);

}  // namespace

void AddImportOptions(Command& command, ImportOptions& options) {
  for (const auto& option : kImportCounts) command.AddCount(option.name, options.*option.field, option.help);
  for (const auto& option : kImportTexts) command.Add(option.name, options.*option.field, option.help);
  for (const auto& option : kImportLists) {
    Argument& argument = command.Add(option.name, options.*option.field, option.help);
    if (option.field != &ImportOptions::env) argument.SplitAt(',');
  }
}

}  // namespace tools
