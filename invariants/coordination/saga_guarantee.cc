// The saga guarantee: a saga's effects are the steps T0 … Tn, or the steps T0 … Tj followed by their compensations Cj …
// C0. Each effect happens once, and none happens after the saga ends.
#include <bit>
#include <initializer_list>

#include "invariants/coordination/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::saga_guarantee {
namespace {

struct SagaGuarantee {
  struct Saga {
    std::uint32_t steps{};
    std::uint64_t applied{}, compensated{};  // a bit for each step
    bool ended{};
  };
  core::FingerprintMap<Saga> sagas;
  core::Set<facts::SagaId> open;

  Ruling On(core::NodeId, const facts::SagaBegun& f) {
    if (f.steps >= kMostSteps)
      return Ruling::Hopeless(core::Texts(f.saga, " has more steps than this invariant can check"));
    Of(f.saga).steps = f.steps;
    open.insert(f.saga);
    return Ruling::Noted();
  }

  Ruling On(core::NodeId, const facts::StepApplied& f) {
    Saga& saga = Of(f.saga);
    const std::uint64_t bit = BitOf(f.step);
    if ((saga.applied & bit) != 0) return f.recovered ? Ruling::Noted() : Broken(f.saga, f.step, "takes effect twice");
    if (saga.ended) return Broken(f.saga, f.step, "takes effect after the saga has ended");
    if (saga.compensated != 0) return Broken(f.saga, f.step, "takes effect after a compensation");
    if (saga.applied != bit - 1) return Broken(f.saga, f.step, "takes effect before an earlier step");
    saga.applied |= bit;
    return Ruling::Fine();
  }

  Ruling On(core::NodeId, const facts::StepCompensated& f) {
    Saga& saga = Of(f.saga);
    const std::uint64_t bit = BitOf(f.step);
    const std::uint64_t standing = saga.applied & ~saga.compensated;
    if (f.recovered && (saga.compensated & bit) != 0) return Ruling::Noted();
    if (f.undone && (standing & bit) == 0) return Broken(f.saga, f.step, "is undone, though it is not in effect");
    if (!f.undone && (standing & bit) != 0) return Broken(f.saga, f.step, "is in effect after its compensation");
    if (f.undone && saga.ended) return Broken(f.saga, f.step, "is undone after the saga has ended");
    if (f.undone && standing >= 2 * bit) return Broken(f.saga, f.step, "is undone while a later step is in effect");
    saga.compensated |= bit;
    return Ruling::Fine();
  }

  Ruling On(core::NodeId, const facts::SagaEnded& f) {
    Saga& saga = Of(f.saga);
    saga.ended = true;
    open.erase(f.saga);
    const std::uint64_t wrong = (saga.applied & ~saga.compensated) ^ (f.completed ? BitOf(saga.steps) - 1 : 0);
    if (wrong == 0) return Ruling::Fine();
    const auto step = static_cast<std::uint32_t>(std::countr_zero(wrong));
    if (f.completed && step >= saga.steps) return Broken(f.saga, step, "is in effect, but the saga has no such step");
    return Broken(f.saga, step,
                  f.completed ? "is not in effect, but the saga has completed"
                              : "is in effect, but the saga has ended without completing");
  }

  // A saga that its orchestrator does not resume must be fully applied or fully compensated.
  Ruling On(core::NodeId node, const facts::OrchestratorRecovered& f) {
    core::List<facts::SagaId> gone;
    for (const facts::SagaId& id : open) {
      if (id.node == node && std::ranges::count(f.open, id, &facts::SagaBegun::saga) == 0) gone.push_back(id);
    }
    for (const facts::SagaId& id : gone) {
      const Saga& saga = Of(id);
      Ruling ruling = On(node, facts::SagaEnded{id, saga.compensated == 0 && saga.applied == BitOf(saga.steps) - 1});
      if (ruling.broken()) return Ruling::Broken(core::Texts("at the restart of ", node, ", ", ruling.why()));
    }
    for (const facts::SagaBegun& resumed : f.open) {
      if (Ruling ruling = On(node, resumed); ruling.undecided()) return ruling;
    }
    return Ruling::Noted();
  }

 private:
  static constexpr std::uint32_t kMostSteps = 63;
  static std::uint64_t BitOf(std::uint32_t step) { return std::uint64_t{1} << (step % kMostSteps); }
  Saga& Of(const facts::SagaId& id) { return sagas[core::FingerprintOf(id)]; }
  static Ruling Broken(const facts::SagaId& saga, std::uint32_t step, const char* problem) {
    return Ruling::Broken(core::Texts("step ", step, " of the saga ", saga, " ", problem));
  }
};

void Tell(Story& story, std::initializer_list<std::uint32_t> compensated) {
  story(0, facts::SagaBegun{StoryId(0), 3});
  story(1, facts::StepApplied{StoryId(0), 0});
  story(2, facts::StepApplied{StoryId(0), 1});
  for (const std::uint32_t step : compensated) story(1 + step, facts::StepCompensated{StoryId(0), step, true});
  story(0, facts::SagaEnded{StoryId(0), false});
}
void Accepted(Story& story) { Tell(story, {1, 0}); }
void Rejected(Story& story) { Tell(story, {0}); }
REGISTER_INVARIANT("saga-guarantee", SagaGuarantee,
                   "a saga's steps all take effect once and in order, or the applied ones are compensated in reverse",
                   "Garcia-Molina & Salem, Sagas, §1", facts::SagaBegun, facts::StepApplied, facts::StepCompensated,
                   facts::SagaEnded, facts::OrchestratorRecovered);

}  // namespace
}  // namespace invariants::saga_guarantee
