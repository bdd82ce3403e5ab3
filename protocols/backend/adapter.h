// Adapter: makes a backend's node (backend.h) a substrate for collectors, and supplies the members that the node
// lacks.
//
// The node's store is hidden. So towards the accounts of spans, the adapter acts like the plain backend: a span counts
// as stored when it is acknowledged. Whether it really is shows only in the answers.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/backend/backend.h"
#include "protocols/backend/span_walk.h"
#include "protocols/collector/messages.h"
#include "protocols/collector/reading.h"
#include "protocols/core/env.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/facts/update_facts.h"
#include "protocols/core/healthy.h"
#include "protocols/tracing/decision.h"

namespace backend::inline shipped {

template <class Node>
class Env;

namespace internal {

struct Size {
  std::uint32_t nodes = 3;
};

// The node's own type of each name, or a default.
template <class Node>
struct TypesOf {
  static auto OfConfig() {
    if constexpr (requires { typename Node::Config; })
      return std::type_identity<typename Node::Config>();
    else
      return std::type_identity<Size>();
  }
  static auto OfMessage() {
    if constexpr (requires { typename Node::Message; })
      return std::type_identity<typename Node::Message>();
    else
      return std::type_identity<std::variant<core::None>>();
  }
  static auto OfRecord() {
    if constexpr (requires { typename Node::Record; })
      return std::type_identity<typename Node::Record>();
    else
      return std::type_identity<std::variant<core::None>>();
  }
  static auto OfTimer() {
    if constexpr (requires { typename Node::Timer; })
      return std::type_identity<typename Node::Timer>();
    else
      return std::type_identity<core::None>();
  }
  using Config = typename decltype(OfConfig())::type;
  using Message = typename decltype(OfMessage())::type;
  using Record = typename decltype(OfRecord())::type;
  using Timer = typename decltype(OfTimer())::type;
};

template <class Node, class Own = typename TypesOf<Node>::Config>
struct ConfigOf : Own {
  static_assert(
      requires(Own own) { own.nodes; }, "a backend's Config has the field `std::uint32_t nodes`");

  // The decisions of assemblers about traces. A service beside the backend keeps them, and loses none.
  std::shared_ptr<core::FingerprintMap<tracing::Decision>> decisions_of_assemblers =
      std::make_shared<core::FingerprintMap<tracing::Decision>>();

  template <class F>
  static void ForEachParameter([[maybe_unused]] F&& f) {
    if constexpr (requires { Own::ForEachParameter(f); }) Own::ForEachParameter(f);
  }
  template <class Draw>
  void Randomize([[maybe_unused]] core::Duration round_trip, [[maybe_unused]] Draw&& draw) {
    if constexpr (requires(Own own) { own.Randomize(round_trip, draw); }) Own::Randomize(round_trip, draw);
  }
  [[nodiscard]] core::Duration RecoveryTimeout() const {
    if constexpr (requires(Own own) { own.RecoveryTimeout(); }) return Own::RecoveryTimeout();
    return std::chrono::seconds(1);
  }
  [[nodiscard]] core::Needs Needs() const {
    core::Needs needs;
    if constexpr (requires(Own own) { own.Needs(); }) needs = Own::Needs();
    needs.answers = Promised();
    needs.answers->drains = requires(Node & node, Env<Node> & env) { node.Drain(env); };
    return needs;
  }
  [[nodiscard]] bool OwesService(const core::Healthy& healthy) const {
    if constexpr (requires(Own own) { own.OwesService(healthy); }) return Own::OwesService(healthy);
    return std::uint64_t{healthy.size()} + Promised().lost_nodes >= this->nodes;
  }

 private:
  [[nodiscard]] core::AnswerPromise Promised() const {
    if constexpr (requires(Own own) { own.Promise(); }) return Own::Promise();
    return {};
  }
};

}  // namespace internal

// An exporter's connection ends at the node that got its export, so another node answers through that one.
struct RelayedAnswer {
  core::RequestId request;
  bool is_acknowledgement{};
};

template <class Node>
struct Adapter;

// The calls of core::Env that a backend needs, and its four replies. All outputs wait until earlier writes are durable.
template <class Node>
class Env {
 public:
  Env(Adapter<Node>& adapter, core::Env<Adapter<Node>>& env) : adapter_(adapter), env_(env) {}

  void Acknowledge(const ExportId& id) { adapter_.AnswerExport(id, true, env_); }
  // The exporter backs off, and retries at another node.
  void Refuse(const ExportId& id) { adapter_.AnswerExport(id, false, env_); }
  template <class Range = Spans>
  void Answer(const QueryId& id, const Range& spans) {
    collector::TraceAnswer answer{id.number, id.trace};
    for (const Span& span : spans) answer.spans.push_back(span);
    Tell(id, std::move(answer));
  }
  // An error. Unlike an empty answer, it does not claim that the trace has no spans.
  void Fail(const QueryId& id) { Tell(id, {id.number, id.trace, true}); }

  template <class R>
  void Write(R&& record) {
    const auto announce = [this](const Span& span) { env_.Announce(facts::SpanWritten{span.content}); };
    internal::ForEachSpanIn(record, announce);
    env_.Write(std::forward<R>(record));
  }
  template <class M>
  void Send(core::NodeId to, M&& message) {
    env_.Send(to, std::forward<M>(message));
  }
  template <class Timer>
  void Arm(Timer timer, core::Between after) {
    env_.Arm(timer, after);
  }
  template <class Timer>
  void Cancel(Timer timer) {
    env_.Cancel(timer);
  }

  [[nodiscard]] core::NodeId self() const { return env_.self(); }
  [[nodiscard]] const auto& config() const { return env_.config(); }
  [[nodiscard]] core::LocalTime now() const { return env_.now(); }
  [[nodiscard]] core::WallTime wall() const { return env_.wall(); }
  std::uint64_t Draw(std::uint64_t bound) { return env_.Draw(bound); }

  void Sometimes(bool holds, const auto& name) const { env_.Sometimes(holds, name); }
  [[nodiscard]] bool FaultPoint(const auto& name) const { return env_.FaultPoint(name); }
  void Log(const auto&... parts) const { env_.Log(parts...); }

 private:
  void Tell(const QueryId& id, collector::TraceAnswer answer) {
    env_.Reply({core::ClientId{core::Number(id.reader)}, id.number}, {std::nullopt, std::move(answer)});
  }

  Adapter<Node>& adapter_;
  core::Env<Adapter<Node>>& env_;
};

template <class Node>
struct Adapter {
  using OwnTypes = internal::TypesOf<Node>;  // see core::NodeType::own_messages
  using Config = internal::ConfigOf<Node>;
  struct Request {
    tracing::Batch command;
  };
  struct Result {
    tracing::Batch batch;
  };
  struct Reply {
    std::optional<Result> result;
    std::optional<collector::TraceAnswer> answer{};
  };
  using Message = core::JoinVariants<typename OwnTypes::Message, std::variant<RelayedAnswer>>;
  using Record = typename OwnTypes::Record;
  using Fact = std::variant<facts::StoreShared, facts::SpanStored, facts::StoreEmptied, facts::UpdateAcknowledged,
                            facts::SpanReceived, facts::SpanWritten>;
  using Timer = typename OwnTypes::Timer;
  using Env = core::Env<Adapter>;

  static constexpr bool kHidesStore = true;

  struct Waiting {
    std::uint64_t sequence{};
    tracing::Batch batch;
  };
  Node node;
  core::Map<core::ClientId, Waiting> waiting;  // a connection has one export at a time
  std::uint64_t acknowledged{};                // exports since the last start

  template <class R>
  void Replay([[maybe_unused]] const R& record) {
    if constexpr (!std::is_same_v<R, core::None>) node.Replay(record);
  }
  void Start(Env& env) {
    env.Announce(facts::StoreShared{});
    backend::Env<Node> own(*this, env);
    if constexpr (requires { node.Start(own); }) node.Start(own);
  }
  void Drain(Env& env) {
    backend::Env<Node> own(*this, env);
    if constexpr (requires { node.Drain(own); }) node.Drain(own);
  }
  [[nodiscard]] bool Drained() const {
    if constexpr (requires { node.Drained(); }) return node.Drained();
    return true;
  }

  void On(core::RequestId id, const Request& request, Env& env) {
    if (tracing::HasDecisions(request.command))
      return env.Reply(id,
                       {Result{tracing::KeepFirstDecisions(request.command, *env.config().decisions_of_assemblers)}});
    Waiting& last = waiting[id.client];
    if (id.sequence >= last.sequence) last = {id.sequence, request.command};  // otherwise a late copy
    Export valid{{env.self(), id}, {}};
    for (const Span& span : request.command.spans()) {
      if (!span.valid) continue;
      valid.spans.push_back(span);
      env.Announce(facts::SpanReceived{span.content, collector::TimesOf(span)});
    }
    backend::Env<Node> own(*this, env);
    static_assert(
        requires { node.On(std::as_const(valid), own); },
        "a backend takes exports: void On(const backend::Export& m, auto& env)");
    if (valid.spans.empty()) return own.Acknowledge(valid.id);
    node.On(std::as_const(valid), own);
  }
  void OnQuery(core::NodeId reader, const collector::TraceQuery& m, Env& env) {
    backend::Env<Node> own(*this, env);
    const Query query{{reader, m.query, m.trace}, m.trace};
    static_assert(
        requires { node.On(query, own); }, "a backend answers queries: void On(const backend::Query& m, auto& env)");
    node.On(query, own);
  }

  template <class M>
  void On([[maybe_unused]] core::NodeId from, const M& m, Env& env) {
    backend::Env<Node> own(*this, env);
    if constexpr (std::is_same_v<M, RelayedAnswer>) {
      AnswerExport({env.self(), m.request}, m.is_acknowledgement, env);
    } else if constexpr (!std::is_same_v<M, core::None>) {
      node.On(from, m, own);
    }
  }
  void On([[maybe_unused]] Timer timer, Env& env) {
    backend::Env<Node> own(*this, env);
    if constexpr (!std::is_same_v<Timer, core::None>) node.On(timer, own);
  }

  // An acknowledgement counts once for each arrival of the export. It may follow a refusal.
  void AnswerExport(const ExportId& id, bool is_acknowledgement, Env& env) {
    if (id.node != env.self()) return env.Send(id.node, RelayedAnswer{id.request, is_acknowledgement});
    const auto last = waiting.find(id.request.client);
    if (last == waiting.end() || last->second.sequence != id.request.sequence) return;
    if (!is_acknowledgement) return env.Reply(id.request, {});
    for (const Span& span : last->second.batch.spans()) {
      if (span.valid)
        env.Announce(facts::SpanStored{span.content, collector::ToFact(span.trace), span.id.value, span.parent.value});
    }
    env.Announce(facts::UpdateAcknowledged{{env.self(), ++acknowledged}, 1});
    env.Reply(id.request, {Result{std::move(last->second.batch)}});
    waiting.erase(last);
  }

  template <class M, class F>
  static void ForEachSpan(const M& message, F f) {
    internal::ForEachSpanIn(message, f);
  }
  // These two serve sim/observers/span_search.h.
  template <class T>
  static bool HasSpan(const T& value, const core::Fingerprint& content) {
    bool has_span = false;
    ForEachSpan(value, [&](const Span& span) { has_span |= internal::IsSpan(span, content); });
    return has_span;
  }
  template <class Places>
  void FindSpan(const core::Fingerprint& content, Places& places) const {
    internal::FindSpanIn(node, "", content, places);
  }
};

}  // namespace backend::inline shipped
