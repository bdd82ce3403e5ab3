// The part of trace-completeness that judges by answers: in the end, every answer is whole.
//
// A trace that was whole can become short again, so every final answer counts, and so does its last audit. Before the
// horizon, an absence proves no loss: the span may still be on its way to the nodes that answer.
//
// A short answer usually gets the run more time. But a read may repair a hidden store, so that a second one shows
// nothing. The first read of a span after the horizon is therefore judged at once.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "invariants/answer_view.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"

namespace invariants {

class FinalAnswers {
 public:
  // The short answers of a node that `is_excused` do not count.
  static Ruling Judge(const LogViews& logs, absl::FunctionRef<bool(core::NodeId)> is_excused) {
    return logs.answers()->healed() ? FinalAnswers(logs).JudgeHealed(is_excused) : Ruling::Noted();
  }

 private:
  using ShortAnswer = AnswerView::ShortAnswer;
  static constexpr ViolationKind kShortAnswer{};

  explicit FinalAnswers(const LogViews& logs) : logs_(logs), answers_(*logs.answers()) {}

  [[nodiscard]] Ruling JudgeHealed(absl::FunctionRef<bool(core::NodeId)> is_excused) const {
    std::optional<ShortAnswer> worst;
    std::uint32_t whole = 0;
    for (const AnswerView::Trace& trace : answers_.traces()) {
      if (trace.first_read && IsProof(*trace.first_read))
        return Violation(*trace.first_read, ", when it was first read", answers_.HorizonOfAudit());
      const std::optional<ShortAnswer> last = LastShortOf(trace);
      if (last && logs_.IsMember(last->node) && !is_excused(last->node)) {
        if (!worst || Waited(*last) > Waited(*worst)) worst = last;
      } else if (trace.acknowledged && trace.checked_until > 0) {
        ++whole;
      }
    }
    if (worst) return JudgeShort(*worst);
    const std::uint64_t unknown = answers_.rules().needs_audit ? answers_.Unknown().Count() : 0;
    if (unknown == 0) return Ruling::Fine(whole);
    return AskToSettle(core::Texts("the audit has no answer for ", unknown, " acknowledged spans"),
                       2 * std::max(answers_.HorizonOfAudit(), answers_.settle().given));
  }

  [[nodiscard]] core::Duration Waited(const ShortAnswer& answer) const {
    return answer.asked - std::max(*answers_.healed(), answer.acknowledged);
  }
  // A backend that is still catching up gets more time for all of its traces.
  [[nodiscard]] bool IsProof(const ShortAnswer& first) const {
    const core::Duration part = (first.asked - *answers_.healed()) / AnswerView::kPartsOfSettle;
    return logs_.store_is_shared() && Waited(first) >= answers_.HorizonOfAudit() &&
           answers_.lagged_until() < first.asked - part;
  }
  [[nodiscard]] std::optional<ShortAnswer> LastShortOf(const AnswerView::Trace& trace) const {
    if (trace.last_short_of_core && answers_.IsFinal(trace.last_short_of_core->asked)) return trace.last_short_of_core;
    return trace.round ? trace.round->short_answer : std::nullopt;
  }

  [[nodiscard]] Ruling JudgeShort(const ShortAnswer& answer) const {
    const core::Duration horizon = answers_.Horizon();
    if (Waited(answer) >= horizon) return Stalled(Violation(answer, "", horizon));
    const core::Duration enough = (answer.asked - *answers_.healed() - Waited(answer) + horizon) *
                                  AnswerView::kPartsOfSettle / (AnswerView::kPartsOfSettle - 1);
    return AskToSettle(Problem(answer, "") + ", but the horizon is " + AnswerView::SecondsText(horizon), enough);
  }
  [[nodiscard]] std::string Problem(const ShortAnswer& answer, const char* occasion) const {
    return AnswerView::Describe(answer, logs_.ledger().index()) + occasion + ", " +
           AnswerView::SecondsText(answer.asked - *answers_.healed()) + " after the faults had ended";
  }
  [[nodiscard]] Ruling Violation(const ShortAnswer& answer, const char* occasion, core::Duration horizon) const {
    return Ruling::Broken(Problem(answer, occasion) + "; the horizon is " + AnswerView::SecondsText(horizon),
                          kShortAnswer)
        .With({.nodes = {answer.node}, .span = logs_.ledger().index().ContentOf(answer.span), .is_short_answer = true});
  }

  const LogViews& logs_;
  const AnswerView& answers_;
};

}  // namespace invariants
