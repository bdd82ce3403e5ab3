// ProgramsPlan: the programs of a scenario, with every placeholder replaced.
//
// Nodes are numbered in this order: the members, then faultline's own server if the run has one, and then the
// applications or one node for each client program.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/types.h"
#include "sim/plan.h"
#include "sim/programs/machine.h"

namespace sim::programs {

// The plan's protocol if its cluster consists of programs.
inline constexpr std::string_view kProtocol = "programs";

// Patterns of the log lines with which a node announces each role.
struct RolePatterns {
  std::vector<std::string> leader{}, follower{}, candidate{};
};

// The HTTP API at which a program returns the traces that it stores.
struct QueryPlan {
  enum class Api : std::uint8_t { kTempo, kTempo2, kJaeger, kJaeger3 };
  Api api{};
  std::uint32_t port = 0;
  std::string path{};  // the trace's id follows it

  [[nodiscard]] bool is_jaeger() const { return api == Api::kJaeger || api == Api::kJaeger3; }
};

// Consecutive members that run the same program.
struct GroupPlan {
  std::string name;
  std::uint32_t first = 0;
  std::uint32_t nodes = 0;
  std::uint32_t otlp_port = 0;  // 0: applications do not export to it
  RolePatterns roles{};
  std::optional<QueryPlan> query{};
};

// The server that faultline plays. Programs that forward spans have its backend, and others may have its object store.
enum class OwnServer : std::uint8_t { kNone, kBackend, kObjectStore };
inline constexpr std::string_view kObjectStoreName = "s3";  // as a host, and as the target of a fault
inline constexpr std::uint16_t kObjectStorePort = 9000;

enum class Consistency : std::uint8_t { kLinearizable, kSequential, kNone };

using Command = std::vector<std::string>;

// The steps of the fault `operation` on one node, in this order.
struct OperationPlan {
  std::string name;
  std::vector<Command> begin{};
  bool stops = false;
  std::vector<Command> end{};
  std::vector<core::Parameter> set{};
};

// The commands that an operator runs on one member.
struct OperatorPlan {
  std::vector<Command> setup{};        // before its first start
  std::vector<Command> after_start{};  // `bootstrap` or `join`
  Command ready_command{};
  std::string ready_line{};  // a pattern
  std::vector<OperationPlan> operations{};
};

struct MemberPlan {
  MachinePlan machine;
  OperatorPlan commands;
};

// A request of `workload.urls`. In its target and body, kMarkerPlaceholder stands for the request's marker.
struct UrlPlan {
  std::string method, host;
  std::uint16_t port = 0;
  std::string target, body;
  std::vector<std::uint32_t> nodes{};  // that have the host name
};
inline constexpr std::string_view kMarkerPlaceholder = "{{marker}}";

// Calls that no rule judges: those to this program whose path begins with the pattern. An empty part matches all.
struct Exemption {
  std::string program, path;
};

// The programs make their own spans.
struct ServicesPlan {
  std::vector<UrlPlan> urls{};
  std::vector<Exemption> exempt{};
};

inline constexpr core::Duration kUsualDate = std::chrono::seconds(1'767'225'600);  // 2026-01-01 00:00 UTC

struct FactsPlan;  // facts.h

struct ProgramsPlan {
  std::vector<GroupPlan> groups{};
  std::vector<MachinePlan> machines{};  // by node, up to the last client; one that faultline plays has no command
  std::string maelstrom{};              // the workload; empty: the members are not Maelstrom nodes
  Consistency consistency = Consistency::kLinearizable;
  std::uint32_t served_by = 0;  // the group whose nodes the requests name
  core::Duration recovery_timeout{};
  std::uint64_t max_calls = 0;  // of all machines together
  // The scenario has clients and no run.settle. So they get the time that `progress` needs, but the run ends
  // once all are served and every process has run for a while.
  bool settles_until_served = false;
  std::uint32_t value_size = 0;

  std::vector<OperatorPlan> operators{};  // by member
  // A member's plan after these changes of its variables. Each value must be one of the variable's `values`.
  std::function<absl::StatusOr<MemberPlan>(std::uint32_t, const std::vector<core::Parameter>&)> revise{};
  bool awaits_ready = false;         // the storm begins later than the run
  bool attacks_first_start = false;  // then as soon as each member has had its `setup`
  bool ready_by_write = false;       // the last condition is that a write is acknowledged
  core::Duration ready_timeout{};
  bool has_test = false;   // the only client runs `workload.test`
  std::string topology{};  // of Maelstrom's `broadcast`; empty: a grid

  std::optional<ServicesPlan> services{};
  std::vector<std::uint16_t> backend_ports{};  // besides those of OTLP
  core::Duration date = kUsualDate;            // of the run's beginning, since 1970
  std::vector<std::string> root_paths{};       // the real folders and archives of the roots that its nodes may have
  bool is_control = false;                     // another run asks how this one goes, so it asks no further one
  OwnServer own_server = OwnServer::kNone;
  std::shared_ptr<const FactsPlan> facts{};     // null: no program announces any
  std::vector<std::string> buckets{};           // of the object store, at first
  std::uint64_t max_calls_after_violation = 0;  // 0: no limit
};

// As MachineStep::watch_until: the healed cluster has served nobody for the time that `progress` gives it.
inline constexpr core::TrueTime kIsStuck = core::TrueTime::min();

// The only program is a test.
inline bool IsLoneTest(const Plan& plan) {
  return plan.programs && !plan.programs->machines.empty() && plan.programs->machines.front().is_test;
}
// Gives the list to all machines. Null: they draw their stalls.
inline void ListStalls(const std::shared_ptr<const StallList>& list, Plan& plan) {
  const auto programs = std::make_shared<ProgramsPlan>(*plan.programs);
  for (MachinePlan& machine : programs->machines) machine.threads.listed = list;
  plan.programs = programs;
}

// The nodes must be programs.
inline const Quirks& QuirksOf(const Plan& plan) { return plan.programs->machines.front().kernel.quirks; }

// A member that is down at the end of the storm stays down; see settle.h.
inline bool KeepsNodesDown(const Plan& plan) {
  return plan.core == Core::kQuorum && plan.programs && !QuirksOf(plan).restarts_every_member;
}

inline bool HasServices(const Plan& plan) { return plan.programs && plan.programs->services; }
inline bool HasObjectStore(const Plan& plan) {
  return plan.programs && plan.programs->own_server == OwnServer::kObjectStore;
}
// The programs are the backend of the applications' spans.
inline bool StoresTraces(const Plan& plan) { return plan.programs && plan.readers; }
inline std::uint32_t FirstClientOf(const Plan& plan) {
  return plan.nodes + (HasServices(plan) || HasObjectStore(plan) ? 1 : 0);
}
inline std::uint32_t FirstApplicationOf(const Plan& plan) {
  return plan.nodes + (plan.programs && plan.programs->own_server != OwnServer::kNone ? 1 : 0);
}

// Between the times of a plan, which count from the storm's beginning, and those of its run.
inline void Shift(FaultWindow& window, core::Duration by) {
  window.begin += by;
  window.end += by;
  if (window.when && window.when->since != core::Duration{}) window.when->since += by;
}

// "shop", or "shop/1" if the program has several nodes; then "backend", "c0", "c1", …
// Without services, only the object store has a name.
std::vector<std::string> NamesOfMachines(const Plan& plan);

}  // namespace sim::programs
