// Each way in which calls and stored spans can fail to form the true tree.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/witness_facts.h"

namespace call_tree_test {
namespace {

using testing::HasSubstr;

constexpr facts::TraceId kTrace{0, 1}, kOtherTrace{0, 2};

// The root 1 has called the span 2, and the root 3 has begun.
template <class F>
std::string ViolationBy(const F& fact) {
  const auto monitor = invariants::Find("call-tree")->make();
  invariants::Story story(*monitor);
  story(6, facts::CallServed{1});
  story(6, facts::CallMade{1, {kTrace, 1, 3, "a=1"}, "a=1"});
  story(7, facts::CallServed{2, {kTrace, 1, 3, "a=1"}});
  story(6, facts::CallServed{3});
  story(7, fact);
  return monitor->violation;
}

TEST(CallTree, ACallCarriesTheWholeContextOfItsCaller) {
  EXPECT_EQ(ViolationBy(facts::CallMade{2, {kTrace, 2, 3, "b=1,a=1"}, "b=1"}), "");
  EXPECT_THAT(ViolationBy(facts::CallMade{2}), HasSubstr("without a valid traceparent"));
  EXPECT_THAT(ViolationBy(facts::CallMade{2, {kOtherTrace, 2, 3, "a=1"}}), HasSubstr("but that span belongs to"));
  EXPECT_THAT(ViolationBy(facts::CallMade{2, {kTrace, 2, 1, "a=1"}}), HasSubstr("flags 1 instead of 3"));
  for (const char* state : {"b=1", "a=1,b=1", "b=1,a=1,c=1"})
    EXPECT_THAT(ViolationBy(facts::CallMade{2, {kTrace, 2, 3, state}, "b=1"}), HasSubstr("but passed on"));
}

TEST(CallTree, AStoredSpanHasTheContextOfItsCall) {
  EXPECT_EQ(ViolationBy(facts::SpanDecoded{{}, 2, {kTrace, 1, 0, "a=1"}}), "");
  EXPECT_THAT(ViolationBy(facts::SpanDecoded{{}, 2, {kTrace, 0, 0, "a=1"}}), HasSubstr("with the parent none"));
  EXPECT_THAT(ViolationBy(facts::SpanDecoded{{}, 2, {kTrace, 1}}), HasSubstr("but its call brought"));
}

TEST(CallTree, EachRequestHasItsOwnTraceAndEachOperationItsOwnSpan) {
  EXPECT_EQ(ViolationBy(facts::SpanDecoded{{}, 3, {kOtherTrace}}), "");
  EXPECT_THAT(ViolationBy(facts::SpanDecoded{{}, 3, {kTrace}}), HasSubstr("a second request"));
  EXPECT_THAT(ViolationBy(facts::CallServed{2}), HasSubstr("to a second operation"));
  EXPECT_THAT(ViolationBy(facts::CallServed{}), HasSubstr("without starting a span"));
}

}  // namespace
}  // namespace call_tree_test
