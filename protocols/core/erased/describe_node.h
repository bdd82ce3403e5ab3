// Derives the tables of node_type.h from the types of a node.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/client_call.h"
#include "protocols/core/clients.h"
#include "protocols/core/erased/node_type.h"
#include "protocols/core/erased/record_size.h"

namespace core {
namespace internal {

template <class T>
const T& At(const void* value) {
  return *static_cast<const T*>(value);
}

// Every message passes here. Flattening and working on a copy keep the state in registers between fields.
template <class T>
[[gnu::flatten]] void AbsorbAt(Fingerprint& digest, const void* value) {
  Fingerprint next = digest;
  Absorb(next, *static_cast<const T*>(value));
  digest = next;
}
template <class T>
void WriteAt(std::string& out, const void* value) {
  AppendWire(out, At<T>(value));
}
template <class T>
[[gnu::cold]] void ReadAs(WireReader& in, std::uint32_t place, Any& empty) {
  empty.Emplace(place, T{});
  ReadWire(in, empty.As<T>());
}
template <class T>
inline constexpr PacketType kPacketType{&AppendAt<T>, &AbsorbAt<T>, &WriteAt<T>, &ReadAs<T>};

// Whether core::Text compiles for the type. A record need not print, and a type that contains itself counts as one that
// does not.
template <class T, int kDepth = 16>
constexpr bool Prints() {
  const auto all = []<template <class...> class Types, class... Part>(const Types<Part...>* /*parts*/) {
    return (Prints < std::remove_cvref_t<Part>, kDepth == 0 ? 0 : kDepth - 1 > () && ...);
  };
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T> || SelfDescribing<T> || DurationLike<T> ||
                TimePointLike<T> || std::is_convertible_v<const T&, std::string_view> ||
                std::is_same_v<T, Fingerprint>) {
    return true;
  } else if constexpr (kDepth > 0 && VariantLike<T>) {
    return all(static_cast<const T*>(nullptr));
  } else if constexpr (kDepth > 0 && PairLike<T>) {
    return all(static_cast<const std::pair<decltype(T::first), decltype(T::second)>*>(nullptr));
  } else if constexpr (kDepth > 0 && OptionalLike<T>) {
    return Prints<std::remove_cvref_t<decltype(*std::declval<const T&>())>, kDepth - 1>();
  } else if constexpr (kDepth > 0 && RangeLike<T>) {
    return Prints<std::remove_cvref_t<decltype(*std::declval<const T&>().begin())>, kDepth - 1>();
  } else if constexpr (kDepth > 0 && std::is_aggregate_v<T> && !SelfCoding<T>) {
    return all(static_cast<const FieldTuple<T>*>(nullptr));
  } else {
    return false;
  }
}

// `Spans` says how values carry spans. It may define these static members for some or all of them:
//   void List(const M&, Manifest&);  Exchange ExchangeOf(const M&);  bool HasSpan(const T&, const Fingerprint&);
//   template <class M> constexpr bool kRelays.
template <class Spans, class T>
constexpr SpanTest SpanTestOf() {
  if constexpr (requires(const T& value, const Fingerprint& span) { Spans::HasSpan(value, span); }) {
    return [](const void* value, const Fingerprint& span) { return Spans::HasSpan(At<T>(value), span); };
  } else {
    return nullptr;
  }
}

template <class Spans, class M>
constexpr MessageType DescribeMessage() {
  MessageType type{kPacketType<M>};
  if constexpr (requires(const M& message, Manifest& manifest) { Spans::List(message, manifest); }) {
    type.list = [](const void* message, Manifest& manifest) { Spans::List(At<M>(message), manifest); };
    if constexpr (requires(M call, std::string header) { header.swap(call.traceparent), header.swap(call.tracestate); })
      type.headers = [](void* call) {
        return std::pair(&static_cast<M*>(call)->traceparent, &static_cast<M*>(call)->tracestate);
      };
  }
  if constexpr (requires(const M& message) { Spans::ExchangeOf(message); })
    type.exchange = [](const void* message) { return Spans::ExchangeOf(At<M>(message)); };
  type.has_span = SpanTestOf<Spans, M>();
  type.relays_export = requires { requires Spans::template kRelays<M>; };
  return type;
}

template <class R>
[[gnu::cold]] std::uint64_t SizeAt(const void* record, std::string& scratch) {
  return RecordSize(At<R>(record), scratch);
}
template <class Spans, class R>
constexpr RecordType DescribeRecord() {
  RecordType type{nullptr, &SizeAt<R>, SpanTestOf<Spans, R>()};
  if constexpr (Prints<R>()) type.text = &AppendAt<R>;
  return type;
}

template <class T>
std::size_t PartAt([[maybe_unused]] const void* timer) {
  if constexpr (VariantLike<T>) return At<T>(timer).index();
  if constexpr (std::is_enum_v<T>) return static_cast<std::size_t>(At<T>(timer));
  return 0;
}
template <class T>
inline constexpr bool kIsVariant = false;
template <class... A>
inline constexpr bool kIsVariant<std::variant<A...>> = true;
// Only a variant and an enumeration have parts to tell apart.
template <class T>
constexpr NodeType::Names PartsOf() {
  if constexpr (kIsVariant<T>) return kTypeNames<T>;
  if constexpr (std::is_enum_v<T>) return kNamesOf<T>;
  return {};
}
// An adapter names the types of the node within it.
template <class N>
struct OwnTypesOf {
  using Type = N;
};
template <class N>
requires requires { typename N::OwnTypes; }
struct OwnTypesOf<N> {
  using Type = typename N::OwnTypes;
};

}  // namespace internal

template <class Spans, class List>
inline constexpr bool kMessageTypes = false;
template <class Spans, class... M>
inline constexpr std::array<MessageType, sizeof...(M)> kMessageTypes<Spans, std::variant<M...>>{
    internal::DescribeMessage<Spans, M>()...};
template <class Spans, class List>
inline constexpr bool kRecordTypes = false;
template <class Spans, class... R>
inline constexpr std::array<RecordType, sizeof...(R)> kRecordTypes<Spans, std::variant<R...>>{
    internal::DescribeRecord<Spans, R>()...};
template <class... T>
inline constexpr std::array<TimerType, sizeof...(T)> kTimerTypes{
    TimerType{&internal::AppendAt<T>, &internal::AbsorbAt<T>, &internal::PartAt<T>}...};

// All but the clients and the probes.
template <Node N, class Spans = None>
constexpr NodeType DescribeNode() {
  using Own = typename internal::OwnTypesOf<N>::Type;
  NodeType type;
  type.make = [](const NodeType& /*type*/) { return std::unique_ptr<AnyNode>(new HeldNode<N>()); };
  type.fields = &StructTypeOf<N>::kValue;
  type.messages = kMessageTypes<Spans, typename N::Message>;
  type.records = kRecordTypes<Spans, typename N::Record>;
  type.timers = kTimerTypes<typename N::Timer>;
  type.fact_texts = internal::kAppend<typename N::Fact>;
  type.fact_tags = internal::kTagsOf<typename N::Fact>;
  type.message_names = kTypeNames<typename N::Message>;
  type.record_names = kTypeNames<typename N::Record>;
  type.fact_names = kTypeNames<typename N::Fact>;
  type.states = kDeclaredStates<N>;
  type.promise = [](const void* config) { return facts::PromiseOf(internal::At<typename N::Config>(config)); };
  if constexpr (ProcessNode<N>) {
    type.extra_files = N::kExtraFiles;
    type.is_process = true;
  } else {
    type.own_messages = internal::PartsOf<typename Own::Message>();
    type.own_timers = internal::PartsOf<typename Own::Timer>();
    type.own_records = internal::PartsOf<typename Own::Record>();
  }
  type.is_copyable = std::copyable<N>;
  type.uses_devices = requires { requires N::kUsesDevices; };
  type.carries_spans = !std::is_same_v<Spans, None>;
  type.drains = Drains<N>;
  type.handles_damage = HandlesDamage<N>;
  type.takes_orders = TakesOrders<N>;
  type.is_replaceable = Replaceable<N>;
  type.has_backlogs = facts::HasBacklogs<N>;
  return type;
}

template <class N, class Draw>
constexpr ClientTypes DescribeClients() {
  using Clients = ClientsOf<N>;
  using Request = typename N::Request;
  using Reply = typename N::Reply;
  using internal::At;
  ClientTypes types{internal::kPacketType<Request>, internal::kPacketType<Reply>};
  if constexpr (requires(const Draw& draw) { Clients::RandomRequest(draw, 0); }) {
    types.draw = [](const void* draw, std::uint64_t unique, [[maybe_unused]] const ClientMark& mark, Any& empty) {
      Request request = Clients::RandomRequest(At<Draw>(draw), unique);
      if constexpr (MarksSessions<N>) Clients::CarryMark(request, mark);
      empty.Emplace(0, std::move(request));
    };
  }
  if constexpr (MarksSessions<N>)
    types.note_mark = [](const void* reply, ClientMark& mark) { mark = Clients::MarkAfter(mark, At<Reply>(reply)); };
  if constexpr (ServesCalls<N>) {
    types.is_served = [](const void* reply) { return At<Reply>(reply).is_served(); };
  } else {
    types.is_served = [](const void* reply) { return !IsRefusal<N>(At<Reply>(reply)); };
  }
  if constexpr (facts::DescribesRequests<N>) {
    types.describe_request = [](const void* request) { return Clients::Describe(At<Request>(request)); };
    types.describe_reply = [](const void* reply) { return Clients::Describe(At<Reply>(reply)); };
  }
  types.takes_requests = !std::is_same_v<Request, None>;
  types.takes_calls = ServesCalls<N>;
  return types;
}

}  // namespace core
