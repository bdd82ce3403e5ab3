// The virtual collector. It runs on any substrate: a protocol that replicates a span store.
//
// Nodes 0 to collectors-1 are collectors, and applications export to them. A collector proposes each export to the
// substrate. It answers "ok" only after the substrate has committed the export and this collector has stored it. The
// spans are then on a majority of disks, and a query to this collector finds them. Otherwise it answers "unavailable",
// and the exporter retries. A span without valid ids is rejected permanently (partial success). A fault can make a
// collector refuse exports without reading them.
//
// Tiers of further collectors may sit between the applications and this cluster, which is then their backend
// (docs/collectors/collector-model.md).
//
// A collector answers a reader's query from its own copy of the store, unless the substrate has a handler for queries.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "absl/functional/function_ref.h"
#include "protocols/collector/application.h"
#include "protocols/collector/exporter.h"
#include "protocols/collector/messages.h"
#include "protocols/collector/reader.h"
#include "protocols/collector/reading.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/env.h"
#include "protocols/core/exchange.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/order.h"
#include "protocols/core/variants.h"
#include "protocols/tracing/decision.h"

namespace collector::inline shipped {

template <class Substrate>
struct Config {
  typename Substrate::Config substrate;
  std::uint32_t collectors = 0;
  std::shared_ptr<const Traffic> traffic;
  std::shared_ptr<const Assignment> assignment;
  core::Duration load_ends{};          // of generated traffic
  std::shared_ptr<Reading> reading{};  // null: there are no readers
};

// A substrate that keeps its spans as it likes, and answers queries itself (protocols/backend/adapter.h).
template <class Substrate>
concept HidesStore = Substrate::kHidesStore;

// A node's copy of the store; null if all nodes share one. The type is void if the substrate has no store to query.
template <class Substrate>
auto StoreOf([[maybe_unused]] const Substrate& substrate) {
  using Store = const machines::SpanStore*;
  if constexpr (requires { Store{&substrate.replica.machine}; }) {
    return Store{&substrate.replica.machine};
  } else if constexpr (requires { Store{&substrate.replica().machine}; }) {
    return Store{&substrate.replica().machine};
  } else if constexpr (core::AlternativeOf<facts::StoreShared, typename Substrate::Fact>) {
    return Store{};
  }
}
template <class Substrate>
concept AnswersQueries = !std::is_void_v<decltype(StoreOf(std::declval<const Substrate&>()))>;

template <core::Node Substrate>
struct NodeOf {
  using Config = collector::Config<Substrate>;
  using Env = core::Env<NodeOf>;
  using Message = core::JoinVariants<
      typename Substrate::Message,
      std::variant<Export, ExportAnswer, Call, ExportRefused, tiers::TierMessage, tiers::DecisionsLogged>,
      ReaderMessage>;
  using Record = core::JoinVariants<typename Substrate::Record, tiers::Node::Record>;
  using Fact = core::JoinVariants<typename Substrate::Fact,
                                  std::variant<facts::SpanEmitted, facts::SpanDropped, facts::ExporterLevel,
                                               facts::SpanConfirmed, facts::SpanAcknowledged, facts::ChildStarted>,
                                  facts::OfTiers, facts::OfReaders>;
  using Request = core::None;
  using Reply = core::None;
  using Timer = std::variant<typename Substrate::Timer, ApplicationTimer, tiers::TierTimer, ReaderTimer>;

  static constexpr bool kUsesDevices = true;
  static constexpr bool kHasReaders = true;

  Substrate substrate;      // used by a collector
  Application application;  // used by an application
  bool draining{};          // shutting down: starts no new work
  tiers::Node tier{};       // used by a collector in a tier
  Reader reader{};          // used by an application, if the run has readers

  void Start(Env& env) {
    if (IsCollector(env)) {
      StepSubstrate(env, [&](auto& inner) { substrate.Start(inner); });
    } else if (IsInTier(env)) {
      StepTier(env, [&](auto& inner) { tier.Start(inner); });
    } else {
      application.Start(env);
      if (env.config().reading) reader.Start(env);
    }
  }

  template <class R>
  void Replay(const R& record) {
    substrate.Replay(record);
  }
  void Replay(const tiers::TierRecord& record) { tier.Replay(record); }
  void Replay(const tiers::QueuesEmptied& /*record*/) {}

  // A graceful shutdown. A collector over a protocol has nothing to hand over: acknowledged spans are on a majority of
  // disks, and waiting exporters retry at another collector.
  void Drain(Env& env) {
    draining = true;
    if (IsInTier(env)) return StepTier(env, [&](auto& inner) { tier.Drain(inner); });
    if (!IsCollector(env)) return application.Drain(env);
    if constexpr (HidesStore<Substrate>) StepSubstrate(env, [&](auto& inner) { substrate.Drain(inner); });
  }
  bool Drained() const {
    if constexpr (HidesStore<Substrate>) {
      if (!substrate.Drained()) return false;
    }
    return application.Drained() && tier.Drained();
  }
  void Stop(Env& env) {
    if (IsInTier(env)) return StepTier(env, [&](auto& inner) { tier.Stop(inner); });
    if (!IsCollector(env)) application.Stop(env);
  }

  void OnReplaced(const core::Replacement& replacement) requires core::Replaceable<Substrate> {
    substrate.OnReplaced(replacement);
  }

  void On(core::RequestId, const core::None&, Env&) {}
  void On(core::RequestId id, const core::Order& order, Env& env) requires core::TakesOrders<Substrate> {
    StepSubstrate(env, [&](auto& inner) { substrate.On(id, order, inner); });
  }

  void On(Timer timer, Env& env) {
    if (const auto* own = std::get_if<ApplicationTimer>(&timer)) {
      application.On(*own, env);
      if (draining) application.ExportFinished(env);
      return;
    }
    if (std::holds_alternative<tiers::TierTimer>(timer)) {
      return StepTier(env, [&](auto& inner) { tier.On(tiers::TierTimer{}, inner); });
    }
    if (std::holds_alternative<ReaderTimer>(timer)) return reader.On(ReaderTimer{}, env);
    StepSubstrate(env, [&](auto& inner) { substrate.On(std::get<0>(timer), inner); });
  }

  template <core::AlternativeOf<typename Substrate::Message> M>
  void On(core::NodeId from, const M& m, Env& env) {
    StepSubstrate(env, [&](auto& inner) { substrate.On(from, m, inner); });
  }

  void On(core::NodeId from, const Export& m, Env& env) {
    if (IsInTier(env)) return PassToTier(from, m, env);
    if (!IsCollector(env)) return;
    if (draining) return env.Send(from, ExportAnswer{m.sequence, ExportStatus::kUnavailable, 0});
    if (const std::optional<core::Refusal> refusal = env.Refuse()) {
      return env.Send(from, ExportRefused{m.sequence, refusal->permanent, refusal->retry_after});
    }
    if (!HidesStore<Substrate> && env.config().reading) env.config().reading->index.Add(m.batch);
    const core::RequestId id{ClientOf(from, m, env), m.sequence};
    typename Substrate::Request request;
    request.command = m.batch;
    StepSubstrate(env, [&](auto& inner) { substrate.On(id, request, inner); });
  }
  void On(core::NodeId from, const ExportAnswer& m, Env& env) {
    if (IsInTier(env)) return PassToTier(from, m, env);
    if (IsCollector(env)) return;
    const std::optional<Exporter::Sending>& sending = application.exporter.sending;
    if (env.config().reading && m.status == ExportStatus::kOk && sending && sending->sequence == m.sequence)
      reader.OnAcknowledged(sending->batch.spans(), env);
    application.On(m, env);
  }
  void On(core::NodeId from, const ExportRefused& m, Env& env) {
    if (IsInTier(env)) return PassToTier(from, m, env);
    if (!IsCollector(env)) application.On(m, env);
  }
  void On(core::NodeId, const Call& m, Env& env) {
    if (!IsCollector(env) && !draining) application.On(m, env);
  }
  void On(core::NodeId from, const tiers::TierMessage& m, Env& env) { PassToTier(from, m, env); }
  void On(core::NodeId from, const tiers::DecisionsLogged& m, Env& env) { PassToTier(from, m, env); }

  [[gnu::cold]] void On([[maybe_unused]] core::NodeId from, [[maybe_unused]] const TraceQuery& m,
                        [[maybe_unused]] Env& env) {
    if constexpr (HidesStore<Substrate>) {
      StepSubstrate(env, [&](auto& inner) { substrate.OnQuery(from, m, inner); });
    } else if constexpr (AnswersQueries<Substrate>) {
      env.Send(from,
               TraceAnswer{m.query, m.trace, false, env.config().reading->index.SpansOf(m.trace, StoreOf(substrate))});
    }
  }
  static void On(core::NodeId from, const TraceAnswer& m, Env& env) { Reader::On(from, m, env); }

  // Lists the spans and trace contexts that a message carries, for the causality monitors.
  static constexpr bool kHasManifest = true;
  template <class F>
  static void Manifest(const Message& message, F&& f) {
    const auto carried = [&f](const tracing::Batch& batch) {
      for (const tracing::SpanSummary& span : batch.spans()) f(facts::SpanCarried{span.content});
    };
    core::Visit(
        [&](const auto& m) {
          using M = std::decay_t<decltype(m)>;
          if constexpr (std::is_same_v<M, Export>) {
            carried(m.batch);
          } else if constexpr (std::is_same_v<M, Call>) {
            const auto context = tracing::ParseTraceparent(m.traceparent);
            if (context) f(facts::ContextCarried{ToFact(context->trace), context->parent.value});
          } else if constexpr (core::AlternativeOf<M, typename Substrate::Message>) {
            // A condition of its own, since clang 14 looks up the members of Substrate before it knows M.
            if constexpr (HidesStore<Substrate>) {
              Substrate::ForEachSpan(m, [&f](const auto& span) { f(facts::SpanCarried{span.content}); });
            } else {
              Substrate::ForEachCommand(m, carried);
            }
          }
        },
        message);
  }

  // Whether one of the substrate's own messages or records has the span.
  static constexpr bool kSeeksSpans = HidesStore<Substrate>;
  template <class Variant>
  static bool HasSpan(const Variant& value, const core::Fingerprint& content) {
    bool has_span = false;
    core::Visit(
        [&]<class T>([[maybe_unused]] const T& held) {
          if constexpr (core::AlternativeOf<T, typename Substrate::Message> ||
                        core::AlternativeOf<T, typename Substrate::Record>)
            has_span = Substrate::HasSpan(held, content);
        },
        value);
    return has_span;
  }

  template <class F>
  void ForEachBacklog(const Config& config, F&& f) const requires facts::HasBacklogs<Substrate> {
    substrate.ForEachBacklog(config.substrate, f);
  }
  core::Fingerprint DurableFingerprint() const { return substrate.DurableFingerprint(); }

  // Whether a member passes an export on to its leader, or gets it back. It does so only once, and relies on TCP.
  static bool RelaysExport(const Message& message) {
    bool relays = false;
    core::Visit(
        [&relays]<class M>(const M&) {
          relays = requires { M::kRelaysRequest; };
        },
        message);
    return relays;
  }
  // The protocol's own messages come first, and are most of all.
  static bool MayBeOfExchange(const Message& message) {
    return message.index() >= std::variant_size_v<typename Substrate::Message>;
  }
  static std::optional<core::Exchange> ExchangeOf(const Message& message) {
    if (const auto* m = std::get_if<Export>(&message)) return core::Exchange{m->sequence, false, false};
    if (const auto* m = std::get_if<ExportAnswer>(&message)) return core::Exchange{m->sequence, false, true};
    if (const auto* m = std::get_if<ExportRefused>(&message)) return core::Exchange{m->sequence, false, true};
    if (const auto* m = std::get_if<TraceQuery>(&message)) return core::Exchange{m->query, true, false};
    if (const auto* m = std::get_if<TraceAnswer>(&message)) return core::Exchange{m->query, true, true};
    return std::nullopt;
  }
  // How long the exporter waits for the attempt that this message belongs to. None: it belongs to no export.
  static std::optional<core::Duration> TimeoutOf(core::NodeId from, core::NodeId to, const Message& message,
                                                 const Config& config) {
    if (config.traffic == nullptr) return std::nullopt;
    if (std::holds_alternative<ExportAnswer>(message) || std::holds_alternative<ExportRefused>(message))
      return ExportTimeout(*config.traffic, to, from);
    if (std::holds_alternative<Export>(message) || RelaysExport(message))
      return ExportTimeout(*config.traffic, from, to);
    return std::nullopt;
  }

  static Message Lift(typename Substrate::Message&& message) { return core::Widen<Message>(std::move(message)); }
  static Message Lift(const typename Substrate::Message& message) { return core::Widen<Message>(message); }
  static Record Lift(typename Substrate::Record&& record) { return core::Widen<Record>(std::move(record)); }
  static Record Lift(const typename Substrate::Record& record) { return core::Widen<Record>(record); }
  static Fact Lift(typename Substrate::Fact&& fact) { return core::Widen<Fact>(std::move(fact)); }
  static Fact Lift(const typename Substrate::Fact& fact) { return core::Widen<Fact>(fact); }
  static Timer Lift(typename Substrate::Timer timer) { return timer; }
  static Message Lift(tiers::Node::Message&& message) { return core::Widen<Message>(std::move(message)); }
  static Record Lift(tiers::Node::Record&& record) { return core::Widen<Record>(std::move(record)); }
  static Fact Lift(const facts::OfTiers& fact) { return core::Widen<Fact>(fact); }
  static Timer Lift(tiers::TierTimer timer) { return timer; }

 private:
  static bool IsCollector(const Env& env) { return core::Number(env.self()) < env.config().collectors; }
  static bool IsInTier(core::NodeId node, const Env& env) {
    const std::uint32_t first = env.config().collectors;
    const Traffic* traffic = env.config().traffic.get();  // a cluster without applications needs none
    return core::Number(node) >= first && traffic != nullptr && core::Number(node) < first + traffic->tiers.nodes;
  }
  static bool IsInTier(const Env& env) { return IsInTier(env.self(), env); }

  // A substrate client has one request at a time, so each connection of a tier's collector is a separate client.
  static constexpr std::uint32_t kNextConnection = 1'000'000;
  static core::ClientId ClientOf(core::NodeId from, const Export& m, const Env& env) {
    const auto connection = static_cast<std::uint32_t>(IsInTier(from, env) ? m.sequence % tiers::kConnections : 0);
    return core::ClientId{connection * kNextConnection + core::Number(from)};
  }

  [[gnu::noinline]] static void StepTier(Env& env, absl::FunctionRef<void(tiers::Node::Env&)> step) {
    core::StepInner<tiers::Node>(env, *env.config().traffic->tiers.topology, step, [](core::RequestId, core::None) {});
  }
  template <class M>
  void PassToTier(core::NodeId from, const M& m, Env& env) {
    if (IsInTier(env)) StepTier(env, [&](auto& inner) { tier.On(from, m, inner); });
  }

  struct Answers {
    Env& env;
    void operator()(core::RequestId to, const typename Substrate::Reply& reply) const { Answer(to, reply, env); }
  };

  template <class Step>
  void StepSubstrate(Env& env, Step&& step) {
    core::StepInner<Substrate>(env, env.config().substrate, std::forward<Step>(step), Answers{env});
  }

  static void Answer(core::RequestId to, const typename Substrate::Reply& reply, Env& env) {
    if (to.client == core::kOperator) return;
    const core::NodeId exporter{core::Number(to.client) % kNextConnection};
    if constexpr (HidesStore<Substrate>) {
      if (reply.answer) return env.Send(exporter, *reply.answer);
    }
    if (!reply.result) {
      env.Send(exporter, ExportAnswer{to.sequence, ExportStatus::kUnavailable, 0});
      return;
    }
    if (tracing::HasDecisions(reply.result->batch) && IsInTier(exporter, env)) {
      return env.Send(exporter, tiers::DecisionsLogged{reply.result->batch});
    }
    std::uint64_t rejected = 0;
    for (const tracing::SpanSummary& span : reply.result->batch.spans()) {
      if (span.valid) {
        env.Announce(facts::SpanAcknowledged{span.content});
      } else {
        ++rejected;
      }
    }
    env.Send(exporter, ExportAnswer{to.sequence, ExportStatus::kOk, rejected});
  }
};

}  // namespace collector::inline shipped
