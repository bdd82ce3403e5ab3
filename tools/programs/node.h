// Node: the engine's one node type for programs (sim/engine/machine_node.h).
//
// The engine resets a node at each crash, but a machine keeps its disk. So the node only passes its events to a
// Computer, which lasts for the whole run. Its fields are copies for the trail and the viewer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "absl/functional/function_ref.h"
#include "protocols/core/env.h"
#include "sim/engine/machine_node.h"
#include "sim/engine/workload.h"
#include "sim/faults/roles.h"
#include "tools/programs/messages.h"

namespace tools::programs {

struct Cluster;

struct Node {
  static constexpr bool kIsMachine = true;

  struct Config {
    Cluster* cluster = nullptr;

    [[nodiscard]] facts::Promise Promises() const;
    bool IsOutOfDate(std::uint32_t node, sim::Physics& physics) const;
    // The node that runs this client's program; nullopt: the client asks the members itself.
    [[nodiscard]] std::optional<std::uint32_t> MachineOf(core::ClientId client) const;
    void Complete(programs::Request& request, std::uint32_t to, const sim::RequestDraw& draw) const;
  };
  using Message = programs::Message;
  using Record = std::variant<core::None>;  // no journal, and so no output commit
  using Timer = programs::Timer;
  using Request = programs::Request;
  using Reply = programs::Reply;
  using Fact = programs::Fact;
  using Env = core::Env<Node>;

  std::uint64_t starts = 0;
  std::uint64_t syncs = 0;
  bool finished = false;
  std::string last_line;
  std::optional<sim::Role> role;

  [[nodiscard]] std::string_view StateName(const Config& /*config*/, core::NodeId /*self*/) const {
    return role ? sim::kRoleNames[static_cast<std::size_t>(*role)] : "";
  }

  // Surrounds each of the handlers below.
  void Step(sim::MachineStep& step, Env& env, absl::FunctionRef<void()> handler);

  static void Start(Env& env);
  static void On(core::NodeId from, const Packet& packet, Env& env);
  static void On(core::NodeId from, const Message& message, Env& env);
  static void On(Timer timer, Env& env);
  static void On(core::RequestId id, const Request& request, Env& env);
  static void Drain(Env& env);
  [[nodiscard]] bool Drained() const { return finished; }
  static void Stop(Env& env);
  static void Replay(core::None /*record*/) {}

  // Reports the trace context of an application's call. Packets are opaque.
  static constexpr bool kHasManifest = true;
  static void Manifest(const Message& message, absl::FunctionRef<void(const facts::Engine&)> tell);

  static bool IsForKernel(const Message& message) { return std::holds_alternative<Packet>(message); }
  static bool IsForKernel(Timer timer) { return timer.kind == Timer::Kind::kKernel; }

  static Request RandomRequest(const sim::RequestDraw& draw, std::uint64_t unique);
  static std::optional<facts::Invoked> Describe(const Request& request);
  static facts::Returned Describe(const Reply& reply);
};

}  // namespace tools::programs
