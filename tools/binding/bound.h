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
#include "sim/engine/nodes.h"
#include "tools/binding/catalog.h"
#include "tools/binding/fact_types.h"

namespace collector::inline shipped {
class CollectorType;
struct Reading;
}  // namespace collector::inline shipped
namespace tools {
class SpanTimer;
class SpanWaits;
class TierTally;
class TraceAudit;
}  // namespace tools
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
  // These two are for the node's own Config.
  core::Any (*make)(const sim::Plan&);
  void (*revise)(core::Any& config, const core::Parameter&);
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

struct WorldOfClients {
  Configuration config;
  const core::NodeType* type;
};

struct WorldOfCollectors;
struct CollectorsRun : PreparedRun {
  const WorldOfCollectors& world;
  std::shared_ptr<const collector::Traffic> traffic;
  std::shared_ptr<const collector::Assignment> assignment;
  sim::SpanCounts* spans = nullptr;        // filled after the run
  TierTally* tiers = nullptr;              // null: there are none
  sim::TierCounts* tier_counts = nullptr;  // with tiers, filled after the run

  invariants::Monitor* transactions = nullptr;  // counts them, if the protocol has any
  invariants::Monitor* observer = nullptr;
  witness::Witness* witness = nullptr;
  std::optional<sim::SpanCounts>* spans_after_loss = nullptr;  // filled after the run; see span_account.h
  SpanTimer* timer = nullptr;
  SpanWaits* waits = nullptr;
  sim::ServiceLevels* timed = nullptr;            // with a timer, filled after the run
  std::shared_ptr<collector::Reading> reading{};  // null: there are no readers
  TraceAudit* audit = nullptr;
};
sim::Report PlayCollectors(const CollectorsRun& run);

struct WorldOfCollectors {
  Configuration config{};
  const collector::CollectorType* type = nullptr;
  sim::Report (*play)(const CollectorsRun&) = PlayCollectors;
};
// If replaying the recorded traces takes longer than the storm, the storm is extended so that every export is sent.
absl::StatusOr<sim::Report> RunWithCollectors(const Job& job, const WorldOfCollectors& world);

// The facts and messages that can trigger a fault.
Vocabulary VocabularyOf(const collector::CollectorType& type);

// See Protocol.
struct BoundProtocol {
  std::vector<Parameter> (*parameters)() = nullptr;
  Configuration config{};
  std::vector<core::Parameter> (*draw_config)(core::Duration, const scenarios::SwarmDraw&) = nullptr;
  core::Needs (*needs)(const sim::Plan&) = nullptr;
  bool (*histories)(const sim::Plan&) = nullptr;
  const core::NodeType* of_clients = nullptr;  // null: it serves none
  // Their world, which may have another state machine for some configurations.
  WorldOfClients (*clients)(const sim::Plan&) = nullptr;
  WorldOfCollectors collectors{};  // without a type: it carries none
  bool known_bad = false;
  std::optional<std::string_view> compared{};  // unset: the protocol does not declare it
  bool has_log = false;
  std::span<const FactType> fact_types{}, span_fact_types{};
};
Protocol CatalogEntryOf(std::string_view name, std::string_view summary, const BoundProtocol& bound, Origin origin);
void AddBound(std::string_view name, std::string_view summary, const BoundProtocol& bound,
              Origin origin = Origin::kUser);

}  // namespace tools::internal
