// Load: turns the text of a scenario into a plan for the engine.
//
// All errors in a scenario are reported together, each with file, line, field, expected value and actual value. tools/
// checks the names that only the registries know (protocols, fault kinds, parameters, monitors), and finds their
// positions in `where`. scenario.proto states the defaults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/types.h"
#include "scenarios/format/text.h"
#include "scenarios/scenario.pb.h"
#include "sim/plan.h"
#include "sim/programs/quirks.h"

namespace collector::inline shipped::tiers {
struct Topology;
}

namespace scenarios {

// The plan's protocol if a scenario with `traces` names none.
inline constexpr std::string_view kPlainBackend = "plain_backend";

using faultline::scenarios::Scenario;

// `--explore` stands for these two assignments.
inline constexpr std::string_view kSetToExplore = "swarm.explore=true", kSetToPool = "expect.pooled=true";

inline constexpr std::size_t kMostScenarioBytes = 1 << 20;

// Mirrors collector::GeneratedConfig, which this folder may not include.
struct GeneratedPlan {
  std::uint32_t services = 0;
  core::Between every{};
  std::uint32_t depth = 0;
  std::uint32_t fan_out = 0;
  core::Between work{};
  std::uint32_t slow = 0;
  core::Between slow_work{};
  bool shared_ids = false;
  bool early_reports = false;
  std::uint32_t spans_per_second = 0;
  std::uint32_t span_size = 0;
  std::uint32_t failed_traces = 0;
  std::uint32_t slow_traces = 0;
  bool rich = false;
};

// Mirrors collector::ExporterConfig.
struct ExporterPlan {
  core::Duration schedule_delay{};
  std::uint32_t max_batch = 0;
  std::uint32_t max_queue = 0;
  core::Duration timeout{};
  core::Duration initial_backoff{};
  core::Duration max_backoff{};
  core::Duration give_up{};   // 0: never
  core::Duration deadline{};  // 0: none
  bool one_endpoint = false;
  bool regional = false;
};

struct TracesPlan {
  std::string source;  // an embedded source, or a path; empty: only generated traffic
  bool embedded = false;
  std::uint32_t speed = 1;
  GeneratedPlan generated;
  ExporterPlan exporter;
  std::shared_ptr<const collector::tiers::Topology> topology{};  // null: no tiers
};

struct Pack;  // scenarios/format/programs/roots/pack.h

// Where a scenario's text came from.
struct Origin {
  std::string name;                    // the scenario's name: the stem of its file
  std::string file;                    // for messages
  std::string folder;                  // the base of a relative traces.source
  bool own_input = false;              // a seed file or --traces supplies the traces, so traces.source is only a name
  std::string variant{};               // empty: the scenario itself
  bool built_in = false;               // the files of its programs are embedded too
  std::shared_ptr<const Pack> pack{};  // it takes the place of all real files
  sim::Quirks quirks{};
  std::optional<sim::programs::Quirks> program_quirks{};  // set for a seed file
};

// The default of run.settle.
inline constexpr std::string_view kSettleUntilDone = "auto";
// Before a time to settle: the run goes on from there, as it does by default.
inline constexpr std::string_view kSettleAtLeast = "at least ";

struct LoadedScenario {
  Scenario proto;  // as written, --set applied
  Origin origin;
  Locations where;  // the position of each field
  sim::Plan plan;
  std::optional<TracesPlan> traces;  // present: collectors; absent: clients
  std::uint64_t seed = 1;
  std::uint32_t seeds = 1;
  // If not 0, plan.settle is this multiple of the recovery timeouts of the protocol and its clients. Only tools/ knows
  // those timeouts.
  std::uint32_t settle_timeouts = 0;
  std::vector<std::string> variants{};  // the names of the variants in the text; removed from `proto`
  std::vector<std::string> copied{};    // the files of programs whose contents were copied into `proto`
  bool has_own_swarm = false;           // the text has a `swarm` block without `explore`
  bool is_pooled_to_explore = false;    // `expect.pooled` came with `swarm.explore`, and is not meant for typed seeds
};

// Adds the errors that only the registries can find. Called only for a scenario that already has other errors.
using CheckNames = std::function<absl::Status(const LoadedScenario&)>;

// `name` is a path or the bare name of a shipped scenario, and may end in ":VARIANT". `own_input`: see Origin.
absl::StatusOr<LoadedScenario> LoadScenario(const std::string& name, std::span<const std::string> sets = {},
                                            const CheckNames& check = {}, bool own_input = false);
absl::StatusOr<LoadedScenario> ParseScenario(std::string_view text, const Origin& origin,
                                             std::span<const std::string> sets = {}, const CheckNames& check = {});
// The part of ParseScenario that follows parsing. `prefix` is the path of the scenario within its file.
absl::StatusOr<LoadedScenario> Resolve(Scenario proto, Locations where, const Origin& origin,
                                       const std::string& prefix = "");

// The name of the catalog's entry that runs it.
std::string ProtocolOf(const Scenario& scenario);

// Shipped scenarios, sorted. Those of programs need installed servers, and are listed in program_trust.h.
std::vector<std::string> ShippedScenarios();
// The text of a shipped scenario, including its comments.
std::optional<std::string> ShippedText(const std::string& name);
// Sources of traces built into the program, sorted: "sdk-shop-json", …
std::vector<std::string> EmbeddedSources();

}  // namespace scenarios
