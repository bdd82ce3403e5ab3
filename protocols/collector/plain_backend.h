// The plain backend: a substrate for collector.h that runs no protocol, like a vendor's OTLP endpoint.
//
// A node acknowledges each export at once and keeps nothing of it. The store behind the nodes is not simulated, and is
// assumed to lose nothing. Only the decisions of assemblers are kept, by each node on its own disk.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/collector/messages.h"
#include "protocols/core/env.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/tracing/decision.h"

namespace collector::inline shipped {

struct PlainBackend {
  struct Config {
    std::uint32_t nodes = 1;

    template <class F>
    static void ForEachParameter(F&& /*f*/) {}
    // No node waits for anything. Swarms and time bounds still need a unit of time.
    static core::Duration RecoveryTimeout() { return std::chrono::milliseconds(300); }
  };
  struct DecisionsProposed {
    tracing::Batch proposals;
  };
  struct Request {
    tracing::Batch command;
  };
  struct Result {
    tracing::Batch batch;
  };
  struct Reply {
    std::optional<Result> result;
  };
  using Env = core::Env<PlainBackend>;
  using Message = std::variant<core::None>;
  using Record = std::variant<DecisionsProposed>;
  // The invariants of stores apply only to nodes that list StoreEmptied.
  using Fact = std::variant<facts::StoreShared, facts::SpanStored, facts::StoreEmptied, facts::UpdateAcknowledged>;
  using Timer = core::None;

  core::FingerprintMap<tracing::Decision> decisions;  // by trace
  std::uint64_t exports{};                            // since the last start

  void Replay(const DecisionsProposed& record) { tracing::KeepFirstDecisions(record.proposals, decisions); }
  static void Start(Env& env) { env.Announce(facts::StoreShared{}); }

  void On(core::RequestId id, const Request& request, Env& env) {
    if (tracing::HasDecisions(request.command)) {
      env.Write(DecisionsProposed{request.command});
      return env.Reply(id, {Result{tracing::KeepFirstDecisions(request.command, decisions)}});
    }
    for (const tracing::SpanSummary& span : request.command.spans()) {
      if (span.valid)
        env.Announce(facts::SpanStored{span.content, ToFact(span.trace), span.id.value, span.parent.value});
    }
    env.Announce(facts::UpdateAcknowledged{{env.self(), ++exports}, 1});
    env.Reply(id, {Result{request.command}});
  }
  static void On(core::NodeId /*from*/, core::None /*message*/, Env& /*env*/) {}
  static void On(Timer /*timer*/, Env& /*env*/) {}

  template <class F>
  static void ForEachCommand(core::None /*message*/, F&& /*f*/) {}
  core::Fingerprint DurableFingerprint() const { return core::FingerprintOf(decisions); }
};

}  // namespace collector::inline shipped
