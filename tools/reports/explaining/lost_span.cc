#include "tools/reports/explaining/lost_span.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include "absl/strings/str_join.h"
#include "protocols/core/facts/query_facts.h"
#include "tools/binding/observer.h"
#include "tools/reports/explaining/cause_words.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/span_answers.h"

namespace tools::story {
namespace lost_span {
namespace {

using Field = sim::SpanSearch::Field;
using Moved = SpanMove::Kind;

// One repetition of the run.
class Search {
 public:
  using Facts = std::variant<facts::SpanEmitted, facts::SpanCarried, facts::SpanReceived, facts::SpanAcknowledged,
                             facts::TraceQueried, facts::SpanReturned, facts::QueryAnswered, facts::Restarted>;

  Search(const core::Fingerprint& span, std::uint32_t members, std::vector<sim::SpanSearch::Period> exact)
      : span_(span), members_(members), search_(span, std::move(exact)) {}

  absl::StatusOr<sim::Report> Play(const Experiment& experiment, std::uint64_t seed) {
    Observer<Search, Facts> observer({this});
    return Run(
        experiment,
        {.seed = seed, .seeks_causes = false, .causes = true, .span_observer = &observer, .span_search = &search_});
  }

  template <class F>
  void On(core::NodeId node, const F& f, core::TrueTime /*now*/) {
    if constexpr (requires { f.content; }) {
      if (f.content.high == span_.high) Note(core::Number(node), f);
    } else if constexpr (requires { f.trace; }) {
      if (f.trace == trace_) Note(core::Number(node), f);
    } else {
      restarts_.emplace(CurrentEvent(), core::Number(node));
    }
  }

  [[nodiscard]] const sim::SpanSearch& found() const { return search_; }
  // The last answer of this node that lacked the span; 0: none did.
  [[nodiscard]] std::uint64_t ShortAnswerOf(Lane node) const { return short_.contains(node) ? short_.at(node) : 0; }

  [[nodiscard]] std::vector<SpanMove> Moves(const std::vector<sim::Cause>& causes) const {
    std::map<std::pair<std::uint64_t, Lane>, const sim::SpanSearch::Holding*> steps;
    for (const auto& step : receipts_) steps[step];
    for (const auto& step : restarts_) steps[step];
    for (const sim::SpanSearch::Holding& holding : search_.holdings()) steps[{holding.event, holding.node}] = &holding;
    std::set<std::uint64_t> passing;  // events that have sent the span
    for (const auto& [event, node] : receipts_) passing.insert(causes.at(event - 1).sent_by);
    for (const std::uint64_t event : returns_) passing.insert(causes.at(event - 1).sent_by);
    std::map<Lane, std::vector<Field>> held;
    std::vector<SpanMove> moves;
    for (const auto& [step, holding] : steps) {
      const std::vector<Field> before = held[step.second];
      if (holding != nullptr) held[step.second] = WithoutQueries(holding->fields);
      SpanMove move = MoveOf(step.first, step.second, before, held[step.second]);
      if (holding != nullptr && holding->is_down) move.kind = Moved::kDown;
      if (move.kind == Moved::kDown) move.may_lose = !before.empty() && !HasRecord(move.node, move.event);
      const bool is_idle = holding == nullptr && !move.was_stored && !Writes(move.node, move.event);
      if (is_idle && before.empty() && restarts_.contains(step) && HasRecord(move.node, move.event))
        move.kind = Moved::kRestart;
      if (is_idle && receipts_.contains(step)) {
        const bool is_of_query = IsOfQuery(move.event, causes), passes = passing.contains(move.event);
        const bool is_usual = exports_.contains(move.event) ? passes || !before.empty() : passes && is_of_query;
        if (!is_usual) move.kind = Moved::kIgnored;
        move.is_doubtful = passes || is_of_query;
      }
      move.may_lose |= move.kind == Moved::kRestart || move.kind == Moved::kIgnored;
      if (move.may_lose || !move.gained.empty() || !move.removed.empty()) moves.push_back(std::move(move));
    }
    return moves;
  }

  // Whether a field that is no buffer has the span after this event.
  [[nodiscard]] bool Stores(Lane node, std::uint64_t event) const {
    bool stores = false;
    for (const sim::SpanSearch::Holding& holding : search_.holdings()) {
      if (holding.node == node && holding.event <= event)
        stores = !std::ranges::all_of(WithoutQueries(holding.fields), &Field::has_exports);
    }
    return stores;
  }
  [[nodiscard]] bool WasEverStored(std::uint64_t event) const {
    return std::ranges::any_of(search_.holdings(), [&](const sim::SpanSearch::Holding& holding) {
      return holding.event <= event && !std::ranges::all_of(WithoutQueries(holding.fields), &Field::has_exports);
    });
  }

 private:
  void Note(Lane /*node*/, const facts::SpanEmitted& f) { trace_ = f.trace; }
  void Note(Lane node, const facts::SpanCarried& /*f*/) {
    if (node >= members_) return;
    search_.Expect(node);
    receipts_.emplace(CurrentEvent(), node);
  }
  void Note(Lane /*node*/, const facts::SpanReceived& /*f*/) { exports_.insert(CurrentEvent()); }
  void Note(Lane /*node*/, const facts::SpanAcknowledged& /*f*/) {
    if (!std::exchange(answers_.is_acknowledged, true)) acknowledged_ = CurrentEvent();
  }
  void Note(Lane reader, const facts::TraceQueried& f) {
    answers_.Ask(reader, f.query);
    queries_.insert(CurrentEvent());
  }
  void Note(Lane /*reader*/, const facts::SpanReturned& /*f*/) {
    answers_.is_in_answer = true;
    returns_.insert(CurrentEvent());
  }
  void Note(Lane reader, const facts::QueryAnswered& f) {
    if (!answers_.Answer(reader, f).value_or(true)) short_[core::Number(f.node)] = CurrentEvent();
  }

  // A field that had the span before its acknowledgement is more than a buffer of answers.
  [[nodiscard]] std::vector<Field> WithoutQueries(std::vector<Field> fields) const {
    std::erase_if(fields, [this](const Field& field) {
      return field.has_queries && std::ranges::none_of(search_.holdings(), [&](const sim::SpanSearch::Holding& early) {
               return early.event <= acknowledged_ && std::ranges::count(early.fields, field) > 0;
             });
    });
    return fields;
  }
  [[nodiscard]] bool IsOfQuery(std::uint64_t event, const std::vector<sim::Cause>& causes) const {
    while (event != 0 && !queries_.contains(event)) event = causes.at(event - 1).sent_by;
    return event != 0;
  }
  [[nodiscard]] bool Writes(Lane node, std::uint64_t event) const {
    return std::ranges::any_of(search_.records(), [&](const sim::SpanSearch::Record& record) {
      return record.node == node && record.written == event;
    });
  }
  [[nodiscard]] bool HasRecord(Lane node, std::uint64_t event) const {
    return std::ranges::any_of(search_.records(), [&](const sim::SpanSearch::Record& record) {
      const std::uint64_t ended = std::max(record.lost, record.replaced);
      return record.node == node && record.written <= event && (ended == 0 || ended > event);
    });
  }
  [[nodiscard]] SpanMove MoveOf(std::uint64_t event, Lane node, const std::vector<Field>& before,
                                const std::vector<Field>& after) const {
    SpanMove move{event, node};
    move.was_stored = !std::ranges::all_of(before, &Field::has_exports);
    for (const Field& field : before) {
      if (!move.was_stored) move.buffers.push_back(field.name);
      if (std::ranges::count(after, field) > 0) continue;
      move.removed.push_back(field.name);
      move.may_lose |= !field.has_exports;
    }
    for (const Field& field : after) {
      if (std::ranges::count(before, field) == 0) move.gained.push_back(field.name);
    }
    const bool is_saved = !after.empty() && Writes(node, event);
    move.may_lose &= move.gained.empty() && !is_saved;
    return move;
  }

  const core::Fingerprint span_;
  const std::uint32_t members_;
  sim::SpanSearch search_;
  std::optional<facts::TraceId> trace_;
  SpanAnswers answers_;
  std::uint64_t acknowledged_ = 0;                                // event
  std::set<std::pair<std::uint64_t, Lane>> receipts_, restarts_;  // by event
  std::set<std::uint64_t> exports_, queries_, returns_;           // events
  std::map<Lane, std::uint64_t> short_;
};

// The rules are those of lost_span.h.
std::optional<std::size_t> LosingMove(const std::vector<SpanMove>& moves, Lane answering, std::uint64_t event,
                                      bool was_ever_stored) {
  std::optional<std::size_t> own, own_ignored, other, other_ignored, weak;
  for (std::size_t place = 0; place < moves.size() && moves[place].event <= event; ++place) {
    const SpanMove& move = moves[place];
    if (other && moves[*other].node == move.node &&
        std::ranges::find_first_of(move.gained, moves[*other].removed) != move.gained.end())
      other.reset();
    if (!move.may_lose) continue;
    const bool is_own = move.node == answering;
    if (move.kind == Moved::kDown && !move.was_stored) {
      weak = place;
    } else if (move.kind != Moved::kIgnored) {
      (is_own ? own : other) = place;
    } else if (move.is_doubtful) {
      if (is_own) weak = place;
    } else if (std::optional<std::size_t>& first = is_own ? own_ignored : other_ignored; !first) {
      first = place;
    }
  }
  if (was_ever_stored) other_ignored.reset();
  for (const std::optional<std::size_t>& found : {own, own_ignored, other, other_ignored}) {
    if (found) return found;
  }
  return weak;
}

// The event of the checkpoint that has replaced the node's last record with the span, before this move; 0: none.
std::uint64_t CheckpointBefore(const SpanMove& move, const SpanWay& way) {
  const auto last = std::find_if(way.records.rbegin(), way.records.rend(), [&](const sim::SpanSearch::Record& record) {
    return record.node == move.node && record.durable != 0 && record.durable <= move.event;
  });
  return move.kind == Moved::kDown && last != way.records.rend() && last->replaced <= move.event ? last->replaced : 0;
}

SpanWay::Loss LossOf(const Search& search, const SpanWay& way, Lane answering, const std::vector<sim::Cause>& causes) {
  const std::uint64_t answered = search.ShortAnswerOf(answering), sent = causes.at(answered - 1).sent_by;
  // If a sync has released the answer, its step is unknown.
  const bool is_sent_by_step = causes.at(sent - 1).sent_by != 0;
  SpanWay::Loss loss{
      .node = answering, .event = is_sent_by_step ? sent : answered, .answering = answering, .answered = answered};
  if (!search.Stores(answering, is_sent_by_step ? sent : 0))
    loss.move = LosingMove(way.moves, answering, sent, search.WasEverStored(sent));
  if (loss.move) {
    const SpanMove& move = way.moves[*loss.move];
    const std::uint64_t checkpoint = CheckpointBefore(move, way);
    loss.node = move.node;
    loss.is_checkpoint = checkpoint != 0;
    loss.event = loss.is_checkpoint ? checkpoint : move.event;
  }
  loss.time = causes.at(loss.event - 1).time;
  return loss;
}

}  // namespace
}  // namespace lost_span

std::optional<SpanWay> FindWay(const Experiment& experiment, std::uint64_t seed, const core::Fingerprint& span,
                               std::optional<core::NodeId> answering) {
  const absl::StatusOr<Experiment> drawn = ForSeed(experiment, seed);
  if (!drawn.ok() || !HidesStore(*drawn->protocol)) return std::nullopt;
  const std::uint32_t members = drawn->scenario.plan.nodes;
  std::optional<lost_span::Search> search(std::in_place, span, members, std::vector<sim::SpanSearch::Period>());
  absl::StatusOr<sim::Report> report = search->Play(experiment, seed);
  if (std::vector<sim::SpanSearch::Period> vague = search->found().vague(); !vague.empty())
    report = search.emplace(span, members, std::move(vague)).Play(experiment, seed);
  if (!report.ok()) return std::nullopt;
  SpanWay way{span, search->Moves(report->causes), search->found().records()};
  if (answering && search->ShortAnswerOf(core::Number(*answering)) != 0)
    way.loss = lost_span::LossOf(*search, way, core::Number(*answering), report->causes);
  return way;
}

std::optional<SpanWay> FindLoss(const Experiment& experiment, std::uint64_t seed, const sim::Violation& violation) {
  const core::Details& details = violation.details;
  if (!details.span || !details.is_short_answer) return std::nullopt;
  std::optional<SpanWay> way = FindWay(experiment, seed, *details.span, details.nodes.front());
  return way && way->loss ? way : std::nullopt;
}

std::string CauseWordsOf(const SpanWay& way, const sim::Timeline& timeline) {
  const SpanWay::Loss& loss = way.loss.value();
  if (!loss.move) return "answers without the span";
  if (loss.is_checkpoint) return "omits the span from a checkpoint";
  const SpanMove& move = way.moves[*loss.move];
  if (move.kind == SpanMove::Kind::kDown) return "goes down with the span";
  if (move.kind == SpanMove::Kind::kRestart) return "restarts without the span";
  const std::vector<sim::Entry>& entries = timeline.events.at(move.event).entries;
  const auto step = std::ranges::find_if(entries, [](const sim::Entry& entry) { return !entry.is_fault(); });
  return (step == entries.end() ? "" : tools::CauseWordsOf(*step)) + ", removes from " +
         absl::StrJoin(move.removed, " ");
}

}  // namespace tools::story
