// Proposer: submits decisions to the backend's log, where the first one for each trace wins.
//
// The tier needs no leader and no lock of its own. A deposed leader of the backend cannot commit, and a late proposal
// loses.
#pragma once

#include <cstdint>

#include "protocols/collector/tiers/context.h"
#include "protocols/core/pool.h"

namespace collector::inline shipped::tiers {

struct Proposer {
  static constexpr std::uint32_t kConnection = kConnections - 1;
  static_assert(kConnection >= kMostConsumers);

  core::Map<TraceId, tracing::Decision> open;  // until a decision for the trace is known
  std::uint32_t turn{};                        // selects the next backend node
  core::LocalTime retry{};                     // the earliest time of the next proposal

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

}  // namespace collector::inline shipped::tiers
