// NodeType: all that a world knows of one type of node, besides its handlers. Each table is ordered by place.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/erased/any.h"
#include "protocols/core/erased/any_node.h"
#include "protocols/core/erased/field_types.h"
#include "protocols/core/exchange.h"
#include "protocols/core/facts.h"
#include "protocols/core/list.h"
#include "protocols/core/probes.h"
#include "protocols/core/wire.h"

namespace core {

using Absorber = void (*)(Fingerprint& digest, const void* value);
using SpanTest = bool (*)(const void* value, const Fingerprint& span);

// The content of a packet.
struct PacketType {
  internal::Append text = nullptr;
  Absorber absorb = nullptr;
  internal::Append write = nullptr;
  void (*read)(WireReader& in, std::uint32_t place, Any& empty) = nullptr;
};

// The spans and the trace context that a message carries, for the monitors of causality.
struct Manifest {
  List<facts::SpanCarried> spans;
  std::optional<facts::ContextCarried> context;

  void AddSpan(const Fingerprint& content);
};

struct MessageType : PacketType {
  // The rest is only for nodes that carry spans. A function is null if it would find nothing.
  void (*list)(const void* message, Manifest& manifest) = nullptr;
  Exchange (*exchange)(const void* message) = nullptr;
  std::pair<std::string*, std::string*> (*headers)(void* call) = nullptr;  // traceparent and tracestate
  SpanTest has_span = nullptr;
  // A member passes an export on to its leader, or gets it back. It does so only once, and relies on TCP.
  bool relays_export = false;
};

struct RecordType {
  internal::Append text = nullptr;  // null: it does not print
  std::uint64_t (*size)(const void* record, std::string& scratch) = nullptr;
  SpanTest has_span = nullptr;
};

struct TimerType {
  internal::Append text = nullptr;
  Absorber absorb = nullptr;
  std::size_t (*part)(const void* timer) = nullptr;  // its enumerator or alternative
};

// The functions of protocols/core/clients.h. Each is null if the node lacks it.
struct ClientTypes {
  PacketType request{}, reply{};
  // `draw` is the simulator's RequestDraw.
  void (*draw)(const void* draw, std::uint64_t unique, const ClientMark& mark, Any& empty) = nullptr;
  void (*note_mark)(const void* reply, ClientMark& mark) = nullptr;
  bool (*is_served)(const void* reply) = nullptr;
  std::optional<facts::Invoked> (*describe_request)(const void* request) = nullptr;
  facts::Returned (*describe_reply)(const void* reply) = nullptr;
  bool takes_requests = false;
  bool takes_calls = false;  // see client_call.h
};

// The fields of a node that have a certain span.
struct SpanFields {
  struct Field {
    std::string name;  // "store.traces"
    // It also has the ids of requests, so it may only buffer their spans.
    bool has_exports = false, has_queries = false;
    auto operator<=>(const Field&) const = default;
  };
  std::vector<Field> fields{};
  std::uint64_t visited = 0;  // spans, in all fields
};

struct NodeType {
  using Names = std::span<const std::string_view>;

  std::unique_ptr<AnyNode> (*make)(const NodeType& type) = nullptr;
  const StructType* fields = nullptr;

  std::span<const MessageType> messages{};
  std::span<const RecordType> records{};
  // A protocol has one type of timer. With several, a digest includes the place, and the protocol's comes first.
  std::span<const TimerType> timers{};
  std::span<const internal::Append> fact_texts{};
  std::span<const char* const> fact_tags{};
  Names message_names{}, record_names{}, fact_names{};
  // Those that are the protocol's own, for a campaign's list of unused parts.
  Names own_messages{}, own_timers{}, own_records{};
  Names states{};  // see kDeclaredStates
  ClientTypes clients{};
  const ProbeList* probes = nullptr;  // complete once `main` has begun

  facts::Promise (*promise)(const void* config) = nullptr;
  // How long the exporter waits for the attempt that this message belongs to. None: it belongs to no export.
  std::optional<Duration> (*export_timeout)(NodeId from, NodeId to, const Any& message, const NodeType& type,
                                            const void* config) = nullptr;
  void (*find_span)(const AnyNode& node, const Fingerprint& span, SpanFields& found) = nullptr;

  std::uint32_t extra_files = 0;
  bool is_process = false;
  bool is_copyable = false;
  bool uses_devices = false;
  bool carries_spans = false;
  bool drains = false;
  bool handles_damage = false;
  bool takes_orders = false;
  bool is_replaceable = false;
  bool has_backlogs = false;

  // A new disk replaces only the journal, and only that of a node which halts at damage.
  [[nodiscard]] bool gets_new_disks() const { return is_replaceable && extra_files == 0 && !handles_damage; }
  // None: the node does not list this fact.
  [[nodiscard]] std::optional<std::uint32_t> PlaceOfFact(const char* tag) const;
  template <class F>
  [[nodiscard]] std::optional<std::uint32_t> PlaceOf() const {
    return PlaceOfFact(&internal::kTypeTag<F>);
  }

  // The wire form of a message is that of the node's variant. A failure shows in `in.ok`.
  void WriteMessage(std::string& out, const Any& message) const;
  [[nodiscard]] Any ReadMessage(WireReader& in) const;

  [[nodiscard]] std::string TextOfMessage(const Any& message) const;
  [[nodiscard]] std::string TextOfRecord(const Any& record) const;
  [[nodiscard]] std::string TextOfTimer(const Any& timer) const;
  [[nodiscard]] std::string TextOfFact(const Any& fact) const;
};

NodeType WithClients(NodeType type, const ClientTypes& clients, const ProbeList& probes);
std::string TextOf(internal::Append text, const Any& value);

}  // namespace core
