// TraceMemory: the traces in a processor that has room for `num_traces`. A new one pushes out the oldest.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/trace_map.h"
#include "protocols/core/check.h"
#include "protocols/core/queue.h"
#include "tools/binding/witness/policy_oracle.h"

namespace tools::witness {

class TraceMemory {
 public:
  struct Trace {
    std::uint64_t arrival{};
    LocalTime since{};
    Gathered spans{};
    bool is_decided{};
  };

  explicit TraceMemory(std::uint64_t capacity) : capacity_(capacity) {}

  [[nodiscard]] std::uint64_t size() const { return traces_.size(); }

  // Results are valid until the next change.
  Trace* Find(const facts::TraceId& id) {
    const auto at = traces_.find({id.high, id.low});
    return at == traces_.end() ? nullptr : &at->second;
  }
  // The trace must not be in memory.
  Trace& Open(const facts::TraceId& id, LocalTime now) {
    if (size() >= capacity_ && size() > 0) PushOut();
    order_.emplace_hint(order_.end(), ++arrivals_, id);
    undecided_.push_back({id, arrivals_});
    Trace& trace = traces_[{id.high, id.low}] = {arrivals_, now};
    CHECK(order_.size() == size() && size() <= std::max<std::uint64_t>(capacity_, 1));
    return trace;
  }
  void Remove(const facts::TraceId& id) {
    const Trace* const trace = Find(id);
    if (trace == nullptr) return;
    order_.erase(trace->arrival);
    traces_.erase(tracing::TraceId{id.high, id.low});
    CHECK(order_.size() == size());
  }

  // The collector evicts a span of this trace.
  LossGround Evict(const facts::TraceId& id) {
    if (pushed_out_ != id) return {Ground::kTraceCount, size() - std::min<std::uint64_t>(size(), 1), capacity_};
    must_evict_ = false;
    return {Ground::kTraceCount, capacity_, capacity_};
  }

  void TellOverflow(const Moment& moment) {
    if (std::exchange(must_evict_, false)) moment.TellAmount(Amount::kTraces, capacity_ + 1, capacity_);
  }

  // One stay of a trace in memory.
  struct Stay {
    facts::TraceId id;
    std::uint64_t arrival{};
  };
  const Trace* IfUndecided(const Stay& stay) {
    const Trace* const trace = Find(stay.id);
    return trace != nullptr && trace->arrival == stay.arrival && !trace->is_decided ? trace : nullptr;
  }
  const Trace* OldestUndecided() {
    for (; !undecided_.empty(); undecided_.pop_front()) {
      if (const Trace* const trace = IfUndecided(undecided_.front())) return trace;
    }
    return nullptr;
  }

 private:
  void PushOut() {
    pushed_out_ = order_.begin()->second;
    must_evict_ |= IfUndecided({pushed_out_, order_.begin()->first}) != nullptr;
    Remove(pushed_out_);
  }

  std::uint64_t capacity_;
  std::uint64_t arrivals_{};
  tiers::TraceMap<Trace> traces_;
  core::Map<std::uint64_t, facts::TraceId> order_;  // by arrival
  core::Queue<Stay> undecided_;
  facts::TraceId pushed_out_;
  bool must_evict_ = false;  // the spans of that trace
};

}  // namespace tools::witness
