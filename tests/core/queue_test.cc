// Queue behaves like std::deque for every element type.
#include "protocols/core/queue.h"

#include <algorithm>
#include <array>
#include <deque>
#include <iterator>
#include <memory>
#include <queue>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tests/core/sequence_model.h"

namespace core::queue_test {
namespace {

using sequence_model::Counted;

static_assert(std::is_same_v<Queue<int>, std::deque<int, PoolAllocator<int>>>);
static_assert(std::random_access_iterator<Queue<int>::iterator>);
static_assert(std::random_access_iterator<Queue<int>::const_iterator>);

// Only a few fit one chunk.
struct Large {
  Large() = default;
  explicit Large(int number) : counted(number) {}
  bool operator==(const Large&) const = default;

  Counted counted;
  std::array<char, 300> filling{};
};

// The model is a vector: the deque of libstdc++ 12 empties its strings when an empty range is inserted among them.
template <class T>
void ChangeAtAnEnd(Queue<T>& queue, std::vector<T>& model, std::size_t draw) {
  const T value = sequence_model::Make<T>(static_cast<int>(draw % 40));
  const std::size_t some = draw / 5 % 50;
  const std::size_t present = std::min(some, model.size());
  switch (draw % 5) {
    case 0:
      for (std::size_t i = 0; i < some; ++i) queue.push_front(value);
      model.insert(model.begin(), some, value);
      return;
    case 1:
      for (std::size_t i = 0; i < some; ++i) queue.push_back(value);
      model.insert(model.end(), some, value);
      return;
    case 2:
      for (std::size_t i = 0; i < present; ++i) queue.pop_back();
      model.resize(model.size() - present);
      return;
    case 3:
      for (std::size_t i = 0; i < present; ++i) queue.pop_front();
      break;
    default:
      queue.erase(queue.begin(), queue.begin() + static_cast<std::ptrdiff_t>(present));
  }
  model.erase(model.begin(), model.begin() + static_cast<std::ptrdiff_t>(present));
}

template <class T>
bool BehavesLikeStdDeque() {
  return rc::check([] {
    constexpr int kKinds = 11;
    Queue<T> queue;
    std::vector<T> model;
    const auto changes = *rc::gen::container<std::vector<std::pair<int, std::size_t>>>(
        rc::gen::pair(rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, 3 * kKinds)),
                      rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::size_t>(0, 1000))));
    for (const auto& [kind, draw] : changes) {
      kind < kKinds ? sequence_model::Change(queue, model, kind, draw) : ChangeAtAnEnd(queue, model, draw);
      RC_ASSERT(std::equal(queue.begin(), queue.end(), model.begin(), model.end()));
      RC_ASSERT(std::equal(queue.crbegin(), queue.crend(), model.crbegin(), model.crend()));
    }
    const Queue<T> copy = queue;
    const Queue<T> taken = std::move(queue);
    RC_ASSERT(std::equal(taken.begin(), taken.end(), model.begin(), model.end()));
    RC_ASSERT(std::equal(copy.begin(), copy.end(), model.begin(), model.end()));
  });
}

TEST(Queue, BehavesLikeStdDeque) {
  EXPECT_TRUE(BehavesLikeStdDeque<int>());
  EXPECT_TRUE(BehavesLikeStdDeque<std::string>());
  EXPECT_TRUE(BehavesLikeStdDeque<Large>());
  EXPECT_EQ(Counted::there, 0) << "each element is constructed once and destroyed once";
}

TEST(Queue, ElementsStayInPlaceWhileBothEndsChange) {
  Queue<int> queue{7};
  const int* const place = &queue.front();
  for (int i = 0; i < 5000; ++i) {
    queue.push_back(i);
    queue.push_front(i);
  }
  queue.erase(queue.begin(), queue.begin() + 5000);
  EXPECT_EQ(&queue.front(), place);
  EXPECT_EQ(*place, 7);
}

TEST(Queue, InsertAndEraseReturnTheStandardsIterators) {
  Queue<int> queue{1, 2, 3, 4, 5, 6};
  EXPECT_EQ(*queue.erase(queue.begin() + 1), 3);
  EXPECT_EQ(*queue.erase(queue.end() - 2), 6);
  const auto inserted = queue.insert(queue.begin() + 2, 2, 9);
  EXPECT_EQ(inserted - queue.begin(), 2);
  EXPECT_EQ(*queue.insert(queue.cbegin(), 8), 8);
  EXPECT_EQ(queue, (Queue<int>{8, 1, 3, 9, 9, 4, 6}));
  EXPECT_TRUE(queue.begin() < queue.cend());
}

TEST(Queue, AConstructorThatThrowsAddsNothing) {
  Queue<std::string> queue;
  const std::string empty;
  for (std::size_t size = 0; size < 200; ++size) {
    EXPECT_THROW(queue.emplace_back(empty, 1), std::out_of_range);
    EXPECT_THROW(queue.emplace_front(empty, 1), std::out_of_range);
    ASSERT_EQ(queue, Queue<std::string>(size, "x"));
    queue.emplace_back("x");
  }
}

TEST(Queue, WorksWithTheStandardLibrary) {
  Queue<int> queue{3, 1, 2};
  std::sort(queue.begin(), queue.end());
  EXPECT_LT(queue, (Queue<int>{1, 2, 4}));
  EXPECT_THROW(static_cast<void>(queue.at(3)), std::out_of_range);
  std::queue<std::unique_ptr<int>, Queue<std::unique_ptr<int>>> adapted;
  adapted.push(std::make_unique<int>(4));
  EXPECT_EQ(*adapted.front(), 4);
}

}  // namespace
}  // namespace core::queue_test
