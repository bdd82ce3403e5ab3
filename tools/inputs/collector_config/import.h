// Import: turns configurations of the OpenTelemetry Collector into a scenario.
//
// It parses the files (yaml.h), finds their collectors (collectors.h) and follows the trace pipelines (routes.h). Then
// it links exporters to receivers (chain.h), copies the known keys (tier.h) and writes the text (scenario_text.h).
//
// Configurations hold secrets. Only names, numbers, durations and words of a fixed list reach a result or an error.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace tools {

class Command;

// An option that is absent or empty gets a default, which the result lists as assumed.
struct ImportOptions {
  std::vector<std::string> files;            // "a.yaml+b.yaml": b is merged over a
  std::optional<std::uint64_t> rate{};       // spans a second
  std::optional<std::uint64_t> span_size{};  // bytes
  std::optional<std::uint64_t> applications{};
  std::string failed_traces{}, slow_traces{};  // shares, such as "1%"
  // Each element is TIER=VALUE, or VALUE for all tiers.
  std::vector<std::string> replicas{}, memory{}, grace_period{}, kind{};
  std::vector<std::string> env{};        // NAME=VALUE
  std::vector<std::string> links{};      // TIER=TARGET
  std::vector<std::string> pipelines{};  // TIER=PIPELINE
  std::vector<std::string> exporters{};  // TIER=EXPORTER
  std::vector<std::string> matches{};    // POLICY=SHARE
  std::vector<std::string> only{};       // tiers; none: all
  std::string backend_latency{};         // such as "50ms"

  bool operator==(const ImportOptions&) const = default;
};

// Adds every option but `files`. This function is defined beside the command `import`.
void AddImportOptions(Command& command, ImportOptions& options);

// Where a user changes a setting.
struct YamlKey {
  std::string file{};    // empty: no file has a place for it, and `key` is an option such as "--replicas gateway=N"
  int line = 0;          // from 1: of the key or, if it is not written, of the nearest block around it
  std::string key{};     // "exporters.otlp/tempo.sending_queue.queue_size", "spec.replicas"
  bool written = false;  // false: the setting has its default
};

// The cases in which something that is not modelled could lose spans. Flags.
enum ImportRisk : std::uint8_t {
  kNoRisk = 0,
  kRiskWithoutFault = 1,  // and so in every case
  kRiskUnderLoad = 2,     // an outage or a peak
  kRiskAtRestart = 4,
  kRiskAtKill = 8,
  kRiskAtPowerFailure = 16,
  kRiskOfFalseLoss = 32,  // the model may also lose spans that the real pipeline keeps
  kRiskOfFalseLoad = 64,  // the same, but only for lack of capacity
  kRiskEitherWay = kRiskWithoutFault | kRiskOfFalseLoss,
};

struct ImportNote {
  std::string tier;  // empty: the whole scenario
  YamlKey where;     // may be empty
  std::string text;
  unsigned risks = kNoRisk;      // ImportRisk
  std::string without_option{};  // the text without its advice, such as "(--rate N)"
  std::string field{};           // of the scenario, if only --set changes the assumption
};

// "gateway.yaml:12: processors.filter: TEXT", on one line.
std::string NoteText(const ImportNote& note);

// How a Deployment replaces its pods.
enum class Rollout : std::uint8_t { kOldFirst, kNewFirst, kAllAtOnce };

// Notes and keys are free of control characters.
struct Imported {
  std::string scenario;            // the loader has accepted it; it has no faults
  std::vector<std::string> tiers;  // in the scenario's order
  std::vector<std::string> files;  // those that were read
  std::uint64_t rate = 0;          // spans a second, given or assumed
  std::vector<ImportNote> modelled, ignored, not_modelled, assumed;
  std::map<std::string, YamlKey> keys;                  // for KeyOf
  std::multimap<std::string, YamlKey> further_batches;  // by tier: the batch processors before the modelled one
  std::set<std::string> compacts_elsewhere;             // tiers whose storage may copy its file between file systems
  std::map<std::string, Rollout> rollouts;              // by tier; absent: kOldFirst
  std::vector<std::string> backends;                    // the tiers that stand for backends
  std::vector<std::string> outage_targets;              // of the faults that take the backends down
  std::vector<std::vector<std::string>> paths;  // of names: from the applications to the backend, then each branch
  std::vector<YamlKey> overrides;               // the --set arguments
  std::vector<std::string> fixed_fields;        // paths for which the real component has no key

  // `path` is as --set takes it, such as "gateway.exporters[0].sending_queue.queue_size" or "gateway.nodes". The field
  // and its block need not be set. Empty if neither a key nor an option sets it.
  [[nodiscard]] std::optional<YamlKey> KeyOf(std::string_view path) const;
};

// Whether `file` is named like a configuration (*.yaml, *.yml) and not like a scenario.
bool IsYamlName(std::string_view file);

// An error has one line for each problem, for PrintErrors.
absl::StatusOr<Imported> Import(const ImportOptions& options);

}  // namespace tools
