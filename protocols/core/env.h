// Env: a node's interface to the outside world, and the Node concept.
//
// A node is a value: an aggregate with a handler for every message, record, timer and request. Handlers are total and
// atomic. They can only change the node and record effects in the Env. Their messages, replies and facts become visible
// only after all earlier writes are durable. The host (host.h) enforces that, so no protocol can get it wrong by
// accident.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "protocols/core/chooser.h"
#include "protocols/core/contract.h"
#include "protocols/core/fields.h"
#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/probes.h"
#include "protocols/core/process.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"

namespace core {

// The effects of one step of a node, each kind in order. The driver reuses the object: clearing keeps the capacity.
template <class N>
struct Effects {
  struct Sent {
    template <class M>
    Sent(NodeId receiver, M&& content) noexcept(std::is_nothrow_constructible_v<typename N::Message, M>)
        : to(receiver), message(std::forward<M>(content)) {}
    Sent(NodeId receiver, typename N::Message&& content) : to(receiver), message(ValueOf(std::move(content))) {}
    Sent(Sent&& other) noexcept : Sent(other.to, std::move(other.message)) {}
    Sent(const Sent& other) : to(other.to), message(ValueOf(other.message)) {}
    Sent& operator=(Sent&&) noexcept = default;
    Sent& operator=(const Sent&) = default;
    bool NeedsDestructor() const { return core::NeedsDestructor(message); }

    NodeId to;
    typename N::Message message;
  };
  struct Replied {
    RequestId to;
    typename N::Reply reply;
  };
  // Arms the timer, or cancels it if `after` is empty.
  struct TimerChange {
    typename N::Timer timer;
    std::optional<Between> after;
  };

  List<typename N::Record> written;
  List<Sent> sent;
  List<Sent> sent_unsynced;
  List<Replied> replied;
  List<typename N::Fact> announced;
  List<TimerChange> timers;
  [[no_unique_address]] ProcessEffects<N> process;

  bool empty() const {
    if constexpr (ProcessNode<N>) {
      if (!process.filed.empty()) return false;
    }
    return (sent.size() | timers.size() | written.size() | announced.size() | replied.size() | sent_unsynced.size()) ==
           0;
  }
  void Clear() {
    written.clear();
    sent.clear();
    sent_unsynced.clear();
    replied.clear();
    announced.clear();
    timers.clear();
    if constexpr (ProcessNode<N>) {
      process.filed.clear();
      process.exits = false;
      process.last_fact.reset();
    }
  }
};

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

template <class N>
class Env {
 public:
  Env(const NodeContext& node_context, const typename N::Config& config, Effects<N>& effects)
      : node_context_(node_context), config_(config), effects_(effects) {}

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
    internal::EmplaceBack(effects_.written, std::forward<R>(record));
  }
  template <class M>
  void Send(NodeId to, M&& message) {
    internal::EmplaceBack(effects_.sent, to, std::forward<M>(message));
  }
  // Sends immediately, without waiting for pending writes. This is the only way to bypass output commit: explain at
  // each call why it is safe.
  template <class M>
  void SendUnsynced(NodeId to, M&& message) {
    internal::EmplaceBack(effects_.sent_unsynced, to, std::forward<M>(message));
  }
  void Reply(RequestId to, typename N::Reply reply) { effects_.replied.push_back({to, std::move(reply)}); }
  template <class F>
  void Announce(F&& fact) {
    internal::EmplaceBack(effects_.announced, std::forward<F>(fact));
  }
  // Measured on this node's own clock; arming an armed timer replaces it.
  void Arm(typename N::Timer timer, Between after) { ChangeOf(timer).after.emplace(after); }
  void Cancel(typename N::Timer timer) { ChangeOf(timer); }

  // For a ProcessNode (process.h). `OnWritten(file, records, durable, env)` reports the result of each record, in
  // order. When a write fails, so do all later writes to that file until the node is notified.
  template <class R>
  void WriteFile(std::uint32_t file, R&& record, OnFailure on_failure) {
    effects_.process.filed.push_back({file, on_failure, typename N::Record(std::forward<R>(record)), std::nullopt});
  }
  // Like Announce, but also waits until every earlier write to this file is durable or has failed.
  template <class F>
  void AnnounceAfter(std::uint32_t file, F&& fact) {
    effects_.process.filed.push_back({file, {}, std::nullopt, typename N::Fact(std::forward<F>(fact))});
  }
  // The process ends with this step and restarts later. The step's effects are dropped, except for `last_fact`.
  void Exit(std::optional<typename N::Fact> last_fact = std::nullopt) requires ProcessNode<N> {
    effects_.process.exits = true;
    effects_.process.last_fact = std::move(last_fact);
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
  typename Effects<N>::TimerChange& ChangeOf(const typename N::Timer& timer) {
    auto& change = effects_.timers.emplace_back();
    change.timer = timer;
    return change;
  }

  const NodeContext& node_context_;
  const typename N::Config& config_;
  Effects<N>& effects_;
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
concept Node = Aggregate<N> && std::movable<N> &&
    (std::copyable<N> || ProcessNode<N>)&&std::default_initializable<N>&& internal::kPlain<N>&& internal::kHoldsPlain<
        typename N::Message>&& internal::kHoldsPlain<typename N::Record>&& internal::
        kHandlesAll<N, typename N::Message>&& internal::kReplaysAll<N, typename N::Record>&& requires(
            N n, RequestId id, const typename N::Request& request, typename N::Timer timer, Env<N>& env) {
  n.Start(env);
  n.On(timer, env);
  n.On(id, request, env);
};

namespace internal {

// Lends an empty Effects to one step of an inner node. The thread keeps it, with its capacity, for the next step.
template <class Inner>
class BorrowedEffects {
 public:
  BorrowedEffects() : effects_(Usually(spare_ != nullptr) ? std::exchange(spare_, nullptr) : Make()) {}

  Effects<Inner>& operator*() const { return *effects_; }
  // The effects must be empty again. After an exception, they are freed instead.
  void GiveBack() {
    if (Usually(spare_ == nullptr)) spare_ = effects_.release();
  }

 private:
  struct Free {
    [[gnu::noinline]] void operator()(Effects<Inner>* effects) const { delete effects; }
  };
  struct EndOfThread {
    ~EndOfThread() { Free()(std::exchange(spare_, nullptr)); }
  };
  [[gnu::noinline]] static Effects<Inner>* Make() {
    thread_local const EndOfThread kEnd;
    return new Effects<Inner>();
  }

  // A plain pointer, because each use of a thread's object with a destructor checks whether that is registered.
  static constinit inline thread_local Effects<Inner>* spare_ = nullptr;
  std::unique_ptr<Effects<Inner>, Free> effects_;
};

// Converts to the outer node's type where that is constructed, which saves a move.
template <class Outer, class To, class From>
struct Lifted {
  From& inner;
  operator To() const { return Outer::Lift(std::move(inner)); }  // NOLINT(google-explicit-constructor)
};

// Empties `effects`. Not inline, so that all steps of an inner node share one copy.
template <class Inner, class Outer, class OnReply>
[[gnu::noinline]] void PassOn(Effects<Inner>& effects, Env<Outer>& outer, OnReply&& on_reply) {
  using Record = Lifted<Outer, typename Outer::Record, typename Inner::Record>;
  using Message = Lifted<Outer, typename Outer::Message, typename Inner::Message>;
  using Fact = Lifted<Outer, typename Outer::Fact, typename Inner::Fact>;
  for (auto& record : effects.written) outer.Write(Record{record});
  for (auto& timer : effects.timers) {
    if (timer.after) {
      outer.Arm(Outer::Lift(timer.timer), *timer.after);
    } else {
      outer.Cancel(Outer::Lift(timer.timer));
    }
  }
  for (auto& sent : effects.sent_unsynced) outer.SendUnsynced(sent.to, Message{sent.message});
  for (auto& sent : effects.sent) outer.Send(sent.to, Message{sent.message});
  for (auto& fact : effects.announced) outer.Announce(Fact{fact});
  for (auto& replied : effects.replied) on_reply(replied.to, std::move(replied.reply));
  effects.Clear();
}

}  // namespace internal

// Runs one step of a node that is embedded in a larger one. `Outer::Lift(x)` converts an inner message, record, timer
// or fact to the outer node's type. Replies go to `on_reply`, where the outer node interprets them.
template <class Inner, class Outer, class Step, class OnReply>
void StepInner(Env<Outer>& outer, const typename Inner::Config& config, Step&& step, OnReply&& on_reply) {
  static_cast<void>(&internal::kIncludesProbes<Outer, Inner>);
  internal::BorrowedEffects<Inner> borrowed;
  Effects<Inner>& effects = *borrowed;
  Env<Inner> env(outer.node_context(), config, effects);
  step(env);
  if (!effects.empty()) internal::PassOn(effects, outer, std::forward<OnReply>(on_reply));
  borrowed.GiveBack();
}

}  // namespace core
