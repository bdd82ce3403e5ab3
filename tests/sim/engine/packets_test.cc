#include "sim/engine/packets.h"

#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <variant>

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace sim::packets_test {
namespace {

struct Vote {
  static constexpr bool kBroadcast = true;
  int value{};
  bool operator==(const Vote&) const = default;
};
using Message = std::variant<Vote, std::string>;

Message AnyMessage() {
  const int value = *rc::gen::resize(100, rc::gen::inRange(0, 3));
  return value == 0 ? Message("a value too long to be stored within the string") : Message(Vote{value});
}

RC_GTEST_PROP(Packets, BehaveLikeAMapFromSlotToPacket, ()) {
  sim::Packets packets;
  std::map<std::uint32_t, std::pair<std::uint32_t, Message>> model;
  for (std::uint32_t step = 0; step < 100; ++step) {
    if (!model.empty() && *rc::gen::resize(100, rc::gen::inRange(0, 3)) == 0) {
      const auto freed = std::next(model.begin(), *rc::gen::inRange<int>(0, static_cast<int>(model.size())));
      RC_ASSERT(bool{core::VariantOf<Message>(packets.Take(freed->first)) == freed->second.second});
      model.erase(freed);
    } else {
      const Message message = AnyMessage();
      const std::uint32_t next = packets.SlotFor(core::Any::In<Message>(message));
      RC_ASSERT(packets.Put(1, step, core::Any::In<Message>(message)) == next);
      RC_ASSERT(model.emplace(next, std::pair(step, message)).second);
    }
    RC_ASSERT(packets.size() == model.size());
    for (const auto& [slot, sent] : model)
      RC_ASSERT(
          bool{packets[slot].number == sent.first && core::VariantOf<Message>(packets[slot].message) == sent.second});
  }
}

}  // namespace
}  // namespace sim::packets_test
