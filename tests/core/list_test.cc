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
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace core::list_test {
namespace {

// Counts live instances, and detects use after destruction.
class Counted {
 public:
  Counted() : Counted(0) {}
  explicit Counted(int number) : value(number) { ++there; }
  Counted(const Counted& other) : value(other.Live()) { ++there; }
  Counted(Counted&& other) noexcept : value(std::exchange(other.value, kMoved)) { ++there; }
  Counted& operator=(const Counted& other) {
    value = other.Live();
    return *this;
  }
  Counted& operator=(Counted&& other) noexcept {
    value = std::exchange(other.value, kMoved);
    return *this;
  }
  ~Counted() {
    value = kGone;
    --there;
  }
  bool operator==(const Counted& other) const { return Live() == other.Live(); }

  int Live() const {
    if (value < 0) throw std::logic_error("used after its end");
    return value;
  }
  int value;
  static inline int there = 0;

 private:
  static constexpr int kMoved = -1, kGone = -2;
};

template <class T>
T Make(int number) {
  if constexpr (std::is_same_v<T, std::string>) {
    return std::string(static_cast<std::size_t>(number), 'x');  // short strings point into themselves
  } else {
    return T(number);
  }
}

// Applies the same random change, at the same random position, to both containers.
template <class T>
void Change(List<T>& list, std::vector<T>& vector, int kind, std::size_t draw) {
  const T value = Make<T>(static_cast<int>(draw % 40));
  const std::size_t size = vector.size();
  const std::size_t first = draw % (size + 1);
  const std::size_t last = first + (draw / 7) % (size - first + 1);
  const auto at = [](auto& values, std::size_t place) { return values.begin() + static_cast<std::ptrdiff_t>(place); };
  const std::vector<T> more(draw % 5, value);
  const auto both = [&](auto&& change) {
    change(list);
    change(vector);
  };
  switch (kind) {
    case 0:
      return both([&](auto& values) { values.push_back(value); });
    case 1:
      return both([&](auto& values) { values.insert(at(values, first), value); });
    case 2:
      return both([&](auto& values) { values.insert(at(values, first), more.begin(), more.end()); });
    case 3:
      return both([&](auto& values) { values.erase(at(values, first), at(values, last)); });
    case 4:
      return both([&](auto& values) { values.resize(draw % 30); });
    case 5:
      return both([&](auto& values) { values.resize(draw % 30, value); });
    case 6:
      return both([&](auto& values) { std::erase(values, value); });
    case 7:
      return both([&](auto& values) { values.assign(more.begin(), more.end()); });
    case 8:
      return both([&](auto& values) { values = std::remove_reference_t<decltype(values)>(values); });
    case 9:
      return both([&](auto& values) { values.shrink_to_fit(); });
    default:
      break;
  }
  // The added value is an element of the list itself, which may have to grow.
  if (size == 0) return;
  both([&](auto& values) { values.push_back(values[first % size]); });
  both([&](auto& values) { values.insert(at(values, first), values[last % size]); });
}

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
