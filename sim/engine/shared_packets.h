// SharedPackets: a slab of packets in which the packets of one broadcast share their message.
//
// If every node of a large cluster tells every other several times, millions of packets are in flight, but only
// thousands of different messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/broadcast.h"
#include "protocols/core/variants.h"
#include "sim/engine/slab.h"

namespace sim {

template <class Message>
class SharedPackets {
 public:
  struct Packet {
    std::uint32_t from;
    std::uint32_t number;
    const Message& message;
  };

  std::size_t size() const { return copies_.size(); }
  std::uint32_t next() const { return copies_.next(); }

  std::uint32_t Emplace(std::uint32_t from, std::uint32_t number, Message&& message) {
    if (last_ == kNone || !core::IsSameBroadcast(contents_[last_].message, message))
      last_ = contents_.Emplace(std::move(message));
    ++contents_[last_].copies;
    return copies_.Put({from, number, last_});
  }

  Packet operator[](std::uint32_t slot) const {
    const Copy& copy = copies_[slot];
    return {copy.from, copy.number, contents_[copy.content].message};
  }
  template <class F>
  void ForEach(F f) const {
    copies_.ForEach([&](const Copy& copy) { f(Packet{copy.from, copy.number, contents_[copy.content].message}); });
  }
  void Prefetch(std::uint32_t slot) const { copies_.Prefetch(slot); }

  void Free(std::uint32_t slot) {
    if (const std::uint32_t content = Release(slot); content != kNone) contents_.Free(content);
  }
  // The caller has destroyed the message. That does nothing to a shared one.
  void FreePlain(std::uint32_t slot) {
    if (const std::uint32_t content = Release(slot); content != kNone) contents_.FreePlain(content);
  }

 private:
  static constexpr std::uint32_t kNone = ~std::uint32_t{};

  struct Copy {
    std::uint32_t from;
    std::uint32_t number;
    std::uint32_t content;
  };
  struct Content {
    explicit Content(Message&& sent) : message(core::ValueOf(std::move(sent))) {}
    std::uint32_t copies = 0;
    Message message;
  };

  // Returns the content if this was its last copy.
  std::uint32_t Release(std::uint32_t slot) {
    const std::uint32_t content = copies_[slot].content;
    copies_.FreePlain(slot);
    if (--contents_[content].copies > 0) return kNone;
    if (content == last_) last_ = kNone;
    return content;
  }

  Slab<Copy> copies_;
  Slab<Content> contents_;
  std::uint32_t last_ = kNone;  // the content that was stored last
};

}  // namespace sim
