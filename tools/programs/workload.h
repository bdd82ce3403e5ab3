// Workload: the nodes and requests of one kind of run, such as servers with client programs.
#pragma once

#include <cstdint>
#include <memory>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/service_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "sim/engine/machines.h"
#include "sim/engine/workload.h"
#include "sim/programs/plan.h"
#include "tools/binding/catalog.h"
#include "tools/binding/workloads/promises.h"
#include "tools/binding/workloads/workload_driver.h"
#include "tools/programs/behaviour.h"
#include "tools/programs/evidence.h"
#include "tools/programs/wire/recorder.h"

namespace tools {
class TraceAudit;
}

namespace tools::programs {

using sim::programs::FirstClientOf;

// A run that is about to begin. A workload adjusts it when it is made, and may keep a reference.
struct Setup {
  const Job& job;
  sim::Plan& plan;
  std::uint32_t nodes = 0;                    // at first, one for each machine of the plan
  facts::Promise promise{};                   // at first, nothing
  std::vector<invariants::FactTag> silent{};  // at first, it has every Fact but those of a Computer
  std::vector<invariants::Monitor*> observers{};
  EvidenceLog evidence{};  // the workload fills it during the run

  std::uint32_t open_operations = 0;         // that the operator has yet to finish
  std::unique_ptr<WorkloadDriver> driver{};  // with `workload.model`
  Promises own_promises{plan};               // without it

  std::unique_ptr<wire::Recorder> wire{};  // with traces
  core::Duration time_to_drain{};          // that the spans of services need, beside the time to settle

  sim::programs::Inputs inputs_of_controls{};  // a pack needs them too

  TraceAudit* audit = nullptr;  // of a workload with readers

  Promises& promises() { return driver ? driver->promises() : own_promises; }

  // The run announces these facts, so their invariants apply.
  template <class... F>
  void Announces() {
    (std::erase(silent, invariants::TagOf<F>()), ...);
  }
};

using TellFact = absl::FunctionRef<void(core::NodeId, const Fact&)>;

// Facts that the wire or the scenario shows, and that no node announces.
using SuppliedFact = std::variant<facts::CallServed, facts::CallMade, facts::SpanDecoded, facts::SpansAudited,
                                  facts::SpanSampledOut, facts::NoResendsPromised>;
// Returns the invariant that the fact has violated, or null.
using Supply = absl::FunctionRef<invariants::Monitor*(core::NodeId, const SuppliedFact&)>;

class Workload {
 public:
  virtual ~Workload() = default;

  // Called once for each node but the object store, in order.
  virtual std::unique_ptr<Behaviour> MakeBehaviour(Host& host) = 0;
  // May change a client's next request, which is a read or a write by the scenario's mix.
  virtual void Complete(Request& /*request*/, const sim::RequestDraw& /*draw*/) {}
  // A process has read these bytes from a connection.
  virtual void OnRead(Host& /*host*/, const sim::programs::StreamEnd& /*end*/, std::string_view /*bytes*/) {}
  // The node to which the invariants ascribe a fact. An application announces a program's acknowledgements.
  virtual core::NodeId ActorOf(core::NodeId announcer, const Fact& /*fact*/) { return announcer; }
  // After each step. A run whose clients are served lasts at least until then.
  virtual core::TrueTime WatchUntil(const sim::MachineStep& /*step*/) { return {}; }
  // The run has reached its end, and the invariants are about to judge it.
  virtual void AtEnd(TellFact /*tell*/) {}
  virtual void Witness(Supply /*supply*/) {}
  // After the run, and after the job's history has been filled. The behaviours still exist.
  virtual void Finish(sim::Report& /*report*/) {}
};

bool HasFaults(const sim::Plan& plan);
bool AllMembersHeal(const sim::Plan& plan);
// Whether the operations of client programs name this node.
bool ServesClients(const sim::Plan& plan, std::uint32_t node);
// How long a connection may stay silent after the storm.
core::Duration LongestTcpBackOff(const sim::Plan& plan);
// The part of the time to settle that belongs to the final reads. The rest belongs to the probes.
core::Duration TimeForFinalReads(const sim::Plan& plan);
// For a workload with a model: asks the driver for the call, and notes it for the evidence.
void CompleteCall(Setup& setup, Request& request, const sim::RequestDraw& draw);

// A control run: the same job without its faults.
absl::StatusOr<sim::Report> RunWithoutFaults(const Job& job);

// Likewise, but under this seed and without stalls.
absl::StatusOr<sim::Report> RunCalmly(Setup& setup, std::uint64_t seed);

// Each may throw Misconfigured.
std::unique_ptr<Workload> MakeClientsWorkload(Setup& setup);
std::unique_ptr<Workload> MakeModelClientsWorkload(Setup& setup);
std::unique_ptr<Workload> MakePipelineWorkload(Setup& setup);
std::unique_ptr<Workload> MakeStorageWorkload(Setup& setup);
std::unique_ptr<Workload> MakeMaelstromWorkload(Setup& setup);
std::unique_ptr<Workload> MakeTestWorkload(Setup& setup);
std::unique_ptr<Workload> MakeLoneTestWorkload(Setup& setup);
// Without `workload.urls`, it has the load that this function makes.
std::unique_ptr<Workload> MakeServicesWorkload(Setup& setup,
                                               absl::FunctionRef<std::unique_ptr<Workload>(Setup&)> make_load);

}  // namespace tools::programs
