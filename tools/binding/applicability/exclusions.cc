#include "tools/binding/applicability/exclusions.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "protocols/collector/tiers/topology.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "sim/liveness/time_bounds.h"

namespace tools {
namespace exclusions {
namespace {

using collector::tiers::Tier;
using sim::Assumption;

constexpr Assumption OfKind(std::string_view name, std::string_view need) {
  return {.name = name, .need = need, .why = {}, .of = Assumption::Of::kKindOfRun};
}

constexpr Assumption kStated{.name = "stated",
                             .need = "a protocol that promises it with these parameters",
                             .why = {},
                             .of = Assumption::Of::kProtocol};
constexpr Assumption kNoModel = OfKind("no_model", "clients without workload.model");
constexpr Assumption kLimitOnLosses = OfKind("limit_on_losses", "expect.max_dropped");
constexpr Assumption kLimitOnSkew = OfKind("limit_on_skew", "expect.max_clock_skew");
constexpr Assumption kCalls = OfKind("calls", "an application that calls another one");
constexpr Assumption kTiers = OfKind("tiers", "traces.tiers");
constexpr Assumption kReaders = OfKind("readers", "traces.readers");
constexpr Assumption kTimedPromise = OfKind("timed_promise", "a traces.readers.promise other than \"in the end\"");
constexpr Assumption kDurableTier = OfKind("durable_tier", "a tier that is durable");
constexpr Assumption kDecidingTier = OfKind("deciding_tier", "a tier that decides about traces");
constexpr Assumption kReplicatingTier = OfKind("replicating_tier", "a tier with a replicated store");
constexpr Assumption kAssemblingTier = OfKind("assembling_tier", "a tier that assembles traces");
constexpr Assumption kCachingTier = OfKind("caching_tier", "a tier with a decision cache");
constexpr Assumption kAdjustingTier = OfKind("adjusting_tier", "a tier that adjusts clocks");

class Excluder {
 public:
  explicit Excluder(const sim::Plan& plan) : plan_(plan) {}

  template <class Fact>
  void Unless(bool is_met, const Assumption& assumption) {
    Unless(is_met, assumption, invariants::TagOf<Fact>());
  }
  void Unless(bool is_met, const Assumption& assumption, invariants::FactTag fact) {
    if (!is_met) exclusions_.push_back({fact, &assumption});
  }
  void UnlessMet(const Guarantee& guarantee) {
    if (!guarantee.is_stated(plan_)) return Unless(false, kStated, guarantee.fact);
    for (const Assumption* assumption : guarantee.assumes) Unless(IsMet(*assumption), *assumption, guarantee.fact);
  }

  std::vector<sim::Exclusion> Take() { return std::move(exclusions_); }

 private:
  using Answer = std::pair<const Assumption*, bool>;

  // Most guarantees share their assumptions, and some of those read every fault window.
  bool IsMet(const Assumption& assumption) {
    const auto known = std::ranges::find(answers_, &assumption, &Answer::first);
    return (known != answers_.end() ? *known : answers_.emplace_back(&assumption, assumption.is_met(plan_))).second;
  }

  const sim::Plan& plan_;
  std::vector<Answer> answers_;
  std::vector<sim::Exclusion> exclusions_;
};

// An invariant about a component is checked only if some tier has that component.
void ExcludeUnusedComponents(const collector::Traffic& traffic, Excluder& exclude) {
  const auto some_tier = [&](auto has) {
    return traffic.tiers.topology && std::ranges::any_of(traffic.tiers.topology->tiers, has);
  };
  const auto assembles = [](const Tier& tier) { return tier.assemble.has_value(); };
  const auto caches = [](const Tier& tier) { return tier.tail_sampling && tier.tail_sampling->caches(); };
  const auto adjusts = [](const Tier& tier) { return tier.assemble && tier.assemble->adjust_clocks; };
  exclude.Unless<facts::ChildStarted>(traffic.generated.services >= 2, kCalls);
  exclude.Unless<facts::DeliveryPromised>(some_tier(&Tier::durable), kDurableTier);
  exclude.Unless<facts::TraceDecided>(some_tier(&Tier::decides), kDecidingTier);
  exclude.Unless<facts::DecisionSeen>(some_tier(&Tier::decides), kDecidingTier);
  exclude.Unless<facts::RouteSeen>(traffic.tiers.topology != nullptr, kTiers);
  exclude.Unless<facts::ReplicaStarted>(some_tier(&Tier::replicates), kReplicatingTier);
  exclude.Unless<facts::TraceFinalized>(some_tier(assembles), kAssemblingTier);
  exclude.Unless<facts::DecisionsCached>(some_tier(caches), kCachingTier);
  exclude.Unless<facts::SpanAdjusted>(some_tier(adjusts), kAdjustingTier);
}

// trace-completeness can still judge a store that it sees.
std::vector<sim::Exclusion> OfPromise(const sim::Plan& plan) {
  using invariants::TagOf;
  if (!plan.readers) return {};
  std::vector<sim::Exclusion> provisional{{TagOf<facts::QueryAnswered>(), &sim::kWithinPromise}};
  if (!plan.needs.answers) return provisional;
  provisional.push_back({TagOf<facts::StoreKeepsSpans>(), &sim::kWithinPromise});
  if (!plan.needs.answers->whole_during_stops && plan.readers->whole_within != core::AnswerPromise::kInTheEnd)
    provisional.push_back({TagOf<facts::WholeAnswersPromised>(), &sim::kNoGracefulStop});
  return provisional;
}

}  // namespace
}  // namespace exclusions

std::vector<sim::Exclusion> ExclusionsOf(const sim::Plan& plan, const KindOfRun& kind) {
  exclusions::Excluder exclude(plan);
  for (const invariants::FactTag fact : kind.unstated) exclude.Unless(false, exclusions::kStated, fact);
  if (plan.programs || kind.traffic != nullptr) {
    exclude.Unless<facts::LossesAllowed>(plan.max_dropped.has_value(), exclusions::kLimitOnLosses);
    exclude.Unless<facts::SkewAllowed>(plan.max_clock_skew.has_value(), exclusions::kLimitOnSkew);
  }
  if (plan.programs) {
    exclude.Unless<facts::Timely>(false, exclusions::kStated);
    exclude.Unless<facts::Calm>(false, exclusions::kStated);
    exclude.Unless<facts::ProbeSent>(sim::kClients.is_met(plan), sim::kClients);
    return exclude.Take();
  }
  for (const Guarantee& guarantee : Guarantees()) {
    exclude.UnlessMet(guarantee);
    exclude.Unless(guarantee.bounds == nullptr || !kind.has_model, exclusions::kNoModel, guarantee.fact);
  }
  if (kind.traffic == nullptr) return exclude.Take();
  exclusions::ExcludeUnusedComponents(*kind.traffic, exclude);
  exclude.Unless<facts::QueryAnswered>(plan.readers.has_value(), exclusions::kReaders);
  exclude.Unless<facts::WholeAnswersPromised>(
      !plan.readers || plan.readers->whole_within != core::AnswerPromise::kInTheEnd, exclusions::kTimedPromise);
  return exclude.Take();
}

std::vector<sim::Exclusion> ProvisionalExclusionsOf(const sim::Plan& plan) {
  std::vector<sim::Exclusion> provisional = exclusions::OfPromise(plan);
  if (plan.programs) return provisional;
  for (const Guarantee& guarantee : Guarantees()) {
    for (const sim::Assumption* assumption : guarantee.assumes) {
      const bool may_break = (assumption == &sim::kShortQueues && plan.peer.bandwidth != 0) ||
                             (assumption == &sim::kShortQueuesOfCallers && sim::CallersLink(plan).bandwidth != 0);
      if (may_break && std::ranges::count(plan.exclusions, guarantee.fact, &sim::Exclusion::fact) == 0)
        provisional.push_back({guarantee.fact, assumption});
    }
  }
  return provisional;
}

std::vector<invariants::FactTag> SilentFacts(std::span<const sim::Exclusion> exclusions) {
  std::vector<invariants::FactTag> silent;
  silent.reserve(exclusions.size());
  for (const sim::Exclusion& exclusion : exclusions) {
    if (std::ranges::count(silent, exclusion.fact) == 0) silent.push_back(exclusion.fact);
  }
  return silent;
}

std::vector<Bounds> BoundsOf(const sim::Plan& plan) {
  std::vector<Bounds> all;
  for (const Guarantee& guarantee : Guarantees()) {
    if (guarantee.bounds != nullptr && std::ranges::count(plan.exclusions, guarantee.fact, &sim::Exclusion::fact) == 0)
      all.push_back(guarantee.bounds(plan));
  }
  return all;
}

}  // namespace tools
