// MachineNode: a node that stands for a whole machine, with its own kernel and files (tools/programs/node.h).
//
// Such a machine outlives its process, so its state lies behind the node's Config. It reads its faults from the
// physics. Its kernel gets packets and timers even while the process is down or paused. Other nodes pay nothing for
// this.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/core/types.h"

namespace sim {

class Digest;
class Engine;
class NodeControl;
struct ActiveFault;
struct Physics;

template <class N>
concept MachineNode = N::kIsMachine;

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

}  // namespace sim
