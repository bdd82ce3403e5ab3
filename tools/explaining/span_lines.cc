// Follows the spans of one trace from node to node, until they are stored or dropped, or the run ends.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/facts/pipeline_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/tracing/span.h"
#include "tools/binding/observer.h"
#include "tools/experiments/names.h"
#include "tools/explaining/fact_phrases.h"
#include "tools/explaining/protocol_story.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

class SpanFollower {
 public:
  using Facts =
      std::variant<facts::LeaderElected, facts::EpochEntered, facts::ChildStarted, facts::SpanEmitted,
                   facts::SpanCarried, facts::SpanAcknowledged, facts::SpanConfirmed, facts::SpanDropped,
                   facts::SpanStored, facts::SpanRefused, facts::StoreEmptied, facts::StoreShared, facts::ExporterLevel,
                   facts::Crashed, facts::CollectorStarted, facts::SpanAccepted, facts::SpanForwarded, facts::SpanFiled,
                   facts::ReportMerged, facts::SpanDiscarded, facts::AttemptEnded, facts::TraceRouted,
                   facts::TraceFetched, facts::TraceDecided, facts::TraceFinalized>;

  SpanFollower(const Experiment& experiment, const SpanSubject& subject)
      : subject_(subject),
        labels_(experiment, subject.trace),
        names_(NodeNamesOf(experiment)),
        members_(experiment.scenario.plan.nodes) {}

  template <class F>
  void On(core::NodeId node, const F& f, core::TrueTime now) {
    if (CurrentEvent() != event_) TellUnrestored();
    node_ = core::Number(node);
    event_ = CurrentEvent();
    now_ = now.time_since_epoch();
    constexpr bool kBeginsSpan = std::is_same_v<F, facts::SpanEmitted> || std::is_same_v<F, facts::ChildStarted>;
    if constexpr (!kBeginsSpan && requires { f.content; }) {
      if (const auto span = spans_.find(f.content); span != spans_.end()) Note(f, span->second);
    } else if constexpr (requires { f.trace; }) {
      if (f.trace == subject_.trace) Note(f);
    } else {
      Note(f);
    }
  }

  void Finish(const sim::Report& report, Story& notes) {
    TellUnrestored();
    event_ = report.events;
    now_ = report.simulated;
    for (auto& [content, span] : spans_) TellWhereItIs(span);
    Waterfall& waterfall = notes.trace.emplace(Waterfall{core::Text(subject_.trace), {}});
    for (const auto& [content, span] : spans_) SetFate(span, rows_[span.id]);
    for (auto& [id, row] : rows_) waterfall.spans.push_back(std::move(row));
    Arrange(waterfall);
    notes.subject = "trace " + waterfall.trace;
    for (const Waterfall::Span& row : waterfall.spans) {
      if (row.is_subject && subject_.is_alone)
        notes.subject = absl::StrCat("span ", SpanLabel{row.id, row.service, row.name}.Text(), " of ", notes.subject);
      if (row.early.count() > 0 && starts_.contains(row.id)) TellEarly(row, drafts_[starts_[row.id]].line);
      if (row.is_subject) Stress(row);
    }
    for (Draft& draft : drafts_) notes.lines.push_back(Finished(std::move(draft)));
  }

 private:
  using Reason = facts::DiscardReason;
  static constexpr std::size_t kMostDrafts = 20'000;

  struct Span {
    std::uint64_t id = 0;
    std::set<Lane> holders{};     // applications and collectors that owe it to the next hop
    std::set<Lane> stores{};      // that have it now
    std::set<Lane> receivers{};   // since their last crash
    std::set<Lane> unrestored{};  // collectors that are starting, and have not found it on their disk yet
    bool was_stored = false, is_sampled_out = false;
    std::string loss{};  // of the last copy that was lost
  };
  struct Process {
    std::uint32_t crashes = 0;
    bool is_collector = false, decides = false, has_decided = false;
    std::uint64_t started = 0;  // event
    std::string_view waits_for{};
  };
  // A line whose object is open: "drops" … ": the queue is full".
  struct Draft {
    Line line;
    std::string rest;
    std::uint64_t first_span = 0, spans = 0, repeats = 0;
    core::Duration until{};
  };

  // --- applications ---

  void Note(const facts::ChildStarted& f) {
    Waterfall::Span& row = RowOf(f.span, f.parent);
    row.start = f.start.time_since_epoch();
    began_[f.span] = now_;
    if (subject_.is_alone || drafts_.size() >= kMostDrafts) return;
    const core::Duration offset = row.start - now_;
    starts_[f.span] = drafts_.size();
    Line& line = TellOfTrace(absl::StrCat("starts span ", SpanLabel{f.span, row.service, row.name}.Text(),
                                          f.parent == 0 ? " as the root" : " as a child of " + HexOf(f.parent)));
    line.detail = Detail::kBegins;
    if (std::chrono::abs(offset) >= std::chrono::milliseconds(1))
      line.remark = "its clock is " + Rounded(std::chrono::abs(offset)) + (offset.count() > 0 ? " ahead" : " behind");
  }
  void Note(const facts::SpanEmitted& f) {
    Waterfall::Span& row = RowOf(f.span, f.parent);
    const auto began = began_.find(f.span);
    if (began != began_.end()) row.length = now_ - began->second;
    Span& span = spans_.try_emplace(f.content, Span{f.span}).first->second;
    span.holders.insert(node_);
    if (subject_.is_alone || began != began_.end()) return void(Tell(span, "emits"));
    if (drafts_.size() >= kMostDrafts) return;
    starts_.try_emplace(f.span, drafts_.size());
    TellOfTrace("emits span " + SpanLabel{f.span, row.service, row.name}.Text());
  }
  void Note(const facts::SpanConfirmed& /*f*/, Span& span) {
    span.holders.erase(node_);
    Tell(span, "gets the acknowledgement and forgets");
  }
  void Note(const facts::SpanDropped& f, Span& span) { Drop(span, static_cast<Reason>(f.reason)); }
  void Note(const facts::ExporterLevel& f) {
    processes_[node_].waits_for = !f.waits   ? "it waits for the next batch"
                                  : f.pauses ? "it backs off before it retries an export"
                                             : "it waits for the answer to an export";
  }

  // --- the cluster ---

  void Note(const facts::LeaderElected& f) {
    Line& line = TellOfTrace(absl::StrCat("becomes the leader of term ", f.epoch.value));
    line.kind = Kind::kRole;
    line.detail = Detail::kLeads;
    leaders_.insert(node_);
  }
  // A line without words, from which Narrate learns that a leader steps down.
  void Note(const facts::EpochEntered& /*f*/) {
    if (leaders_.erase(node_) == 0) return;
    Line& line = TellOfTrace("");
    line.kind = Kind::kFact;
    line.type = core::TypeName<facts::EpochEntered>();
  }
  void Note(const facts::SpanCarried& /*f*/, Span& span) {
    span.receivers.insert(node_);
    if (Line* line = Tell(span, "receives")) line->kind = Kind::kMessage;
  }
  void Note(const facts::SpanAcknowledged& /*f*/, Span& span) { Tell(span, "acknowledges"); }
  void Note(const facts::SpanStored& /*f*/, Span& span) { Store(span); }
  void Note(const facts::SpanRefused& /*f*/, Span& span) { Lose(span, "refuses", " for good", "refused by "); }
  void Note(const facts::StoreShared& /*f*/) { is_store_shared_ = true; }
  void Note(const facts::StoreEmptied& /*f*/) {
    for (auto& [content, span] : spans_) span.stores.erase(node_);
  }
  void Store(Span& span) {
    const bool is_repeat = std::exchange(span.was_stored, true);
    span.stores.insert(node_);
    Line* line = Tell(span, "stores");
    if (line != nullptr && is_repeat) line->detail = Detail::kReplica;
  }

  // Only its restart shows what a collector's disk has kept.
  void Note(const facts::Crashed& /*f*/) {
    Process& process = processes_[node_];
    ++process.crashes;
    process.has_decided = false;
    for (auto& [content, span] : spans_) {
      span.receivers.erase(node_);
      if (process.is_collector) continue;
      if (!is_store_shared_) span.stores.erase(node_);
      if (span.holders.erase(node_) > 0) Lose(span, "loses", ", which it had only in memory", "lost in a crash of ");
    }
  }

  // --- collectors of tiers ---

  void Note(const facts::CollectorStarted& f) {
    Process& process = processes_[node_];
    process = {process.crashes, true, f.decides, false, event_};
    for (auto& [content, span] : spans_) {
      if (span.holders.erase(node_) + span.stores.erase(node_) == 0) continue;
      span.unrestored.insert(node_);
      has_unrestored_ = true;
    }
  }
  void TellUnrestored() {
    if (!std::exchange(has_unrestored_, false)) return;
    for (auto& [content, span] : spans_) {
      for (const Lane node : std::exchange(span.unrestored, {})) {
        node_ = node;
        Lose(span, "has lost", ", which was not on its disk", "lost in a restart of ");
      }
    }
  }
  void Note(const facts::SpanAccepted& f, Span& span) {
    span.holders.insert(node_);
    span.unrestored.erase(node_);
    if (f.acknowledged) return void(Tell(span, "acknowledges"));
    if (processes_[node_].started == event_) return void(Tell(span, "reads", " back from its disk"));
    Tell(span, "takes", ", without acknowledging it yet");
  }
  void Note(const facts::SpanForwarded& f, Span& span) {
    span.holders.erase(node_);
    Tell(span, "gets the acknowledgement of " + NameOfNode(names_, core::Number(f.to)) + " and forgets");
  }
  void Note(const facts::SpanFiled& f, Span& span) {
    span.holders.erase(node_);
    span.unrestored.erase(node_);
    f.repeat ? void(Tell(span, "ignores", " as a repeat")) : Store(span);
  }
  void Note(const facts::ReportMerged& /*f*/, Span& span) {
    span.unrestored.erase(node_);
    Store(span);
  }
  void Note(const facts::SpanDiscarded& f, Span& span) { Drop(span, f.reason); }
  void Note(const facts::AttemptEnded& f) {
    using Outcome = facts::ExportOutcome;
    processes_[node_].waits_for = f.outcome == Outcome::kTimeout          ? "its last export timed out"
                                  : f.outcome == Outcome::kRetryableError ? "its last export got a retryable error"
                                                                          : "";
  }
  void Drop(Span& span, Reason reason) {
    const std::string rest(PhraseOf(reason).rest);
    if (reason == Reason::kDuplicate) return void(Tell(span, "drops", rest));
    span.holders.erase(node_);
    span.is_sampled_out |= reason == Reason::kSampledOut;
    span.loss = "dropped by " + NameOfNode(names_, node_) + rest;
    if (Line* line = Tell(span, "drops", rest)) line->failed = reason != Reason::kSampledOut;
  }
  void Lose(Span& span, const std::string& verb, const std::string& rest, const std::string& fate) {
    span.loss = fate + NameOfNode(names_, node_);
    if (Line* line = Tell(span, verb, rest)) line->failed = true;
  }

  // --- the trace ---

  void Note(const facts::TraceRouted& f) {
    if (routes_.emplace(node_, f.member).second)
      TellOfTrace(absl::StrCat("routes the trace to member ", f.member, " of the next tier"));
  }
  void Note(const facts::TraceFetched& /*f*/) { TellOfTrace("asks its peers for their parts of the trace"); }
  void Note(const facts::TraceDecided& f) {
    processes_[node_].has_decided = true;
    const std::string what = f.keep ? "to keep the trace" : "to sample the trace out";
    const Lane decider = core::Number(f.name.decider);
    TellOfTrace(decider == node_ ? "decides " + what
                                 : "adopts the decision of " + NameOfNode(names_, decider) + " " + what)
        .is_heard = true;
  }
  void Note(const facts::TraceFinalized& f) {
    constexpr std::array kVerdicts{"calls the trace complete", "calls the trace malformed", "times out on the trace",
                                   "times out on the trace without the reports of all peers"};
    TellOfTrace(absl::StrCat(kVerdicts.at(static_cast<std::size_t>(f.verdict)), ", with ", Count(f.spans, "span")))
        .is_heard = true;
  }

  // --- the end ---

  void TellWhereItIs(const Span& span) {
    for (const Lane holder : span.holders) {
      node_ = holder;
      const Process& process = processes_[holder];
      if (Line* line = Tell(span, "still holds")) {
        line->failed = true;
        line->remark =
            process.decides && !process.has_decided ? "it has made no decision about the trace" : process.waits_for;
      }
    }
    if (!subject_.is_alone || span.id != subject_.span || !span.was_stored || is_store_shared_) return;
    for (const bool has_received : {false, true}) {
      std::vector<Lane> lacking;
      for (Lane node = 0; node < members_ && IsStoredInCluster(span); ++node) {
        if (!span.stores.contains(node) && span.receivers.contains(node) == has_received) lacking.push_back(node);
      }
      if (lacking.empty()) continue;
      Line& line = TellOfTrace("does not store the span");
      line.lanes = std::move(lacking);
      line.failed = true;
      line.remark =
          has_received ? "although a message has brought it" : "no message has brought it since the node started";
    }
  }
  [[nodiscard]] bool IsStoredInCluster(const Span& span) const {
    return !span.stores.empty() && *span.stores.begin() < members_;
  }

  // Of several reports of one span, the one that got furthest counts.
  void SetFate(const Span& span, Waterfall::Span& row) const {
    constexpr std::string_view kStored = "stored";
    if (row.fate == kStored) return;
    row.is_missing = span.stores.empty() && span.holders.empty() && !span.is_sampled_out;
    if (!span.stores.empty()) {
      row.fate = kStored;
    } else if (!span.holders.empty()) {
      row.fate = "waits at " + NameOfNode(names_, *span.holders.begin());
    } else if (span.is_sampled_out) {
      row.fate = "sampled out";
    } else {
      row.fate = span.was_stored ? "was stored, and is in no store now" : span.loss.empty() ? "in no store" : span.loss;
    }
  }

  static void TellEarly(const Waterfall::Span& row, Line& line) {
    line.remark =
        "stamped " + Rounded(row.early) + " before its parent" + (line.remark.empty() ? "" : "; ") + line.remark;
    line.failed = row.is_subject;
  }
  // The subject is judged against its parent.
  void Stress(const Waterfall::Span& row) {
    for (const std::uint64_t id : {row.id, row.parent}) {
      if (!starts_.contains(id)) continue;
      Line& line = drafts_[starts_[id]].line;
      line.detail = Detail::kNone;
      line.is_heard = true;
    }
  }

  // --- lines ---

  static std::string HexOf(std::uint64_t id) { return tracing::ToHex(tracing::SpanId{id}); }

  Waterfall::Span& RowOf(std::uint64_t id, std::uint64_t parent) {
    const auto [at, is_new] = rows_.try_emplace(id);
    if (!is_new) return at->second;
    at->second = RowOfSpan(labels_.Of(core::NodeId{node_}, id), parent);
    at->second.fate = "still running";
    at->second.is_subject = id == subject_.span;
    return at->second;
  }

  Line& TellOfTrace(std::string text) {
    return drafts_.emplace_back(Draft{{event_, now_, Kind::kSpan, {node_}, std::move(text)}, ""}).line;
  }

  // The spans that a node treats alike in one event share a line. So do a node's repeats between two crashes. Returns
  // the line if it is new.
  Line* Tell(const Span& span, const std::string& verb, const std::string& rest = "") {
    if ((subject_.is_alone && span.id != subject_.span) || drafts_.size() >= kMostDrafts) return nullptr;
    const std::string words = verb + rest;
    const auto [own, is_first] = told_.try_emplace({node_, processes_[node_].crashes, words, span.id}, drafts_.size());
    if (!is_first) {
      Draft& earlier = drafts_[own->second];
      // Some invariants forbid a second store, so it gets a line of its own.
      if (verb != "stores" || earlier.line.event == event_) {
        earlier.repeats += earlier.first_span == span.id ? 1 : 0;
        earlier.until = now_;
        return nullptr;
      }
    }
    for (std::size_t at = drafts_.size(); at-- > 0 && drafts_[at].line.event == event_;) {
      Draft& draft = drafts_[at];
      if (draft.spans == 0 || draft.line.lanes.front() != node_ || draft.line.text != verb || draft.rest != rest)
        continue;
      ++draft.spans;
      own->second = at;
      return nullptr;
    }
    own->second = drafts_.size();
    return &drafts_.emplace_back(Draft{{event_, now_, Kind::kSpan, {node_}, verb}, rest, span.id, 1}).line;
  }

  [[nodiscard]] Line Finished(Draft draft) const {
    Line& line = draft.line;
    if (draft.spans == 0) return std::move(line);
    const std::string object = subject_.is_alone  ? "the span"
                               : draft.spans == 1 ? "span " + HexOf(draft.first_span)
                                                  : Count(draft.spans, "span");
    absl::StrAppend(&line.text, " ", object, draft.rest);
    if (draft.repeats > 0 && line.remark.empty())
      line.remark = Count(draft.repeats + 1, "time") + ", until " + Rounded(draft.until);
    return std::move(line);
  }

  const SpanSubject subject_;
  const SpanLabels labels_;
  const std::vector<std::string> names_;
  const std::uint32_t members_;
  std::map<core::Fingerprint, Span> spans_;
  std::map<std::uint64_t, Waterfall::Span> rows_;  // these three by id
  std::map<std::uint64_t, core::Duration> began_;  // in true time
  std::map<std::uint64_t, std::size_t> starts_;    // in `drafts_`
  std::map<Lane, Process> processes_;
  std::set<Lane> leaders_;
  std::set<std::pair<Lane, std::uint32_t>> routes_;  // balancers, with the members that they chose
  std::vector<Draft> drafts_;
  std::map<std::tuple<Lane, std::uint32_t, std::string, std::uint64_t>, std::size_t> told_;
  bool is_store_shared_ = false, has_unrestored_ = false;
  Lane node_ = 0;  // of the current fact
  std::uint64_t event_ = 0;
  core::Duration now_{};
};

}  // namespace

absl::StatusOr<sim::Report> NoteSpans(ObservedRun run, const Experiment& experiment, const SpanSubject& subject,
                                      Story& notes) {
  SpanFollower follower(experiment, subject);
  Observer<SpanFollower, SpanFollower::Facts> observer({&follower});
  absl::StatusOr<sim::Report> report = run(&observer);
  if (report.ok()) follower.Finish(*report, notes);
  return report;
}

}  // namespace tools::story
