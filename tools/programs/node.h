// Node: the engine's one node type for programs (sim/engine/machines.h).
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
#include "protocols/core/erased/node_type.h"
#include "sim/engine/machines.h"
#include "sim/engine/workload.h"
#include "sim/faults/roles.h"
#include "tools/programs/messages.h"

namespace tools::programs {

struct Cluster;

struct Node {
  struct Config {
    Cluster* cluster = nullptr;

    [[nodiscard]] facts::Promise Promises() const;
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
  static void List(const collector::Call& call, core::Manifest& manifest);

  static Request RandomRequest(const sim::RequestDraw& draw, std::uint64_t unique);
  static std::optional<facts::Invoked> Describe(const Request& request);
  static facts::Returned Describe(const Reply& reply);
  static bool IsRefusal(const Reply& reply) { return !reply.ok(); }
};

class Machines final : public sim::Machines {
 public:
  explicit Machines(Cluster& cluster) : cluster_(cluster) {}

  static const core::NodeType& type();

  void Step(core::AnyNode& node, sim::MachineStep& machine, const core::NodeStep& step,
            absl::FunctionRef<void()> handler) override;
  bool IsOutOfDate(std::uint32_t node, sim::Physics& physics) override;
  [[nodiscard]] bool IsForKernel(const core::Any& content) const override;
  [[nodiscard]] std::optional<std::uint32_t> MachineOf(core::ClientId client) const override;
  std::uint32_t Complete(core::Any& drawn, std::uint32_t to, const sim::RequestDraw& draw) override;
  [[nodiscard]] std::uint32_t ServerOf(const core::Any& reply) const override;
  [[nodiscard]] bool HasFailed(const core::Any& reply) const override;

 private:
  Cluster& cluster_;
};

}  // namespace tools::programs
