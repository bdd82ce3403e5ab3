// Follows the spans of one trace from node to node, until they are stored or dropped, or the run ends.
//
// Sends and answers come from the packets (export_follower.h), and writes from the journal. Only a node's facts can say
// that it drops or forgets a span, and why.
#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/messages.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/facts/pipeline_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/tracing/span.h"
#include "sim/programs/plan.h"
#include "tools/binding/observer.h"
#include "tools/reports/explaining/collector_steps.h"
#include "tools/reports/explaining/export_follower.h"
#include "tools/reports/explaining/fact_phrases.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/span_answers.h"
#include "tools/reports/explaining/span_custody.h"
#include "tools/running/names.h"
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
                   facts::TraceFetched, facts::TraceDecided, facts::TraceFinalized, facts::ProcessorChanged,
                   facts::SnapshotTaken, facts::SnapshotRestored, facts::SpanWritten, facts::TraceQueried,
                   facts::SpanReturned, facts::QueryAnswered, witness::Step>;

  SpanFollower(const Experiment& experiment, const SpanSubject& subject, std::uint64_t last)
      : subject_(subject),
        last_(last),
        ballots_(experiment),
        topology_(experiment.traffic->tiers.topology.get()),
        labels_(experiment, subject.trace),
        names_(NodeNamesOf(experiment)),
        members_(experiment.scenario.plan.nodes),
        is_of_programs_(sim::programs::StoresTraces(experiment.scenario.plan)),
        is_store_hidden_(is_of_programs_ || HidesStore(*experiment.protocol)) {}

  template <class F>
  void On(core::NodeId node, const F& f, core::TrueTime now) {
    if (CurrentEvent() != event_) EndEvent();
    node_ = core::Number(node);
    event_ = CurrentEvent();
    now_ = now.time_since_epoch();
    if (const int change = CopiesAddedBy(f); change != 0) processes_[node_].announced += change;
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
    EndEvent();
    event_ = report.events;
    now_ = report.simulated;
    first_of_end_ = acts_.size();
    for (std::size_t i = 0; report.timeline && i < report.timeline->packets.size(); ++i) {
      const sim::Timeline::Packet& packet = report.timeline->packets[i];
      if (packet.fate == sim::Timeline::Fate::kInFlight) awaited_.insert(packet.to);
    }
    for (auto& [content, span] : spans_) TellWhereItIs(span);
    Waterfall& waterfall = notes.trace.emplace(Waterfall{core::Text(subject_.trace), {}});
    for (const auto& [content, span] : spans_) SetFate(span, rows_[span.id]);
    for (auto& [id, row] : rows_) waterfall.spans.push_back(std::move(row));
    Arrange(waterfall);
    notes.subject = "trace " + waterfall.trace;
    for (const Waterfall::Span& row : waterfall.spans) {
      if (row.is_subject && subject_.is_alone)
        notes.subject = absl::StrCat("span ", SpanLabel{row.id, row.service, row.name}.Text(), " of ", notes.subject);
      if (row.early.count() > 0 && starts_.contains(row.id)) TellEarly(row, acts_[starts_[row.id]].line);
      if (row.is_subject) Stress(row);
    }
    if (!report.timeline) return;
    notes.lines = LinesOfActs(WithPackets(report), *report.timeline, subject_.is_alone);
    std::ranges::move(steps_, std::back_inserter(notes.lines));
  }

 private:
  using Reason = facts::DiscardReason;
  static constexpr std::size_t kMostActs = 100'000;

  struct Span {
    std::uint64_t id = 0;
    std::map<Lane, SpanCustody> at{};  // applications and collectors
    std::set<Lane> stores{};           // that have it now
    std::set<Lane> receivers{};        // since their last crash
    std::set<Lane> unrestored{};       // collectors that are starting, and have not found it on their disk yet
    bool was_stored = false, is_sampled_out = false;
    std::string loss{};  // of the last copy that was lost
    SpanAnswers answers{};
  };
  struct Process {
    bool is_collector = false, decides = false, has_decided = false, is_down = false;
    bool shares_file = false;  // one of its exporters has ExporterConfig::members_share_file
    facts::Destinations destinations = 0;
    std::uint64_t started = 0;   // event
    std::int64_t announced = 0;  // the copies of all spans that it holds, by its facts
    std::string_view waits_for{};
  };

  template <class F>
  static int CopiesAddedBy(const F& f) {
    if constexpr (std::is_same_v<F, facts::SpanAccepted>) return std::popcount(f.destinations);
    if constexpr (core::AlternativeOf<F, std::variant<facts::SpanForwarded, facts::SpanFiled, facts::SpanDiscarded>>)
      return -std::popcount(f.destinations);
    if (std::is_same_v<F, facts::SpanConfirmed> || std::is_same_v<F, facts::SpanDropped>) return -1;
    return std::is_same_v<F, facts::SpanEmitted> ? 1 : 0;
  }

  // --- steps ---

  void Note(const witness::Step& step) {
    exports_.On(node_, step);
    if (event_ + kEventsWithSteps >= last_) NoteCollectorStep(step, core::TrueTime{now_}, steps_);
    for (const witness::Step::Claim& claim : step.claims) {
      if (const auto* level = std::get_if<const facts::CollectorLevel*>(&claim)) levels_[node_] = (*level)->owed;
      if (const auto* level = std::get_if<const facts::ExporterLevel*>(&claim)) levels_[node_] = (*level)->held;
    }
    for (const collector::tiers::TierRecord* record : step.records) {
      if (record != nullptr && record->content.get() != nullptr)
        core::Visit([this](const auto& entry) { NoteRecord(entry); }, record->content.get()->value);
    }
  }
  template <class Record>
  void NoteRecord(const Record& record) {
    if constexpr (requires { record.batch; }) {
      for (const tracing::SpanSummary& summary : record.batch.spans()) {
        const auto span = spans_.find(summary.content);
        if (span == spans_.end()) continue;
        SpanCustody& custody = span->second.at[node_];
        custody.was_written = true;
        custody.was_deleted = false;
        if constexpr (requires { record.request; }) {
          custody.requests.insert(record.request);
          Tell(span->second, "writes", " to a persistent queue").line.detail = Detail::kInside;
        }
      }
    }
  }
  void NoteRecord(const collector::tiers::Dequeued& record) {
    for (auto& [content, span] : spans_) {
      SpanCustody& custody = span.at[node_];
      if (custody.requests.erase(record.request) == 0) continue;
      custody.was_deleted = custody.requests.empty();
      Tell(span, "deletes", " from a persistent queue").line.detail = Detail::kInside;
    }
  }

  // --- applications ---

  void Note(const facts::ChildStarted& f) {
    Waterfall::Span& row = RowOf(f.span, f.parent);
    row.start = f.start.time_since_epoch();
    began_[f.span] = now_;
    if (subject_.is_alone || acts_.size() >= kMostActs) return;
    const core::Duration offset = row.start - now_;
    starts_[f.span] = acts_.size();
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
    if (subject_.has_way && f.span == subject_.span && f.content != subject_.content) return;  // another report of it
    Span& span = spans_.try_emplace(f.content, Span{f.span}).first->second;
    span.at[node_].Add(facts::kBackend, 1);
    if (subject_.is_alone || began != began_.end()) return void(Tell(span, "emits"));
    if (acts_.size() >= kMostActs) return;
    starts_.try_emplace(f.span, acts_.size());
    TellOfTrace("emits span " + SpanLabel{f.span, row.service, row.name}.Text());
  }
  void Note(const facts::SpanConfirmed& /*f*/, Span& span) { Forget(span, facts::kBackend, ""); }
  void Note(const facts::SpanDropped& f, Span& span) { Drop(span, facts::kBackend, static_cast<Reason>(f.reason)); }
  void Note(const facts::ExporterLevel& f) {
    processes_[node_].waits_for = !f.waits   ? "it waits for the next batch"
                                  : f.pauses ? "it backs off before it retries an export"
                                             : "it waits for the answer to an export";
  }

  // --- the cluster ---

  void Note(const facts::LeaderElected& f) {
    Line& line = TellOfTrace("becomes the leader of " + ballots_.Term(f.epoch));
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
  void Note(const facts::SnapshotTaken& f) { TellSnapshot(core::Texts("takes a snapshot at entry ", f.index.value)); }
  void Note(const facts::SnapshotRestored& f) {
    TellSnapshot(core::Texts("restores a snapshot of entry ", f.index.value));
  }
  void TellSnapshot(std::string text) {
    if (spans_.empty()) return;
    Line& line = TellOfTrace(std::move(text));
    line.kind = Kind::kFact;
    line.detail = Detail::kCheckpoint;
    line.type = core::TypeName<facts::SnapshotTaken>();
  }
  void Note(const facts::SpanCarried& /*f*/, Span& span) {
    // The nodes of a backend also pass a span around to answer each query.
    const bool is_new = span.receivers.insert(node_).second;
    if (is_store_hidden_ && node_ < members_ && (!is_new || span.answers.is_asked_for)) return;
    if (is_store_hidden_ && !is_of_programs_ && !subject_.has_way) span.answers.holders.insert(node_);
    Tell(span, "receives").line.kind = Kind::kMessage;
  }
  void Note(const facts::SpanAcknowledged& /*f*/, Span& span) {
    span.answers.is_acknowledged = true;
    Tell(span, "acknowledges");
  }
  void Note(const facts::SpanStored& /*f*/, Span& span) { Store(span); }
  void Note(const facts::SpanRefused& /*f*/, Span& span) { Lose(span, "refuses", " for good", "refused by "); }
  void Note(const facts::StoreShared& /*f*/) { is_store_shared_ = true; }
  void Note(const facts::StoreEmptied& /*f*/) {
    for (auto& [content, span] : spans_) span.stores.erase(node_);
  }
  void Store(Span& span) {
    const bool is_repeat = std::exchange(span.was_stored, true);
    span.stores.insert(node_);
    if (is_store_hidden_ && node_ < members_) return;
    SpanAct& act = Tell(span, "stores");
    act.is_never_folded = true;  // some invariants forbid a second store
    if (is_repeat) act.line.detail = Detail::kReplica;
  }

  void Note(const facts::SpanWritten& /*f*/, Span& span) {
    if (span.answers.writers.insert(node_).second && !subject_.has_way) Tell(span, "has written", " to its disk");
  }
  void Note(const facts::TraceQueried& f) {
    for (auto& [content, span] : spans_) span.answers.Ask(node_, f.query);
  }
  static void Note(const facts::SpanReturned& /*f*/, Span& span) { span.answers.is_in_answer = true; }
  void Note(const facts::QueryAnswered& f) {
    for (auto& [content, span] : spans_) {
      const std::optional<bool> has_it = span.answers.Answer(node_, f);
      if (!has_it) continue;
      const auto is_twin = [id = span.id](const auto& other) { return other.second.id == id; };
      SpanAct& act = Tell(span, *has_it ? "answers a query with" : "answers a query without",
                          std::ranges::count_if(spans_, is_twin) > 1 ? ", one of several with its id" : "");
      act.line.lanes = {core::Number(f.node)};
      act.line.failed = !*has_it;
      act.line.type = core::TypeName<facts::QueryAnswered>();
      act.is_never_folded = subject_.has_way && event_ == last_;
    }
  }

  // Only its restart shows what a collector's disk has kept.
  void Note(const facts::Crashed& /*f*/) {
    Process& process = processes_[node_];
    process.is_down = process.is_collector;
    process.announced = 0;
    for (auto& [content, span] : spans_) {
      span.receivers.erase(node_);
      if (process.is_collector) continue;
      if (node_ < members_ && span.answers.holders.erase(node_) > 0 && !span.answers.writers.contains(node_))
        Tell(span, "goes down, and has not written", " to its disk").line.failed = true;
      if (!is_store_shared_) span.stores.erase(node_);
      if (std::exchange(span.at[node_], {}).owed() != 0)
        Lose(span, "loses", ", which it had only in memory", "lost in a crash of ");
    }
  }

  // --- collectors of tiers ---

  void Note(const facts::CollectorStarted& f) {
    const bool shares_file = std::ranges::any_of(topology_->tiers.at(f.tier).exporters,
                                                 &collector::tiers::ExporterConfig::members_share_file);
    processes_[node_] = {.is_collector = true,
                         .decides = f.decides,
                         .shares_file = shares_file,
                         .destinations = f.destinations,
                         .started = event_};
    for (auto& [content, span] : spans_) {
      if (span.stores.erase(node_) > 0 || span.at[node_].owed() != 0) span.unrestored.insert(node_);
      span.at[node_].copies = {};
    }
    has_unrestored_ = true;
  }
  void EndEvent() {
    for (const auto& [act, custody] : std::exchange(releases_, {})) {
      if (custody->owed() != 0)
        acts_[act].line.remark = "it keeps another copy" + ForWhom(acts_[act].line.lanes.front(), custody->owed());
    }
    if (!std::exchange(has_unrestored_, false)) return;
    for (auto& [content, span] : spans_) {
      for (const Lane node : std::exchange(span.unrestored, {})) {
        node_ = node;
        const SpanCustody& custody = span.at[node];
        Lose(span, custody.was_written ? "starts without" : "has lost",
             custody.was_deleted   ? ", which it had deleted from its journal"
             : custody.was_written ? ", which it had written to its journal"
                                   : ", which was not on its disk",
             "lost in a restart of ");
      }
    }
  }
  // Most copies get no line: a collector announces one whenever two of its components share a span.
  void Note(const facts::SpanAccepted& f, Span& span) {
    span.at[node_].Add(f.destinations, 1);
    span.unrestored.erase(node_);
    if (processes_[node_].started == event_ && span.at[node_].was_written) Tell(span, "reads", " back from its disk");
  }
  void Note(const facts::ProcessorChanged& f, Span& span) {
    using Change = facts::ProcessorChanged::Change;
    if (f.change == Change::kGrouped) Tell(span, "puts", " into groupbytrace").line.detail = Detail::kInside;
    if (f.change == Change::kUndecided) Tell(span, "keeps", " for a decision").line.detail = Detail::kInside;
    if (f.change == Change::kFollowed) Tell(span, "applies an earlier decision to").line.detail = Detail::kInside;
  }
  void Note(const facts::SpanForwarded& f, Span& span) {
    Forget(span, f.destinations, " to " + NameOfNode(names_, core::Number(f.to)));
  }
  void Note(const facts::SpanFiled& f, Span& span) {
    span.at[node_].Add(f.destinations, -1);
    span.at[node_].has_released = true;
    f.repeat ? void(Tell(span, "ignores", " as a repeat")) : Store(span);
  }
  // A replica announces a span of an export as filed, and then as merged.
  void Note(const facts::ReportMerged& /*f*/, Span& span) {
    span.unrestored.erase(node_);
    if (!span.stores.contains(node_)) Store(span);
  }
  void Note(const facts::SpanDiscarded& f, Span& span) {
    SpanCustody& custody = span.at[node_];
    if (f.reason != Reason::kDuplicate) return Drop(span, f.destinations, f.reason);
    custody.Add(f.destinations, -1);
    if (custody.owed() == 0 && !custody.has_released)
      Lose(span, "drops its only copy of", " as a duplicate", "dropped as a duplicate by ");
  }
  void Note(const facts::AttemptEnded& f) {
    using Outcome = facts::ExportOutcome;
    processes_[node_].waits_for = f.outcome == Outcome::kTimeout ? "its last export timed out"
                                  : f.outcome == Outcome::kRetryableError
                                      ? "it counted its last attempt as a retryable failure"
                                      : "";
  }
  void Forget(Span& span, facts::Destinations destinations, const std::string& to) {
    if (IsTold(span)) forgotten_.try_emplace({event_, node_, span.id}, acts_.size());
    Release(span, destinations, "forgets", " as delivered" + to);
  }
  void Drop(Span& span, facts::Destinations destinations, Reason reason) {
    std::string why(PhraseOf(reason).rest);
    // An exporter that cannot open its file announces the same reason as one that gets a permanent error.
    if (reason == Reason::kRefused && processes_[node_].shares_file && !exports_.WasRefused(node_, span.id))
      why = ": the queues of its balancer's members share a file, which only one can open";
    span.is_sampled_out |= reason == Reason::kSampledOut;
    span.loss = "dropped by " + NameOfNode(names_, node_) + why;
    Release(span, destinations, "drops", ForWhom(node_, destinations) + why).line.failed =
        reason != Reason::kSampledOut;
  }
  SpanAct& Release(Span& span, facts::Destinations destinations, const std::string& verb, const std::string& rest) {
    SpanCustody& custody = span.at[node_];
    custody.Add(destinations, -1);
    custody.has_released = true;
    if (IsTold(span)) releases_.emplace_back(acts_.size(), &custody);
    return Tell(span, verb, rest);
  }
  void Lose(Span& span, const std::string& verb, const std::string& rest, const std::string& fate) {
    span.loss = fate + NameOfNode(names_, node_);
    Tell(span, verb, rest).line.failed = true;
  }
  // " for archive". Empty if these are all destinations of the node.
  std::string ForWhom(Lane node, facts::Destinations destinations) {
    if (!processes_[node].is_collector || destinations == processes_[node].destinations) return "";
    std::string text = (destinations & facts::kBackend) != 0 ? " for the backend" : "";
    for (std::size_t tier = 0; tier < topology_->tiers.size(); ++tier) {
      if ((destinations & (2U << tier)) != 0)
        absl::StrAppend(&text, text.empty() ? " for " : " and ", topology_->tiers[tier].name);
    }
    return text;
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

  // A node has fewer copies than its facts say if it drops one silently, or if its last facts wait for a sync.
  [[nodiscard]] bool HasAllCopies(Lane node) const {
    return !levels_.contains(node) || std::cmp_greater_equal(levels_.at(node), processes_.at(node).announced);
  }
  void TellHolder(const Span& span, facts::Destinations destinations) {
    const Process& process = processes_[node_];
    const char* verb = "still holds";
    std::string remark(process.decides && !process.has_decided ? "it has made no decision about the trace"
                                                               : process.waits_for);
    if (!process.is_collector && span.answers.is_acknowledged) {
      remark = awaited_.contains(node_) ? "the acknowledgement is on its way, and it will then forget the span"
                                        : "the acknowledgement has not reached it";
    }
    if (process.is_down || !HasAllCopies(node_)) {
      verb = "has announced neither the delivery nor the drop of";
      remark = process.is_down
                   ? "it has gone down since"
                   : absl::StrCat("it holds ", levels_[node_], " of ", Count(process.announced, "such span"));
    }
    Line& line = Tell(span, verb, ForWhom(node_, destinations)).line;
    line.failed = true;
    line.remark = std::move(remark);
  }
  void TellWhereItIs(const Span& span) {
    for (const auto& [holder, custody] : span.at) {
      node_ = holder;
      if (custody.owed() != 0) TellHolder(span, custody.owed());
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
      line.plural = "do not store the span";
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
    const auto holder = std::ranges::find_if(span.at, [](const auto& at) { return at.second.owed() != 0; });
    row.is_missing = span.stores.empty() && holder == span.at.end() && !span.is_sampled_out;
    if (span.answers.is_missing) {
      row.is_missing = true;
      row.fate = "not in the last answer";
    } else if (!span.stores.empty()) {
      row.fate = kStored;
    } else if (holder != span.at.end()) {
      const bool waits = !processes_.at(holder->first).is_down && HasAllCopies(holder->first);
      row.fate = (waits ? "waits at " : "last seen at ") + NameOfNode(names_, holder->first);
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
      Line& line = acts_[starts_[id]].line;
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
    return acts_.emplace_back(SpanAct{{event_, now_, Kind::kSpan, {node_}, std::move(text)}}).line;
  }
  [[nodiscard]] bool IsTold(const Span& span) const { return subject_.Follows(span.id) && acts_.size() < kMostActs; }
  SpanAct& Tell(const Span& span, const std::string& verb, const std::string& rest = "") {
    if (!IsTold(span)) return untold_;
    return acts_.emplace_back(SpanAct{{event_, now_, Kind::kSpan, {node_}, verb}, rest, span.id});
  }

  // In one event, a message arrives first, and the node's own messages leave last.
  std::vector<SpanAct> WithPackets(const sim::Report& report) {
    std::vector<SpanAct> all, sends;
    for (const ExportPacket& message : exports_.PacketsIn(*report.timeline)) {
      const sim::Timeline::Packet& packet = report.timeline->packets[message.place];
      const bool is_export = message.meaning == ExportPacket::Meaning::kExport;
      // SpanCarried tells of an export that arrives, and SpanAcknowledged of the cluster's acknowledgement.
      const bool is_known = is_export
                                ? packet.delivered != 0
                                : packet.from < members_ && message.meaning == ExportPacket::Meaning::kAcknowledgement;
      for (const std::uint64_t span : message.spans) {
        if (!is_known && !packet.copy) sends.emplace_back(SendingOf(message, report)).span = span;
        if (is_export || packet.delivered == 0) continue;
        const auto forgets = forgotten_.extract({packet.delivered, packet.to, span});
        all.emplace_back(ArrivalOf(message, report, !forgets.empty())).span = span;
        if (forgets) AddRemark(all.back().line, std::exchange(acts_[forgets.mapped()], {}).line.remark);
      }
    }
    acts_.insert(acts_.begin() + static_cast<std::ptrdiff_t>(first_of_end_), sends.begin(), sends.end());
    for (SpanAct& act : acts_) {
      if (act.line.kind == Kind::kMessage) AddSender(report.timeline->events.at(act.line.event).entries.front(), act);
      if (act.line.lanes.empty()) continue;
      const bool is_of_way = subject_.has_way && act.line.kind == Kind::kMessage && act.line.peer < members_ &&
                             act.line.lanes.front() < members_;
      if (!is_of_way && act.line.peer != act.line.lanes.front()) all.push_back(std::move(act));
    }
    std::ranges::stable_sort(all, {}, [](const SpanAct& act) { return act.line.event; });
    return all;
  }
  void AddSender(const sim::Entry& delivery, SpanAct& act) const {
    if (delivery.kind != sim::Entry::Kind::kMessage) return;
    act.line.peer = core::Number(delivery.peer);
    act.rest = " from " + NameOfNode(names_, *act.line.peer);
    if (std::max(act.line.lanes.front(), *act.line.peer) < members_ && !is_store_hidden_)
      act.line.detail = Detail::kReplica;
  }

  const SpanSubject subject_;
  const std::uint64_t last_;  // event
  const BallotNames ballots_;
  const collector::tiers::Topology* const topology_;  // null: there are no tiers
  const SpanLabels labels_;
  const std::vector<std::string> names_;
  const std::uint32_t members_;
  const bool is_of_programs_;  // their writes are unknown
  const bool is_store_hidden_;
  std::map<core::Fingerprint, Span> spans_;
  std::map<std::uint64_t, Waterfall::Span> rows_;  // these three by id
  std::map<std::uint64_t, core::Duration> began_;  // in true time
  std::map<std::uint64_t, std::size_t> starts_;    // in `acts_`
  std::map<Lane, Process> processes_;
  std::set<Lane> leaders_;
  std::set<Lane> awaited_;                           // at the end, a packet is on its way to these
  std::set<std::pair<Lane, std::uint32_t>> routes_;  // balancers, with the members that they chose
  std::map<Lane, std::uint64_t> levels_;             // the copies that each node really holds, after its last step
  ExportFollower exports_{subject_};
  std::vector<Line> steps_;
  std::vector<SpanAct> acts_;
  SpanAct untold_;
  // These three have places in `acts_`.
  std::size_t first_of_end_ = 0;
  std::vector<std::pair<std::size_t, const SpanCustody*>> releases_;                 // of this event
  std::map<std::tuple<std::uint64_t, Lane, std::uint64_t>, std::size_t> forgotten_;  // by event, node and span
  bool is_store_shared_ = false, has_unrestored_ = false;
  Lane node_ = 0;  // of the current fact
  std::uint64_t event_ = 0;
  core::Duration now_{};
};

}  // namespace

absl::StatusOr<sim::Report> NoteSpans(ObservedRun run, const Experiment& experiment, const SpanSubject& subject,
                                      std::uint64_t last, Story& notes) {
  SpanFollower follower(experiment, subject, last);
  Observer<SpanFollower, SpanFollower::Facts> observer({&follower});
  absl::StatusOr<sim::Report> report = run(&observer);
  if (report.ok()) follower.Finish(*report, notes);
  return report;
}

}  // namespace tools::story
