// Any keeps each kind of value whole, and AnyTimer compares timers as their own type does.
#include "protocols/core/erased/any.h"

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "gtest/gtest.h"
#include "protocols/core/erased/effects.h"
#include "protocols/core/erased/fact_handler.h"

namespace core::any_test {
namespace {

struct Small {
  std::uint64_t value{};
  bool operator==(const Small&) const = default;
};
using Large = std::array<std::uint64_t, 20>;
using Owning = std::shared_ptr<int>;
using Kinds = std::variant<Small, Large, std::string, Owning>;

TEST(Any, KeepsEachKindOfValueThroughCopiesAndMoves) {
  const Kinds all[]{Small{7}, Large{1, 2, 3}, std::string("short"), std::string(100, 'x'), std::make_shared<int>()};
  for (const Kinds& value : all) {
    Any original = Any::In<Kinds>(value);
    const Any copy = original;
    Any assigned = Any::Of(std::string(50, 'y'));
    assigned = std::move(original);
    EXPECT_EQ(copy.place(), value.index());
    EXPECT_TRUE(VariantOf<Kinds>(copy) == value);
    EXPECT_TRUE(VariantOf<Kinds>(assigned) == value);
  }
}

TEST(Any, DestroysEachCopyOnce) {
  const Owning shared = std::make_shared<int>();
  {
    List<Any> list;
    for (int i = 0; i < 100; ++i) list.push_back(Any::Of(shared));
    const List<Any> copy = list;
    list.erase(list.begin() + 10, list.begin() + 60);
    list.front() = Any::Of(Small{});
    EXPECT_EQ(shared.use_count(), 1 + 49 + copy.size());
  }
  EXPECT_EQ(shared.use_count(), 1);
}

TEST(Any, TakesWhatItsVariantWouldConvert) {
  Any any;
  any.Set<Kinds>("text", 10);
  EXPECT_EQ(any.place(), 12U);
  EXPECT_EQ(any.As<std::string>(), "text");
  EXPECT_EQ(any.If<Small>(), nullptr);
}

TEST(Any, TellsEqualAlternativesApart) {
  using Twice = std::variant<int, int>;
  EXPECT_EQ(VariantOf<Twice>(Any::In<Twice>(Twice(std::in_place_index<1>, 5))).index(), 1U);
}

template <class T>
AnyTimer TimerOf(const T& value, std::uint32_t place = 0) {
  AnyTimer timer;
  timer.Set(place, value);
  return timer;
}

// Its payload is no part of its name.
struct Named {
  int name{};
  int payload{};
  bool operator==(const Named& other) const { return name == other.name; }
};

TEST(AnyTimer, ComparesAsItsTypeDoes) {
  EXPECT_TRUE(TimerOf(Named{1, 2}) == TimerOf(Named{1, 3}));
  EXPECT_FALSE(TimerOf(Named{1, 2}) == TimerOf(Named{2, 2}));
  EXPECT_TRUE(TimerOf(std::string(40, 'x')) == TimerOf(std::string(40, 'x')));
  EXPECT_FALSE(TimerOf(std::uint64_t{1} << 32U) == TimerOf(std::uint64_t{0}));
  EXPECT_FALSE(TimerOf(-1) == TimerOf(1));
  EXPECT_FALSE(TimerOf(None{}, 0) == TimerOf(None{}, 1));
}

TEST(FactHandler, IsFoundOnlyForAListedFact) {
  const auto add = [](const Small& fact, std::uint64_t& sum) { sum += fact.value; };
  using Listed = std::variant<Small>;
  EXPECT_EQ((HandlerAmong<Listed, std::uint64_t&>(&internal::kTypeTag<Large>, add)), nullptr);
  const Small fact{3};
  std::uint64_t sum = 1;
  HandlerAmong<Listed, std::uint64_t&>(&internal::kTypeTag<Small>, add)(&fact, sum);
  EXPECT_EQ(sum, 4U);
}

}  // namespace
}  // namespace core::any_test
