// Machines: nodes that stand for whole machines, each with its own kernel and files (tools/programs/node.h).
//
// Such a machine outlives its process, so its state lies behind the node's Config. It reads its faults from the
// physics. Its kernel gets packets and timers even while the process is down or paused.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/erased/any_node.h"
#include "protocols/core/types.h"

namespace sim {

class Digest;
class Engine;
class NodeControl;
struct ActiveFault;
struct Physics;
struct RequestDraw;

// The engine's parts that a machine uses during one step, and the step's consequences.
struct MachineStep {
  Engine& engine;
  Physics& physics;
  Digest& digest;
  NodeControl& control;
  std::string& cut_short;                        // set it to end the run after this event
  bool power_fails = false;                      // the countdown of `crash_at_storage_op` has ended
  std::optional<core::Between> restart_after{};  // the process has ended
  const std::vector<ActiveFault>* windows = nullptr;
  core::TrueTime watch_until{};  // the run lasts until then, even if every client is served
};

// A world's interface to its machines, besides their nodes' handlers.
class Machines {
 public:
  // Surrounds each handler.
  virtual void Step(core::AnyNode& node, MachineStep& machine, const core::NodeStep& step,
                    absl::FunctionRef<void()> handler) = 0;
  // Whether the last event has changed its power, process, clocks or connections. It then gets an empty step.
  virtual bool IsOutOfDate(std::uint32_t node, Physics& physics) = 0;
  // For a message or a timer.
  [[nodiscard]] virtual bool IsForKernel(const core::Any& content) const = 0;

  // The node that runs this client's program; nullopt: the client asks the members itself.
  [[nodiscard]] virtual std::optional<std::uint32_t> MachineOf(core::ClientId client) const = 0;
  // Completes a request that was drawn for the node `to`. Returns the node that gets it.
  virtual std::uint32_t Complete(core::Any& request, std::uint32_t to, const RequestDraw& draw) = 0;
  [[nodiscard]] virtual std::uint32_t ServerOf(const core::Any& reply) const = 0;
  // Whether the request has certainly had no effect.
  [[nodiscard]] virtual bool HasFailed(const core::Any& reply) const = 0;

 protected:
  ~Machines() = default;
};

}  // namespace sim
