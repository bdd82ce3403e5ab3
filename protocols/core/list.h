// List: std::vector for a simulation, and quicker to compile.
//
// A node's lists are of some hundred types, and std::vector grows in code of its own for each type of argument that is
// appended: with it, a protocol takes a quarter longer to compile. Here a list of any type has one function that makes
// room. Elements move without exceptions, those that are bytes all at once, into blocks of the pool.
#pragma once

#include <algorithm>
#include <compare>
#include <concepts>
#include <cstddef>
#include <cstring>
#include <initializer_list>
#include <iterator>
#include <limits>
#include <memory>
#include <new>
#include <stdexcept>
#include <type_traits>
#include <utility>
#include <vector>

#include "protocols/core/blocks.h"

namespace core {

// All of std::vector's members but the constructors that take an allocator.
template <class T>
class List {
 public:
  using value_type = T;
  using allocator_type = PoolAllocator<T>;
  using size_type = std::size_t;
  using difference_type = std::ptrdiff_t;
  using reference = T&;
  using const_reference = const T&;
  using pointer = T*;
  using const_pointer = const T*;
  using iterator = T*;
  using const_iterator = const T*;
  using reverse_iterator = std::reverse_iterator<T*>;
  using const_reverse_iterator = std::reverse_iterator<const T*>;

  List() = default;
  explicit List(std::size_t count) : List() { resize(count); }
  List(std::size_t count, const T& value) : List() { resize(count, value); }
  List(std::initializer_list<T> values) : List(values.begin(), values.end()) {}
  template <std::input_iterator It>
  List(It first, It last) : List() {
    for (; first != last; ++first) emplace_back(*first);
  }
  // What a List was in 0.1: functions written for either take both.
  template <std::same_as<std::vector<T, PoolAllocator<T>>> Vector>
  List(const Vector& other) : List(other.begin(), other.end()) {}
  operator std::vector<T, PoolAllocator<T>>() const { return {begin(), end()}; }
  List(const List& other) : List() { Copy(other); }
  List(List&& other) noexcept { swap(other); }
  List& operator=(const List& other) {
    if (this == &other) return *this;
    clear();
    Copy(other);
    return *this;
  }
  List& operator=(List&& other) noexcept {
    List taken(std::move(other));
    swap(taken);
    return *this;
  }
  List& operator=(std::initializer_list<T> values) { return *this = List(values); }
  ~List() {
    if (first_ != nullptr) Release(first_, size_, room_);
  }

  allocator_type get_allocator() const noexcept { return {}; }

  iterator begin() noexcept { return first_; }
  iterator end() noexcept { return first_ + size_; }
  const_iterator begin() const noexcept { return first_; }
  const_iterator end() const noexcept { return first_ + size_; }
  const_iterator cbegin() const noexcept { return begin(); }
  const_iterator cend() const noexcept { return end(); }
  reverse_iterator rbegin() noexcept { return reverse_iterator(end()); }
  reverse_iterator rend() noexcept { return reverse_iterator(begin()); }
  const_reverse_iterator rbegin() const noexcept { return const_reverse_iterator(end()); }
  const_reverse_iterator rend() const noexcept { return const_reverse_iterator(begin()); }
  const_reverse_iterator crbegin() const noexcept { return rbegin(); }
  const_reverse_iterator crend() const noexcept { return rend(); }

  bool empty() const noexcept { return size_ == 0; }
  std::size_t size() const noexcept { return size_; }
  std::size_t capacity() const noexcept { return room_; }
  static constexpr std::size_t max_size() noexcept { return std::numeric_limits<std::ptrdiff_t>::max() / sizeof(T); }
  T* data() noexcept { return first_; }
  const T* data() const noexcept { return first_; }
  T& operator[](std::size_t place) { return first_[place]; }
  const T& operator[](std::size_t place) const { return first_[place]; }
  T& at(std::size_t place) { return first_[Checked(place)]; }
  const T& at(std::size_t place) const { return first_[Checked(place)]; }
  T& front() { return first_[0]; }
  const T& front() const { return first_[0]; }
  T& back() { return first_[size_ - 1]; }
  const T& back() const { return first_[size_ - 1]; }

  // What it is made of may belong to this list.
  template <class... Parts>
  T& emplace_back(Parts&&... parts) {
    if (size_ == room_) [[unlikely]]
      return AppendGrown(T(std::forward<Parts>(parts)...));
    return Append(std::forward<Parts>(parts)...);
  }
  void push_back(const T& value) { emplace_back(value); }
  void push_back(T&& value) { emplace_back(std::move(value)); }
  // What it is made of lies elsewhere: cheaper, to compile too.
  template <class... Parts>
  T& Append(Parts&&... parts) {
    if (size_ == room_) [[unlikely]]
      Grow(size_ + 1);
    T* made = ::new (static_cast<void*>(first_ + size_)) T(std::forward<Parts>(parts)...);
    ++size_;
    return *made;
  }
  void pop_back() { first_[--size_].~T(); }

  template <class... Parts>
  iterator emplace(const_iterator before, Parts&&... parts) {
    List added;
    added.emplace_back(std::forward<Parts>(parts)...);
    return Insert(before, added);
  }
  iterator insert(const_iterator before, const T& value) { return emplace(before, value); }
  iterator insert(const_iterator before, T&& value) { return emplace(before, std::move(value)); }
  iterator insert(const_iterator before, std::size_t count, const T& value) {
    List added(count, value);
    return Insert(before, added);
  }
  iterator insert(const_iterator before, std::initializer_list<T> values) {
    return insert(before, values.begin(), values.end());
  }
  template <std::input_iterator It>
  iterator insert(const_iterator before, It first, It last) {
    List added(first, last);
    return Insert(before, added);
  }

  iterator erase(const_iterator at) { return erase(at, at + 1); }
  iterator erase(const_iterator first, const_iterator last) {
    T* gap = first_ + (first - first_);
    const auto count = static_cast<std::size_t>(last - first);
    if (count == 0) return gap;
    Destroy(gap, count);
    Move(gap + count, static_cast<std::size_t>(end() - last), gap);
    size_ -= count;
    return gap;
  }
  void clear() noexcept {
    Destroy(first_, size_);
    size_ = 0;
  }

  void reserve(std::size_t count) {
    if (count > room_) Grow(count);
  }
  void shrink_to_fit() { List(*this).swap(*this); }
  void resize(std::size_t count) {
    reserve(count);
    while (size_ < count) Append();
    Shorten(count);
  }
  void resize(std::size_t count, const T& value) {
    while (size_ < count) emplace_back(value);
    Shorten(count);
  }
  void assign(std::size_t count, const T& value) { *this = List(count, value); }
  void assign(std::initializer_list<T> values) { *this = List(values); }
  template <std::input_iterator It>
  void assign(It first, It last) {
    *this = List(first, last);
  }
  void swap(List& other) noexcept {
    std::swap(first_, other.first_);
    std::swap(size_, other.size_);
    std::swap(room_, other.room_);
  }
  friend void swap(List& a, List& b) noexcept { a.swap(b); }

  friend bool operator==(const List& a, const List& b) { return std::equal(a.begin(), a.end(), b.begin(), b.end()); }
  friend auto operator<=>(const List& a, const List& b) {
    return std::lexicographical_compare_three_way(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  std::size_t Checked(std::size_t place) const {
    if (place >= size_) throw std::out_of_range("core::List::at");
    return place;
  }

  // Not inline, like Grow: every struct and every variant that holds a list would have this code again.
  [[gnu::noinline]] static void Release(T* first, std::size_t size, std::size_t room) noexcept {
    Destroy(first, size);
    allocator_type().deallocate(first, room);
  }
  static void Destroy(T* first, std::size_t count) noexcept {
    if constexpr (!std::is_trivially_destructible_v<T>) {
      for (; count > 0; --count, ++first) first->~T();
    }
  }

  void Copy(const List& other) {
    if (other.size_ > 0) CopyElements(other);
  }
  [[gnu::noinline]] void CopyElements(const List& other) {
    reserve(other.size_);
    if constexpr (std::is_trivially_copyable_v<T>) {
      std::memcpy(static_cast<void*>(first_), other.first_, other.size_ * sizeof(T));
      size_ = other.size_;
    } else {
      for (const T& value : other) {
        ::new (static_cast<void*>(first_ + size_)) T(value);
        ++size_;  // one by one: what is made so far goes if the next one throws
      }
    }
  }
  void Shorten(std::size_t count) {
    while (size_ > count) pop_back();
  }

  // Makes room for at least `count`.
  [[gnu::noinline]] void Grow(std::size_t count) {
    if (count > max_size()) throw std::length_error("core::List");
    constexpr std::size_t kLeast = internal::kSmallestBlock / sizeof(T);
    const std::size_t room = std::max(std::max(count, kLeast), 2 * room_);
    T* to = allocator_type().allocate(room);
    Move(first_, size_, to);
    if (first_ != nullptr) allocator_type().deallocate(first_, room_);
    first_ = to;
    room_ = room;
  }
  [[gnu::noinline]] T& AppendGrown(T&& value) { return Append(std::move(value)); }

  // Takes all that `added` has.
  [[gnu::noinline]] iterator Insert(const_iterator before, List& added) {
    const auto place = static_cast<std::size_t>(before - first_);
    if (added.empty()) return first_ + place;
    reserve(size_ + added.size_);
    T* gap = first_ + place;
    Move(gap, size_ - place, gap + added.size_);
    Move(added.first_, added.size_, gap);
    size_ += std::exchange(added.size_, 0);
    return gap;
  }

  // To another place, which may overlap and holds nothing else.
  static void Move(T* from, std::size_t count, T* to) noexcept {
    if constexpr (std::is_trivially_copyable_v<T>) {
      if (count > 0) std::memmove(static_cast<void*>(to), from, count * sizeof(T));
    } else if (count > 0) {
      MoveEach(from, count, to);
    }
  }
  [[gnu::noinline]] static void MoveEach(T* from, std::size_t count, T* to) noexcept {
    const bool forward = to < from;
    for (std::size_t i = 0; i < count; ++i) {
      const std::size_t place = forward ? i : count - 1 - i;
      ::new (static_cast<void*>(to + place)) T(std::move(from[place]));
      from[place].~T();
    }
  }

  T* first_ = nullptr;
  std::size_t size_ = 0;
  std::size_t room_ = 0;
};
template <class It>
List(It, It) -> List<typename std::iterator_traits<It>::value_type>;

}  // namespace core

// Found by who calls them as they are called for a std::vector.
namespace std {
template <class T, class Predicate>
size_t erase_if(core::List<T>& list, Predicate predicate) {  // NOLINT(cert-dcl58-cpp)
  const auto kept = remove_if(list.begin(), list.end(), predicate);
  const auto erased = static_cast<size_t>(list.end() - kept);
  list.erase(kept, list.end());
  return erased;
}
template <class T, class Value>
size_t erase(core::List<T>& list, const Value& value) {  // NOLINT(cert-dcl58-cpp)
  return erase_if(list, [&value](const T& one) { return one == value; });
}
}  // namespace std
