// Failover: a standby exporter gets each request that the exporter before it fails (opentelemetry-collector-contrib,
// connector/failoverconnector).
//
// Only an error that reaches the caller counts. An exporter with a queue succeeds as soon as it has queued a request.
// The real connector then avoids a failed exporter for `retry_interval`. Here every request tries it first.
#pragma once

#include <bit>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/exporter.h"

namespace collector::inline shipped::tiers {

struct Failover {
  // A copy of a request, kept while an exporter with a standby works on it.
  struct Attempt {
    Spans spans;
    Ticket caller;
    std::uint32_t place{};  // of that exporter
  };
  core::Map<std::uint64_t, Attempt> attempts;  // by the number of that exporter's ticket

  void Offer(core::List<Exporter>& exporters, std::uint32_t place, const Spans& spans, Ticket caller,
             const Context& context) {
    const bool has_standby = place + 1 < exporters.size() && context.tier.exporters[place + 1].standby;
    if (!has_standby || spans.empty()) return exporters[place].Offer(spans, context, caller);
    const Ticket own = context.NewTicket(caller.deadline);
    context.BeginPart(caller);
    context.Copy(context.Join(spans), context.tier.exporters[place].destinations);
    attempts.emplace(own.number, Attempt{spans, caller, place});
    exporters[place].Offer(spans, context, own);
  }

  // Ends the attempts that have a result.
  void Resume(core::List<Exporter>& exporters, const Context& context) {
    for (auto at = attempts.begin(); at != attempts.end();) {
      const std::optional<CallResult> result = context.calls->Take(at->first);
      if (!result) {
        ++at;
        continue;
      }
      const std::uint64_t number = at->first;
      const Attempt attempt = std::move(at->second);
      attempts.erase(at);
      if (result->failure) {
        Offer(exporters, attempt.place + 1, attempt.spans, attempt.caller, context);
      } else {
        Discard(attempt, DiscardReason::kDuplicate, context);
      }
      context.EndPart(attempt.caller, {});
      at = attempts.upper_bound(number);
    }
  }

  void DiscardAll(DiscardReason reason, const Context& context) {
    for (const auto& [number, attempt] : std::exchange(attempts, {})) Discard(attempt, reason, context);
  }

  // The copies, each counted once for each of its destinations. They share their memory with the exporters' requests.
  [[nodiscard]] std::uint64_t Owed(const Context& context) const {
    std::uint64_t owed = 0;
    for (const auto& [number, attempt] : attempts) {
      const int destinations = std::popcount(context.tier.exporters[attempt.place].destinations);
      owed += attempt.spans.size() * static_cast<std::uint64_t>(destinations);
    }
    return owed;
  }

 private:
  static void Discard(const Attempt& attempt, DiscardReason reason, const Context& context) {
    context.Discard(context.Join(attempt.spans), context.tier.exporters[attempt.place].destinations, reason);
  }
};

}  // namespace collector::inline shipped::tiers
