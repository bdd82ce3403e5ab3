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

  void Add(Spans more, core::LocalTime now, const BatchConfig& config) {
    if (spans.empty() && !more.empty()) due = now + config.timeout;
    MoveTo(spans, std::move(more));
  }

  bool IsReady(core::LocalTime now, const BatchConfig& config) const {
    return spans.size() >= config.send_batch_size || now >= due;
  }

  // `send_batch_size` triggers a batch; only `send_batch_max_size` bounds it.
  Spans Cut(const BatchConfig& config) {
    const std::size_t most = config.send_batch_max_size;
    if (most == 0 || spans.size() <= most) return std::exchange(*this, {}).spans;
    Spans batch(spans.begin(), spans.begin() + most);
    spans.erase(spans.begin(), spans.begin() + most);
    return batch;
  }
};

}  // namespace collector::inline shipped::tiers
