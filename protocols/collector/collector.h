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
#include <string_view>
#include <variant>
#include <vector>

#include "protocols/collector/messages.h"
#include "protocols/collector/substrate.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/erased/node_type.h"

namespace collector::inline shipped {

struct Reading;

struct Config {
  core::Any substrate;  // its Config
  std::uint32_t collectors = 0;
  std::shared_ptr<const Traffic> traffic{};
  std::shared_ptr<const Assignment> assignment{};
  core::Duration load_ends{};          // of generated traffic
  std::shared_ptr<Reading> reading{};  // null: there are no readers
};

// The type of the collectors over one substrate, with their tiers and applications. Each of its lists begins with the
// substrate's, and ends with the readers'.
class CollectorType : public core::NodeType {
 public:
  explicit CollectorType(const SubstrateType& over);
  CollectorType(const CollectorType&) = delete;
  CollectorType& operator=(const CollectorType&) = delete;
  ~CollectorType();

  const SubstrateType substrate;

 private:
  std::vector<core::MessageType> messages_;
  std::vector<core::RecordType> records_;
  std::vector<core::TimerType> timers_;
  std::vector<core::internal::Append> fact_texts_;
  std::vector<const char*> fact_tags_;
  std::vector<std::string_view> message_names_, record_names_, fact_names_;
  std::vector<core::FieldType> field_types_;
  core::StructType fields_;
  core::ProbeList probes_;
};

// It is always emitted, so that tests can link a binding's copy.
template <core::Node Substrate>
[[gnu::used]] const CollectorType& TypeOver() {
  static constexpr SubstrateType kSubstrate = DescribeSubstrate<Substrate>();
  static const CollectorType kType(kSubstrate);
  return kType;
}

// The node must be one that a CollectorType has made.
const core::AnyNode& SubstrateOf(const core::AnyNode& collector);

}  // namespace collector::inline shipped
