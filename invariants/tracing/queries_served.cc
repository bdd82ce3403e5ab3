// Queries served: once the faults have ended, the backend answers the queries for every trace.
//
// A failed query says nothing of its trace, so a backend could otherwise hide a loss behind errors. Only a trace with
// an acknowledged span counts. On links that lose or queue packets, any query may fail, so more failures are needed as
// proof. A timeout is no proof if the readers allow less time than a query may take.
#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "invariants/answer_view.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"

namespace invariants::queries_served {
namespace {

struct QueriesServed {
  static constexpr Traits kTraits = kOfHealedCore | kOfService;

  // The view holds these facts. The last two reach it only if some invariant listens.
  static Ruling On(core::NodeId /*reader*/, const facts::QueryAnswered& /*f*/) { return Ruling::Noted(); }
  static Ruling On(core::NodeId /*node*/, const facts::InCore& /*f*/) { return Ruling::Noted(); }
  static Ruling On(core::NodeId /*nobody*/, const facts::TimeToSettle& /*f*/) { return Ruling::Noted(); }

  static std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    if (logs.answers() == nullptr || !logs.answers()->healed()) return rulings;
    const AnswerView& answers = *logs.answers();
    const auto is_served = [](const AnswerView::Trace& trace) { return trace.last_served && trace.acknowledged; };
    rulings.push_back(Ruling::Fine(static_cast<std::uint32_t>(std::ranges::count_if(answers.traces(), is_served))));
    rulings.push_back(JudgeUnserved(answers, logs));
    return rulings;
  }

 private:
  struct Attempts {
    std::uint32_t failed{}, after_horizon{};
    core::TrueTime last{};
  };

  static Ruling JudgeUnserved(const AnswerView& answers, const LogViews& logs) {
    const core::TrueTime horizon = answers.healed().value() + answers.Horizon();
    const core::Duration patience =
        std::min(answers.rules().timeout, answers.settle().given / AnswerView::kPartsOfSettle);
    std::vector<Attempts> attempts(answers.traces().size());
    using State = AnswerView::Query::State;
    for (const auto& [key, query] : answers.queries()) {
      const AnswerView::Trace& trace = answers.traces()[query.trace];
      const bool has_failed = query.state != State::kOpen || query.sent + patience <= answers.End();
      if (trace.last_served || !trace.acknowledged || !has_failed || !answers.IsOfCore(query, logs)) continue;
      Attempts& of_trace = attempts[query.trace];
      ++of_trace.failed;
      // One burst of losses may fail all queries of an instant.
      const bool is_proof = query.sent >= horizon && (query.state == State::kFailed || answers.rules().has_patience);
      if (is_proof && std::exchange(of_trace.last, query.sent) != query.sent) ++of_trace.after_horizon;
    }
    const auto worst = std::ranges::max_element(
        attempts, {}, [](const Attempts& one) { return std::pair(one.after_horizon, one.failed); });
    if (worst == attempts.end() || worst->failed == 0) return Ruling::Noted();
    const std::uint32_t trace = answers.traces()[static_cast<std::size_t>(worst - attempts.begin())].number;
    const std::string problem =
        core::Texts("no query for ", TraceText(logs.ledger().index().IdOf(trace)),
                    " was answered after the faults had ended: ", worst->failed, " failed or timed out");
    if (worst->after_horizon >= answers.rules().failures_of_proof) return Stalled(Ruling::Broken(problem));
    if (!answers.rules().has_patience && worst->after_horizon == 0)
      return Ruling::Undecided(problem + ", but traces.readers.timeout is too short for these links and disks");
    return AskToSettle(problem, 2 * std::max(answers.Horizon(), answers.settle().given));
  }
};

void AskTwice(Story& story, bool fails) {
  story(6, facts::ReaderStarted{.timeout = std::chrono::seconds(1), .members = 1});
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanAcknowledged{{1, 1}});
  story(0, facts::TimeToSettle{.given = std::chrono::seconds(10), .to_converge = std::chrono::seconds(1)});
  story(0, facts::InCore{});
  for (const std::uint64_t query : {2, 3}) {
    story.At(std::chrono::seconds(query));
    story(6, facts::TraceQueried{{0, 1}, query, core::NodeId{0}});
    story(6, facts::QueryAnswered{{0, 1}, query, core::NodeId{0}, fails || query == 2});
  }
  story.AtEnd();
}
void Accepted(Story& story) { AskTwice(story, false); }
void Rejected(Story& story) { AskTwice(story, true); }
REGISTER_INVARIANT("queries-served", QueriesServed,
                   "after the faults, the backend answers a query for each trace that it has acknowledged",
                   "Alpern & Schneider, Defining liveness, with a time bound", facts::QueryAnswered, facts::InCore,
                   facts::TimeToSettle);

}  // namespace
}  // namespace invariants::queries_served
