// Substrate: the protocol that collectors run on, with its types erased (protocols/core/erased/README.md).
//
// It is a node whose Request has a batch as its `command`, and whose Reply may have a `result` with a `batch`.
#pragma once

#include <cstdint>
#include <type_traits>
#include <utility>

#include "protocols/collector/messages.h"
#include "protocols/core/erased/describe_node.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/machines/span_store.h"

namespace collector::inline shipped {

// Each `node` is the substrate's.
struct SubstrateType {
  struct Outcome {
    const tracing::Batch* stored = nullptr;  // null: the export was refused
    const TraceAnswer* answer = nullptr;     // not null: the reply answers a query
  };

  core::NodeType type{};
  core::FieldType as_field{};
  core::ProbeList& (*probes)() = nullptr;
  void (*propose)(core::AnyNode& node, core::RequestId id, const tracing::Batch& batch,
                  const core::NodeStep& step) = nullptr;
  Outcome (*outcome_of)(const core::Any& reply) = nullptr;
  // A substrate has at most one of these two. It has the first if it hides its store.
  void (*query)(core::AnyNode& node, core::NodeId reader, const TraceQuery& query,
                const core::NodeStep& step) = nullptr;
  const machines::SpanStore* (*store_of)(const core::AnyNode& node) = nullptr;

  [[nodiscard]] bool hides_store() const { return query != nullptr; }
  [[nodiscard]] bool answers_queries() const { return query != nullptr || store_of != nullptr; }
};

void ListSpans(const tracing::Batch& batch, core::Manifest& manifest);
void ListContext(const Call& call, core::Manifest& manifest);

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

// See core::DescribeNode.
template <class Substrate>
struct SpansOf {
  template <class M>
  static void List(const M& message, core::Manifest& manifest) {
    if constexpr (HidesStore<Substrate>) {
      Substrate::ForEachSpan(message, [&manifest](const auto& span) { manifest.AddSpan(span.content); });
    } else {
      Substrate::ForEachCommand(message, [&manifest](const tracing::Batch& batch) { ListSpans(batch, manifest); });
    }
  }
  template <class T>
  static bool HasSpan(const T& value, const core::Fingerprint& span) requires HidesStore<Substrate> {
    return Substrate::HasSpan(value, span);
  }
  template <class M>
  static constexpr bool kRelays = requires {
    M::kRelaysRequest;
  };
};

template <core::Node N>
constexpr SubstrateType DescribeSubstrate() {
  SubstrateType substrate{core::DescribeNode<N, SpansOf<N>>(), core::FieldTypeOf<N>("substrate"), &core::ProbesOf<N>};
  substrate.propose = [](core::AnyNode& any, core::RequestId id, const tracing::Batch& batch,
                         const core::NodeStep& step) {
    N& node = static_cast<core::HeldNode<N>&>(any).node;
    core::Env<N> env = core::EnvOf<N>(step);
    const std::uint32_t self = core::Number(env.self());
    typename N::Request request;
    request.command = batch;
    FAULTLINE_HANDLER(self, core::internal::kTypeName<Export>, node.On(id, request, env));
  };
  substrate.outcome_of = [](const core::Any& any) {
    const auto& reply = any.As<typename N::Reply>();
    SubstrateType::Outcome outcome{reply.result ? &reply.result->batch : nullptr};
    if constexpr (HidesStore<N>) outcome.answer = reply.answer ? &*reply.answer : nullptr;
    return outcome;
  };
  if constexpr (HidesStore<N>) {
    substrate.query = [](core::AnyNode& any, core::NodeId reader, const TraceQuery& query, const core::NodeStep& step) {
      N& node = static_cast<core::HeldNode<N>&>(any).node;
      core::Env<N> env = core::EnvOf<N>(step);
      const std::uint32_t self = core::Number(env.self());
      FAULTLINE_HANDLER(self, core::internal::kTypeName<TraceQuery>, node.OnQuery(reader, query, env));
    };
    substrate.type.find_span = [](const core::AnyNode& node, const core::Fingerprint& span, core::SpanFields& found) {
      core::NodeAs<N>(node).FindSpan(span, found);
    };
  } else if constexpr (AnswersQueries<N>) {
    substrate.store_of = [](const core::AnyNode& node) { return StoreOf(core::NodeAs<N>(node)); };
  }
  return substrate;
}

}  // namespace collector::inline shipped
