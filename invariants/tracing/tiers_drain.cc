// Tiers drain: after the storm has settled, every trace is decided or timed out, and every queue is empty.
#include <algorithm>

#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"
#include "invariants/tracing/hopeless_retries.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/pool.h"

namespace invariants::tiers_drain {
namespace {

struct TiersDrain {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::SpanDiscarded>;

  core::Map<core::NodeId, facts::CollectorLevel> levels;
  facts::TimeToSettle settle;
  bool has_core{};             // without a core, the backend accepts nothing
  std::uint64_t at_closing{};  // spans in flight when the closing phase began
  HopelessRetries hopeless;

  Ruling On(core::NodeId node, const facts::SpanDiscarded& f, const LogViews& logs) {
    hopeless.On(node, f, settle, logs);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::InCore&) {
    has_core = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorLevel& f) {
    levels[node] = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&, const LogViews& logs) {
    at_closing = InFlight(logs.ledger());
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) const {
    std::vector<Ruling> rulings;
    if (!has_core) return rulings;
    for (const auto& [node, level] : levels) rulings.push_back(Judge(node, level, logs.ledger()));
    return rulings;
  }

 private:
  Ruling Judge(core::NodeId node, const facts::CollectorLevel& level, const SpanLedger& ledger) const {
    if (level.owed == 0) return Ruling::Fine();
    const std::string problem =
        core::Texts(node, " holds ", level.owed, " spans at the end, ", level.undecided, " of them undecided");
    const std::uint64_t left = InFlight(ledger);
    if (left < at_closing) return JudgeSlow(settle, problem, left, at_closing - left);
    return hopeless.Excuse(JudgeWaiting(settle, "tiers", problem), problem);
  }
  // Spans that some node has yet to pass on. Unlike the sum of the levels, this does not change while spans circle.
  static std::uint64_t InFlight(const SpanLedger& ledger) {
    std::uint64_t spans = 0;
    ledger.spans.ForEachRecord([&](const SpanLedger::Span& span, std::uint64_t count) {
      if (!std::ranges::all_of(span.copies, &SpanLedger::Copy::filed)) spans += count;
    });
    return spans;
  }
};

void Tell(Story& story, std::uint64_t left) {
  story(0, facts::InCore{});
  story(3, facts::CollectorLevel{.owed = left, .undecided = left});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, 0); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("tiers-drain", TiersDrain,
                   "after settling, every trace is decided or timed out, and no collector holds a span",
                   "Alpern & Schneider, Defining liveness, with a time bound", facts::CollectorLevel,
                   facts::TimeToSettle, facts::InCore, facts::Closing);

}  // namespace
}  // namespace invariants::tiers_drain
