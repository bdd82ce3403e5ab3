#include "tools/reports/comparing/figures.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <initializer_list>
#include <utility>

#include "absl/numeric/int128.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/election_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/update_facts.h"
#include "protocols/core/text.h"
#include "tools/reports/comparing/comparison.h"

namespace tools {

// The totals that a figure reads. The last four fields are those of the scope.
struct FigureSubject {
  const Summary& summary;
  const LevelTotals& levels;
  const Measures* measures = nullptr;
  const sim::SpanDelays::ByStage* delays = nullptr;
  const ServiceTotal* service = nullptr;
  std::size_t side = 0;
  std::uint64_t count = 0;
};

namespace figures {
namespace {

using enum Figure::Unit;
using enum Figure::Worse;
using enum Figure::Impact;
using enum Figure::Shown;
using enum Figure::Scopes;
using enum sim::SpanStage;
using Detection = LevelTotals::Detection;
using Of = const FigureSubject&;
using Value = std::optional<std::uint64_t>;

constexpr std::uint64_t kThousand = 1000, kMillion = 1'000'000;
constexpr std::uint64_t kPending = Reading::kNever - 1;  // becomes Reading::is_pending
constexpr bool kIsInBrief = true;

// ---- how values are read -----------------------------------------------------------------------

Value If(bool applies, std::uint64_t value) { return applies ? Value(value) : std::nullopt; }
Value If(bool applies, core::Duration time) { return If(applies, static_cast<std::uint64_t>(time.count())); }

Value Ratio(std::uint64_t part, std::uint64_t whole, std::uint64_t scale) {
  return whole == 0 ? std::nullopt : Value(static_cast<std::uint64_t>(absl::uint128(part) * scale / whole));
}

// Per million, and rounded up, so that any harm shows.
Value ShareOf(std::uint64_t part, std::uint64_t whole) {
  const Value rest = Ratio(whole - part, whole, kMillion);
  return rest ? Value(kMillion - *rest) : std::nullopt;
}

template <class Struct, class Member>
Value Field(const std::optional<Struct>& of, Member Struct::*field) {
  return of ? If(true, *of.*field) : std::nullopt;
}

template <class Fact>
Value Announced(Of of) {
  const auto total = of.summary.announced.find(std::string(core::TypeName<Fact>()));
  return total == of.summary.announced.end() ? std::nullopt : Value(total->second.times);
}

Value Percentile(const sim::Delays& delays, std::uint32_t percent) {
  return If(delays.count() > 0, percent == 100 ? delays.Longest() : delays.Percentile(percent));
}

// Without replicas, the last stage would only repeat the one before.
bool HasStage(Of of, sim::SpanStage stage) {
  return of.levels.delays && (stage != kEverywhere || of.levels.delays->has_replicas);
}

// Of the spans that have not arrived, only the lost ones rank last for certain.
template <sim::SpanStage kStage, std::uint32_t kPercent>
Value Delay(Of of) {
  if (!HasStage(of, kStage)) return std::nullopt;
  const sim::Delays& delays = (*of.delays)[static_cast<std::size_t>(kStage)];
  const Value delay = Percentile(delays, kPercent);
  if (delay != Reading::kNever || !of.levels.has_pending_spans) return delay;
  const SpanTotals& spans = of.summary.spans;
  const std::uint64_t lost = spans.lost - (kStage == kAcknowledged ? std::min(spans.acknowledged_lost, spans.lost) : 0);
  return 100 * lost > (100 - kPercent) * delays.count() ? Reading::kNever : kPending;
}

// A hidden store may lose a span that it has acknowledged, and that the timer has therefore seen as stored.
template <sim::SpanStage kStage>
Value NotArrived(Of of) {
  if (!HasStage(of, kStage)) return std::nullopt;
  const sim::SpanLosses& losses = of.summary.spans.losses;
  const auto unreturned = losses.find({"cluster", "not_returned"});
  return Value(of.levels.delays->stages[static_cast<std::size_t>(kStage)].never() +
               (kStage == kAcknowledged || unreturned == losses.end() ? 0 : unreturned->second));
}

// A scope has the figures of its worst group.
Value Available(Of of) {
  std::uint64_t least = of.service->Available();
  for (const ServiceTotal& part : of.levels.services) {
    if (of.service->Contains(part)) least = std::min(least, part.Available());
  }
  return If(of.service->storm_microseconds > 0, least);
}

sim::Outage LongestOf(Of of) {
  sim::Outage longest = of.service->longest;
  for (const ServiceTotal& part : of.levels.services) {
    if (of.service->Contains(part) && part.longest.length() > longest.length()) longest = part.longest;
  }
  return longest;
}
Value LongestOutage(Of of) { return If(of.service->storm_microseconds > 0, LongestOf(of).length()); }

Value LeastServed(Of of) {
  Value least;
  for (const ServiceTotal& group : of.levels.services) {
    const Value share =
        group.is_first ? Ratio(group.answered, group.answered + group.given_up, kMillion) : std::nullopt;
    if (share) least = std::min(least.value_or(kMillion), *share);
  }
  return least;
}

// The first hop's total follows the worst group, so it has no latency of its own.
template <std::uint32_t kPercent>
Value Latency(Of of) {
  const bool is_whole = of.service == &*of.levels.first_hop && !of.levels.services.empty();
  return Percentile((is_whole ? of.levels.services.front() : *of.service).latency, kPercent);
}

Value Answered(Of of, std::initializer_list<std::array<AnswerCounts, kPlaces> Availability::*> kinds) {
  AnswerCounts all;
  for (const auto kind : kinds) {
    all.answered += (of.measures->availability.*kind)[of.side].answered;
    all.asked += (of.measures->availability.*kind)[of.side].asked;
  }
  return Ratio(all.answered, all.asked, kMillion);
}

bool HasFates(Of of) { return of.measures != nullptr && of.measures->with_clients > 0; }

template <class Member>
Value Fate(Of of, Member Fates::*field) {
  return HasFates(of) ? If(true, of.measures->fates.*field) : std::nullopt;
}

// Only an audit shows the final fate of a write.
Value Audited(Of of, std::uint64_t Fates::*field) {
  if (!HasFates(of)) return std::nullopt;
  const Fates& fates = of.measures->fates;
  return If(fates.acknowledged == 0 || fates.unjudged < fates.acknowledged, fates.*field);
}

using Statistic = core::Duration (Spread::*)() const;

Value Visible(Of of, Statistic statistic) {
  if (!HasFates(of)) return std::nullopt;
  return If(of.measures->fates.visible.count() > 0, (of.measures->fates.visible.*statistic)());
}

Value OfSpans(Of of, std::uint64_t count) { return If(of.summary.spans.runs > 0, count); }

Value ShortAnswers(Of of) {
  const std::optional<sim::QueryCounts>& queries = of.levels.queries;
  return queries ? ShareOf(queries->short_answers, queries->answered) : std::nullopt;
}

Value FailedQueries(Of of) {
  const std::optional<sim::QueryCounts>& queries = of.levels.queries;
  return queries ? ShareOf(queries->failed, queries->answered + queries->failed) : std::nullopt;
}

Value LastShortAnswer(Of of) {
  const std::optional<core::Duration> at = of.levels.queries ? of.levels.queries->last_short : std::nullopt;
  return If(at.has_value(), at.value_or(core::Duration{}));
}

template <std::uint32_t kPercent>
Value UntilWhole(Of of) {
  return of.levels.queries ? Percentile(of.levels.queries->until_whole, kPercent) : std::nullopt;
}

Value TimeToDecide(Of of) {
  return of.levels.has_decisions ? Field(of.summary.tiers, &sim::TierCounts::mean_decision) : std::nullopt;
}

Value MeanTimeToDetect(Of of) {
  const Detection detection = of.levels.detection.value_or(Detection{});
  const Value microseconds = Ratio(detection.microseconds, detection.detected, 1);
  return If(microseconds.has_value(), microseconds.value_or(0) * kThousand);
}

Value LongestTimeToDetect(Of of) {
  const Detection detection = of.levels.detection.value_or(Detection{});
  return If(detection.detected > 0, detection.longest);
}

Value Commits(Of of) {
  return of.measures == nullptr ? std::nullopt : If(of.measures->costs.commits > 0, of.measures->costs.commits);
}

Value PerCommit(Of of, std::uint64_t Costs::*cost, std::uint64_t scale) {
  return of.measures == nullptr ? std::nullopt : Ratio(of.measures->costs.*cost, of.measures->costs.commits, scale);
}

Value Recovery(Of of, Spread Healing::*spread, Statistic statistic) {
  if (!Commits(of)) return std::nullopt;
  const Spread& times = of.measures->healing.*spread;
  return If(times.count() > 0, (times.*statistic)());
}

// These count the recovery of a log, and transactions commit without one.
Value Unrecovered(Of of, std::uint64_t Healing::*runs) {
  return Commits(of) && !of.summary.transactions ? Value(of.measures->healing.*runs) : std::nullopt;
}

Value Timeout(Of of, std::optional<core::Duration> Lapses::*bound) {
  if (of.measures == nullptr) return std::nullopt;
  const std::optional<core::Duration>& timeout = of.measures->lapses.*bound;
  return If(timeout.has_value(), timeout.value_or(core::Duration{}));
}

// ---- the list ----------------------------------------------------------------------------------

constexpr Figure kFigures[] = {
    // The delay of spans.
    {"delay_acknowledged_median_ns",
     "median delay of spans until acknowledged",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kAcknowledged, 50>,
     "",
     kRegions,
     {"delay of spans until", "acknowledged", "median"}},
    {"delay_acknowledged_p99_ns",
     "99th percentile of the delay of spans until acknowledged",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kAcknowledged, 99>,
     "",
     kRegions,
     {"delay of spans until", "acknowledged", "99 %"}},
    {"delay_acknowledged_longest_ns",
     "longest delay of spans until acknowledged",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kAcknowledged, 100>,
     "",
     kRegions,
     {"delay of spans until", "acknowledged", "longest"}},
    {"delay_stored_median_ns",
     "median delay of spans until stored",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kStored, 50>,
     "",
     kRegions,
     {"delay of spans until", "stored", "median"}},
    {"delay_stored_p99_ns",
     "99th percentile of the delay of spans until stored",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kStored, 99>,
     "",
     kRegions,
     {"delay of spans until", "stored", "99 %"}},
    {"delay_stored_longest_ns",
     "longest delay of spans until stored",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kStored, 100>,
     "",
     kRegions,
     {"delay of spans until", "stored", "longest"}},
    {"delay_everywhere_median_ns",
     "median delay of spans until on all nodes",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kEverywhere, 50>,
     "",
     kRegions,
     {"delay of spans until", "on all nodes", "median"}},
    {"delay_everywhere_p99_ns",
     "99th percentile of the delay of spans until on all nodes",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kEverywhere, 99>,
     "",
     kRegions,
     {"delay of spans until", "on all nodes", "99 %"}},
    {"delay_everywhere_longest_ns",
     "longest delay of spans until on all nodes",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Delay<kEverywhere, 100>,
     "",
     kRegions,
     {"delay of spans until", "on all nodes", "longest"}},

    // Service.
    {"available_ppm",
     "available",
     kShare,
     kLower,
     kFelt,
     kAlarm,
     &Available,
     "service.available_ppm",
     kServices,
     {"service", "first hop", "available"}},
    {"longest_outage_ns",
     "longest outage",
     kTime,
     kHigher,
     kFelt,
     kAlarm,
     &LongestOutage,
     "service.longest_outage_ns",
     kServices,
     {"service", "first hop", "longest outage"},
     !kIsInBrief,
     "outages begin",
     "no outage"},
    {"latency_median_ns",
     "median latency of requests",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Latency<50>,
     "",
     kServices,
     {"latency of requests", "all", "median"}},
    {"latency_p99_ns",
     "99th percentile of the latency of requests",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Latency<99>,
     "",
     kServices,
     {"latency of requests", "all", "99 %"}},
    {"latency_longest_ns",
     "longest latency of requests",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &Latency<100>,
     "",
     kServices,
     {"latency of requests", "all", "longest"}},
    {"slowest_wait_ns",
     "wait of the slowest 1 %",
     kTime,
     kHigher,
     kSymptom,
     kRow,
     [](Of of) { return Value(of.count); },
     "",
     kWaitStates,
     {"wait of the slowest 1 %", "", "mean"}},
    {"side_answered_ppm",
     "requests answered in time",
     kShare,
     kLower,
     kFelt,
     kRow,
     [](Of of) {
       return Answered(of, {&Availability::reads, &Availability::writes});
     },
     "",
     kSides,
     {"answered in time", "", "all"}},
    {"side_reads_answered_ppm",
     "reads answered in time",
     kShare,
     kLower,
     kFelt,
     kRow,
     [](Of of) { return Answered(of, {&Availability::reads}); },
     "",
     kSides,
     {"answered in time", "", "reads"}},
    {"side_writes_answered_ppm",
     "writes answered in time",
     kShare,
     kLower,
     kFelt,
     kRow,
     [](Of of) { return Answered(of, {&Availability::writes}); },
     "",
     kSides,
     {"answered in time", "", "writes"}},

    // Requests.
    {"availability_ppm", "requests served", kShare, kLower, kFelt, kRow, &LeastServed},
    {"stale_reads",
     "stale reads",
     kCount,
     kHigher,
     kFelt,
     kAlarm,
     [](Of of) { return of.levels.stale_reads; },
     "",
     kNone,
     {},
     kIsInBrief},
    {"requests_answered", "requests answered", kCount, kLower, kFelt, kDetail,
     [](Of of) { return Field(of.levels.requests, &sim::RequestCounts::answered); }, "requests.answered"},
    {"requests_refused", "requests refused", kCount, kHigher, kFelt, kDetail,
     [](Of of) { return Field(of.levels.requests, &sim::RequestCounts::refused); }, "requests.refused"},
    {"requests_timed_out", "requests timed out", kCount, kHigher, kFelt, kDetail,
     [](Of of) { return Field(of.levels.requests, &sim::RequestCounts::timed_out); }, "requests.timed_out"},

    // Acknowledged writes.
    {"writes_lost", "writes lost", kCount, kHigher, kFelt, kAlarm, [](Of of) { return Audited(of, &Fates::lost); }},
    {"writes_never_everywhere", "writes never on all nodes", kCount, kHigher, kFelt, kAlarm,
     [](Of of) { return Audited(of, &Fates::nowhere); }},
    {"writes_missed", "writes missed by a read", kCount, kHigher, kFelt, kRow,
     [](Of of) { return Fate(of, &Fates::stale); }},
    {"writes_missed_longest_ns", "longest time missed", kTime, kHigher, kFelt, kRow,
     [](Of of) { return Fate(of, &Fates::stalest); }},
    {"writes_resurrected", "writes seen, then missed", kCount, kHigher, kFelt, kRow,
     [](Of of) { return Fate(of, &Fates::resurrected); }},
    {"writes_acknowledged", "writes acknowledged", kCount, kLower, kFelt, kDetail,
     [](Of of) { return Fate(of, &Fates::acknowledged); }},
    {"writes_everywhere_median_ns",
     "median delay of writes until on all nodes",
     kTime,
     kHigher,
     kFelt,
     kRow,
     [](Of of) { return Visible(of, &Spread::Median); },
     "",
     kNone,
     {"delay of writes until", "on all nodes", "median"}},
    {"writes_everywhere_longest_ns",
     "longest delay of writes until on all nodes",
     kTime,
     kHigher,
     kFelt,
     kRow,
     [](Of of) { return Visible(of, &Spread::Longest); },
     "",
     kNone,
     {"delay of writes until", "on all nodes", "longest"}},

    // Queries for traces.
    {"short_answers_ppm",
     "answers that lack a span",
     kShare,
     kHigher,
     kFelt,
     kAlarm,
     &ShortAnswers,
     "",
     kNone,
     {},
     !kIsInBrief,
     "answers begin to lack spans",
     "no answer lacks a span"},
    {"last_short_answer_ns", "last short answer, at", kTime, kHigher, kFelt, kRow, &LastShortAnswer},
    {"until_whole_median_ns",
     "median time until a trace is whole",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &UntilWhole<50>,
     "",
     kNone,
     {"delay of traces until", "whole", "median"}},
    {"until_whole_p99_ns",
     "99th percentile of the time until a trace is whole",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &UntilWhole<99>,
     "",
     kNone,
     {"delay of traces until", "whole", "99 %"}},
    {"until_whole_longest_ns",
     "longest time until a trace is whole",
     kTime,
     kHigher,
     kFelt,
     kRow,
     &UntilWhole<100>,
     "",
     kNone,
     {"delay of traces until", "whole", "longest"}},
    {"failed_queries_ppm", "queries that fail", kShare, kHigher, kFelt, kAlarm, &FailedQueries},
    {"promise_lapsed_runs", "runs beyond the promise", kCount, kHigher, kFelt, kAlarm,
     [](Of of) { return If(of.levels.queries.has_value(), of.levels.runs_beyond_promise); }},

    // Spans and traces.
    {"spans_lost",
     "spans lost",
     kCount,
     kHigher,
     kFelt,
     kAlarm,
     [](Of of) { return OfSpans(of, of.summary.spans.lost); },
     "spans.lost",
     kNone,
     {},
     !kIsInBrief,
     "spans begin to be lost",
     "no span is lost"},
    {"spans_lost_at", "spans lost at", kCount, kHigher, kFelt, kAlarm, [](Of of) { return Value(of.count); }, "",
     kCauses},
    {"acknowledged_spans_lost", "acknowledged spans lost", kCount, kHigher, kFelt, kAlarm,
     [](Of of) { return OfSpans(of, of.summary.spans.acknowledged_lost); }, "spans.account.acknowledged_lost"},
    {"spans_unknown", "spans of unknown fate", kCount, kHigher, kSymptom, kAlarm,
     [](Of of) { return If(of.levels.queries.has_value(), of.summary.spans.unknown); }},
    {"spans_in_flight", "spans in flight at the end", kCount, kHigher, kSymptom, kAlarm,
     [](Of of) { return OfSpans(of, of.levels.spans_in_flight); }, "spans.account.in_flight"},
    {"spans_not_acknowledged", "spans not acknowledged", kCount, kHigher, kFelt, kAlarm, &NotArrived<kAcknowledged>},
    {"spans_not_stored", "spans not stored", kCount, kHigher, kFelt, kAlarm, &NotArrived<kStored>},
    {"spans_not_everywhere", "spans not on all nodes", kCount, kHigher, kFelt, kAlarm, &NotArrived<kEverywhere>},
    {"spans_duplicated", "spans received twice", kCount, kHigher, kCost, kRow,
     [](Of of) { return OfSpans(of, of.summary.spans.duplicated); }, "spans.account.duplicated"},
    {"early_children", "children before their parent", kCount, kHigher, kFelt, kRow,
     [](Of of) { return If(of.summary.spans.children > 0, of.summary.spans.early_children); }, "spans.early_children"},
    {"most_early_ns", "largest inversion of times", kTime, kHigher, kFelt, kRow,
     [](Of of) { return If(of.summary.spans.early_children > 0, of.summary.spans.most_early); }, "spans.most_early_ns"},
    {"spans_emitted", "spans emitted", kCount, kNeither, kSymptom, kRow,
     [](Of of) { return OfSpans(of, of.summary.spans.spans); }, "spans.emitted"},
    {"spans_acknowledged", "spans acknowledged by the backend", kCount, kLower, kSymptom, kDetail,
     [](Of of) { return OfSpans(of, of.levels.acknowledged_spans); }, "spans.acknowledged"},
    {"spans_stored", "spans stored on all nodes", kCount, kLower, kSymptom, kDetail,
     [](Of of) { return OfSpans(of, of.levels.stored_spans); }, "spans.stored"},
    {"spans_stored_at", "spans stored at", kCount, kLower, kSymptom, kRow, [](Of of) { return Value(of.count); }, "",
     kDestinations},
    {"traces_whole", "traces whole", kCount, kLower, kSymptom, kDetail,
     [](Of of) { return OfSpans(of, of.levels.traces.whole); }, "traces.whole"},
    {"traces_sampled_out", "traces sampled out", kCount, kNeither, kSymptom, kRow,
     [](Of of) { return OfSpans(of, of.levels.traces.sampled_out); }, "traces.sampled_out"},
    {"traces_partial", "traces partial", kCount, kHigher, kFelt, kAlarm,
     [](Of of) { return OfSpans(of, of.levels.traces.partial); }, "traces.partial"},
    {"traces_lost", "traces lost", kCount, kHigher, kFelt, kAlarm,
     [](Of of) { return OfSpans(of, of.levels.traces.lost); }, "traces.lost"},
    {"traces_in_flight", "traces in flight", kCount, kHigher, kSymptom, kDetail,
     [](Of of) { return OfSpans(of, of.levels.traces.in_flight); }, "traces.in_flight"},
    {"traces_unknown", "traces of unknown fate", kCount, kHigher, kSymptom, kDetail,
     [](Of of) { return If(of.levels.queries.has_value(), of.levels.traces.unknown); }},
    {"traces_split", "traces split", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return If(of.levels.has_decisions, of.levels.traces.split); }, "traces.split"},
    {"traces_late", "traces late", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return If(of.levels.has_decisions, of.levels.traces.late); }, "traces.late"},
    {"traces_undecided", "traces undecided", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return If(of.levels.has_decisions, of.levels.traces.undecided); }, "traces.undecided"},
    {"traces_decided_twice", "traces decided twice", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return If(of.levels.has_decisions, of.levels.traces.decided_twice); }, "traces.decided_twice"},
    {"traces_contradicted", "traces contradicted", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return If(of.levels.has_decisions, of.levels.traces.contradicted); }, "traces.contradicted"},
    {"mean_time_to_decide_ns", "mean time to decide", kTime, kHigher, kSymptom, kRow, &TimeToDecide,
     "traces.mean_decision_ns"},

    // Transactions.
    {"transactions_begun", "transactions begun", kCount, kNeither, kSymptom, kDetail,
     [](Of of) { return Field(of.summary.transactions, &sim::TransactionCounts::begun); }, "transactions.begun"},
    {"transactions_committed", "transactions committed", kCount, kLower, kFelt, kRow,
     [](Of of) { return Field(of.summary.transactions, &sim::TransactionCounts::committed); },
     "transactions.committed"},
    {"transactions_blocked", "transactions blocked", kCount, kHigher, kFelt, kAlarm,
     [](Of of) { return Field(of.summary.transactions, &sim::TransactionCounts::blocked); }, "transactions.blocked"},
    {"longest_block_ns", "longest time blocked", kTime, kHigher, kFelt, kAlarm,
     [](Of of) { return Field(of.summary.transactions, &sim::TransactionCounts::longest); },
     "transactions.longest_blocked_ns"},
    {"locks_held", "locks held while blocked", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return Field(of.summary.transactions, &sim::TransactionCounts::locks); }, "transactions.locks"},
    {"locks_held_ns", "total time of those locks", kTime, kHigher, kSymptom, kRow,
     [](Of of) { return Field(of.summary.transactions, &sim::TransactionCounts::lock_time); },
     "transactions.lock_time_ns"},

    // Failure detectors, leases and leaders.
    {"false_deaths",
     "false deaths",
     kCount,
     kHigher,
     kFelt,
     kAlarm,
     [](Of of) { return Field(of.levels.detection, &Detection::false_deaths); },
     "",
     kNone,
     {},
     kIsInBrief},
    {"failures_detected", "failures detected", kCount, kNeither, kSymptom, kRow,
     [](Of of) { return Field(of.levels.detection, &Detection::detected); }},
    {"failures_undetected", "failures undetected", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return Field(of.levels.detection, &Detection::undetected); }},
    {"mean_time_to_detect_ns", "mean time to detect", kTime, kHigher, kSymptom, kRow, &MeanTimeToDetect},
    {"longest_time_to_detect_ns", "longest time to detect", kTime, kHigher, kSymptom, kRow, &LongestTimeToDetect},
    {"missed_leaves", "leaves that members missed", kCount, kHigher, kSymptom, kRow,
     [](Of of) { return of.levels.detection.value_or(Detection{}).missed_leaves; }},
    {"suspicions", "members suspected", kCount, kHigher, kSymptom, kRow, &Announced<facts::MemberAccused>,
     "announced.MemberAccused"},
    {"deaths", "members declared dead", kCount, kHigher, kSymptom, kRow, &Announced<facts::MemberDeclaredDead>,
     "announced.MemberDeclaredDead"},
    {"expired_sessions", "sessions expired", kCount, kHigher, kFelt, kRow, &Announced<facts::ExpiryProposed>,
     "announced.ExpiryProposed"},
    {"elections", "elections", kCount, kHigher, kSymptom, kRow, &Announced<facts::LeaderElected>,
     "announced.LeaderElected"},
    {"longest_without_leader_ns", "longest time without a leader", kTime, kHigher, kSymptom, kRow,
     [](Of of) { return Field(of.levels.without_leader, &sim::WithoutLeader::longest); }},
    {"without_leader_ns", "total time without a leader", kTime, kHigher, kSymptom, kDetail,
     [](Of of) { return Field(of.levels.without_leader, &sim::WithoutLeader::total); }},

    // Costs.
    {"bytes_between_regions",
     "bytes between regions",
     kBytes,
     kHigher,
     kCost,
     kRow,
     [](Of of) { return of.levels.bytes_between_regions; },
     "",
     kNone,
     {},
     kIsInBrief},
    {"stored_bytes", "stored bytes", kBytes, kHigher, kCost, kRow, [](Of of) { return of.levels.stored_bytes; }},
    {"messages_per_commit_tenths", "messages per commit", kTenths, kHigher, kCost, kRow,
     [](Of of) { return PerCommit(of, &Costs::messages, 10); }},
    {"bytes_per_commit", "bytes per commit", kBytes, kHigher, kCost, kRow,
     [](Of of) { return PerCommit(of, &Costs::bytes, 1); }},
    {"syncs_per_commit_tenths", "disk syncs per commit", kTenths, kHigher, kCost, kRow,
     [](Of of) { return PerCommit(of, &Costs::syncs, 10); }},
    {"repeated_updates", "updates received again", kCount, kHigher, kCost, kDetail, &Announced<facts::UpdateRepeated>,
     "announced.UpdateRepeated"},
    {"bytes_between_nodes", "bytes between nodes", kBytes, kHigher, kCost, kDetail,
     [](Of of) { return of.levels.bytes_between_nodes; }},

    // Recovery and waiting.
    {"recovery_commit_median_ns",
     "median recovery until the next commit",
     kTime,
     kHigher,
     kSymptom,
     kDetail,
     [](Of of) { return Recovery(of, &Healing::committed, &Spread::Median); },
     "",
     kNone,
     {"recovery until", "the next commit", "median"}},
    {"recovery_commit_longest_ns",
     "longest recovery until the next commit",
     kTime,
     kHigher,
     kSymptom,
     kDetail,
     [](Of of) { return Recovery(of, &Healing::committed, &Spread::Longest); },
     "",
     kNone,
     {"recovery until", "the next commit", "longest"}},
    {"recovery_everywhere_median_ns",
     "median recovery until it is on all nodes",
     kTime,
     kHigher,
     kSymptom,
     kDetail,
     [](Of of) { return Recovery(of, &Healing::everywhere, &Spread::Median); },
     "",
     kNone,
     {"recovery until", "it is on all nodes", "median"}},
    {"recovery_everywhere_longest_ns",
     "longest recovery until it is on all nodes",
     kTime,
     kHigher,
     kSymptom,
     kDetail,
     [](Of of) { return Recovery(of, &Healing::everywhere, &Spread::Longest); },
     "",
     kNone,
     {"recovery until", "it is on all nodes", "longest"}},
    {"longest_lag_ns", "longest lag of a node", kTime, kHigher, kSymptom, kDetail,
     [](Of of) { return If(of.levels.first_hop.has_value(), of.levels.longest_lag); }, "behind.longest_ns"},
    {"waited_ns", "time in which callers waited", kTime, kHigher, kFelt, kDetail,
     [](Of of) { return If(of.levels.first_hop.has_value(), of.levels.waited_microseconds * kThousand); },
     "service.waited_ns"},
    {"runs_not_recovered", "runs without that commit", kCount, kHigher, kSymptom, kDetail,
     [](Of of) { return Unrecovered(of, &Healing::not_yet); }},
    {"runs_not_recovered_everywhere", "runs without it on all nodes", kCount, kHigher, kSymptom, kDetail,
     [](Of of) { return Unrecovered(of, &Healing::not_everywhere); }},
    {"runs_without_work", "runs with no work left", kCount, kNeither, kSymptom, kDetail,
     [](Of of) { return Unrecovered(of, &Healing::not_needed); }},
    {"shortest_recovery_timeout_ns", "shortest recovery timeout", kTime, kNeither, kSymptom, kDetail,
     [](Of of) { return Timeout(of, &Lapses::least_patience); }},
    {"longest_recovery_timeout_ns", "longest recovery timeout", kTime, kNeither, kSymptom, kDetail,
     [](Of of) { return Timeout(of, &Lapses::most_patience); }},

    // Activity.
    {"commits", "commits", kCount, kNeither, kCost, kDetail, &Commits},
    {"messages_sent", "messages sent", kCount, kHigher, kCost, kDetail,
     [](Of of) { return Value(of.summary.messages.sent); }, "messages.sent"},
    {"events", "events", kCount, kNeither, kCost, kDetail, [](Of of) { return Value(of.summary.events); }, "events"},
};

// ---- scopes ------------------------------------------------------------------------------------

// Empty for all requests at the first hop.
std::string ScopeOf(const ServiceTotal& service) {
  std::string scope = service.is_first ? "" : "hop:" + service.hop;
  const auto add = [&scope](const std::string& part) { absl::StrAppend(&scope, scope.empty() ? "" : ".", part); };
  if (!service.region.empty()) add("region:" + service.region);
  if (!service.receiver.empty()) add("at:" + service.receiver);
  if (service.kind != sim::RequestKind::kAny)
    add(std::string(sim::kRequestKindNames[static_cast<std::size_t>(service.kind)]));
  return scope;
}

// These may be higher if the fate of some spans is unknown.
constexpr auto kOfLosses = std::to_array<std::string_view>(
    {"spans_lost", "spans_lost_at", "acknowledged_spans_lost", "spans_not_stored", "traces_partial", "traces_lost"});

// Reads one figure in each of its scopes.
class Reader {
 public:
  Reader(const Figure& figure, FigureSubject subject, std::vector<Reading>& readings)
      : figure_(figure), of_(subject), readings_(readings) {}

  void ReadAll() {
    switch (figure_.scopes) {
      case kNone:
        return Read("");
      case kRegions:
        return ReadRegions();
      case kServices:
        return ReadServices();
      case kSides:
        return ReadSides();
      case kCauses:
        return ReadCauses();
      case kWaitStates:
        return ReadWaitStates();
      case kDestinations:
        return ReadDestinations();
    }
  }

 private:
  void Read(std::string scope) {
    const Value value = figure_.value(of_);
    if (!value) return;
    const bool is_pending = value == kPending;
    readings_.push_back(
        {&figure_, std::move(scope), is_pending ? Reading::kNever : *value, is_pending, IsLowerBound()});
  }

  [[nodiscard]] bool IsLowerBound() const {
    if (figure_.value == &LongestOutage) return LongestOf(of_).is_open;
    return of_.summary.spans.is_lower_bound() && std::ranges::count(kOfLosses, figure_.name) > 0;
  }

  void ReadRegions() {
    if (!of_.levels.delays) return;
    of_.delays = &of_.levels.delays->stages;
    Read("");
    for (const sim::SpanDelays::Region& region : of_.levels.delays->regions) {
      of_.delays = &region.stages;
      Read("region:" + region.name);
    }
  }

  void ReadServices() {
    if (!of_.levels.first_hop) return;
    of_.service = &*of_.levels.first_hop;
    Read("");
    for (const ServiceTotal& service : of_.levels.services) {
      of_.service = &service;
      if (std::string scope = ScopeOf(service); !scope.empty() && service.sender.empty()) Read(std::move(scope));
    }
  }

  void ReadSides() {
    constexpr std::array<const char*, kPlaces> kNames{"no:partition", "side:majority", "side:minority"};
    if (of_.measures == nullptr) return;
    for (of_.side = 0; of_.side < kPlaces; ++of_.side) Read(kNames[of_.side]);
  }

  // The totals of spans have the losses on the way to the backend.
  void ReadCauses() {
    const auto read = [this](const sim::SpanLosses& losses, const std::string& destination) {
      for (const auto& [cause, spans] : losses) {
        of_.count = spans;
        Read(absl::StrCat(cause.first, ".", cause.second, destination));
      }
    };
    read(of_.summary.spans.losses, "");
    for (const sim::DestinationCounts& at : OtherDestinations()) read(at.lost, ".for:" + at.name);
  }

  // Only the steps of stored spans are known, and the slowest hundredth may have none of those.
  void ReadWaitStates() {
    if (const std::optional<sim::SpanDelays>& delays = of_.levels.delays) {
      const sim::Delays& stored = delays->stages[static_cast<std::size_t>(kStored)];
      if (100 * stored.never() > stored.count()) return;
    }
    std::array<std::uint64_t, sim::kWaitStateNames.size()> times{};
    std::uint64_t sum = 0;
    for (const auto& [reason, time] : of_.levels.waits.OfSlowest()) {
      times[static_cast<std::size_t>(reason.state)] += time.count();
      sum += time.count();
    }
    for (std::size_t state = 0; state < times.size() && sum > 0; ++state) {
      of_.count = times[state];
      Read(std::string(sim::kWaitStateNames[state]));
      readings_.back().is_minor = 10 * times[state] < sum;
    }
  }

  void ReadDestinations() {
    for (const sim::DestinationCounts& at : OtherDestinations()) {
      of_.count = at.stored;
      Read(at.name);
    }
  }

  [[nodiscard]] std::span<const sim::DestinationCounts> OtherDestinations() const {
    if (!of_.summary.tiers || of_.summary.tiers->destinations.empty()) return {};
    return std::span(of_.summary.tiers->destinations).subspan(1);
  }

  const Figure& figure_;
  FigureSubject of_;
  std::vector<Reading>& readings_;
};

}  // namespace
}  // namespace figures

std::span<const Figure> Figures() { return figures::kFigures; }

std::string Reading::Key() const { return std::string(figure->name) + (scope.empty() ? "" : ".") + scope; }

std::string_view WordsOf(sim::WaitState state) {
  constexpr std::array<std::string_view, sim::kWaitStateNames.size()> kWords{
      "in a batch",  "held for its trace", "in a queue",       "on the network", "until a timeout",
      "of back-off", "at a paused node",   "without a leader", "at the receiver"};
  return kWords[static_cast<std::size_t>(state)];
}

std::string Reading::ScopeWords() const {
  if (figure->scopes == Figure::Scopes::kWaitStates) {
    const auto state =
        static_cast<sim::WaitState>(std::ranges::find(sim::kWaitStateNames, scope) - sim::kWaitStateNames.begin());
    if (state <= sim::WaitState::kReceiver)
      return state == sim::WaitState::kBackOff ? "backing off" : std::string(WordsOf(state));
  }
  if (figure->scopes == Figure::Scopes::kSides && scope.starts_with("side:")) return scope.substr(5) + "'s side";
  return absl::StrReplaceAll(scope, {{"hop:", "hop to "}, {".for:", ", for "}, {":", " "}, {".", ": "}});
}

std::string Reading::Label() const {
  std::string label(figure->label);
  if (scope.empty()) return label;
  return label.ends_with(" at") ? label + " " + ScopeWords() : label + " (" + ScopeWords() + ")";
}

bool Reading::ShowsHarm() const {
  if (figure->worse == Figure::Worse::kHigher) return value > 0;
  return figure->worse == Figure::Worse::kLower && figure->unit == Figure::Unit::kShare && value < figures::kMillion;
}

std::vector<Reading> ReadingsOf(const Summary& summary, const Measures* measures) {
  std::vector<Reading> readings;
  for (const Figure& figure : Figures())
    figures::Reader(figure, {summary, summary.levels, measures}, readings).ReadAll();
  return readings;
}

std::vector<Reading> ReadingsOf(const sim::Report& report) {
  Summary summary;
  summary.AddAmounts(report);
  return ReadingsOf(summary);
}

// A cause of loss has no reading in the runs without it, so its readings cannot be paired. The reasons of delays
// would only repeat a change of the delays.
std::vector<Reading> ReadingsWithoutCounter(const sim::Report& report) {
  Summary summary;
  summary.AddAmounts(report);
  std::vector<Reading> readings;
  for (const Figure& figure : Figures()) {
    if (figure.scopes == Figure::Scopes::kCauses || figure.scopes == Figure::Scopes::kWaitStates) continue;
    if (figure.counter.empty() || figure.scopes != Figure::Scopes::kNone)
      figures::Reader(figure, {summary, summary.levels}, readings).ReadAll();
  }
  std::erase_if(readings,
                [](const Reading& reading) { return reading.scope.empty() && !reading.figure->counter.empty(); });
  return readings;
}

std::optional<Reading> ReadingOfCounter(std::string_view counter) {
  const std::string_view key = counter.starts_with(kFigureCounters) ? counter.substr(kFigureCounters.size()) : "";
  const std::string_view name = key.substr(0, key.find('.'));
  for (const Figure& figure : Figures()) {
    if (figure.name == name) return Reading{&figure, std::string(key.substr(std::min(name.size() + 1, key.size())))};
    if (figure.counter == counter && !counter.empty()) return Reading{&figure};
  }
  return std::nullopt;
}

}  // namespace tools
