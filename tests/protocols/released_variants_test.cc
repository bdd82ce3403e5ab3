// Code that lists the facts and records of a released node keeps working, although the node has gained some.
#include <variant>

#include "gtest/gtest.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/coordination/fenced_lock.h"

namespace facts::released_variants_test {
namespace {

using TierFacts =
    std::variant<CollectorStarted, DeliveryPromised, SpanAccepted, SpanForwarded, SpanFiled, SpanDiscarded,
                 CollectorLevel, ExportAttempted, AttemptEnded, TraceDecided, TraceFinalized, SpanAdjusted,
                 ReplicaStarted, ReportMerged, DecisionsCached, TraceFetched>;
using LockFacts =
    std::variant<EpochEntered, LeaderElected, LeaseRequested, SessionRenewed, ExpiryProposed, SessionEnded, LockQueued,
                 LockGranted, LockEntered, LeaseTrusted, ResourceAccessed, AccessRefused>;

template <class Variant, class T>
struct Case {
  Variant operator()(const T& value) const { return value; }
};
// Has one overload for each alternative, and no default.
template <class Variant>
struct Visitor;
template <class... T>
struct Visitor<std::variant<T...>> : Case<std::variant<T...>, T>... {
  using Case<std::variant<T...>, T>::operator()...;
};

TEST(ReleasedVariants, ANewFactOfTiersEndsAnEmptyTrace) {
  for (const OfTiers& fact : {OfTiers(CollectorDrained{true}), OfTiers(TraceRouted{{1, 2}, 3, 4, 5})}) {
    EXPECT_EQ(std::get<SpanAdjusted>(std::visit(Visitor<TierFacts>(), fact)).span, 0U);
    EXPECT_EQ(std::get<SpanAdjusted>(core::Widen<TierFacts>(fact)).span, 0U);
  }
}

TEST(ReleasedVariants, TheCounterRepeatsItsAccess) {
  const SessionId holder{{3}, 1, {}};
  const fenced_lock::Recipe::Fact fact = CounterAccessed{holder, true, 1};
  EXPECT_EQ(std::get<ResourceAccessed>(std::visit(Visitor<LockFacts>(), fact)).holder, holder);
}

TEST(ReleasedVariants, TheCheckpointOfTiersBecomesARecordWithoutEffect) {
  namespace tiers = collector::tiers;
  const auto record = core::Widen<std::variant<tiers::TierRecord>>(tiers::Node::Record(tiers::QueuesEmptied{}));
  tiers::Node node;
  node.Replay(std::get<0>(record));
  EXPECT_EQ(node.pipeline.get(), nullptr);
}

}  // namespace
}  // namespace facts::released_variants_test
