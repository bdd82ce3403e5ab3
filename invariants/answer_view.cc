#include "invariants/answer_view.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "invariants/span_ledger.h"
#include "protocols/core/check.h"
#include "protocols/core/text.h"

namespace invariants {

AnswerView::OfTrace& AnswerView::At(std::uint32_t trace) {
  CHECK(trace != kNone);
  if (trace >= of_trace_.size()) of_trace_.resize(trace + 1);
  return of_trace_[trace];
}

void AnswerView::Enter(core::NodeId /*reader*/, const facts::ReaderStarted& f, const LogViews& /*logs*/,
                       core::TrueTime /*now*/) {
  rules_ = f;
}

// A recording may repeat a span.
void AnswerView::Enter(core::NodeId /*node*/, const facts::SpanEmitted& /*f*/, const LogViews& logs,
                       core::TrueTime /*now*/) {
  const SpanIndex& index = logs.ledger().index();
  if (index.span() >= spans_.size()) spans_.resize(index.span() + 1);
  Span& span = spans_[index.span()];
  if (!std::exchange(span.is_emitted, true)) span.earlier = std::exchange(At(index.trace()).last_span, index.span());
}

void AnswerView::Enter(core::NodeId /*node*/, const facts::SpanAcknowledged& /*f*/, const LogViews& logs,
                       core::TrueTime now) {
  if (logs.ledger().span() >= spans_.size()) return;
  Span& span = spans_[logs.ledger().span()];
  span.acknowledged = std::min(span.acknowledged, now);
  span.owed_from = std::min<std::size_t>(span.owed_from, queries_.size());
}

void AnswerView::Enter(core::NodeId reader, const facts::TraceQueried& f, const LogViews& logs, core::TrueTime now) {
  const std::uint32_t number = logs.ledger().index().Find(f.trace);
  OfTrace& trace = At(number);
  if (trace.place == kNone) {
    trace.place = static_cast<std::uint32_t>(traces_.size());
    traces_.push_back({number});
  }
  const Query query{.sent = now, .trace = trace.place, .node = f.node, .place = queries_.size()};
  queries_[core::FingerprintOf(std::pair(reader, f.query))] = query;
}

void AnswerView::Enter(core::NodeId /*reader*/, const facts::SpanReturned& f, const LogViews& logs,
                       core::TrueTime /*now*/) {
  if (const std::uint32_t span = logs.ledger().index().Find(f.content); span < spans_.size())
    spans_[span].answer = answer_;
}

// A reader takes only the first answer to a query.
void AnswerView::Enter(core::NodeId reader, const facts::QueryAnswered& f, const LogViews& logs, core::TrueTime now) {
  Query* const query = queries_.Find(core::FingerprintOf(std::pair(reader, f.query)));
  const bool is_open = query != nullptr && query->state == Query::State::kOpen;
  if (is_open)
    query->state = f.has_failed || now - query->sent > rules_.timeout ? Query::State::kFailed : Query::State::kAnswered;
  const bool counts = is_open && query->state == Query::State::kAnswered;
  last_ = counts ? Compare(*query, f, now) : Comparison{};
  ++answer_;
  if (!counts) return;
  ++answered_;
  Trace& trace = traces_[query->trace];
  trace.has_owed_answer |= last_.owed > 0;
  const bool is_of_core = IsOfCore(*query, logs);
  if (is_of_core) trace.last_served = std::max(trace.last_served.value_or(query->sent), query->sent);
  if (!last_.short_answer) {
    if (trace.last_short && !trace.whole_again && query->place >= spans_[trace.last_short->span].owed_from)
      trace.whole_again = now;
    return;
  }
  ++short_answers_;
  trace.last_short = last_.short_answer;
  trace.whole_again.reset();
  if (is_of_core && (!trace.last_short_of_core || trace.last_short_of_core->asked <= query->sent))
    trace.last_short_of_core = last_.short_answer;
}

AnswerView::Comparison AnswerView::Compare(const Query& query, const facts::QueryAnswered& answer, core::TrueTime now) {
  ShortAnswer found{.node = answer.node, .asked = query.sent, .answered = now, .acknowledged = core::TrueTime::max()};
  for (std::uint32_t at = At(traces_[query.trace].number).last_span; at != kNone; at = spans_[at].earlier) {
    Span& span = spans_[at];
    if (span.answer == answer_) span.returned = std::max(span.returned, query.sent);
    if (query.place < span.owed_from) continue;
    ++found.owed;
    if (span.answer == answer_) continue;
    ++found.missing;
    if (span.acknowledged > found.acknowledged) continue;
    found.span = at;
    found.acknowledged = span.acknowledged;
  }
  CHECK(found.missing <= found.owed);
  return {found.owed, found.missing > 0 ? std::optional(found) : std::nullopt};
}

void AnswerView::Enter(core::NodeId node, const facts::Crashed& /*f*/, const LogViews& /*logs*/, core::TrueTime now) {
  if (core::Number(node) < rules_.members && crashed_.Insert(node) && ++crashes_ > rules_.crashes && !lapsed_)
    lapsed_ = now;
}

void AnswerView::Enter(core::NodeId /*nobody*/, const facts::TimeToSettle& f, const LogViews& /*logs*/,
                       core::TrueTime /*now*/) {
  settle_ = f;
}

void AnswerView::Enter(core::NodeId node, const facts::InCore& /*f*/, const LogViews& /*logs*/, core::TrueTime now) {
  core_.Insert(node);
  healed_ = now;
}

// A removed member gets no more spans.
bool AnswerView::IsOfCore(const Query& query, const LogViews& logs) const {
  return healed_ && query.sent >= *healed_ && core_.Contains(query.node) && logs.IsMember(query.node);
}

std::uint64_t AnswerView::FailedBy(core::TrueTime now) const {
  std::uint64_t failed = 0;
  for (const auto& [key, query] : queries_) {
    const bool is_overdue = query.state == Query::State::kOpen && now - query.sent > rules_.timeout;
    failed += query.state == Query::State::kFailed || is_overdue ? 1 : 0;
  }
  return failed;
}

SpanSet AnswerView::NeverReturned() const {
  SpanSet lost;
  for (const Trace& trace : traces_) {
    if (!trace.last_served || !IsFinal(*trace.last_served)) continue;
    for (std::uint32_t at = of_trace_[trace.number].last_span; at != kNone; at = spans_[at].earlier) {
      if (spans_[at].acknowledged < *trace.last_served && spans_[at].returned < healed_) lost.Mark(at);
    }
  }
  return lost;
}

std::string AnswerView::Describe(const ShortAnswer& answer, const SpanIndex& index) {
  return core::Texts(answer.node, " answered a query for ", TraceText(index.IdOf(index.TraceOf(answer.span))), " with ",
                     answer.owed - answer.missing, " of its ", answer.owed,
                     " acknowledged spans, and without the span ", index.ContentOf(answer.span));
}

std::string AnswerView::SecondsText(core::Duration time) {
  std::string text = core::Text(core::TrueTime{std::chrono::ceil<std::chrono::milliseconds>(time)});
  text.resize(text.find_last_not_of("0s") + 1);
  if (text.ends_with('.')) text.pop_back();
  return text + "s";
}

core::Fingerprint AnswerView::fingerprint() const {
  core::Fingerprint all;
  core::Absorb(all, spans_);
  core::Absorb(all, traces_);
  core::Absorb(all, queries_);
  return all.Finished();
}

}  // namespace invariants
