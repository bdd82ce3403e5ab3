// Trace records: the state that a replica derives from its updates. A trace is the union of its spans, and the reports
// of one span merge field by field (convergence/versioned_span.h).
//
// `last_write_wins` is a deliberate mistake that treats a trace as one value. A writer adds spans to its own copy, and
// that copy replaces every copy with an earlier wall-clock time.
#pragma once

#include <cstdint>

#include "protocols/collector/tiers/context.h"
#include "protocols/collector/tiers/span_reports.h"

namespace collector::inline shipped::tiers {

struct TraceRecord {
  core::Map<convergence::SpanKey, convergence::VersionedSpan> spans;
  std::uint64_t hash{};     // the sum of the spans' hashes
  std::uint64_t reports{};  // in all spans
  // Only with last_write_wins: the time of the last write, and the reports that it includes.
  clocks::HybridTime written{core::WallTime::min()};
  clocks::CausalContext seen;

  void Join(const KeyedReport& report, const convergence::Stamp& stamp) {
    const auto [at, fresh] = spans.try_emplace(report.key);
    if (!fresh) Count(at->second, -1);
    at->second.Join(convergence::VersionedSpan::Of(report.report, stamp));
    Count(at->second, 1);
  }

  // Returns whether the report is part of the last write.
  bool Overwrite(const Update& update, const clocks::Dot& report) {
    if (update.time > written) {
      written = update.time;
      seen = update.seen;
      core::EraseIf(spans, [this](const auto& span) {
        const bool lost = !seen.Covers(span.second.reports);
        if (lost) Count(span.second, -1);
        return lost;
      });
    }
    if (update.time == written) seen.Add(report);
    return seen.Contains(report);
  }

 private:
  void Count(const convergence::VersionedSpan& span, std::int64_t sign) {
    const auto factor = static_cast<std::uint64_t>(sign);
    hash += factor * core::FingerprintOf(span).low;
    span.reports.ForEachBeyond({}, [&](const clocks::Dot&) { reports += factor; });
  }
};

struct TraceRecords {
  core::Map<TraceId, TraceRecord> traces;

  void Merge(const Update& update, const Context& context) {
    const StoreConfig& config = *context.tier.store;
    const core::List<KeyedReport> reports = ReportsOf(update.batch);
    for (std::size_t i = 0; i < reports.size(); ++i) {
      const convergence::Stamp stamp{update.time, {update.writer.node, update.first_report + i}};
      TraceRecord& record = traces[reports[i].key.trace];
      if (!config.replicate->last_write_wins || record.Overwrite(update, stamp.dot)) record.Join(reports[i], stamp);
      context.env.Announce(facts::ReportMerged{update.batch.spans()[i].content, core::FingerprintOf(stamp).low,
                                               stamp.dot.node, config.destination, record.hash, record.reports});
    }
  }
};

}  // namespace collector::inline shipped::tiers
