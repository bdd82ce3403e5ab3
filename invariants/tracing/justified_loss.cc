// Justified loss: the reason that a node gives for a drop or a refusal is true. span-conservation and hop-conservation
// accept any reason.
#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::justified_loss {
namespace {

using Kind = facts::LossGround::Kind;

std::string WhyUnmet(const facts::LossGround& ground) {
  constexpr std::array kUnmet{"block_on_overflow lets the caller wait",
                              "no attempt to export had just failed in that way",
                              "its retries have no time limit",
                              "no error was permanent",
                              "no span that is invalid or above max_span_size explains that",
                              "no shutdown forced it to do so",
                              "its disk had room, or the queue is not persistent",
                              "the member had been ready for longer than the resolver's interval",
                              "no setting or fault allows that",
                              "no exporter had a failure to pass on"};
  switch (ground.kind) {
    case Kind::kQueueLevel:
      return core::Texts("the queue would have held only ", ground.seen, " of ", ground.needed - 1);
    case Kind::kTraceCount:
      return core::Texts("at most ", ground.seen, " newer traces were in memory, and num_traces is ", ground.needed);
    case Kind::kSize:
      return core::Texts("the size was ", ground.seen, ", and the limit is ", ground.needed - 1);
    case Kind::kMemory:
      return core::Texts("its spans needed at most ", ground.seen, " of ", ground.needed, " bytes");
    case Kind::kRetryTime:
      return core::Texts("its retries had used at most ", core::Duration{ground.seen}, " of ",
                         core::Duration{ground.needed});
    default:
      return kUnmet.at(static_cast<std::size_t>(ground.kind) - static_cast<std::size_t>(Kind::kPlaceTimeout));
  }
}

struct JustifiedLoss {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no span was dropped or refused";
  using OptionalFacts = std::variant<facts::SpanAccepted, facts::SpanDiscarded>;

  ByNode<Column> copies;  // by span: accepted, and not discarded as duplicates

  static Ruling On(core::NodeId node, const facts::DropSeen& f) {
    if (f.ground.seen >= f.ground.needed) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " dropped ", f.spans, f.spans == 1 ? " span (" : " spans (",
                                      facts::kDiscardReasonNames[static_cast<std::size_t>(f.reason)], "), but ") +
                              WhyUnmet(f.ground),
                          ViolationKind(static_cast<std::uint32_t>(f.ground.kind)))
        .With({.span = f.content});
  }

  static Ruling On(core::NodeId node, const facts::RefusalSeen& f) {
    if (f.ground.seen >= f.ground.needed) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " refused an export", f.permanent ? " permanently" : "", ", but ") +
                          WhyUnmet(f.ground));
  }

  Ruling On(core::NodeId node, const facts::SpanAccepted& /*f*/, const LogViews& logs) {
    copies[node].Increment(logs.ledger().span());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanDiscarded& f, const LogViews& logs) {
    if (f.reason != facts::DiscardReason::kDuplicate) return Ruling::Noted();
    const std::uint64_t count = copies[node][logs.ledger().span()];
    if (count < 2)
      return Ruling::Broken(node, " dropped a span as a duplicate, but had no other copy").With({.span = f.content});
    copies[node].Set(logs.ledger().span(), count - 1);
    return Ruling::Noted();
  }
};

void DropAtLevel(Story& story, std::uint64_t level) {
  story(3, facts::SpanAccepted{{1, 1}, facts::kBackend, true});
  story(3, facts::DropSeen{facts::DiscardReason::kQueueFull, {Kind::kQueueLevel, level, 11}, 1, {1, 1}});
}
void Accepted(Story& story) { DropAtLevel(story, 11); }
void Rejected(Story& story) { DropAtLevel(story, 10); }

REGISTER_INVARIANT(
    "justified-loss", JustifiedLoss,
    "each drop and refusal follows from the settings and from the engine's observations",
    "OpenTelemetry specification, batching processor; OTLP specification, failures; Collector, exporterhelper",
    facts::DropSeen, facts::RefusalSeen);

}  // namespace
}  // namespace invariants::justified_loss
