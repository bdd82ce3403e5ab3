// Timely answers: a backend that promises whole answers at once, or within a time, keeps that promise during faults
// too. It may fail a query instead.
#include <chrono>

#include "invariants/answer_view.h"
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/params.h"

namespace invariants::timely_answers {
namespace {

struct TimelyAnswers {
  core::Duration within{};

  Ruling On(core::NodeId /*reader*/, const facts::WholeAnswersPromised& f) {
    within = f.within;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*reader*/, const facts::QueryAnswered& /*f*/, const LogViews& logs) {
    const AnswerView& answers = *logs.answers();
    const auto& [owed, answer] = answers.last();
    if (owed == 0) return Ruling::Noted();
    if (!answer) return Ruling::Fine();
    const core::Duration age = answer->asked - answer->acknowledged;
    if (age < within) return Ruling::Noted();
    const SpanIndex& index = logs.ledger().index();
    return Ruling::Broken(core::Texts(AnswerView::Describe(*answer, index), ", which was acknowledged ",
                                      AnswerView::SecondsText(age), " before the query; the promise is ",
                                      within == core::Duration{} ? "\"at once\"" : core::FormatDuration(within)))
        .With({.nodes = {answer->node}, .span = index.ContentOf(answer->span), .is_short_answer = true});
  }
};

void AskAfter(Story& story, std::chrono::seconds time, bool returns) {
  story(6, facts::ReaderStarted{.timeout = std::chrono::seconds(1), .members = 3});
  story(6, facts::WholeAnswersPromised{std::chrono::seconds(5)});
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanAcknowledged{{1, 1}});
  story.At(time);
  story(6, facts::TraceQueried{{0, 1}, 1, core::NodeId{2}});
  if (returns) story(6, facts::SpanReturned{{1, 1}, {0, 1}, 1, 0});
  story(6, facts::QueryAnswered{{0, 1}, 1, core::NodeId{2}});
}
void Accepted(Story& story) { AskAfter(story, std::chrono::seconds(6), true); }
void Rejected(Story& story) { AskAfter(story, std::chrono::seconds(6), false); }
REGISTER_INVARIANT("timely-answers", TimelyAnswers,
                   "an answer has every span that was acknowledged at least the promised time before its query",
                   "Terry, Replicated Data Consistency Explained Through Baseball (bounded staleness)",
                   facts::WholeAnswersPromised, facts::QueryAnswered);

}  // namespace
}  // namespace invariants::timely_answers
