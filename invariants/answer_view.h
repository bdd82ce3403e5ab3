// AnswerView: compares each answer to a query with the spans that it owed. It knows only the emitted, acknowledged and
// returned spans, so it judges any backend alike.
//
// An answer owes the spans of its trace that were acknowledged before its query was sent, and is short if it lacks one.
// Other spans may come and go, and a span may be returned twice. An error or a late answer says nothing of the trace.
//
// Suppose that a is acknowledged at 1 s, and b at 3 s. A query of 2 s that returns only a is whole, even if its answer
// arrives at 4 s. A query of 5 s that returns only b is short, and the trace is whole again with the next whole answer.
//
// The readers follow a sample of the traces, and audit all of them in the end (tools/binding/audit.h). The figures of
// the sample leave out the audit's queries, which would dilute them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "invariants/log_view.h"
#include "invariants/node_set.h"
#include "invariants/span_index.h"
#include "invariants/span_set.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants {

class AnswerView {
 public:
  // The final answers are those whose queries were sent to the healed core in the last of these parts.
  static constexpr std::int64_t kPartsOfSettle = 5;

  struct ShortAnswer {
    core::NodeId node{};
    core::TrueTime asked{}, answered{};
    std::uint32_t span{};  // of the missing ones, the first to be acknowledged
    core::TrueTime acknowledged{};
    std::uint32_t owed{}, missing{};
  };
  // The audit's last queries for a trace.
  struct Round {
    core::TrueTime asked{};
    std::uint32_t open{};  // they have no answer yet
    bool is_served{};
    std::optional<ShortAnswer> short_answer{};
  };
  // One that has an acknowledged span, or that a reader has asked for.
  struct Trace {
    std::uint32_t number{};                        // in the SpanIndex
    std::optional<core::TrueTime> acknowledged{};  // its last span
    bool awaits_audit{};                           // since then
    // Of the sample.
    bool is_followed{}, has_owed_answer{};
    std::optional<ShortAnswer> last_short{};
    std::optional<core::TrueTime> whole_again{};  // after that
    // When it was last asked for, and before that instant.
    core::TrueTime asked = core::TrueTime::min(), asked_before = core::TrueTime::min();

    // The rest counts only queries that were sent to the healed core.
    std::uint32_t queries{};
    std::optional<core::TrueTime> last_served{};  // when the last query with an answer was sent
    std::optional<ShortAnswer> last_short_of_core{};
    std::optional<Round> round{};
    std::optional<core::TrueTime> audited{};  // when the last round with an answer was sent
    std::size_t checked_until{};              // an audit or a final answer has owed the spans of the earlier places
    std::optional<ShortAnswer> first_read{};  // of the audit, and without a span that no earlier query had owed
  };
  struct Query {
    core::TrueTime sent{};
    std::uint32_t trace{};  // in traces()
    core::NodeId node{};
    enum class State : std::uint8_t { kOpen, kAnswered, kFailed, kLate } state{};
    bool is_audit{};
    std::size_t place{};  // among all queries
  };
  struct Answers {
    std::uint64_t answered{}, short_answers{};
  };
  // Of the QueryAnswered that is being announced.
  struct Comparison {
    std::uint32_t owed{};
    std::optional<ShortAnswer> short_answer{};
  };

  void Enter(core::NodeId reader, const facts::ReaderStarted& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId node, const facts::SpanEmitted& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId node, const facts::SpanAcknowledged& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId reader, const facts::TraceQueried& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId reader, const facts::SpanReturned& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId reader, const facts::QueryAnswered& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId nobody, const facts::TimeToSettle& f, const LogViews& logs, core::TrueTime now);
  void Enter(core::NodeId node, const facts::InCore& f, const LogViews& logs, core::TrueTime now);

  [[nodiscard]] const facts::ReaderStarted& rules() const { return rules_; }
  [[nodiscard]] const facts::TimeToSettle& settle() const { return settle_; }
  [[nodiscard]] const Comparison& last() const { return last_; }
  [[nodiscard]] std::span<const Trace> traces() const { return {traces_.data(), traces_.size()}; }
  [[nodiscard]] const core::FingerprintMap<Query>& queries() const { return queries_; }
  // A trace is appended whenever it begins to await the audit. These are places in traces().
  [[nodiscard]] std::span<const std::uint32_t> to_audit() const { return {to_audit_.data(), to_audit_.size()}; }
  [[nodiscard]] const Answers& of_sample() const { return of_sample_; }
  [[nodiscard]] const Answers& of_audit() const { return of_audit_; }
  // Errors, and queries whose timeout has passed.
  [[nodiscard]] std::uint64_t FailedBy(core::TrueTime now, bool of_audit) const;

  [[nodiscard]] bool IsInCore(core::NodeId node, const LogViews& logs) const;
  // When the faults ended. None: not yet, or they left no core. The next four need a value.
  [[nodiscard]] std::optional<core::TrueTime> healed() const { return healed_; }
  [[nodiscard]] core::TrueTime End() const { return healed_.value() + settle_.given; }
  [[nodiscard]] core::TrueTime FinalPart() const { return End() - settle_.given / kPartsOfSettle; }
  [[nodiscard]] bool IsFinal(core::TrueTime asked) const { return asked >= FinalPart(); }
  [[nodiscard]] bool IsOfCore(const Query& query, const LogViews& logs) const;
  // How long after the faults, and after an acknowledgement, an absence proves nothing.
  [[nodiscard]] core::Duration Horizon() const { return std::max(rules_.horizon, settle_.to_converge); }

  // The same for a first read, which gets no second chance.
  [[nodiscard]] core::Duration HorizonOfAudit() const { return std::max(Horizon(), rules_.repairs_within); }
  // When the last short answer was asked for whose trace had been read at every node since the faults ended. Until then
  // the backend was catching up, whatever reads may repair.
  [[nodiscard]] std::optional<core::TrueTime> lagged_until() const { return lagged_until_; }

  // The spans that the audit or a final answer owed, and that no node has returned since the trace's last audit.
  [[nodiscard]] SpanSet NeverReturned() const;
  // The acknowledged spans that neither of them owed.
  [[nodiscard]] SpanSet Unknown() const;
  // "n2 answered a query for the trace 41c2… with 3 of its 5 acknowledged spans, and without the span 0f3a…"
  [[nodiscard]] static std::string Describe(const ShortAnswer& answer, const SpanIndex& index);
  // "107.4s", rounded up to milliseconds.
  [[nodiscard]] static std::string SecondsText(core::Duration time);

  [[nodiscard]] core::Fingerprint fingerprint() const;
  void AppendTo(std::string& text) const { text += std::to_string(queries_.size()) + " queries"; }

 private:
  static constexpr std::uint32_t kNone = Numbering::kNone;

  struct Span {
    bool is_emitted{};
    std::uint32_t earlier = kNone;  // the span of its trace that was emitted before it
    std::uint64_t answer{};         // the number of the last answer that had it
    core::TrueTime acknowledged = core::TrueTime::max();
    // The place of the first query after that. A reader may send it in the same instant.
    std::size_t owed_from = SIZE_MAX;
    core::TrueTime returned = core::TrueTime::min();  // when the last query was sent whose answer had it
  };
  struct OfTrace {
    std::uint32_t last_span = kNone;
    std::uint32_t place = kNone;  // in `traces_`
  };

  OfTrace& At(std::uint32_t trace);
  Trace& TraceOf(std::uint32_t number);
  void NoteOfSample(const Query& query, core::TrueTime now);
  void NoteOfCore(const Query& query);
  Comparison Compare(const Query& query, const facts::QueryAnswered& answer, core::TrueTime now);

  facts::ReaderStarted rules_;
  facts::TimeToSettle settle_;
  core::List<Span> spans_;        // by number
  core::List<OfTrace> of_trace_;  // likewise
  core::List<Trace> traces_;
  core::FingerprintMap<Query> queries_;  // by reader and number
  std::uint64_t answer_ = 1;             // the number of the one that is arriving
  core::List<std::uint32_t> to_audit_;
  Answers of_sample_, of_audit_;
  Comparison last_;
  NodeSet core_;
  std::optional<core::TrueTime> healed_, lagged_until_;
};

}  // namespace invariants
