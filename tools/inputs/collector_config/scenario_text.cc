#include "tools/inputs/collector_config/scenario_text.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "scenarios/format/printable.h"

namespace tools::importing {
namespace {

// An SDK's queue of 2048 spans holds 20 s of this rate, which is twice the time that it allows an export.
constexpr std::uint64_t kRateOfApplication = 100;

// Every collector of the first tier gets the same number of applications.
std::uint64_t ApplicationsFor(std::uint64_t rate, std::uint64_t collectors) {
  constexpr std::uint64_t kFewest = 10, kMost = 1000;
  const std::uint64_t each = (std::max(kFewest, rate / kRateOfApplication) + collectors - 1) / collectors;
  return std::min(each, kMost / collectors) * collectors;
}

Field LoadField(const Tiers& tiers, const ImportOptions& options, Findings& findings) {
  Field load{"generated"};
  const auto add = [&](const std::string& field, const std::string& printed, const char* option) {
    load.Add(field, printed, option);
    findings.result.keys["traces.generated." + field] = {.key = option};
  };
  const auto count = [&](const char* field, const char* option, std::optional<std::uint64_t> given, std::uint64_t usual,
                         const char* unit) {
    if (!given) findings.Assumed({}, absl::StrCat(usual, unit), absl::StrCat(option, " N"));
    add(field, std::to_string(given.value_or(usual)), option);
    return given.value_or(usual);
  };
  const auto share = [&](const char* field, const char* option, const std::string& given, const std::string& verb) {
    if (given.empty()) findings.Assumed({}, absl::StrCat("1% of the traces ", verb), absl::StrCat(option, " SHARE"));
    add(field, InQuotes(ShareOption(option, given.empty() ? "1%" : given, findings)), option);
  };
  findings.result.rate = count("spans_per_second", "--rate", options.rate, 1000, " spans a second");
  count("span_size", "--span-size", options.span_size, 500, " bytes a span");
  count("services", "--applications", options.applications, ApplicationsFor(findings.result.rate, tiers.first_nodes),
        " applications with an SDK's defaults");
  share("failed_traces", "--failed-traces", options.failed_traces, "fail");
  // A slow trace is one that a latency policy keeps.
  const std::chrono::milliseconds least(std::clamp<std::uint64_t>(tiers.threshold_ms.value_or(0), 1000, 60'000));
  const std::string slow = core::FormatDuration(least) + ".." + core::FormatDuration(least + std::chrono::seconds(1));
  share("slow_traces", "--slow-traces", options.slow_traces, "take " + slow);
  load.Add("slow_work", InQuotes(slow));
  return load;
}

std::string CommentOf(const char* title, const std::vector<ImportNote>& notes) {
  std::string text = notes.empty() ? "" : absl::StrCat("#\n# ", title, ":\n");
  for (ImportNote note : notes) {
    note.where.line = 0;
    absl::StrAppend(&text, "#   ", NoteText(note), "\n");
  }
  return text;
}

}  // namespace

std::string ScenarioText(const Tiers& tiers, const ImportOptions& options, Findings& findings) {
  using std::chrono::minutes;
  Field traces{"traces"};
  traces.fields.push_back(LoadField(tiers, options, findings));
  traces.Add("exporter", "", "of each application").Add("like", InQuotes("sdk"));
  for (const Field& tier : tiers.fields) traces.fields.push_back(tier);
  findings.AssumedInField("cluster.exports", "links take 200us..1ms");
  findings.AssumedInField("traces.backend", "the backend takes requests of 4 MiB by gRPC, 20 MiB by HTTP");
  const core::Duration waits =
      std::min<core::Duration>(std::chrono::ceil<std::chrono::seconds>(tiers.waits), minutes(600));
  const Imported& result = findings.result;
  std::string text =
      "# Imported from " + scenarios::Printable(Commas(result.files)) + ", for OpenTelemetry Collector 0.156.0.\n";
  text += CommentOf("Not modelled", result.not_modelled) + CommentOf("Assumed", result.assumed);
  text += "summary: " + InQuotes("Spans pass through " + Commas(result.tiers) + " to a backend.") + "\n";
  text +=
      "cluster { exports { latency: \"200us..1ms\" } }  # without a protocol, the backend acknowledges and forgets\n";
  text += FieldText(traces);
  text += "# For an outage of the backend, add:\n";
  for (const std::string& target : result.outage_targets)
    absl::StrAppend(&text, R"(# faults { kind: "crash" at: "10s" lasts: "45s" targets: )", InQuotes(target), " }\n");
  text += "run { duration: " + InQuotes(core::FormatDuration(minutes(1) + waits)) +
          " settle: " + InQuotes(core::FormatDuration(minutes(5) + waits)) + " keep_going: true }\n";
  return text + "expect { holds: \"end-to-end-delivery\" max_dropped: \"0%\" }  # one lost span is a violation\n";
}

}  // namespace tools::importing
