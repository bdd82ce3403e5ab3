// Variants: a node composed of other nodes has the alternatives of all of them.
#include "protocols/core/variants.h"

#include <memory>
#include <variant>

#include "gtest/gtest.h"

namespace core::variants_test {
namespace {

struct Name {
  int value{};
};
using Small = std::variant<int, Name>;
using Wide = JoinVariants<std::variant<bool>, Small, std::variant<char>>;

static_assert(std::is_same_v<Wide, std::variant<bool, int, Name, char>>);
static_assert(std::is_same_v<JoinVariants<Small>, Small>);
static_assert(std::is_same_v<JoinVariants<Small, std::variant<>>, Small>, "a machine without facts adds none");
static_assert(AlternativeOf<int, Small>);
static_assert(!AlternativeOf<char, Small>);
static_assert(!AlternativeOf<int, std::variant<>>);

TEST(Variants, WideningKeepsTheValueAndItsType) {
  // An int stays an int, although it converts to bool and char.
  EXPECT_EQ(std::get<int>(Widen<Wide>(Small(65))), 65);
  EXPECT_EQ(std::get<Name>(Widen<Wide>(Small(Name{7}))).value, 7);
}

TEST(Variants, ValueOfCopiesAnLvalueAndMovesAnRvalue) {
  const auto shared = std::make_shared<int>(3);
  std::variant<int, std::shared_ptr<int>> held = shared;
  const auto copy = ValueOf(held);
  EXPECT_EQ(shared.use_count(), 3);
  const auto moved = ValueOf(std::move(held));
  EXPECT_EQ(shared.use_count(), 3);
  EXPECT_EQ(copy, moved);
}

TEST(Variants, ValueOfDestroysTheMovedFromAlternative) {
  struct Copied {
    const std::shared_ptr<int> shared;  // moving it makes a copy
  };
  const auto shared = std::make_shared<int>(3);
  std::variant<Copied, Name> held = Copied{shared};
  const auto moved = ValueOf(std::move(held));
  EXPECT_EQ(std::get<Copied>(moved).shared, shared);
  EXPECT_EQ(shared.use_count(), 2);
  EXPECT_FALSE(NeedsDestructor(held));  // NOLINT(bugprone-use-after-move): tests the moved-from state
}

TEST(Variants, ValueOfTellsAlternativesOfOneTypeApart) {
  const std::variant<std::shared_ptr<int>, std::shared_ptr<int>> second(std::in_place_index<1>);
  EXPECT_EQ(ValueOf(second).index(), 1u);
}

TEST(Variants, WideningMovesAnRvalue) {
  using Boxed = std::variant<std::unique_ptr<int>>;
  using Wider = JoinVariants<Boxed, std::variant<int>>;
  EXPECT_EQ(*std::get<0>(Widen<Wider>(Boxed(std::make_unique<int>(3)))), 3);
}

}  // namespace
}  // namespace core::variants_test
