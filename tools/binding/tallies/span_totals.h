// Span totals: the lost spans and early timestamps of one run or of many.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/types.h"
#include "sim/results/counts.h"

namespace tools {

struct SpanTotals {
  std::uint64_t runs = 0;  // with traces
  std::uint64_t runs_with_loss = 0;
  std::uint64_t spans = 0, lost = 0;  // distinct spans
  std::uint64_t traces = 0, incomplete_traces = 0;
  std::uint64_t children = 0, early_children = 0;
  core::Duration most_early{};
  // These count only runs with a sim::SpanAccount.
  std::uint64_t accounted_lost = 0, acknowledged_lost = 0, duplicated = 0;
  sim::SpanLosses losses{};
  std::uint64_t ended_at_first_loss = 0;  // runs
  std::uint64_t unknown = 0;              // spans

  [[nodiscard]] bool may_have_lost() const { return lost + unknown > 0; }
  // More spans may be lost than were counted.
  [[nodiscard]] bool is_lower_bound() const { return ended_at_first_loss + unknown > 0; }

  static SpanTotals Of(const sim::SpanCounts& run) {
    SpanTotals totals{1,
                      run.lost > 0 ? 1U : 0U,
                      run.emitted - run.duplicates,
                      run.lost,
                      run.traces,
                      run.incomplete_traces,
                      run.children,
                      run.early_children,
                      run.most_early};
    if (!run.account) return totals;
    totals.accounted_lost = run.lost;
    totals.acknowledged_lost = run.account->acknowledged_lost;
    totals.duplicated = run.account->duplicated;
    totals.losses = run.account->lost;
    totals.ended_at_first_loss = run.account->ended_at_first_loss ? 1 : 0;
    totals.unknown = run.account->unknown;
    return totals;
  }

  void Add(const SpanTotals& other) {
    runs += other.runs;
    runs_with_loss += other.runs_with_loss;
    spans += other.spans;
    lost += other.lost;
    traces += other.traces;
    incomplete_traces += other.incomplete_traces;
    children += other.children;
    early_children += other.early_children;
    most_early = std::max(most_early, other.most_early);
    accounted_lost += other.accounted_lost;
    acknowledged_lost += other.acknowledged_lost;
    duplicated += other.duplicated;
    for (const auto& [cause, count] : other.losses) losses[cause] += count;
    ended_at_first_loss += other.ended_at_first_loss;
    unknown += other.unknown;
  }
};

}  // namespace tools
