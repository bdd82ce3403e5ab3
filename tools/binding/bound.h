// Bound: the protocol-independent half of a binding, which is compiled only once. It turns a job into the plan of a
// run, and a table of functions into a catalog entry. bind.h has the half that depends on a protocol's types.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "invariants/invariant.h"
#include "sim/run.h"
#include "tools/binding/catalog.h"
#include "tools/binding/fact_types.h"
#include "tools/binding/tallies/span_tally.h"
#include "tools/binding/workloads/workload_driver.h"
#include "tools/inputs/histories/history_recorder.h"

namespace collector::inline shipped {
struct Reading;
}
namespace tools {
class TraceAudit;
}
namespace tools::witness {
class Witness;
}

namespace tools::internal {

// The properties of the cluster that follow from a protocol's configuration.
struct Cluster {
  std::uint32_t electorate = 0;  // the smallest number of voters at any time; 0: all nodes always vote
  std::uint32_t initial_voters = 0;
  bool may_block = false;
  facts::Promise promise{};
  std::uint32_t unreplicated = 0;
  std::vector<invariants::FactTag> silent{};  // facts that no node announces in this configuration
  core::Needs needs{};
  bool elects = false;
  sim::ServiceRule owes_service{};
};

// Queries on a protocol's configuration. All but `check` require a plan that has passed `check`.
struct Configuration {
  absl::Status (*check)(const sim::Plan&);
  core::Duration (*patience)(const sim::Plan&);
  Cluster (*cluster)(const sim::Plan&);
};

sim::ExportTimes ExportTimesOf(const collector::Traffic& traffic);

// A run that is ready to start.
struct PreparedRun {
  std::shared_ptr<const sim::Plan> plan;
  sim::Shape shape;
  sim::RunOptions options;
  std::vector<invariants::FactTag> silent;          // facts that cannot be announced in it
  std::span<const invariants::FactTag> supplied{};  // see invariants::Panel
};
// Gives the panel the bounds of the run's guarantees. Their facts are the last of `run.supplied`.
void SupplyPromises(const PreparedRun& run, invariants::internal::Seats& panel);

struct ClientsRun : PreparedRun {
  HistoryRecorder* recorder = nullptr;
  std::vector<invariants::Monitor*> observers{};
  WorkloadDriver* driver = nullptr;  // for nodes that take core::ClientCall
};

struct WorldOfClients {
  Configuration config;
  bool describes_requests;
  bool tells_stores;
  sim::Report (*play)(const ClientsRun&);
  std::span<const invariants::FactTag> facts{};  // that its nodes may announce
  bool takes_calls = false;
};
absl::StatusOr<sim::Report> RunWithClients(const Job& job, const WorldOfClients& world);

struct CollectorsRun : PreparedRun {
  std::shared_ptr<const collector::Traffic> traffic;
  std::shared_ptr<const collector::Assignment> assignment;
  sim::SpanCounts* spans = nullptr;        // filled by CountSpans
  TierTally* tiers = nullptr;              // null: there are none
  sim::TierCounts* tier_counts = nullptr;  // with tiers, filled by CountSpans

  invariants::Monitor* transactions = nullptr;  // counts them, if the protocol has any
  invariants::Monitor* observer = nullptr;
  witness::Witness* witness = nullptr;
  std::optional<sim::SpanCounts>* spans_after_loss = nullptr;  // filled by CountSpans; see span_account.h
  SpanTimer* timer = nullptr;
  SpanWaits* waits = nullptr;
  sim::ServiceLevels* timed = nullptr;            // with a timer, filled by FinishTimer
  std::shared_ptr<collector::Reading> reading{};  // null: there are no readers
  TraceAudit* audit = nullptr;
};
// For a run with an audit: returns the observer that the panel must get.
invariants::Monitor& WatchForAudit(const CollectorsRun& run, const invariants::internal::Seats& panel);
// Adds `queries` to `run.timed`. A hidden store has lost the spans that the audit misses.
void CountAnswers(const SpanTally& tally, const invariants::LogViews& logs, core::TrueTime now,
                  const CollectorsRun& run);
void CountSpans(const SpanTally& tally, const invariants::LogViews& logs, const CollectorsRun& run);
void FinishTimer(const SpanTally& tally, const invariants::LogViews& logs, core::TrueTime now,
                 const CollectorsRun& run);
struct WorldOfCollectors {
  Configuration config;
  sim::Report (*play)(const CollectorsRun&);
};
// If replaying the recorded traces takes longer than the storm, the storm is extended so that every export is sent.
absl::StatusOr<sim::Report> RunWithCollectors(const Job& job, const WorldOfCollectors& world);

struct Names {
  std::span<const std::string_view> facts, messages;
  std::span<const std::string_view> states{};
  core::ProbeList& (*probes)() = nullptr;
};
// See Protocol.
struct BoundProtocol {
  std::vector<Parameter> (*parameters)() = nullptr;
  Configuration config{};
  std::vector<core::Parameter> (*draw_config)(core::Duration, const scenarios::SwarmDraw&) = nullptr;
  core::Needs (*needs)(const sim::Plan&) = nullptr;
  bool takes_orders = false;
  bool gets_new_disks = false;
  bool (*histories)(const sim::Plan&) = nullptr;
  absl::StatusOr<sim::Report> (*run)(const Job&) = nullptr;
  absl::StatusOr<sim::Report> (*collect)(const Job&) = nullptr;
  Names of_clients{}, of_collectors{};
  std::span<const invariants::FactTag> facts{};  // the tags of of_clients.facts
  bool known_bad = false;
  std::optional<std::string_view> compared{};  // unset: the protocol does not declare it
  bool commits = false;
  bool has_log = false;
  std::span<const FactType> fact_types{}, span_fact_types{};
  bool takes_calls = false;
  bool answers_queries = false;
};
Protocol CatalogEntryOf(std::string_view name, std::string_view summary, const BoundProtocol& bound, Origin origin);
void AddBound(std::string_view name, std::string_view summary, const BoundProtocol& bound,
              Origin origin = Origin::kUser);

}  // namespace tools::internal
