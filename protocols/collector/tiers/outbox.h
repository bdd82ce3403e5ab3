// Outbox: the requests that a collector's last processor has released, on their way to the exporters.
//
// The processor hands them over one by one, at a limited speed, and stands still while an exporter blocks. It is still
// much faster than the network, so a burst of traces can overrun the queue of a healthy exporter.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/context.h"

namespace collector::inline shipped::tiers {

struct Outbox {
  static constexpr core::Duration kSlice = std::chrono::milliseconds(1);  // the work of one step

  core::Queue<Spans> requests;
  Held held;
  std::uint64_t call{};  // that blocks the processor; 0: none
  core::LocalTime busy_until{};

  bool blocked() const { return call != 0; }
  bool idle() const { return requests.empty() && !blocked(); }
  core::LocalTime due() const { return requests.empty() || blocked() ? kNever : busy_until; }

  void Add(Spans spans) {
    held += spans;
    requests.push_back(std::move(spans));
  }

  // The spans are acknowledged already, so a processor can only log an error.
  template <class Export>
  void Send(const Context& context, Export to_exporters) {
    while (!blocked() || context.calls->Take(call)) {
      call = 0;
      if (requests.empty() || busy_until >= context.now + kSlice) return;
      busy_until = std::max(busy_until, context.now) + context.tier.release_time;
      call = context.NewTicket().number;
      held -= requests.front();
      to_exporters(requests.front(), Ticket{call});
      requests.pop_front();
    }
  }

  void DiscardAll(DiscardReason reason, const Context& context) {
    for (const Spans& spans : std::exchange(*this, {}).requests) context.Discard(spans, reason);
  }
};

}  // namespace collector::inline shipped::tiers
