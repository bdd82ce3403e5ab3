// Observer: receives the facts of a world, and optionally each step of its nodes. It changes nothing in the world,
// except that it may make the clients' calls.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "protocols/core/client_call.h"
#include "protocols/core/env.h"
#include "protocols/core/erased/any.h"
#include "protocols/core/facts.h"
#include "sim/engine/workload.h"

namespace sim {

// The steps of a node that no message or timer causes.
enum class Lifecycle : std::uint8_t {
  kStart,
  kDrain,
  kStopDrained,     // the node has declared that it has nothing left to do
  kStopAtDeadline,  // it has not
};

struct StepCause {
  enum class Kind : std::uint8_t { kOther, kLifecycle, kTimer, kMessage };

  Kind kind{};
  Lifecycle lifecycle{};
  core::NodeId from{};
  const core::Any* value = nullptr;  // the timer or the message
};

// One step of a node, before any of its outputs waits for the disk.
struct ObservedStep {
  const StepCause& cause;
  const core::NodeContext& context;
  const core::Effects& effects;
  const std::optional<core::Refusal>& injected;  // a fault has demanded this answer to a request
  bool is_killed;                                // after this step
};

// This one ignores everything.
class Observer {
 public:
  virtual ~Observer() = default;

  // Before each event. The facts of nodes carry no timestamp.
  virtual void OnTime(core::TrueTime /*now*/) {}
  virtual void OnFact(core::NodeId /*node*/, const core::Any& /*fact*/) {}
  virtual void OnEngineFact(core::NodeId /*node*/, const facts::Engine& /*fact*/) {}
  // Only if `watches_steps`.
  virtual void OnStep(const ObservedStep& /*step*/) {}

  // Shortcuts for the two most frequent facts. The second takes the SpanStored facts at the front of `announced`, and
  // returns their number, or 0 if it wants them one by one.
  virtual void OnCarried(core::NodeId node, std::span<const facts::SpanCarried> spans) {
    for (const facts::SpanCarried& span : spans) OnEngineFact(node, span);
  }
  virtual std::size_t OnStored(core::NodeId /*node*/, std::span<const core::Any> /*announced*/) { return 0; }

  // For nodes that take core::ClientCall: a client's next call, which may go to another server, and its result.
  virtual std::optional<core::ClientCall> NextCall(const RequestDraw& /*draw*/, std::uint32_t& /*server*/) {
    return std::nullopt;
  }
  virtual void EndCall(core::RequestId /*id*/, const core::ClientResult& /*result*/, core::NodeId /*server*/) {}

  bool watches_steps = false;
};

}  // namespace sim
