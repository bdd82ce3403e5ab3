// Calls: the results that a collector's components wait for.
//
// In the Collector, one component hands spans to the next by a function call, which may block and returns an error
// (opentelemetry-collector, consumer). Here the caller gets a ticket, and the call ends when each of its parts has
// ended.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/pool.h"

namespace collector::inline shipped::tiers {

struct Ticket {
  std::uint64_t number{};  // 0: no caller waits
  core::LocalTime deadline = core::LocalTime::max();
};

struct CallResult {
  std::optional<facts::DiscardReason> failure{};
  bool permanent{};
  core::Duration retry_after{};
};

struct Calls {
  struct Call {
    std::uint32_t open_parts{};
    CallResult result;
  };
  core::Map<std::uint64_t, Call> calls;  // a call without an entry has succeeded
  bool news{};                           // a call has ended since the pipeline last looked

  void BeginPart(Ticket ticket) { ++calls[ticket.number].open_parts; }
  void EndPart(Ticket ticket, CallResult result) {
    const auto at = calls.find(ticket.number);
    if (at == calls.end()) return;
    if (result.failure && !at->second.result.permanent) at->second.result = result;
    if (--at->second.open_parts == 0) news = true;
  }

  // Empty while the call blocks.
  std::optional<CallResult> Take(std::uint64_t number) {
    const auto at = calls.find(number);
    if (at == calls.end()) return CallResult{};
    if (at->second.open_parts > 0) return std::nullopt;
    return calls.extract(at).mapped().result;
  }
};

}  // namespace collector::inline shipped::tiers
