// A user's recipe may extend the fenced lock.
#include "protocols/coordination/fenced_lock.h"

#include <cstddef>
#include <variant>

#include "gtest/gtest.h"

namespace fenced_lock_test {
namespace {

struct WithOwnFacts : fenced_lock::Recipe {
  using Fact = std::variant<facts::ResourceAccessed, facts::AccessRefused>;
};

template <class Recipe>
std::size_t FactsOfAnAccess() {
  using Node = coordination::WithService<Recipe>;
  const core::NodeContext context;
  const fenced_lock::Config config;
  core::Effects effects;
  core::Env<Node> env(context, config, effects);
  Recipe().On(core::NodeId{1}, coordination::Access{{}, {}, 1, 1}, env);
  return effects.announced.size();
}

TEST(FencedLock, ARecipeThatExtendsItNeedNotListTheCounter) {
  EXPECT_EQ(FactsOfAnAccess<WithOwnFacts>(), 1U);
  EXPECT_EQ(FactsOfAnAccess<fenced_lock::Recipe>(), 2U);
}

}  // namespace
}  // namespace fenced_lock_test
