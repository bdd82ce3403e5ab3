// A user's protocol or invariant replaces a shipped one of the same name, whatever the order of linking. Each test
// changes the catalogs in a child process.
#include <algorithm>
#include <cstdlib>
#include <string>

#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "tools/binding/catalog.h"
#include "tools/binding/parameter_limits.h"

namespace tools::users_names_test {
namespace {

void ExitIf(bool right) { std::_Exit(right ? 0 : 1); }

bool UsersProtocolWins() {
  const Protocol shipped = Catalog().at("raft");
  Protocol own = shipped;
  own.origin = Origin::kUser;
  own.summary = "mine";
  AddToCatalog(own);
  AddToCatalog(shipped);
  return Catalog().at("raft").summary == "mine";
}

bool UsersInvariantWins() {
  const invariants::Invariant shipped = *invariants::Find("vote-once");
  invariants::Invariant own = shipped;
  own.shipped = false;
  own.statement = "mine";
  const invariants::internal::Registrar first(own), second(shipped);
  return std::ranges::count(invariants::Catalogue(), "vote-once", &invariants::Invariant::name) == 1 &&
         invariants::Find("vote-once")->statement == "mine";
}

TEST(UsersNames, AProtocolReplacesTheShippedOne) {
  EXPECT_EXIT(ExitIf(UsersProtocolWins()), testing::ExitedWithCode(0), "");
}

TEST(UsersNames, AnInvariantReplacesTheShippedOne) {
  EXPECT_EXIT(ExitIf(UsersInvariantWins()), testing::ExitedWithCode(0), "");
}

TEST(UsersNames, TheLimitsOfAShippedProtocolDoNotApplyToItsReplacement) {
  Protocol protocol = Catalog().at("saga");
  sim::Plan plan;
  plan.config = {{"steps", "40"}};
  EXPECT_EQ(UnusedParameters(protocol, plan).size(), 1U);
  protocol.origin = Origin::kUser;
  EXPECT_TRUE(UnusedParameters(protocol, plan).empty());
}

}  // namespace
}  // namespace tools::users_names_test
