// WorkloadDriver: the clients of a workload (invariants/workloads), whatever carries their calls to the servers.
//
// During the storm, each call is drawn or replayed, and some acknowledged changes stay untouched (promises.h). After
// it, client 0 makes the final calls (final_calls.h). Only then does it send its probe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "protocols/core/client_call.h"
#include "protocols/core/types.h"
#include "sim/engine/workload.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace invariants {
class Monitor;
class Panel;
}  // namespace invariants

namespace tools {

class Promises;
struct RecordedHistory;

class WorkloadDriver {
 public:
  struct Options {
    core::Duration time_for_reads{};  // after the storm
    core::Duration silence{};         // for which healed servers may still not hear one another
    bool owes_writes = true;          // false: a final read may be stale for good
    bool is_kafka = false;
    bool asks_again = false;  // see FinalReadRules
  };

  // The plan has a valid `workload.model`.
  WorkloadDriver(const sim::Plan& plan, const Options& options);
  ~WorkloadDriver();

  [[nodiscard]] std::string_view invariant() const;
  // The seats must have that invariant, and get the result as an observer.
  invariants::Monitor& Attach(invariants::Panel& seats);

  // A client's next call. It may change the server, and whether the call is a probe.
  core::ClientCall Next(const sim::RequestDraw& draw, std::uint32_t& server);
  // The call leaves its client. It belongs to the history from now on.
  void Begin(core::RequestId id, const core::ClientCall& call);
  // Next and Begin.
  core::ClientCall Ask(const sim::RequestDraw& draw, std::uint32_t& server);
  // `is_answer`: the result comes from a server, and not just from its client.
  void End(core::RequestId id, const core::ClientResult& result, core::NodeId server, bool is_answer = true);
  // A complete call of this key that changes nothing, unless other calls have.
  [[nodiscard]] core::ClientCall Look(std::uint64_t key) const;
  // Before the storm, client 0 changes a key that the load does not use. Nothing: it has, so the servers are ready.
  std::optional<core::ClientCall> NextBeforeStorm();
  Promises& promises();

  // Adds the calls to the report's requests, and counts the promises. `history` may be null.
  void Finish(sim::Report& report, RecordedHistory* history) const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace tools
