// A collector of a tier, as the world sees it. Its state is a Pipeline (pipeline.h).
//
// State, records and the messages among collectors are boxed: they are compiled once, whatever the backend's protocol.
#pragma once

#include <cstdint>
#include <variant>

#include "protocols/collector/messages.h"
#include "protocols/core/boxed.h"
#include "protocols/core/env.h"
#include "protocols/core/tier_facts.h"

namespace collector::tiers {

struct Topology;
struct Pipeline;
struct PeerMessage;
struct JournalEntry;

struct TierMessage {
  core::WireBoxed<PeerMessage> content;
};
// The backend's answer to proposed decisions: those that its log has first.
struct DecisionsLogged {
  tracing::Batch decisions;
};
struct TierRecord {
  core::WireBoxed<JournalEntry> content;
};
// The earliest deadline of any component.
struct TierTimer {
  bool operator==(const TierTimer&) const = default;
};

// A collector has several exports in flight, one on each connection. Export::sequence modulo this names the connection.
inline constexpr std::uint32_t kConnections = 128;

struct Node {
  using Config = Topology;
  using Env = core::Env<Node>;
  using Message = std::variant<Export, ExportAnswer, ExportRefused, TierMessage, DecisionsLogged>;
  using Record = std::variant<TierRecord>;
  using Fact = facts::OfTiers;
  using Request = core::None;
  using Reply = core::None;
  using Timer = TierTimer;

  core::Boxed<Pipeline> pipeline;

  void Replay(const TierRecord& record);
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

}  // namespace collector::tiers
