// Client slots: give each HTTP request the id that a protocol expects of a client's request.
//
// A protocol's client has one request at a time, with rising numbers, and replicas keep state for each client. So a
// request borrows one of this node's few clients. Their numbers continue above all those of earlier starts.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/core/clients.h"
#include "protocols/core/types.h"
#include "tools/runtime/http.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {

// The node at which this client waits.
inline std::uint32_t HomeOf(core::ClientId client, std::uint32_t nodes) { return core::Number(client) % nodes; }

// A client's request, as an API (json_api.h) translates it.
template <class N>
struct Call {
  typename N::Request request;
  std::function<HttpResponse(const typename N::Reply&)> answer;  // never gets a refusal
};

template <class N>
class ClientSlots {
 public:
  ClientSlots() = default;
  ClientSlots(std::uint32_t self, std::uint32_t nodes, std::uint64_t starts)
      : self_(self), nodes_(nodes), first_sequence_((starts - 1) << kSequenceBits) {}

  // Takes the call's `answer`, and adds the client's mark to its request.
  core::RequestId Begin(Call<N>& call, const HttpRequest& http, Respond respond) {
    std::uint32_t number = 0;
    while (number < slots_.size() && slots_[number].waiting) ++number;
    if (number == slots_.size()) slots_.push_back({first_sequence_, {}, std::nullopt});
    Slot& slot = slots_[number];
    slot.mark.seen = {http.seen};
    if constexpr (requires { Clients::CarryMark(call.request, slot.mark); })
      Clients::CarryMark(call.request, slot.mark);
    const auto more_ticks = static_cast<std::int64_t>(http.body.size() / limits::kBytesPerTick);
    slot.waiting = Waiting{std::move(call.answer), std::move(respond), limits::kReply / limits::kTick + more_ticks};
    return {core::ClientId{number * nodes_ + self_}, ++slot.sequence};
  }

  void Answer(core::RequestId id, const typename N::Reply& reply) {
    const std::uint32_t number = core::Number(id.client) / nodes_;
    if (number >= slots_.size() || slots_[number].sequence != id.sequence || !slots_[number].waiting) return;  // late
    Slot& slot = slots_[number];
    if constexpr (requires { Clients::MarkAfter(slot.mark, reply); }) slot.mark = Clients::MarkAfter(slot.mark, reply);
    if (core::IsRefusal<N>(reply)) return End(slot, {503, "the cluster is unavailable; the outcome is unknown"});
    End(slot, slot.waiting->answer(reply));
  }

  void Tick() {
    for (Slot& slot : slots_) {
      if (slot.waiting && --slot.waiting->ticks_left <= 0) End(slot, {503, "no reply in time; the outcome is unknown"});
    }
  }
  void RefuseAll(const std::string& why) {
    for (Slot& slot : slots_) {
      if (slot.waiting) End(slot, {503, why + "; the outcome is unknown"});
    }
  }

 private:
  using Clients = core::ClientsOf<N>;
  static constexpr int kSequenceBits = 44;  // 50 years at 10,000 requests a second, and a million starts

  struct Waiting {
    decltype(Call<N>::answer) answer;
    Respond respond;
    std::int64_t ticks_left;
  };
  struct Slot {
    std::uint64_t sequence;
    core::ClientMark mark;
    std::optional<Waiting> waiting;
  };

  void End(Slot& slot, HttpResponse response) {
    response.seen = slot.mark.seen.value;
    std::exchange(slot.waiting, std::nullopt)->respond(std::move(response));
  }

  std::uint32_t self_ = 0, nodes_ = 1;
  std::uint64_t first_sequence_ = 0;
  std::vector<Slot> slots_;  // at most one for each connection
};

}  // namespace tools::runtime
