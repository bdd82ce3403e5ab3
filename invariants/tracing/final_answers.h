// The part of trace-completeness that judges by answers: in the end, every answer is whole.
//
// A trace that was whole can become short again, so every final answer counts, and not only the last. Before the
// horizon, an absence proves no loss: the span may still be on its way to the nodes that answer.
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

// The short answers of a node that `is_excused` do not count.
inline Ruling JudgeFinalAnswers(const LogViews& logs, absl::FunctionRef<bool(core::NodeId)> is_excused) {
  const AnswerView& answers = *logs.answers();
  if (!answers.healed() || answers.lapsed()) return Ruling::Noted();
  const core::TrueTime healed = *answers.healed();
  const auto waited = [&](const AnswerView::ShortAnswer& answer) {
    return answer.asked - std::max(healed, answer.acknowledged);
  };
  std::optional<AnswerView::ShortAnswer> worst;
  std::uint32_t whole = 0;
  for (const AnswerView::Trace& trace : answers.traces()) {
    const std::optional<AnswerView::ShortAnswer>& last = trace.last_short_of_core;
    if (last && answers.IsFinal(last->asked) && logs.IsMember(last->node) && !is_excused(last->node)) {
      if (!worst || waited(*last) > waited(*worst)) worst = last;
    } else if (trace.has_owed_answer && trace.last_served && answers.IsFinal(*trace.last_served)) {
      ++whole;
    }
  }
  if (!worst) return Ruling::Fine(whole);
  const SpanIndex& index = logs.ledger().index();
  const std::string problem = AnswerView::Describe(*worst, index) + ", " +
                              AnswerView::SecondsText(worst->asked - healed) + " after the faults had ended";
  const core::Details details{
      .nodes = {worst->node}, .span = index.ContentOf(worst->span), .work = core::Details::Work::kStalled};
  const std::string horizon = "the horizon is " + AnswerView::SecondsText(answers.Horizon());
  if (waited(*worst) >= answers.Horizon()) return Ruling::Broken(problem + "; " + horizon).With(details);
  const core::Duration enough = (worst->asked - healed - waited(*worst) + answers.Horizon()) *
                                AnswerView::kPartsOfSettle / (AnswerView::kPartsOfSettle - 1);
  return AskToSettle(problem + ", but " + horizon, enough);
}

}  // namespace invariants
