#include "sim/engine/shared_packets.h"

#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/host.h"
#include "rapidcheck/gtest.h"

namespace sim::shared_packets_test {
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

RC_GTEST_PROP(SharedPackets, BehaveLikeAMapFromSlotToPacket, ()) {
  SharedPackets<Message> packets;
  std::map<std::uint32_t, std::pair<std::uint32_t, Message>> model;
  for (std::uint32_t step = 0; step < 100; ++step) {
    if (!model.empty() && *rc::gen::resize(100, rc::gen::inRange(0, 3)) == 0) {
      const auto freed = std::next(model.begin(), *rc::gen::inRange<int>(0, static_cast<int>(model.size())));
      packets.Free(freed->first);
      model.erase(freed);
    } else {
      const Message message = AnyMessage();
      const std::uint32_t next = packets.next();
      RC_ASSERT(packets.Emplace(1, step, Message(message)) == next);
      RC_ASSERT(model.emplace(next, std::pair(step, message)).second);
    }
    RC_ASSERT(packets.size() == model.size());
    for (const auto& [slot, sent] : model)
      RC_ASSERT(bool{packets[slot].number == sent.first && packets[slot].message == sent.second});
  }
}

RC_GTEST_PROP(HeldBroadcasts, ReleaseWhatHeldWould, ()) {
  struct Sent {
    core::NodeId to{};
    Message message;
    bool operator==(const Sent&) const = default;
  };
  core::Held<Sent> plain;
  core::HeldBroadcasts<Sent> shared;
  for (std::uint64_t step = 1; step <= 8; ++step) {
    core::List<Sent> sent;
    for (std::uint32_t to = 0; to < 10; to += *rc::gen::resize(100, rc::gen::inRange(1U, 3U)))
      sent.push_back({core::NodeId{to}, AnyMessage()});
    core::List<Sent> copy = sent;
    plain.Add(sent, step);
    shared.Add(copy, step);
  }
  for (const std::uint64_t synced : {0, 3, 8}) {
    std::vector<Sent> wanted, released;
    plain.Release(synced, [&](Sent& sent) { wanted.push_back(std::move(sent)); });
    shared.Release(synced, [&](Sent& sent) { released.push_back(std::move(sent)); });
    RC_ASSERT(bool{released == wanted});
    RC_ASSERT(shared.size() == plain.size());
  }
}

}  // namespace
}  // namespace sim::shared_packets_test
