// Env: a node's interface to the outside world, and the Node concept.
//
// A node is a value: an aggregate with a handler for every message, record, timer and request. Handlers are total and
// atomic. They can only change the node and record effects in the Env. Their messages, replies and facts become visible
// only after all earlier writes are durable. The host (host.h) enforces that, so no protocol can get it wrong by
// accident.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "protocols/core/chooser.h"
#include "protocols/core/contract.h"
#include "protocols/core/erased/effects.h"
#include "protocols/core/fields.h"
#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/probes.h"
#include "protocols/core/process.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"

namespace core {

// A node's two clocks. Reading one costs a division, so they are read only on demand.
class Clocks {
 public:
  virtual LocalTime Local() const = 0;
  virtual WallTime Wall() const = 0;
  virtual WallInterval WallBounds() const = 0;

 protected:
  ~Clocks() = default;
};

// The answer to a request that a node must refuse.
struct Refusal {
  bool permanent = false;  // the same request would be refused again
  Duration retry_after{};  // if not permanent, the earliest retry; 0: unspecified
};

// Decides which requests a node must refuse. Models a quota, full memory, or a configuration that accepts nothing.
class Admission {
 public:
  virtual std::optional<Refusal> Refuse(Chooser& chooser) const = 0;

 protected:
  ~Admission() = default;
};

// The context of a node during one step.
struct NodeContext {
  NodeId self{};
  const Clocks* clocks = nullptr;
  Chooser* chooser = nullptr;
  std::uint64_t* draws = nullptr;        // how many draws this node has made in this run
  const Admission* admission = nullptr;  // null: every request is served
  const Devices* devices = nullptr;      // null: the disk has room, and every link is open
  const Probes* probes = nullptr;        // null: no fault point is taken, and nothing is counted or logged
};

// Where a node's types begin in the lists of a larger node, with which it shares its effects.
struct FirstPlaces {
  std::uint32_t message = 0, record = 0, fact = 0, timer = 0;
};

template <class N>
class Env {
 public:
  Env(const NodeContext& node_context, const typename N::Config& config, Effects& effects, FirstPlaces first = {})
      : node_context_(node_context), config_(config), effects_(effects), first_(first) {}

  NodeId self() const { return node_context_.self; }
  // Monotonic while the node is up; drifts. For measuring and for timers.
  LocalTime now() const { return node_context_.clocks->Local(); }
  // Settable: has an offset, drift and steps. For timestamps that people read, never for decisions.
  WallTime wall() const { return node_context_.clocks->Wall(); }
  // The wall clock with its error bound. The interval contains the true time however wrong this clock is, so decisions
  // may rely on it.
  WallInterval wall_bounds() const { return node_context_.clocks->WallBounds(); }
  const typename N::Config& config() const { return config_; }
  // The only randomness: a number in [0, bound).
  std::uint64_t Draw(std::uint64_t bound) {
    return node_context_.chooser->Choose({Purpose::kNode, Number(self()), 0, (*node_context_.draws)++}, bound);
  }

  // Whether this node must refuse the current request, and how. Each call counts as one request.
  std::optional<Refusal> Refuse() {
    return node_context_.admission == nullptr ? std::nullopt : node_context_.admission->Refuse(*node_context_.chooser);
  }

  // Asserts that some run of a campaign gets here with a true condition: `Sometimes(!log.empty(), "…"_name)`.
  template <class Name>
  void Sometimes(bool holds, const Name& /*name*/) const {
    if (node_context_.probes != nullptr)
      node_context_.probes->Sometimes(internal::kProbe<N, Probe::Kind::kSometimes, Name>, holds);
  }
  // Whether to take a rare branch that is always allowed: `if (FaultPoint("…"_name)) return StepDown(env);`. It is true
  // only while the fault fault_point names it, and never on a real server.
  template <class Name>
  [[nodiscard]] bool FaultPoint(const Name& /*name*/) const {
    return node_context_.probes != nullptr &&
           Rarely(node_context_.probes->Takes(internal::kProbe<N, Probe::Kind::kFaultPoint, Name>));
  }
  // Adds a line to a recording or to a server's log. Its parts become text only then, as by core::Texts.
  template <class... Parts>
  void Log(const Parts&... parts) const {
    if (node_context_.probes != nullptr && Rarely(node_context_.probes->HasLog()))
      node_context_.probes->Log(Texts(parts...));
  }

  // Appends to the journal. Durable fields change only through the node's Replay, so the usual call is `Replay(record);
  // env.Write(record);`.
  template <class R>
  void Write(R&& record) {
    effects_.AddRecord().Set<typename N::Record>(static_cast<R&&>(record), first_.record);
  }
  template <class M>
  void Send(NodeId to, M&& message) {
    effects_.AddMessage(to).Set<typename N::Message>(static_cast<M&&>(message), first_.message);
  }
  // Sends immediately, without waiting for pending writes. This is the only way to bypass output commit: explain at
  // each call why it is safe.
  template <class M>
  void SendUnsynced(NodeId to, M&& message) {
    effects_.AddUnsynced(to).Set<typename N::Message>(static_cast<M&&>(message), first_.message);
  }
  void Reply(RequestId to, typename N::Reply reply) { effects_.AddReply(to).Emplace(0, std::move(reply)); }
  template <class F>
  void Announce(F&& fact) {
    effects_.AddFact().Set<typename N::Fact>(static_cast<F&&>(fact), first_.fact);
  }
  // Measured on this node's own clock; arming an armed timer replaces it.
  void Arm(typename N::Timer timer, Between after) { effects_.AddTimer(&after).Set(first_.timer, timer); }
  void Cancel(typename N::Timer timer) { effects_.AddTimer(nullptr).Set(first_.timer, timer); }

  // For a ProcessNode (process.h). `OnWritten(file, records, durable, env)` reports the result of each record, in
  // order. When a write fails, so do all later writes to that file until the node is notified.
  template <class R>
  void WriteFile(std::uint32_t file, R&& record, OnFailure on_failure) requires ProcessNode<N> {
    effects_.AddFileOutput(file, on_failure).record.Set<typename N::Record>(std::forward<R>(record));
  }
  // Like Announce, but also waits until every earlier write to this file is durable or has failed.
  template <class F>
  void AnnounceAfter(std::uint32_t file, F&& fact) requires ProcessNode<N> {
    effects_.AddFileOutput(file, {}).fact.Set<typename N::Fact>(std::forward<F>(fact));
  }
  // The process ends with this step and restarts later. The step's effects are dropped, except for `last_fact`.
  void Exit() requires ProcessNode<N> { effects_.exits = true; }
  template <class F>
  void Exit(F&& last_fact) requires ProcessNode<N> {
    effects_.exits = true;
    effects_.last_fact = Any::In<typename N::Fact>(std::forward<F>(last_fact));
  }
  // Whether a write to the journal would stop the process.
  bool DiskIsFull() const requires ProcessNode<N> {
    return node_context_.devices != nullptr && node_context_.devices->DiskIsFull();
  }
  // False if that node is down, or a partition cuts the link in either direction.
  bool LinkIsOpen(NodeId to) const requires ProcessNode<N> {
    return node_context_.devices == nullptr || node_context_.devices->LinkIsOpen(to);
  }

  const NodeContext& node_context() const { return node_context_; }

 private:
  const NodeContext& node_context_;
  const typename N::Config& config_;
  Effects& effects_;
  FirstPlaces first_;
};

namespace internal {

template <class N, class M>
concept Handles = requires(N n, NodeId from, const M& m, Env<N>& env) {
  n.On(from, m, env);
};
template <class N, class R>
concept Replays = requires(N n, const R& r) {
  n.Replay(r);
};

// The error for a missing handler names both types; see contract.h.
template <class Node, class Message>
struct HandlerOf {
  static constexpr bool kThere = Handles<Node, Message>;
  static_assert(kThere, "a node handles each of its messages: void On(core::NodeId from, const MESSAGE& m, Env& env)");
};
template <class Node, class Record>
struct ReplayOf {
  static constexpr bool kThere = Replays<Node, Record>;
  static_assert(kThere, "a node replays each of its records: void Replay(const RECORD& record)");
};

template <class Node>
struct OtherHandlersOf {
  static constexpr bool kStarts = requires(Node n, Env<Node>& env) { n.Start(env); };
  static constexpr bool kExpires = requires(Node n, typename Node::Timer timer, Env<Node>& env) { n.On(timer, env); };
  static constexpr bool kServes = requires(Node n, RequestId id, const typename Node::Request& asked, Env<Node>& env) {
    n.On(id, asked, env);
  };
  static_assert(kStarts, "a node has a handler for its start: void Start(Env& env)");
  static_assert(kExpires, "a node handles its timers: void On(Timer timer, Env& env)");
  static_assert(kServes, "a node handles requests: void On(core::RequestId id, const Request& request, Env& env)");
  static constexpr bool kThere = kStarts && kExpires && kServes;
};

template <class N>
struct ListsOf {
  static constexpr bool kThere = requires {
    typename N::Config;
    typename N::Message;
    typename N::Record;
    typename N::Fact;
    typename N::Request;
    typename N::Reply;
    typename N::Timer;
  };
  static_assert(kThere, "a node names its Config, Message, Record, Fact, Request, Reply and Timer");
};

template <class N, class Messages>
inline constexpr bool kHandlesAll = false;
template <class N, class... M>
inline constexpr bool kHandlesAll<N, std::variant<M...>> = (HandlerOf<N, M>::kThere && ...);
template <class N, class Records>
inline constexpr bool kReplaysAll = false;
template <class N, class... R>
inline constexpr bool kReplaysAll<N, std::variant<R...>> = (ReplayOf<N, R>::kThere && ...);

}  // namespace internal

// Durable records that cannot be read back. Not the unsynced tail that a crash leaves, which recovery drops silently.
struct Damage {
  std::uint64_t first{};  // the first damaged record; those before it have been replayed
  std::uint64_t lost{};   // the number of durable records lost from there on
};
// A node that can recover from a damaged journal. Any other node must not restart, since it may have forgotten its
// promises.
template <class N>
concept HandlesDamage = requires(N n, const Damage& damage, Env<N>& env) {
  n.OnDamage(damage, env);
};

// A protocol node: an aggregate value with a handler for every alternative of its Message, Record, Timer and Request
// types. There are no default handlers. Only a ProcessNode may be move-only, and its world then cannot be forked.
template <class N>
concept Node = internal::ListsOf<N>::kThere && Aggregate<N> && std::movable<N> &&(
    std::copyable<N> || ProcessNode<N>)&&std::default_initializable<N>&& internal::kPlain<N>&& internal::
    kHoldsPlain<typename N::Message>&& internal::kHoldsPlain<typename N::Record>&& internal::kHandlesAll<
        N, typename N::Message>&& internal::kReplaysAll<N, typename N::Record>&& internal::OtherHandlersOf<N>::kThere;

}  // namespace core
