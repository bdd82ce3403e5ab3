// The batch processor (opentelemetry-collector, processor/batchprocessor).
//
// Its spans are already acknowledged, and exist only in memory. If the next queue is full, it is too late to notify the
// sender, and the batch is dropped (opentelemetry-collector #12443).
#pragma once

#include <cstddef>
#include <utility>

#include "protocols/collector/tiers/context.h"

namespace collector::inline shipped::tiers {

struct Batcher {
  Spans spans;
  core::LocalTime due = kNever;
  core::LocalTime timer_reset{};
  std::uint64_t bytes{};

  // The timer runs even while the batch is empty, and only a full batch resets it (batch_processor.go, startLoop).
  void Add(Spans more, core::LocalTime now, const BatchConfig& config) {
    if (more.empty()) return;
    bytes += BytesOf(more);
    MoveTo(spans, std::move(more));
    if (spans.size() >= config.send_batch_size || config.timeout.count() == 0) {
      timer_reset = now;
      due = now + config.timeout;
    } else if (due == kNever) {
      due = now + config.timeout - (now - timer_reset) % config.timeout;
    }
  }

  bool IsReady(core::LocalTime now, const BatchConfig& config) const {
    return !spans.empty() && (spans.size() >= config.send_batch_size || now >= due);
  }

  // `send_batch_size` triggers a batch; only `send_batch_max_size` bounds it.
  Spans Cut(const BatchConfig& config) {
    const std::size_t most = config.send_batch_max_size;
    if (most == 0 || spans.size() <= most) return std::exchange(*this, {{}, kNever, timer_reset}).spans;
    Spans batch(spans.begin(), spans.begin() + most);
    spans.erase(spans.begin(), spans.begin() + most);
    bytes -= BytesOf(batch);
    return batch;
  }
};

}  // namespace collector::inline shipped::tiers
