// Sagas end: every saga that has begun completes or is compensated, after the storm and in each long calm within it.
#include "invariants/coordination/coordination_view.h"

namespace invariants::sagas_end {
namespace {

struct SagasEnd {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::RecoveryPromised>;
  facts::RecoveryPromised promise;
  core::TrueTime alarm = kNever;
  Unfinished open;

  Ruling On(core::NodeId node, const facts::SagaBegun& f, core::TrueTime now) {
    open.Open(node, f.saga, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SagaEnded& f) { return open.End(node, f.saga); }
  Ruling On(core::NodeId node, const facts::OrchestratorRecovered& f, core::TrueTime now) {
    open.EndAllAt(node);
    for (const facts::SagaBegun& resumed : f.open) open.Open(node, resumed.saga, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    open.settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::InCore&, core::TrueTime now) {
    open.storm_end = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::RecoveryPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.within};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + promise.recovery;
    return open.Look("the saga", health, promise.within, now);
  }
  std::vector<Ruling> AtEnd() const { return open.AtEnd("the saga"); }
};

void Accepted(Story& story) {
  story(0, facts::SagaBegun{StoryId(0), 3});
  story(0, facts::InCore{});
  story(0, facts::SagaEnded{StoryId(0), false});
  story.AtEnd();
}
void Rejected(Story& story) {
  story(0, facts::SagaBegun{StoryId(0), 3});
  story(0, facts::InCore{});
  story.AtEnd();
}
REGISTER_INVARIANT("sagas-end", SagasEnd, "once the faults pause or end, every saga completes or is compensated",
                   "Garcia-Molina & Salem, Sagas, §4 and §5, with a time bound", facts::SagaBegun, facts::SagaEnded,
                   facts::OrchestratorRecovered, facts::TimeToSettle, facts::InCore);

}  // namespace
}  // namespace invariants::sagas_end
