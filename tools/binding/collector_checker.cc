#include "tools/binding/collector_checker.h"

#include <variant>

#include "invariants/span_ledger.h"
#include "tools/binding/tallies/span_timer.h"
#include "tools/binding/tallies/span_waits.h"
#include "tools/binding/tallies/tier_tally.h"
#include "tools/binding/witness/witness.h"

namespace tools {

template <class F>
void CollectorChecker::Note(core::NodeId node, const F& fact) {
  const invariants::LogViews& logs = panel().logs();
  const core::TrueTime now = panel().now();
  if constexpr (core::AlternativeOf<F, SpanTally::Fact>) tally_.On(node, fact, logs);
  if constexpr (core::AlternativeOf<F, SpanTimer::Fact>) {
    if (helpers_.timer != nullptr) helpers_.timer->On(node, fact, logs.ledger().span(), now);
  }
  if constexpr (core::AlternativeOf<F, SpanWaits::Fact>) {
    if (helpers_.waits != nullptr) helpers_.waits->On(node, fact, logs.ledger().index(), now);
  }
  if constexpr (core::AlternativeOf<F, TierTally::Fact>) {
    if (helpers_.tiers != nullptr) helpers_.tiers->On(node, fact, now, logs.ledger());
  }
}

CollectorChecker::CollectorChecker(const invariants::Announcer& announcer,
                                   const std::vector<invariants::FactTag>& silent, const Helpers& helpers)
    : PanelChecker(announcer, silent), helpers_(helpers) {
  using Noted = core::JoinVariants<SpanTally::Fact, SpanTimer::Fact, SpanWaits::Fact, TierTally::Fact>;
  const auto note = [](const auto& fact, CollectorChecker& checker, core::NodeId node) { checker.Note(node, fact); };
  notes_.reserve(announcer.facts.size());
  for (const invariants::FactTag tag : announcer.facts)
    notes_.push_back(core::HandlerAmong<Noted, CollectorChecker&, core::NodeId>(tag, note));
  watches_steps = helpers.witness != nullptr;
}

void CollectorChecker::OnFact(core::NodeId node, const core::Any& fact) {
  const void* const value = fact.value();
  panel().OnFact(node, fact.place(), value);
  if (const auto note = notes_[fact.place()]) note(value, *this, node);
}

void CollectorChecker::OnEngineFact(core::NodeId node, const facts::Engine& fact) {
  panel().OnEngineFact(node, fact);
  core::Visit([&](const auto& f) { Note(node, f); }, fact);
}

void CollectorChecker::OnStep(const sim::ObservedStep& step) { helpers_.witness->See(step, panel()); }

void CollectorChecker::OnCarried(core::NodeId node, std::span<const facts::SpanCarried> spans) {
  panel().TellCarried(node, spans);
}

std::size_t CollectorChecker::OnStored(core::NodeId node, std::span<const core::Any> announced) {
  const invariants::StoredRun* const run = panel().TellStored(node, announced);
  if (run == nullptr) return 0;
  tally_.OnStored(node, *run, panel().logs());
  if (helpers_.timer != nullptr) helpers_.timer->OnStored(node, run->words, panel().now());
  return run->size();
}

}  // namespace tools
