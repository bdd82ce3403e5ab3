// Packets: the messages in flight, each at a stable slot. The packets of one broadcast share their message.
//
// If every node of a large cluster tells every other several times, millions of packets are in flight, but only
// thousands of different messages. Their slots are odd, and those of all other packets are even.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/erased/any.h"
#include "protocols/core/likely.h"
#include "sim/engine/slab.h"

namespace sim {

class Packets {
 public:
  struct Packet {
    std::uint32_t from;
    std::uint32_t number;  // see Fate; for a message to the sender itself, its boot number
    const core::Any& message;
  };

  [[nodiscard]] std::size_t size() const { return singles_.size() + copies_.size(); }
  // The slot that Put would give this message.
  [[nodiscard]] std::uint32_t SlotFor(const core::Any& message) const {
    return IsBroadcast(message) ? 2 * copies_.next() + 1 : 2 * singles_.next();
  }

  [[gnu::always_inline]] std::uint32_t Put(std::uint32_t from, std::uint32_t number, core::Any&& message) {
    if (IsBroadcast(message)) return PutShared(from, number, std::move(message));
    return 2 * singles_.Emplace(from, number, std::move(message));
  }

  Packet operator[](std::uint32_t slot) const {
    return IsShared(slot) ? PacketOf(copies_[slot / 2]) : PacketOf(singles_[slot / 2]);
  }
  template <class F>
  void ForEach(F f) const {
    singles_.ForEach([&](const Single& single) { f(PacketOf(single)); });
    copies_.ForEach([&](const Copy& copy) { f(PacketOf(copy)); });
  }
  // The slot need not exist.
  void Prefetch(std::uint32_t slot) const { slot % 2 != 0 ? copies_.Prefetch(slot / 2) : singles_.Prefetch(slot / 2); }

  // Frees the slot, and returns its message.
  core::Any Take(std::uint32_t slot) {
    if (IsShared(slot)) return TakeShared(slot / 2);
    return TakeSingle(slot / 2);
  }
  void Free(std::uint32_t slot) { Take(slot); }

 private:
  static constexpr std::uint32_t kNone = ~std::uint32_t{};

  struct Single {
    Single(std::uint32_t sender, std::uint32_t number_on_link, core::Any&& content)
        : from(sender), number(number_on_link), message(std::move(content)) {}

    std::uint32_t from;
    std::uint32_t number;
    core::Any message;
  };
  struct Copy {
    std::uint32_t from;
    std::uint32_t number;
    std::uint32_t content;
  };
  struct Content {
    std::uint32_t copies;
    core::Any message;
  };

  static bool IsBroadcast(const core::Any& message) {
    return core::Rarely(message.type().is_same_broadcast != nullptr);
  }
  static bool IsShared(std::uint32_t slot) { return core::Rarely(slot % 2 != 0); }
  static Packet PacketOf(const Single& single) { return {single.from, single.number, single.message}; }
  [[nodiscard]] Packet PacketOf(const Copy& copy) const {
    return {copy.from, copy.number, contents_[copy.content].message};
  }

  [[gnu::noinline]] std::uint32_t PutShared(std::uint32_t from, std::uint32_t number, core::Any&& message) {
    if (last_ == kNone || !contents_[last_].message.IsSameBroadcast(message))
      last_ = contents_.Put({0, std::move(message)});
    ++contents_[last_].copies;
    return 2 * copies_.Put({from, number, last_}) + 1;
  }
  core::Any TakeSingle(std::uint32_t single) {
    core::Any message = std::move(singles_[single].message);
    singles_.FreePlain(single);
    return message;
  }
  core::Any TakeShared(std::uint32_t copy) {
    const std::uint32_t content = copies_[copy].content;
    copies_.FreePlain(copy);
    core::Any message = contents_[content].message;
    if (--contents_[content].copies > 0) return message;
    if (content == last_) last_ = kNone;
    contents_.Free(content);
    return message;
  }

  Slab<Single> singles_;
  Slab<Copy> copies_;
  Slab<Content> contents_;
  std::uint32_t last_ = kNone;  // the content that was stored last
};

}  // namespace sim
