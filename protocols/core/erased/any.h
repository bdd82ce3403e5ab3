// Any: a message, record, fact, request, reply, timer or configuration whose type is known only at run time.
#pragma once

#include <array>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <new>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/blocks.h"
#include "protocols/core/marks.h"
#include "protocols/core/variants.h"

namespace core {

// All that the holder of a value knows of its type. The address of kType<T> identifies T.
struct Type {
  // These free and allocate the value's block too. Both are null if it lies within its Any. A type that cannot be
  // copied has no `copy`.
  void (*destroy)(void* value) = nullptr;
  void* (*copy)(const void* value) = nullptr;
  bool (*is_same_broadcast)(const void* a, const void* b) = nullptr;  // null: it is no Broadcast
  bool is_checkpoint = false;
};

namespace internal {

inline constexpr std::size_t kInlineBytes = 56;  // every frequent fact fits
template <class T>
inline constexpr bool kIsInline = std::is_trivially_copyable_v<T> && sizeof(T) <= kInlineBytes &&
                                  alignof(T) <= alignof(std::uint64_t);

// With a constant size, this takes a dozen instructions.
template <std::size_t kBytes>
[[gnu::noinline, gnu::flatten]] void* NewBlockOf() {
  return PoolAllocator<std::byte>().allocate(kBytes);
}
template <class T>
void DestroyAt(void* value) {
  static_cast<T*>(value)->~T();
  PoolAllocator<std::byte>().deallocate(static_cast<std::byte*>(value), sizeof(T));
}
template <class T>
void* CopyAt(const void* value) {
  return ::new (NewBlockOf<sizeof(T)>()) T(*static_cast<const T*>(value));
}
template <class T>
bool AreEqualAt(const void* a, const void* b) {
  return *static_cast<const T*>(a) == *static_cast<const T*>(b);
}

template <class T>
constexpr Type DescribeType() {
  static_assert(alignof(T) <= alignof(std::max_align_t), "a node's values must not be aligned beyond max_align_t");
  Type type{.is_checkpoint = CheckpointRecord<T>};
  if constexpr (!kIsInline<T>) {
    type.destroy = &DestroyAt<T>;
    if constexpr (std::is_copy_constructible_v<T>) type.copy = &CopyAt<T>;
  }
  if constexpr (Broadcast<T>) type.is_same_broadcast = &AreEqualAt<T>;
  return type;
}

}  // namespace internal

template <class T>
inline constexpr Type kType = internal::DescribeType<T>();

// The index of T among a variant's alternatives, without instantiating the variant.
template <class T, class List>
inline constexpr std::uint32_t kPlaceIn = 0;
template <class T, class... A>
inline constexpr std::uint32_t kPlaceIn<T, std::variant<A...>> = [] {
  std::uint32_t place = 0;
  static_cast<void>(((std::is_same_v<T, A> || (++place, false)) || ...));
  return place;
}();

class Any {
 public:
  Any() noexcept : type_(nullptr) {}  // empty; `= default` would let a list clear the bytes of each new element
  Any(Any&& other) noexcept { Steal(other); }
  Any(const Any& other) : type_(other.type_), place_(other.place_) {
    other.has_block_ ? CopyToNewBlock(other.block()) : CopyBytes(other);
  }
  Any& operator=(Any other) noexcept {
    if (has_block_) FreeBlock();
    Steal(other);
    return *this;
  }
  ~Any() {
    if (has_block_) FreeBlock();
  }

  // A value that belongs to no list.
  template <class V>
  static Any Of(V&& value) {
    Any any;
    any.Emplace(0, std::forward<V>(value));
    return any;
  }
  template <class List, class V>
  static Any In(V&& value) {
    Any any;
    any.Set<List>(std::forward<V>(value));
    return any;
  }

  // These two fill an empty Any.
  template <class V>
  void Emplace(std::uint32_t place, V&& value) {
    using T = std::remove_cvref_t<V>;
    if constexpr (internal::kIsInline<T>) {
      ::new (static_cast<void*>(bytes_)) T(static_cast<V&&>(value));
    } else {
      Adopt(::new (internal::NewBlockOf<sizeof(T)>()) T(static_cast<V&&>(value)));
    }
    type_ = &kType<T>;
    place_ = place;
  }
  // Takes whatever the variant `List` can be made from. `first` is the place of its first alternative.
  template <class List, class V>
  void Set(V&& value, std::uint32_t first = 0) {
    using T = std::remove_cvref_t<V>;
    if constexpr (AlternativeOf<T, List>) {
      Emplace(first + kPlaceIn<T, List>, static_cast<V&&>(value));
    } else if constexpr (std::is_same_v<T, List>) {
      const auto place = first + static_cast<std::uint32_t>(value.index());
      Visit(
          [&]<class A>(const A& held) {
            using Source = std::conditional_t<std::is_same_v<V, List>, A&&, const A&>;
            Emplace(place, static_cast<Source>(const_cast<A&>(held)));
          },
          value);
    } else {
      static_assert(std::is_constructible_v<List, V>,
                    "a node lists each type that it sends, writes or announces in its Message, Record or Fact");
      if constexpr (std::is_constructible_v<List, V>) Set<List>(List(static_cast<V&&>(value)), first);
    }
  }

  explicit operator bool() const { return type_ != nullptr; }
  [[nodiscard]] const Type& type() const { return *type_; }
  [[nodiscard]] std::uint32_t place() const { return place_; }
  [[nodiscard]] const void* value() const { return has_block_ ? block() : bytes_; }
  void* value() { return has_block_ ? block() : bytes_; }
  [[nodiscard]] bool NeedsDestructor() const { return has_block_; }

  template <class T>
  [[nodiscard]] const T& As() const {
    assert(type_ == &kType<T>);
    return *static_cast<const T*>(internal::kIsInline<T> ? bytes_ : static_cast<const void*>(block()));
  }
  template <class T>
  T& As() {
    return const_cast<T&>(std::as_const(*this).template As<T>());
  }
  // Null if it has another type.
  template <class T>
  [[nodiscard]] const T* If() const {
    return type_ == &kType<T> ? &As<T>() : nullptr;
  }
  [[nodiscard]] bool IsSameBroadcast(const Any& other) const {
    return type_ == other.type_ && type_->is_same_broadcast != nullptr &&
           type_->is_same_broadcast(value(), other.value());
  }

 private:
  [[nodiscard]] void* block() const {
    void* block = nullptr;
    std::memcpy(static_cast<void*>(&block), bytes_, sizeof(block));
    return block;
  }
  // The bytes after the value are indeterminate, and may be copied as bytes (C++20, [basic.indet]).
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wuninitialized"
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
  void CopyBytes(const Any& other) { std::memcpy(bytes_, other.bytes_, sizeof(bytes_)); }
#pragma GCC diagnostic pop
  void Steal(Any& other) {
    type_ = other.type_;
    place_ = other.place_;
    has_block_ = std::exchange(other.has_block_, false);
    CopyBytes(other);
  }
  void Adopt(void* block) {
    std::memcpy(bytes_, static_cast<const void*>(&block), sizeof(block));
    has_block_ = true;
  }
  void CopyToNewBlock(const void* from);
  void FreeBlock() noexcept { type_->destroy(block()); }

  const Type* type_;
  std::uint32_t place_ = 0;
  bool has_block_ = false;  // the bytes are its address
  alignas(std::uint64_t) unsigned char bytes_[internal::kInlineBytes];
};

namespace internal {

template <class List, class Places = std::make_index_sequence<std::variant_size_v<List>>>
struct Unerase;
template <class... A, std::size_t... kPlace>
struct Unerase<std::variant<A...>, std::index_sequence<kPlace...>> {
  using List = std::variant<A...>;

  template <class Value, class F>
  static void Visit(Value& any, F& f) {
    static_cast<void>(((any.place() == kPlace && (f(any.template As<A>()), true)) || ...));
  }
  template <std::size_t kAt, class T>
  static List Move(Any& any) {
    return List(std::in_place_index<kAt>, std::move(any.As<T>()));
  }
  static constexpr std::array<List (*)(Any&), sizeof...(A)> kMove{&Move<kPlace, A>...};
};

}  // namespace internal

// These two take a value that was set from the variant `List`. The first calls `f` with a reference to it.
template <class List, class Value, class F>
void VisitAs(Value& any, F&& f) {
  internal::Unerase<List>::Visit(any, f);
}
template <class List>
List VariantOf(Any any) {  // NOLINT(performance-unnecessary-value-param): kMove moves from it
  return internal::Unerase<List>::kMove[any.place()](any);
}

}  // namespace core
