// Proposer: brings decisions into the backend's log, where the first one for each trace wins.
//
// It needs no leader and no lock. A deposed leader cannot commit, and a proposal that comes late loses.
#pragma once

#include <cstdint>

#include "protocols/collector/tiers/context.h"
#include "protocols/core/pool.h"

namespace collector::tiers {

struct Proposer {
  static constexpr std::uint32_t kConnection = kConnections - 1;
  static_assert(kConnection >= kMostConsumers);

  core::Map<TraceId, tracing::Decision> open;  // until a decision for the trace is known
  std::uint32_t turn{};                        // names the node of the backend to ask
  core::LocalTime retry{};                     // no proposal leaves before

  core::LocalTime due() const { return open.empty() ? kNever : retry; }

  void Tick(const Context& context) {
    if (due() > context.now) return;
    core::List<tracing::Decision> proposals;
    for (const auto& [trace, proposal] : open) proposals.push_back(proposal);
    const Nodes backend = context.env.config().backend;
    context.env.Send(backend[turn++ % backend.count],
                     Export{context.NewNumber() * kConnections + kConnection, tracing::EncodeDecisions(proposals)});
    retry = context.now + context.tier.assemble->fetch_timeout;
  }

  void Answered(core::NodeId by, const Context& context) {
    turn = context.env.config().backend.MemberOf(by);
    retry = context.now;
  }
};

}  // namespace collector::tiers
