// Step: one step of an application or a collector, as the engine saw it, before any output waits for the disk.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/collector/messages.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/core/env.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/export_facts.h"
#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "protocols/core/variants.h"
#include "sim/observers/observer.h"

namespace tools::witness {

struct Step {
  enum class Cause : std::uint8_t { kOther, kLifecycle, kTimer, kCall, kExport, kAnswer, kRefusal, kReading };

  // The node's own account of its actions.
  using Claim = std::variant<const facts::SpanEmitted*, const facts::SpanConfirmed*, const facts::SpanDropped*,
                             const facts::ExporterLevel*, const facts::ChildStarted*, const facts::SpanAccepted*,
                             const facts::SpanDiscarded*, const facts::CollectorLevel*, const facts::AttemptEnded*,
                             const facts::TraceDecided*, const facts::TraceFinalized*, const facts::TraceFetched*,
                             const facts::TraceRouted*, const facts::QueueChanged*, const facts::ProcessorChanged*>;
  template <class M>
  struct Sent {
    core::NodeId to;
    const M* message;
  };
  struct TimerChange {
    std::uint32_t timer;
    std::optional<core::Between> after;  // none: it is cancelled
  };

  // The cause selects one of the next six.
  Cause cause{};
  sim::Lifecycle lifecycle{};
  std::uint32_t timer{};
  const collector::Call* call = nullptr;
  collector::Export request;
  collector::ExportAnswer answer;
  collector::ExportRefused refusal;
  core::NodeId from{};  // of an export or an answer

  const core::NodeContext* context = nullptr;
  std::optional<core::Refusal> injected;  // a fault demanded this answer to `request`
  bool is_killed = false;                 // after this step, for its memory

  core::List<Claim> claims;
  core::List<Sent<collector::Call>> calls;
  core::List<Sent<collector::Export>> exports;
  core::List<Sent<collector::ExportRefused>> refusals;
  core::List<Sent<collector::ExportAnswer>> answers;
  core::List<const collector::tiers::TierRecord*> records;  // null: a checkpoint, which discards all earlier ones
  core::List<TimerChange> timers;

  [[nodiscard]] bool Is(sim::Lifecycle which) const { return cause == Cause::kLifecycle && lifecycle == which; }
};

// The facts that the witness supplies. No invariant listens to the step itself, but a story does.
using Supplied = core::JoinVariants<facts::OfWitness, std::variant<Step>, facts::OfExporters, facts::OfEvidence>;

}  // namespace tools::witness
