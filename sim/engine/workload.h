// Workload: closed-loop clients. Each sends one request, waits for the answer or a timeout, thinks, and sends the next.
//
// A client stays with the node that served it last, and tries the next node after a refusal or a timeout. After a
// timeout the outcome of the request is unknown, and it is never sent again. When the storm is over, each client
// continues until one request that it sent after the storm has been served: its probe.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/chooser.h"
#include "protocols/core/facts.h"
#include "protocols/core/types.h"
#include "sim/plan.h"

namespace sim {

struct Client {
  std::uint64_t sequence = 0;           // of the last request
  bool waiting = false;                 // for its answer
  bool probing = false;                 // it was sent after the storm
  bool served = false;                  // a probe has been served
  std::optional<std::uint32_t> target;  // the node that answered last
  std::uint64_t draws = 0;
  std::size_t replayed = 0;  // index in WorkloadPlan::sent, if set: earlier entries are done
  core::ClientMark mark;     // see core::MarksSessions
  // The last request's operation on the store, if its protocol describes it. Unset for an order.
  std::optional<facts::Operation> function;
  std::uint64_t losses = 0;               // Engine::Losses, when it sent the last request
  std::optional<core::Duration> pause{};  // after the storm, it replaces the time to think

  std::uint64_t Draw(std::uint64_t bound, std::uint32_t self, core::Chooser& chooser) {
    return chooser.Choose({core::Purpose::kClient, self, 0, draws++}, bound);
  }

  core::Duration Think(const WorkloadPlan& plan, std::uint32_t self, core::Chooser& chooser) {
    const auto spread = static_cast<std::uint64_t>((plan.think.max - plan.think.min).count()) + 1;
    return plan.think.min + core::Duration{Draw(spread, self, chooser)};
  }

  bool MaySend(const WorkloadPlan& plan, bool settling) const {
    if (waiting) return false;
    if (settling) return !served;
    return plan.requests == 0 || sequence < plan.requests;
  }

  // Restores the client's state so that its next request is this one, regardless of earlier requests.
  void Resume(const SentRequest& request) {
    sequence = request.sequence - 1;
    draws = request.draws;
    target = request.node;
  }

  // Counts a sent request. True: it is the first probe.
  bool Send(bool settling) {
    const bool first_probe = settling && !probing;
    ++sequence;
    waiting = true;
    probing = settling;
    return first_probe;
  }

  std::uint32_t Target(std::uint32_t self, std::uint32_t members, core::Chooser& chooser) {
    if (!target) target = static_cast<std::uint32_t>(Draw(members, self, chooser));
    target = *target % members;
    return *target;
  }

  // True: a probe has been served for the first time. An unserved client switches to the next node, unless it `stays`.
  bool Answered(bool ok, std::uint32_t from, bool stays) {
    waiting = false;
    if (!ok) {
      if (!stays) target = *target + 1;
      return false;
    }
    if (!stays) target = from;
    const bool first = probing && !served;
    served = served || probing;
    return first;
  }

  void TimedOut(bool stays) {
    waiting = false;
    if (!stays) target = *target + 1;
  }
};

// The inputs for a random request. `draw(bound)` returns a value in [0, bound), and the other fields describe the
// scenario's request mix. Clients give no orders after the storm.
struct RequestDraw {
  Client& client;
  std::uint32_t self;
  core::Chooser& chooser;
  const OperationMix& mix;
  std::uint32_t members;
  std::uint32_t electorate;
  Ratio changes;
  Ratio transfers;
  std::uint32_t fault_changes = 0;  // how often a fault has begun or ended so far

  std::uint64_t operator()(std::uint64_t bound) const { return client.Draw(bound, self, chooser); }
};

}  // namespace sim
