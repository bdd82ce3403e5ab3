// An outer node that lists an inner node's facts keeps working when that node gains an optional one.
#include <variant>

#include "gtest/gtest.h"
#include "protocols/core/env.h"

namespace core::inner_node_test {
namespace {

struct Old {};
struct Added {
  static constexpr bool kOptional = true;
  operator Old() const { return {}; }  // NOLINT(google-explicit-constructor)
};

template <class... Facts>
struct Announcer {
  using Config = None;
  using Message = std::variant<None>;
  using Record = std::variant<None>;
  using Fact = std::variant<Facts...>;
  using Reply = int;
  using Timer = int;

  static Message Lift(Message message) { return message; }
  static Timer Lift(Timer timer) { return timer; }
  static Fact Lift(const std::variant<Old, Added>& fact) { return Widen<Fact>(fact); }
};
using Inner = Announcer<Old, Added>;

template <class Outer>
std::size_t FactsThatReach() {
  const NodeContext context;
  const None config;
  Effects<Outer> effects;
  Env<Outer> outer(context, config, effects);
  const auto step = [](Env<Inner>& env) {
    env.Announce(Added{});
    env.Announce(Old{});
  };
  StepInner<Inner>(outer, config, step, [](RequestId, int) {});
  return effects.announced.size();
}

TEST(InnerNode, AnOptionalFactReachesOnlyAnOuterNodeThatListsIt) {
  EXPECT_EQ(FactsThatReach<Announcer<Old>>(), 1U);
  EXPECT_EQ(FactsThatReach<Inner>(), 2U);
}

}  // namespace
}  // namespace core::inner_node_test
