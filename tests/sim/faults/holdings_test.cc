// A member with a new disk counts as lost until it holds the acknowledged updates of its old disk again.
#include "sim/faults/holdings.h"

#include "gtest/gtest.h"

namespace holdings_test {
namespace {

constexpr facts::UpdateName kFirst{core::NodeId{0}, 1}, kSecond{core::NodeId{0}, 2};

class HoldingsOfThree : public testing::Test {
 protected:
  HoldingsOfThree() {
    holdings.Track(3);
    holdings.Known(1, kFirst);
    holdings.Known(1, kSecond);
  }
  sim::Holdings holdings;
};

TEST_F(HoldingsOfThree, OnlyAcknowledgedUpdatesAreOwed) {
  holdings.Acknowledged(kFirst);
  holdings.Replaced(1);
  holdings.Replaced(2);
  EXPECT_TRUE(holdings.Lacks(1));
  EXPECT_FALSE(holdings.Lacks(2));
  holdings.Known(1, kFirst);
  EXPECT_FALSE(holdings.Lacks(1));
}

TEST_F(HoldingsOfThree, ALaterAcknowledgementMayHaveCountedTheOldDisk) {
  holdings.Replaced(1);
  EXPECT_FALSE(holdings.Lacks(1));
  holdings.Acknowledged(kSecond);
  holdings.Acknowledged(kSecond);
  holdings.Replaced(1);
  EXPECT_TRUE(holdings.Lacks(1));
  holdings.Known(1, kSecond);
  EXPECT_FALSE(holdings.Lacks(1));
}

}  // namespace
}  // namespace holdings_test
