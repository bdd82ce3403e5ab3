// The span counts of a report, from scripted facts.
#include "tools/binding/tallies/span_tally.h"

#include "gtest/gtest.h"

namespace tools::span_tally_test {
namespace {

constexpr core::NodeId kApplication{3};

// Three collectors in the core. n0 and n1 store the only span.
SpanTally Told() {
  SpanTally tally;
  tally.On(kApplication, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  for (const core::NodeId node : {core::NodeId{0}, core::NodeId{1}, core::NodeId{2}}) {
    tally.On(node, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
    tally.On(node, facts::InCore{});
    if (core::Number(node) < 2) tally.On(node, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
  }
  return tally;
}

TEST(SpanTally, ASpanIsStoredOnceEveryMemberHasIt) {
  SpanTally tally = Told();
  EXPECT_EQ(tally.Counts().stored, 0u);
  tally.On(core::NodeId{2}, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
  EXPECT_EQ(tally.Counts().stored, 1u);
}

TEST(SpanTally, ARemovedCollectorNeedNotStoreASpan) {
  SpanTally tally = Told();
  tally.On(core::NodeId{0}, facts::MembershipAdopted{{7}, core::Membership::Of(2, 2)});
  EXPECT_EQ(tally.Counts().stored, 1u);
  tally.On(core::NodeId{2},
           facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});  // n2 restarts with the old membership
  EXPECT_EQ(tally.Counts().stored, 1u);
}

}  // namespace
}  // namespace tools::span_tally_test
