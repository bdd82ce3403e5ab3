// The OTLP receiver's unanswered exports (opentelemetry-collector, receiver/otlpreceiver).
//
// An export is answered when the next component returns. It stays in memory while a processor is blocked, even after
// its sender has timed out.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/collector/tiers/context.h"

namespace collector::inline shipped::tiers {

struct Receiver {
  struct Unanswered {
    core::NodeId sender{};
    ExportAnswer answer;
    tracing::Batch batch;
    Spans spans{};         // that the first processor has yet to take
    std::uint64_t call{};  // of the exporters
  };
  core::Queue<Unanswered> stalled;  // before a processor
  Held held;                        // by those
  core::List<Unanswered> exporting;

  bool idle() const { return stalled.empty() && exporting.empty(); }

  void Stall(Unanswered request) {
    held += request.spans;
    stalled.push_back(std::move(request));
  }
  // Returns the next spans of the oldest stalled export, which is acknowledged with its last span.
  Spans Take(std::size_t count, const Context& context) {
    Spans& rest = stalled.front().spans;
    const auto end = rest.begin() + static_cast<std::ptrdiff_t>(count);
    Spans taken(rest.begin(), end);
    rest.erase(rest.begin(), end);
    held -= taken;
    if (!rest.empty()) return taken;
    Answer(stalled.front(), {}, context);
    stalled.pop_front();
    return taken;
  }

  void AnswerExported(const Context& context) {
    core::EraseIf(exporting, [&](const Unanswered& request) {
      const std::optional<CallResult> result = context.calls->Take(request.call);
      if (result) Answer(request, *result, context);
      return result.has_value();
    });
  }

  void DiscardAll(DiscardReason reason, const Context& context) {
    for (const Unanswered& request : std::exchange(*this, {}).stalled) context.Discard(request.spans, reason);
  }

 private:
  static void Answer(const Unanswered& request, CallResult result, const Context& context) {
    if (result.permanent || result.retry_after.count() > 0)
      return context.env.Send(request.sender,
                              ExportRefused{request.answer.sequence, result.permanent, result.retry_after});
    if (result.failure)
      return context.env.Send(request.sender, ExportAnswer{request.answer.sequence, ExportStatus::kUnavailable});
    // The spans may have left already, so the acknowledgement is announced on a second copy.
    for (const tracing::SpanSummary& span : request.batch.spans())
      context.env.Announce(facts::SpanAccepted{span.content, context.tier.destinations, true});
    context.Discard(request.batch, context.tier.destinations, DiscardReason::kDuplicate);
    context.env.Send(request.sender, request.answer);
  }
};

}  // namespace collector::inline shipped::tiers
