// AnyNode: a node whose type is known only at run time. HeldNode<N> passes each call to a handler of N.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <memory>
#include <new>
#include <string_view>
#include <type_traits>
#include <variant>

#include "absl/functional/function_ref.h"
#include "protocols/core/check.h"
#include "protocols/core/env.h"
#include "protocols/core/erased/any.h"
#include "protocols/core/facts.h"
#include "protocols/core/handler.h"
#include "protocols/core/order.h"
#include "protocols/core/state_name.h"

namespace core {

// The parts of an Env. `config` is the node's own Config.
struct NodeStep {
  const NodeContext& context;
  const void* config;
  Effects& effects;
};

template <class N>
Env<N> EnvOf(const NodeStep& step) {
  return {step.context, *static_cast<const typename N::Config*>(step.config), step.effects};
}

// The handlers are those of docs/protocols/writing-a-protocol.md. One that the node lacks does nothing.
class AnyNode {
 public:
  virtual ~AnyNode() = default;
  // Only for a node that can be copied.
  [[nodiscard]] virtual std::unique_ptr<AnyNode> Clone() const = 0;
  // The value that NodeType::fields describes.
  [[nodiscard]] virtual const void* value() const = 0;
  // Both leave a new node. The second leaks the old one, whose destructor may crash.
  virtual void Reset() = 0;
  virtual void Abandon() = 0;

  virtual void Replay(const Any& record) = 0;
  virtual void Start(const NodeStep& step) = 0;
  virtual void Deliver(NodeId from, const Any& message, const NodeStep& step) = 0;
  virtual void Expire(const Any& timer, const NodeStep& step) = 0;
  virtual void Ask(RequestId /*id*/, const Any& /*request*/, const NodeStep& /*step*/) {}
  virtual void Obey(RequestId /*id*/, const Order& /*order*/, const NodeStep& /*step*/) {}
  virtual void OnDamage(const Damage& /*damage*/, const NodeStep& /*step*/) {}
  virtual void OnReplaced(const Replacement& /*replacement*/) {}

  virtual void Drain(const NodeStep& /*step*/) {}
  [[nodiscard]] virtual bool Drained(NodeId /*self*/) const { return true; }
  virtual void Stop(const NodeStep& /*step*/) {}

  virtual void Stored(const Any& /*record*/, absl::FunctionRef<void(const Any& fact)> /*announce*/) {}
  virtual void OnWritten(std::uint32_t /*file*/, std::uint64_t /*records*/, bool /*durable*/,
                         const NodeStep& /*step*/) {}

  virtual void ForEachBacklog(const void* /*config*/, absl::FunctionRef<void(const facts::Backlog&)> /*f*/) const {}
  [[nodiscard]] virtual std::string_view StateName(const void* config, NodeId self) const = 0;
};

template <class N>
concept Drains = requires(N n, const N& still, Env<N>& env) {
  n.Drain(env);
  { still.Drained() } -> std::same_as<bool>;
  n.Stop(env);
};
// A backend's node is never told to stop.
template <class N>
concept DrainsWithoutStop = N::kHidesStore;

// The arguments of each call are ready before its FAULTLINE_HANDLER, so that a debugger's next step enters the handler.
template <class N, class Messages = typename N::Message, class Records = typename N::Record>
class HeldNode;
template <class N, class... M, class... R>
class HeldNode<N, std::variant<M...>, std::variant<R...>> final : public AnyNode {
 public:
  N node{};

  [[nodiscard]] std::unique_ptr<AnyNode> Clone() const override {
    CHECK(std::copyable<N>);
    if constexpr (std::copyable<N>) return std::unique_ptr<AnyNode>(new HeldNode(*this));
    return nullptr;
  }
  [[nodiscard]] const void* value() const override { return &node; }
  // Avoids assignment, which most nodes would otherwise never need to compile.
  void Reset() override {
    node.~N();
    Abandon();
  }
  void Abandon() override { ::new (static_cast<void*>(&node)) N{}; }

  void Replay(const Any& record) override { kReplay[record.place()](node, record); }
  void Start(const NodeStep& step) override {
    Env<N> env = EnvOf<N>(step);
    const std::uint32_t self = Number(env.self());
    FAULTLINE_HANDLER(self, crashes::kStart, node.Start(env));
  }
  void Deliver(NodeId from, const Any& message, const NodeStep& step) override {
    kDeliver[message.place()](node, from, message, step);
  }
  void Expire(const Any& timer, const NodeStep& step) override {
    Env<N> env = EnvOf<N>(step);
    const std::uint32_t self = Number(env.self());
    const auto& due = timer.As<typename N::Timer>();
    FAULTLINE_HANDLER(self, crashes::kTimers, node.On(due, env));
  }
  void Ask(RequestId id, const Any& request, const NodeStep& step) override {
    Env<N> env = EnvOf<N>(step);
    const std::uint32_t self = Number(env.self());
    const auto& asked = request.As<typename N::Request>();
    FAULTLINE_HANDLER(self, crashes::kRequests, node.On(id, asked, env));
  }
  void Obey([[maybe_unused]] RequestId id, [[maybe_unused]] const Order& order,
            [[maybe_unused]] const NodeStep& step) override {
    if constexpr (TakesOrders<N>) {
      Env<N> env = EnvOf<N>(step);
      const std::uint32_t self = Number(env.self());
      FAULTLINE_HANDLER(self, crashes::kOrders, node.On(id, order, env));
    }
  }
  void OnDamage([[maybe_unused]] const Damage& damage, [[maybe_unused]] const NodeStep& step) override {
    if constexpr (HandlesDamage<N>) {
      Env<N> env = EnvOf<N>(step);
      const std::uint32_t self = Number(env.self());
      FAULTLINE_HANDLER(self, crashes::kDamage, node.OnDamage(damage, env));
    }
  }
  void OnReplaced([[maybe_unused]] const Replacement& replacement) override {
    if constexpr (Replaceable<N>)
      FAULTLINE_HANDLER(crashes::running.node, crashes::kReplacement, node.OnReplaced(replacement));
  }

  void Drain([[maybe_unused]] const NodeStep& step) override {
    if constexpr (Drains<N> || DrainsWithoutStop<N>) {
      Env<N> env = EnvOf<N>(step);
      const std::uint32_t self = Number(env.self());
      FAULTLINE_HANDLER(self, crashes::kShutdown, node.Drain(env));
    }
  }
  [[nodiscard]] bool Drained([[maybe_unused]] NodeId self) const override {
    bool is_drained = true;
    if constexpr (Drains<N> || DrainsWithoutStop<N>)
      FAULTLINE_HANDLER(Number(self), crashes::kShutdown, is_drained = node.Drained());
    return is_drained;
  }
  void Stop([[maybe_unused]] const NodeStep& step) override {
    if constexpr (Drains<N>) {
      Env<N> env = EnvOf<N>(step);
      const std::uint32_t self = Number(env.self());
      FAULTLINE_HANDLER(self, crashes::kShutdown, node.Stop(env));
    }
  }

  void Stored([[maybe_unused]] const Any& record,
              [[maybe_unused]] absl::FunctionRef<void(const Any& fact)> announce) override {
    if constexpr (HasFiles<N>) {
      using Fact = typename N::Fact;
      const auto typed = [announce](const Fact& fact) { announce(Any::In<Fact>(fact)); };
      node.Stored(VariantOf<typename N::Record>(record), typed);
    }
  }
  void OnWritten([[maybe_unused]] std::uint32_t file, [[maybe_unused]] std::uint64_t records,
                 [[maybe_unused]] bool durable, [[maybe_unused]] const NodeStep& step) override {
    if constexpr (HasFiles<N>) {
      Env<N> env = EnvOf<N>(step);
      const std::uint32_t self = Number(env.self());
      FAULTLINE_HANDLER(self, crashes::kWrites, node.OnWritten(file, records, durable, env));
    }
  }

  void ForEachBacklog([[maybe_unused]] const void* config,
                      [[maybe_unused]] absl::FunctionRef<void(const facts::Backlog&)> f) const override {
    if constexpr (facts::HasBacklogs<N>) node.ForEachBacklog(*static_cast<const typename N::Config*>(config), f);
  }
  [[nodiscard]] std::string_view StateName(const void* config, NodeId self) const override {
    return StateNameOf(node, *static_cast<const typename N::Config*>(config), self);
  }

 private:
  template <class T>
  static void ReplayAs(N& to, const Any& any) {
    const T& record = any.As<T>();
    FAULTLINE_HANDLER(crashes::running.node, crashes::kReplay, to.Replay(record));
  }
  template <class T>
  static void DeliverAs(N& to, NodeId from, const Any& any, const NodeStep& step) {
    Env<N> env = EnvOf<N>(step);
    const std::uint32_t self = Number(env.self());
    const T& message = any.As<T>();
    FAULTLINE_HANDLER(self, internal::kTypeName<T>, to.On(from, message, env));
  }
  static constexpr void (*kReplay[])(N&, const Any&){&ReplayAs<R>...};
  static constexpr void (*kDeliver[])(N&, NodeId, const Any&, const NodeStep&){&DeliverAs<M>...};
};

// The node must be a HeldNode<N>.
template <class N>
const N& NodeAs(const AnyNode& node) {
  return *static_cast<const N*>(node.value());
}
template <class N>
N& NodeAs(AnyNode& node) {
  return *static_cast<N*>(const_cast<void*>(node.value()));
}

// Owns a node, and copies it with itself.
class NodeBox {
 public:
  explicit NodeBox(std::unique_ptr<AnyNode> node) : node_(std::move(node)) {}
  NodeBox(const NodeBox& other) : node_(other.node_->Clone()) {}
  NodeBox(NodeBox&&) noexcept = default;
  NodeBox& operator=(NodeBox other) noexcept {
    node_.swap(other.node_);
    return *this;
  }
  ~NodeBox() = default;

  AnyNode& operator*() { return *node_; }
  const AnyNode& operator*() const { return *node_; }
  AnyNode* operator->() { return node_.get(); }
  const AnyNode* operator->() const { return node_.get(); }

 private:
  std::unique_ptr<AnyNode> node_;
};

}  // namespace core
