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

AnswerView::Trace& AnswerView::TraceOf(std::uint32_t number) {
  OfTrace& trace = At(number);
  if (trace.place == kNone) {
    trace.place = static_cast<std::uint32_t>(traces_.size());
    traces_.push_back({number});
  }
  return traces_[trace.place];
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
  if (span.owed_from != SIZE_MAX || !span.is_emitted) return;
  span.acknowledged = now;
  span.owed_from = queries_.size();
  Trace& trace = TraceOf(logs.ledger().index().TraceOf(logs.ledger().span()));
  trace.acknowledged = now;
  if (!std::exchange(trace.awaits_audit, true)) to_audit_.push_back(of_trace_[trace.number].place);
}

void AnswerView::Enter(core::NodeId reader, const facts::TraceQueried& f, const LogViews& logs, core::TrueTime now) {
  Trace& trace = TraceOf(logs.ledger().index().Find(f.trace));
  const Query query{now, of_trace_[trace.number].place, f.node, Query::State::kOpen, f.is_audit, queries_.size()};
  queries_[core::FingerprintOf(std::pair(reader, f.query))] = query;
  if (trace.asked != now) trace.asked_before = std::exchange(trace.asked, now);
  trace.is_followed |= !f.is_audit;
  trace.queries += IsOfCore(query, logs) && !f.is_audit ? 1 : 0;
  if (!f.is_audit) return;
  if (!trace.round || trace.round->asked != now) trace.round = Round{now};
  ++trace.round->open;
  trace.awaits_audit = false;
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
  if (is_open) {
    query->state = now - query->sent > rules_.timeout ? Query::State::kLate
                   : f.has_failed                     ? Query::State::kFailed
                                                      : Query::State::kAnswered;
    std::optional<Round>& round = traces_[query->trace].round;
    if (query->is_audit && round->asked == query->sent) --round->open;
  }
  const bool counts = is_open && query->state == Query::State::kAnswered;
  last_ = counts ? Compare(*query, f, now) : Comparison{};
  ++answer_;
  if (!counts) return;
  Answers& answers = query->is_audit ? of_audit_ : of_sample_;
  ++answers.answered;
  answers.short_answers += last_.short_answer ? 1 : 0;
  if (!query->is_audit) NoteOfSample(*query, now);
  if (IsOfCore(*query, logs)) NoteOfCore(*query);
}

void AnswerView::NoteOfSample(const Query& query, core::TrueTime now) {
  Trace& trace = traces_[query.trace];
  trace.has_owed_answer |= last_.owed > 0;
  if (last_.short_answer) {
    trace.last_short = last_.short_answer;
    trace.whole_again.reset();
  } else if (trace.last_short && !trace.whole_again && query.place >= spans_[trace.last_short->span].owed_from) {
    trace.whole_again = now;
  }
}

void AnswerView::NoteOfCore(const Query& query) {
  Trace& trace = traces_[query.trace];
  const std::optional<ShortAnswer>& answer = last_.short_answer;
  trace.last_served = std::max(trace.last_served.value_or(query.sent), query.sent);
  if (query.is_audit || IsFinal(query.sent)) trace.checked_until = std::max(trace.checked_until, query.place + 1);
  if (answer && (!trace.last_short_of_core || trace.last_short_of_core->asked <= query.sent))
    trace.last_short_of_core = answer;
  if (answer && trace.queries > rules_.members)
    lagged_until_ = std::max(lagged_until_.value_or(query.sent), query.sent);
  if (!query.is_audit || trace.round->asked != query.sent) return;
  trace.audited = query.sent;
  trace.round->is_served = true;
  if (!answer) return;
  trace.round->short_answer = answer;
  const core::TrueTime before = trace.asked == query.sent ? trace.asked_before : trace.asked;
  if (!trace.first_read && before < answer->acknowledged) trace.first_read = answer;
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

void AnswerView::Enter(core::NodeId /*nobody*/, const facts::TimeToSettle& f, const LogViews& /*logs*/,
                       core::TrueTime /*now*/) {
  settle_ = f;
}

void AnswerView::Enter(core::NodeId node, const facts::InCore& /*f*/, const LogViews& /*logs*/, core::TrueTime now) {
  core_.Insert(node);
  healed_ = now;
}

// A removed member gets no more spans.
bool AnswerView::IsInCore(core::NodeId node, const LogViews& logs) const {
  return core_.Contains(node) && logs.IsMember(node);
}

bool AnswerView::IsOfCore(const Query& query, const LogViews& logs) const {
  return healed_ && query.sent >= *healed_ && IsInCore(query.node, logs);
}

std::uint64_t AnswerView::FailedBy(core::TrueTime now, bool of_audit) const {
  std::uint64_t failed = 0;
  for (const auto& [key, query] : queries_) {
    const bool may_be_answered = query.state == Query::State::kOpen && now - query.sent <= rules_.timeout;
    failed += query.is_audit == of_audit && query.state != Query::State::kAnswered && !may_be_answered ? 1 : 0;
  }
  return failed;
}

SpanSet AnswerView::NeverReturned() const {
  SpanSet lost;
  for (const Trace& trace : traces_) {
    for (std::uint32_t at = of_trace_[trace.number].last_span; at != kNone; at = spans_[at].earlier) {
      const Span& span = spans_[at];
      if (span.owed_from < trace.checked_until && span.returned < (trace.audited ? trace.audited : healed_))
        lost.Mark(at);
    }
  }
  return lost;
}

SpanSet AnswerView::Unknown() const {
  SpanSet unknown;
  for (const Trace& trace : traces_) {
    for (std::uint32_t at = of_trace_[trace.number].last_span; at != kNone; at = spans_[at].earlier) {
      if (spans_[at].owed_from != SIZE_MAX && spans_[at].owed_from >= trace.checked_until) unknown.Mark(at);
    }
  }
  return unknown;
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
  core::Absorb(all, queries_);
  return all.Finished();
}

}  // namespace invariants
