// The node interface of a collector in a tier. Its state is a Pipeline (pipeline.h).
//
// State, records and peer messages are boxed, so that they are compiled once and not for each backend protocol.
#pragma once

#include <cstdint>
#include <variant>

#include "protocols/collector/messages.h"
#include "protocols/core/boxed.h"
#include "protocols/core/env.h"
#include "protocols/core/facts/tier_facts.h"

namespace collector::inline shipped::tiers {

struct Topology;
struct Pipeline;
struct PeerMessage;
struct JournalEntry;

struct TierMessage {
  core::WireBoxed<PeerMessage> content;
};
// The backend's answer to proposed decisions: for each trace, the first decision in its log.
struct DecisionsLogged {
  tracing::Batch decisions;
};
struct TierRecord {
  core::WireBoxed<JournalEntry> content;
};
// No earlier record is needed.
struct QueuesEmptied {
  static constexpr bool kCheckpoint = true;
};
// Fires at the earliest deadline of any component.
struct TierTimer {
  bool operator==(const TierTimer&) const = default;
};

// A collector has one export in flight per connection. Export::sequence modulo this identifies the connection.
inline constexpr std::uint32_t kConnections = 1024;

struct Node {
  using Config = Topology;
  using Env = core::Env<Node>;
  // A collector's list begins with these (collector.h), although only applications get a Call.
  using Message = std::variant<Export, ExportAnswer, Call, ExportRefused, TierMessage, DecisionsLogged>;
  using Record = std::variant<TierRecord, QueuesEmptied>;
  using Fact = facts::OfTiers;
  using Request = core::None;
  using Reply = core::None;
  using Timer = TierTimer;

  core::Boxed<Pipeline> pipeline;

  void Replay(const TierRecord& record);
  static void Replay(const QueuesEmptied& /*record*/) {}
  void Start(Env& env);
  void On(core::NodeId from, const Export& m, Env& env);
  void On(core::NodeId from, const ExportAnswer& m, Env& env);
  void On(core::NodeId from, const ExportRefused& m, Env& env);
  void On(core::NodeId from, const TierMessage& m, Env& env);
  void On(core::NodeId from, const DecisionsLogged& m, Env& env);
  void On(TierTimer, Env& env);
  void Drain(Env& env);
  bool Drained() const;
  void Stop(Env& env);
};

}  // namespace collector::inline shipped::tiers
