// Queue: a std::deque that allocates from the pool (blocks.h).
//
// Every journal is one, and so is each direction of a session. The standard deque allocates even when it is empty or
// moved, divides to find its size, and allocates for every large element. So std::deque is specialised for our
// allocator, like std::vector in list.h. As in the standard, elements stay in place when others are added or removed at
// either end.
//
// Each element has a position, which counts up at the back and down at the front and may wrap. Consecutive positions
// share a chunk, and a ring holds the chunks' addresses.
#pragma once

#include <algorithm>
#include <bit>
#include <compare>
#include <cstddef>
#include <deque>
#include <initializer_list>
#include <iterator>
#include <limits>
#include <new>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include "protocols/core/blocks.h"
#include "protocols/core/likely.h"
#include "protocols/core/variants.h"

namespace core {

template <class T>
using Queue = std::deque<T, PoolAllocator<T>>;

namespace internal {

inline void PrefetchBytes(const void* first, std::size_t bytes) {
#pragma GCC unroll 4
  for (std::size_t at = 0; at < bytes; at += kCacheLine) __builtin_prefetch(static_cast<const char*>(first) + at, 1);
}

// The addresses of a queue's chunks, whatever the type of its elements. It owns no memory: the queue calls Free.
struct ChunkRing {
  void** slots = nullptr;  // null where there is no chunk
  std::size_t mask = 0;    // the number of slots, which is a power of two, minus one

  [[nodiscard]] void*& operator[](std::size_t chunk) const { return slots[chunk & mask]; }
  // Allocates `chunk`, which is next to the `count` chunks from `first` on.
  void Add(std::size_t chunk, std::size_t first, std::size_t count, std::size_t bytes);
  void Drop(std::size_t chunk, std::size_t bytes) const noexcept;
  void Free(std::size_t bytes) const noexcept;
};

// As many as fit 1 KiB, but at least eight.
template <class T>
constexpr std::size_t ElementsPerChunk() {
  constexpr std::size_t kBytes = 1024;
  return std::bit_floor(std::max<std::size_t>(kBytes / sizeof(T), 8));
}

template <class T>
T* ElementAt(const ChunkRing& ring, std::size_t position) {
  return static_cast<T*>(ring[position / ElementsPerChunk<T>()]) + position % ElementsPerChunk<T>();
}

template <class T>
struct QueueIterator {
  using iterator_category = std::random_access_iterator_tag;
  using value_type = std::remove_const_t<T>;
  using difference_type = std::ptrdiff_t;
  using pointer = T*;
  using reference = T&;

  ChunkRing ring;
  std::size_t position = 0;

  // NOLINTNEXTLINE(google-explicit-constructor): an iterator converts to a const_iterator
  operator QueueIterator<const T>() const requires(!std::is_const_v<T>) { return {ring, position}; }

  T* operator->() const { return ElementAt<value_type>(ring, position); }
  T& operator*() const { return *operator->(); }
  T& operator[](std::ptrdiff_t by) const { return *(*this + by); }

  QueueIterator& operator+=(std::ptrdiff_t by) {
    position += static_cast<std::size_t>(by);
    return *this;
  }
  QueueIterator& operator-=(std::ptrdiff_t by) { return *this += -by; }
  QueueIterator& operator++() { return *this += 1; }
  QueueIterator& operator--() { return *this -= 1; }
  QueueIterator operator++(int) { return {ring, position++}; }
  QueueIterator operator--(int) { return {ring, position--}; }
  friend QueueIterator operator+(QueueIterator at, std::ptrdiff_t by) { return at += by; }
  friend QueueIterator operator+(std::ptrdiff_t by, QueueIterator at) { return at += by; }
  friend QueueIterator operator-(QueueIterator at, std::ptrdiff_t by) { return at -= by; }
  friend std::ptrdiff_t operator-(const QueueIterator& a, const QueueIterator& b) {
    return static_cast<std::ptrdiff_t>(a.position - b.position);
  }
  friend bool operator==(const QueueIterator& a, const QueueIterator& b) { return a.position == b.position; }
  friend std::strong_ordering operator<=>(const QueueIterator& a, const QueueIterator& b) { return a - b <=> 0; }
};

}  // namespace internal
}  // namespace core

// NOLINTBEGIN(readability-identifier-naming,modernize-use-nodiscard): the standard's names and declarations
template <class T>
class std::deque<T, core::PoolAllocator<T>> {  // NOLINT(cert-dcl58-cpp): C++20 [namespace.std] allows it
 public:
  using value_type = T;
  using allocator_type = core::PoolAllocator<T>;
  using size_type = std::size_t;
  using difference_type = std::ptrdiff_t;
  using reference = T&;
  using const_reference = const T&;
  using pointer = T*;
  using const_pointer = const T*;
  using iterator = core::internal::QueueIterator<T>;
  using const_iterator = core::internal::QueueIterator<const T>;
  using reverse_iterator = std::reverse_iterator<iterator>;
  using const_reverse_iterator = std::reverse_iterator<const_iterator>;

  deque() = default;
  explicit deque(const allocator_type& /*unused*/) noexcept {}
  explicit deque(std::size_t count, const allocator_type& /*unused*/ = {}) : deque() { resize(count); }
  deque(std::size_t count, const T& value, const allocator_type& /*unused*/ = {}) : deque() { resize(count, value); }
  deque(std::initializer_list<T> values, const allocator_type& /*unused*/ = {}) : deque(values.begin(), values.end()) {}
  template <std::input_iterator It>
  deque(It first, It last, const allocator_type& /*unused*/ = {}) : deque() {
    for (; first != last; ++first) emplace_back(*first);
  }
  deque(const deque& other) : deque(other.begin(), other.end()) {}
  deque(const deque& other, const allocator_type& /*unused*/) : deque(other) {}
  deque(deque&& other) noexcept { swap(other); }
  deque(deque&& other, const allocator_type& /*unused*/) noexcept { swap(other); }
  deque& operator=(const deque& other) {
    if (this != &other) deque(other).swap(*this);
    return *this;
  }
  deque& operator=(deque&& other) noexcept {
    deque(std::move(other)).swap(*this);
    return *this;
  }
  deque& operator=(std::initializer_list<T> values) {
    assign(values);
    return *this;
  }
  ~deque() {
    if (ring_.slots != nullptr) Release();
  }

  allocator_type get_allocator() const noexcept { return {}; }

  iterator begin() noexcept { return {ring_, begin_}; }
  iterator end() noexcept { return {ring_, end_}; }
  const_iterator begin() const noexcept { return {ring_, begin_}; }
  const_iterator end() const noexcept { return {ring_, end_}; }
  const_iterator cbegin() const noexcept { return begin(); }
  const_iterator cend() const noexcept { return end(); }
  reverse_iterator rbegin() noexcept { return reverse_iterator(end()); }
  reverse_iterator rend() noexcept { return reverse_iterator(begin()); }
  const_reverse_iterator rbegin() const noexcept { return const_reverse_iterator(end()); }
  const_reverse_iterator rend() const noexcept { return const_reverse_iterator(begin()); }
  const_reverse_iterator crbegin() const noexcept { return rbegin(); }
  const_reverse_iterator crend() const noexcept { return rend(); }

  bool empty() const noexcept { return begin_ == end_; }
  std::size_t size() const noexcept { return end_ - begin_; }
  static constexpr std::size_t max_size() noexcept { return std::numeric_limits<std::ptrdiff_t>::max() / sizeof(T); }
  T& operator[](std::size_t place) { return *At(begin_ + place); }
  const T& operator[](std::size_t place) const { return *At(begin_ + place); }
  T& at(std::size_t place) { return *At(begin_ + Checked(place)); }
  const T& at(std::size_t place) const { return *At(begin_ + Checked(place)); }
  T& front() { return *At(begin_); }
  const T& front() const { return *At(begin_); }
  T& back() { return *At(end_ - 1); }
  const T& back() const { return *At(end_ - 1); }

  template <class... Parts>
  T& emplace_back(Parts&&... parts) {
    const std::size_t position = end_;
    if (core::Rarely(position % PerChunk() == 0)) AddChunkFor(position);
    T* made = ::new (static_cast<void*>(At(position))) T(std::forward<Parts>(parts)...);
    end_ = position + 1;
    return *made;
  }
  // Like push_back, but moves the value with core::ValueOf.
  void MoveIn(T&& value) {
    const std::size_t position = end_;
    if (core::Rarely(position % PerChunk() == 0)) AddChunkFor(position);
    ::new (static_cast<void*>(At(position))) T(core::ValueOf(std::move(value)));
    end_ = position + 1;
  }
  template <class... Parts>
  T& emplace_front(Parts&&... parts) {
    if (begin_ % PerChunk() == 0) AddChunkFor(begin_ - 1);
    T* made = ::new (static_cast<void*>(At(begin_ - 1))) T(std::forward<Parts>(parts)...);
    --begin_;
    return *made;
  }
  void push_back(const T& value) { emplace_back(value); }
  void push_back(T&& value) { emplace_back(std::move(value)); }
  void push_front(const T& value) { emplace_front(value); }
  void push_front(T&& value) { emplace_front(std::move(value)); }
  void pop_front() noexcept {
    const std::size_t position = begin_++;
    Destroy(position);
    if ((position + 1) % PerChunk() == 0) ring_.Drop(position / PerChunk(), ChunkBytes());
  }
  // Like `count` calls of pop_front, but faster.
  void PopFront(std::size_t count) noexcept {
    while (count > 0) {
      const std::size_t position = begin_;
      const std::size_t here = std::min(count, PerChunk() - position % PerChunk());
      count -= here;
      begin_ += here;
      // The elements of a long queue left the cache long ago, and each is read to be destroyed.
      constexpr std::size_t kAhead = 2 * PerChunk();
      if (count > kAhead) core::internal::PrefetchBytes(ring_[(position + kAhead) / PerChunk()], ChunkBytes());
      for (T *value = At(position), *const last = value + here; value != last; ++value) {
        if (core::NeedsDestructor(*value)) RunDestructor(value);
      }
      if ((position + here) % PerChunk() == 0) ring_.Drop(position / PerChunk(), ChunkBytes());
    }
  }
  // Like PopFront, if core::NeedsDestructor is false for each of them. It does not read them.
  void PopFrontPlain(std::size_t count) noexcept {
    const std::size_t chunks = (begin_ % PerChunk() + count) / PerChunk();
    for (std::size_t i = 0; i < chunks; ++i) ring_.Drop(begin_ / PerChunk() + i, ChunkBytes());
    begin_ += count;
  }
  void pop_back() noexcept {
    const std::size_t position = --end_;
    Destroy(position);
    if (position % PerChunk() == 0) ring_.Drop(position / PerChunk(), ChunkBytes());
  }

  template <class... Parts>
  iterator emplace(const_iterator before, Parts&&... parts) {
    if (before != cbegin()) return InsertBy(before, [&] { emplace_back(std::forward<Parts>(parts)...); });
    emplace_front(std::forward<Parts>(parts)...);
    return begin();
  }
  iterator insert(const_iterator before, const T& value) { return emplace(before, value); }
  iterator insert(const_iterator before, T&& value) { return emplace(before, std::move(value)); }
  iterator insert(const_iterator before, std::size_t count, const T& value) {
    return InsertBy(before, [&] { resize(size() + count, value); });
  }
  iterator insert(const_iterator before, std::initializer_list<T> values) {
    return insert(before, values.begin(), values.end());
  }
  template <std::input_iterator It>
  iterator insert(const_iterator before, It first, It last) {
    return InsertBy(before, [&] {
      for (; first != last; ++first) emplace_back(*first);
    });
  }

  iterator erase(const_iterator at) { return erase(at, at + 1); }
  iterator erase(const_iterator first, const_iterator last) {
    const iterator from{ring_, first.position};
    const iterator to{ring_, last.position};
    if (from == to) return to;
    if (from - begin() < end() - to) {
      PopFront(static_cast<std::size_t>(std::move_backward(begin(), from, to) - begin()));
      return to;
    }
    Shorten(static_cast<std::size_t>(std::move(to, end(), from) - begin()));
    return from;
  }
  void clear() noexcept { Shorten(0); }

  void shrink_to_fit() {}
  void resize(std::size_t count) {
    while (size() < count) emplace_back();
    Shorten(count);
  }
  void resize(std::size_t count, const T& value) {
    while (size() < count) emplace_back(value);
    Shorten(count);
  }
  void assign(std::size_t count, const T& value) { deque(count, value).swap(*this); }
  void assign(std::initializer_list<T> values) { deque(values).swap(*this); }
  template <std::input_iterator It>
  void assign(It first, It last) {
    deque(first, last).swap(*this);
  }
  void swap(deque& other) noexcept {
    std::swap(ring_, other.ring_);
    std::swap(begin_, other.begin_);
    std::swap(end_, other.end_);
  }

 private:
  static constexpr std::size_t PerChunk() { return core::internal::ElementsPerChunk<T>(); }
  static constexpr std::size_t ChunkBytes() { return PerChunk() * sizeof(T); }
  T* At(std::size_t position) const { return core::internal::ElementAt<T>(ring_, position); }

  std::size_t Checked(std::size_t place) const {
    if (place >= size()) throw std::out_of_range("core::Queue::at");
    return place;
  }

  void AddChunkFor(std::size_t position) {
    const std::size_t chunks = (begin_ % PerChunk() + size() + PerChunk() - 1) / PerChunk();
    ring_.Add(position / PerChunk(), begin_ / PerChunk(), chunks, ChunkBytes());
  }
  void Destroy(std::size_t position) noexcept {
    if (T* value = At(position); core::NeedsDestructor(*value)) RunDestructor(value);
  }
  // Not inline: queues destroy their elements in many places.
  [[gnu::noinline]] static void RunDestructor(T* value) noexcept { value->~T(); }
  [[gnu::noinline]] void Shorten(std::size_t count) noexcept {
    while (size() > count) pop_back();
  }
  [[gnu::noinline]] void Release() noexcept {
    if constexpr (!std::is_trivially_destructible_v<T>) clear();
    ring_.Free(ChunkBytes());
  }

  // Moves the elements that `append` adds at the end to their place.
  template <class Append>
  iterator InsertBy(const_iterator before, Append&& append) {
    const std::size_t added = end_;
    append();
    const iterator first{ring_, before.position};
    std::rotate(first, iterator{ring_, added}, end());
    return first;
  }

  // The chunks are those of the positions from begin_ to end_, both rounded outwards to whole chunks.
  core::internal::ChunkRing ring_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};
// NOLINTEND(readability-identifier-naming,modernize-use-nodiscard)
