// List behaves like std::vector for every element type.
#include "protocols/core/list.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tests/core/sequence_model.h"

namespace core::list_test {
namespace {

using sequence_model::Change;
using sequence_model::Counted;

template <class T>
void Compare() {
  rc::check([] {
    List<T> list;
    std::vector<T> vector;
    const auto changes = *rc::gen::container<std::vector<std::pair<int, std::size_t>>>(
        rc::gen::pair(rc::gen::inRange(0, 11), rc::gen::inRange<std::size_t>(0, 1000)));
    for (const auto& [kind, draw] : changes) {
      Change(list, vector, kind, draw);
      RC_ASSERT(std::equal(list.begin(), list.end(), vector.begin(), vector.end()));
    }
    const List<T> copy = list;
    RC_ASSERT(copy == list);
    const List<T> taken = std::move(list);
    RC_ASSERT(taken == copy);
  });
}

TEST(List, BehavesLikeStdVector) {
  Compare<int>();
  Compare<std::string>();
  Compare<Counted>();
  EXPECT_EQ(Counted::there, 0) << "each element is constructed once and destroyed once";
}

TEST(List, HasTheStandardVectorsIterators) {
  List<int> list{1, 2, 3};
  EXPECT_EQ(*--list.end(), 3);  // does not compile if they are pointers
}

TEST(List, CopiesMovesAndDestroysVariantsOnce) {
  const auto shared = std::make_shared<int>(7);
  {
    List<std::variant<int, std::shared_ptr<int>>> list{1, shared};
    for (std::size_t i = 0; i < 18; ++i) list.push_back(list[i]);
    auto copy = list;
    copy.insert(copy.begin(), 2);
    copy.erase(copy.begin());
    EXPECT_EQ(copy, list);
    EXPECT_EQ(shared.use_count(), 21);
  }
  EXPECT_EQ(shared.use_count(), 1);
}

TEST(List, HoldsMoveOnlyElements) {
  List<std::unique_ptr<int>> list;
  for (int i = 0; i < 20; ++i) list.push_back(std::make_unique<int>(i));
  list.erase(list.begin() + 3, list.begin() + 17);
  ASSERT_EQ(list.size(), 6u);
  EXPECT_EQ(*list.back(), 19);
}

TEST(List, ComparesLexicographically) {
  EXPECT_LT((List<int>{1, 2}), (List<int>{1, 3}));
  EXPECT_LT((List<int>{1}), (List<int>{1, 0}));
  EXPECT_NE((List<int>{1}), (List<int>{1, 0}));
}

TEST(List, AtThrowsWhenOutOfRange) {
  List<int> list{1, 2, 3};
  EXPECT_EQ(list.at(2), 3);
  EXPECT_THROW(static_cast<void>(list.at(3)), std::out_of_range);
}

// Code written for an earlier release may pass a List where a std::vector is expected.
template <class T, class Allocator>
void RepeatLast(std::vector<T, Allocator>& values) {
  values.push_back(values.back());
}

TEST(List, IsAcceptedByTemplatesThatTakeAVector) {
  static_assert(std::is_same_v<List<int>, std::vector<int, PoolAllocator<int>>>);
  List<int> list({4, 5}, PoolAllocator<int>());
  RepeatLast(list);
  EXPECT_EQ(list, (List<int>{4, 5, 5}));
  List<bool> bits{true, false};
  bits.flip();
  EXPECT_EQ(bits, (List<bool>{false, true}));
}

TEST(List, AppendsItsOwnElementWhileItGrows) {
  const std::string text(40, 'x');
  List<std::string> copied{text}, moved{text};
  for (int i = 0; i < 20; ++i) {
    copied.push_back(copied.back());
    moved.push_back(std::move(moved.back()));
  }
  EXPECT_EQ(copied, List<std::string>(21, text));
  EXPECT_EQ(moved.back(), text);
}

TEST(List, EraseIfKeepsTheOthersInOrder) {
  List<std::string> list{"a", "", "b", "", "", "c"};
  EXPECT_EQ(EraseIf(list, [](const std::string& one) { return one.empty(); }), 3u);
  EXPECT_EQ(list, (List<std::string>{"a", "b", "c"}));
}

TEST(List, AnErasePredicateMayReadTheListIfNothingIsErased) {
  List<std::string> list{"a", "b"};
  EXPECT_EQ(std::erase_if(list, [&](const std::string& one) { return std::ranges::find(list, one) == list.end(); }),
            0u);
  EXPECT_EQ(list.size(), 2u);
}

}  // namespace
}  // namespace core::list_test
