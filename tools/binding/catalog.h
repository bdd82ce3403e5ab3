// Catalog: the protocols that the command line can run. A generated file registers each protocol header under
// protocols/, so adding a protocol means adding only its header. The cost is one indirect call per run.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/needs.h"
#include "protocols/core/order.h"
#include "protocols/core/probes.h"
#include "scenarios/swarm/draws.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/run_options.h"
#include "tools/binding/seam.h"
#include "tools/inputs/histories/history_recorder.h"

namespace tools {

// One run to make. `traffic` is shared between the runs of a campaign.
struct Job {
  const sim::Plan* plan = nullptr;
  std::shared_ptr<const collector::Traffic> traffic{};  // null: the scenario carries no traces
  sim::RunOptions options{};
  std::vector<sim::Caveat> caveats{};  // added to those of the plan
};

struct Parameter {
  std::string name, fallback, help;
  std::vector<std::string> words{};  // the allowed values; empty: it is a quantity
};

// The facts and messages of a protocol that can trigger a fault.
struct Vocabulary {
  std::vector<std::string> facts, messages;
  std::vector<std::string> states{};        // the node's `kStateNames`, which a fault can target
  std::vector<std::string> actions{};       // these also trigger faults, and may have a pattern
  const core::ProbeList* probes = nullptr;  // not yet complete when a protocol is added

  // Sorted, and each once.
  [[nodiscard]] std::vector<std::string> FaultPoints() const;
};

struct FactType;

enum class Origin : std::uint8_t { kUser, kShipped };

struct Protocol {
  std::string name;
  std::string summary;
  std::vector<Parameter> parameters;                           // of cluster.config
  std::function<absl::Status(const sim::Plan&)> check;         // validates cluster.config
  std::function<core::Duration(const sim::Plan&)> patience;    // recovery timeout; see run.settle
  scenarios::DrawConfig draw_config;                           // for swarms
  std::function<bool(const sim::Plan&)> histories;             // whether its clients record their requests and replies
  std::function<absl::StatusOr<sim::Report>(const Job&)> run;  // it, or its key-value store, under client load
  // runs collectors over it; none: it replicates nothing
  std::function<absl::StatusOr<sim::Report>(const Job&)> collect;
  Vocabulary of_clients{}, of_collectors{};
  // the requirements of a validated configuration; none: it has none
  std::function<core::Needs(const sim::Plan&)> needs{};
  // Why the protocol cannot execute this kind of operator command; empty: it can. No function: it executes none.
  std::function<std::string(const sim::Plan&, core::Order::Kind)> refuses{};
  // The history model of a lock, transfer, saga or barrier protocol (`faultline list models`); otherwise empty.
  std::string workload{};
  bool known_bad = false;  // a deliberately broken example: `fuzz` runs it only if it is named
  Origin origin = Origin::kUser;
  std::string compared{};  // the parameter whose values `compare` lists by default, if it has that parameter
  bool commits = false;    // it agrees on one log before it answers
  bool has_log = false;    // its collectors apply all exports in one order
  // The facts that real nodes log: the protocol or its key-value store, and its store of spans.
  std::vector<const FactType*> fact_types{}, span_fact_types{};
  // The invariants::FactTag of each fact that no node announces in a validated configuration.
  std::function<std::vector<const char*>(const sim::Plan&)> silent{};
  DefaultBudgets efforts{};
  Overrides ways{};
  bool takes_calls = false;      // its requests are those of `workload.model`
  bool answers_queries = false;  // of readers
};

// Whether it is a backend that only its answers can judge (protocols/backend/backend.h).
inline bool HidesStore(const Protocol& protocol) { return !protocol.run && protocol.answers_queries && protocol.needs; }

inline bool HasLog(const Protocol& protocol) { return protocol.has_log; }

// By name, sorted.
const std::map<std::string, Protocol, std::less<>>& Catalog();
// A user's protocol replaces a shipped one of the same name, whichever is added first.
void AddToCatalog(Protocol protocol);
// For the plain backend: it runs like a protocol, but no list, comparison or default campaign includes it.
void AddUnlisted(Protocol protocol);
// Searches the catalog, then the unlisted entries. Null if neither has the name.
const Protocol* FindProtocol(std::string_view name);

}  // namespace tools
