// List: a std::vector that allocates from the pool (blocks.h).
//
// Nodes use a few hundred list types, and the standard vector instantiates its growth code for each type of
// appended argument. That makes a protocol take a quarter longer to compile. So std::vector is specialised for our
// allocator, as C++20 [namespace.std] allows, and one function grows lists of all types. Moving an element must not
// throw.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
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
#include "protocols/core/likely.h"
#include "protocols/core/variants.h"

namespace core {

template <class T>
using List = std::vector<T, PoolAllocator<T>>;

// Replaces std::erase_if, whose unrolled search inlines the predicate eight times.
template <class Container, class Predicate>
std::size_t EraseIf(Container& values, Predicate predicate) {
  if constexpr (std::is_pointer_v<typename Container::iterator>) {
    auto* kept = values.begin();
    for (auto& value : values) {
      if (predicate(value)) continue;
      if (kept != &value) *kept = std::move(value);
      ++kept;
    }
    const auto erased = static_cast<std::size_t>(values.end() - kept);
    values.erase(kept, values.end());
    return erased;
  } else {
    return erase_if(values, predicate);
  }
}

namespace internal {

// The properties of the element type that are needed to grow a list.
struct ElementType {
  std::size_t size;
  std::size_t least;  // the number of elements that fit the smallest block
  std::size_t most;
  void (*move)(void* from, std::size_t count, void* to) noexcept;  // null: they are copied as bytes
};
struct Storage {
  void* first;
  std::size_t room;
};
// Moves `size` elements to a block for at least `count`, and frees the old one.
Storage GrowStorage(Storage old, std::size_t size, std::size_t count, const ElementType& type);
// A block for a list that has none.
void* NewStorage(std::size_t bytes);
void FreeStorage(void* first, std::size_t bytes) noexcept;

// The same by number of elements. Most lists in messages have one, and then the block's class is a constant.
template <std::size_t kSize>
[[gnu::noinline]] void* NewElements(std::size_t count) {
  return Usually(count == 1) ? PoolAllocator<char>().allocate(kSize) : NewStorage(count * kSize);
}
template <std::size_t kSize>
[[gnu::noinline]] void FreeElements(void* first, std::size_t count) noexcept {
  if (Usually(count == 1)) return PoolAllocator<char>().deallocate(static_cast<char*>(first), kSize);
  FreeStorage(first, count * kSize);
}

}  // namespace internal
}  // namespace core

// A list of bool keeps the standard implementation, which packs bits.
template <class T>
requires(!std::is_same_v<T, bool>) class std::vector<T, core::PoolAllocator<T>> {
 public:
  using value_type = T;
  using allocator_type = core::PoolAllocator<T>;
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

  vector() = default;
  explicit vector(const allocator_type&) noexcept {}
  explicit vector(std::size_t count, const allocator_type& = {}) : vector() { resize(count); }
  vector(std::size_t count, const T& value, const allocator_type& = {}) : vector() { resize(count, value); }
  vector(std::initializer_list<T> values, const allocator_type& = {}) : vector(values.begin(), values.end()) {}
  template <std::input_iterator It>
  vector(It first, It last, const allocator_type& = {}) : vector() {
    if constexpr (requires { last - first; }) reserve(static_cast<std::size_t>(last - first));
    if constexpr (std::is_pointer_v<It> && std::is_trivially_copyable_v<T>) {
      size_ = static_cast<std::size_t>(last - first);
      for (T* to = first_; first != last; ++first, ++to) ::new (static_cast<void*>(to)) T(*first);
    } else {
      for (; first != last; ++first) Append(*first);
    }
  }
  vector(const vector& other) : vector() { Copy(other); }
  vector(const vector& other, const allocator_type&) : vector(other) {}
  vector(vector&& other) noexcept : first_(other.first_), size_(other.size_), room_(other.room_) {
    other.first_ = nullptr;
    other.size_ = other.room_ = 0;
  }
  vector(vector&& other, const allocator_type&) noexcept : vector(std::move(other)) {}
  vector& operator=(const vector& other) {
    if (this == &other) return *this;
    clear();
    Copy(other);
    return *this;
  }
  vector& operator=(vector&& other) noexcept {
    vector taken(std::move(other));
    swap(taken);
    return *this;
  }
  vector& operator=(std::initializer_list<T> values) { return *this = vector(values); }
  ~vector() {
    if (first_ == nullptr) return;
    if constexpr (std::is_trivially_destructible_v<T>) {
      core::internal::FreeElements<sizeof(T)>(first_, room_);
    } else {
      Release(first_, size_, room_);
    }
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

  // The arguments may refer to elements of this list.
  template <class... Parts>
  T& emplace_back(Parts&&... parts) {
    return Append(T(std::forward<Parts>(parts)...));
  }
  void push_back(const T& value) {
    if constexpr (FitsRegisters()) {
      Append(T(value));
    } else {
      const T* from = __builtin_addressof(value);
      if (size_ == room_) [[unlikely]]
        from = Grow(size_ + 1, const_cast<T*>(from));
      ::new (static_cast<void*>(first_ + size_)) T(*from);
      ++size_;
    }
  }
  void push_back(T&& value) {
    if constexpr (FitsRegisters()) {
      Append(T(std::move(value)));
    } else {
      T* from = __builtin_addressof(value);
      if (size_ == room_) [[unlikely]]
        from = Grow(size_ + 1, from);
      ::new (static_cast<void*>(first_ + size_)) T(std::move(*from));
      ++size_;
    }
  }
  // The arguments must not refer to elements of this list. Faster than emplace_back, also to compile.
  template <class... Parts>
  T& Append(Parts&&... parts) {
    if (size_ == room_) [[unlikely]]
      Grow(size_ + 1);
    T* made = ::new (static_cast<void*>(first_ + size_)) T(std::forward<Parts>(parts)...);
    ++size_;
    return *made;
  }
  // Appends `count` elements that the caller must assign, and returns the first.
  T* Extend(std::size_t count) requires std::is_trivially_copyable_v<T> {
    if (count > room_ - size_) [[unlikely]]
      Grow(size_ + count);
    size_ += count;
    return end() - count;
  }
  // For a long list that grows at its end: starts to load the memory that later elements will take.
  void PrefetchRoom() const {
    constexpr std::size_t kAhead = 1 + 192 / sizeof(T);
    if (size_ + kAhead < room_) core::Prefetch(first_[size_ + kAhead]);
  }
  void pop_back() { first_[--size_].~T(); }

  template <class... Parts>
  iterator emplace(const_iterator before, Parts&&... parts) {
    T value = T(std::forward<Parts>(parts)...);
    return ::new (static_cast<void*>(OpenGap(before, 1))) T(std::move(value));
  }
  iterator insert(const_iterator before, const T& value) { return emplace(before, value); }
  iterator insert(const_iterator before, T&& value) { return emplace(before, std::move(value)); }
  iterator insert(const_iterator before, std::size_t count, const T& value) {
    vector added(count, value);
    return Insert(before, added);
  }
  iterator insert(const_iterator before, std::initializer_list<T> values) {
    return insert(before, values.begin(), values.end());
  }
  template <std::input_iterator It>
  iterator insert(const_iterator before, It first, It last) {
    if constexpr (std::is_pointer_v<It> && std::is_trivially_copyable_v<T>) {
      const auto count = static_cast<std::size_t>(last - first);
      if (T* const gap = end(); before == gap && count <= room_ - size_) {
        size_ += count;
        for (T* to = gap; first != last; ++first, ++to) ::new (static_cast<void*>(to)) T(*first);
        return gap;
      }
    }
    vector added(first, last);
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
  // Like clear, if core::NeedsDestructor is false for every element.
  void ClearPlain() noexcept { size_ = 0; }

  void reserve(std::size_t count) {
    if (count <= room_) return;
    constexpr std::size_t kFew = 64;
    if (first_ != nullptr || count > kFew || count * sizeof(T) < core::internal::kSmallestBlock) {
      Grow(count);
    } else {  // such as the entries of a message
      first_ = static_cast<T*>(core::internal::NewElements<sizeof(T)>(count));
      room_ = count;
    }
  }
  void shrink_to_fit() { vector(*this).swap(*this); }
  void resize(std::size_t count) {
    reserve(count);
    if constexpr (std::is_trivially_copyable_v<T>) {  // a loop that becomes memset
      for (T *at = first_ + size_, *last = first_ + count; at < last; ++at) ::new (static_cast<void*>(at)) T();
      size_ = count;
    } else {
      while (size_ < count) Append();
      Shorten(count);
    }
  }
  void resize(std::size_t count, const T& value) {
    while (size_ < count) emplace_back(value);
    Shorten(count);
  }
  void assign(std::size_t count, const T& value) { *this = vector(count, value); }
  void assign(std::initializer_list<T> values) { *this = vector(values); }
  template <std::input_iterator It>
  void assign(It first, It last) {
    *this = vector(first, last);
  }
  void swap(vector& other) noexcept {
    T* const first = first_;
    first_ = other.first_;
    other.first_ = first;
    std::swap(size_, other.size_);
    std::swap(room_, other.room_);
  }

 private:
  // Such a value is appended from a copy. Taking its address would force it to the stack, and a wide load of members
  // that were just stored waits until all earlier stores have reached the cache.
  static constexpr bool FitsRegisters() { return std::is_trivially_copyable_v<T> && sizeof(T) <= 32; }

  std::size_t Checked(std::size_t place) const {
    if (place >= size_) throw std::out_of_range("core::List::at");
    return place;
  }

  // Not inline, like Grow: otherwise every struct and variant that holds a list would repeat this code.
  [[gnu::noinline]] static void Release(T* first, std::size_t size, std::size_t room) noexcept {
    Destroy(first, size);
    core::internal::FreeStorage(first, room * sizeof(T));
  }
  static void Destroy(T* first, std::size_t count) noexcept {
    if constexpr (!std::is_trivially_destructible_v<T>) {
      if (count > 0) DestroyEach(first, count);
    }
  }
  [[gnu::noinline]] static void DestroyEach(T* first, std::size_t count) noexcept {
    for (; count > 0; --count, ++first) {
      if (core::NeedsDestructor(*first)) first->~T();
    }
  }

  void Copy(const vector& other) {
    if (other.size_ > 0) CopyElements(other.first_, other.size_);
  }
  // It does not take the other list's address, which would force a temporary message to the stack.
  [[gnu::noinline]] void CopyElements(const T* from, std::size_t count) {
    reserve(count);
    if constexpr (std::is_trivially_copyable_v<T>) {
      if (count == 1) {
        std::memcpy(static_cast<void*>(first_), from, sizeof(T));  // a constant size needs no call
      } else {
        std::memcpy(static_cast<void*>(first_), from, count * sizeof(T));
      }
      size_ = count;
    } else {
      for (; count > 0; --count, ++from) {
        ::new (static_cast<void*>(first_ + size_)) T(*from);
        ++size_;  // one at a time, so that the copies so far are destroyed if the next one throws
      }
    }
  }
  void Shorten(std::size_t count) {
    while (size_ > count) pop_back();
  }

  // Makes room for at least `count`. `value` may point to an element; returns its address after the move.
  [[gnu::noinline]] T* Grow(std::size_t count, T* value = nullptr) {
    const std::uintptr_t offset = reinterpret_cast<std::uintptr_t>(value) - reinterpret_cast<std::uintptr_t>(first_);
    static constexpr core::internal::ElementType kType{sizeof(T), core::internal::kSmallestBlock / sizeof(T),
                                                       max_size(), Mover()};
    const core::internal::Storage grown = core::internal::GrowStorage({first_, room_}, size_, count, kType);
    first_ = static_cast<T*>(grown.first);
    room_ = grown.room;
    return offset < size_ * sizeof(T) ? first_ + offset / sizeof(T) : value;
  }
  static constexpr decltype(core::internal::ElementType::move) Mover() {
    if constexpr (std::is_trivially_copyable_v<T>) {
      return nullptr;
    } else {
      return &MoveEach;
    }
  }

  // Opens a gap of `count` elements and returns it. The caller must construct them.
  T* OpenGap(const_iterator before, std::size_t count) {
    const auto place = static_cast<std::size_t>(before - first_);
    reserve(size_ + count);
    T* gap = first_ + place;
    if (count > 0) Move(gap, size_ - place, gap + count);
    size_ += count;
    return gap;
  }
  // Moves all elements out of `added`.
  [[gnu::noinline]] iterator Insert(const_iterator before, vector& added) {
    T* gap = OpenGap(before, added.size_);
    Move(added.first_, std::exchange(added.size_, 0), gap);
    return gap;
  }

  // The target may overlap the source, and must hold no other elements.
  static void Move(T* from, std::size_t count, T* to) noexcept {
    if constexpr (std::is_trivially_copyable_v<T>) {
      if (count > 0) std::memmove(static_cast<void*>(to), from, count * sizeof(T));
    } else if (count > 0) {
      MoveEach(from, count, to);
    }
  }
  [[gnu::noinline]] static void MoveEach(void* source, std::size_t count, void* target) noexcept {
    T* const from = static_cast<T*>(source);
    T* const to = static_cast<T*>(target);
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
