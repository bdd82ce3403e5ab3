#include "tools/programs/story/program_story.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/service_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "sim/programs/report.h"
#include "sim/programs/wire_log.h"
#include "tools/findings/log_lines.h"
#include "tools/programs/services/missing_spans.h"
#include "tools/programs/services/words.h"
#include "tools/reports/explaining/ranking.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

namespace services = programs::services;
using sim::programs::MissingSpan;
using sim::programs::TraceSubject;
using sim::programs::WireCall;
using sim::programs::WireExport;
using sim::programs::WireSpan;

constexpr std::size_t kLinesOfWire = 18;

// The calls and spans that belong to the subject: those of its traces, and the calls of its request.
struct WireScope {
  std::set<facts::TraceId> traces;
  std::vector<std::uint32_t> calls, spans;

  WireScope(const sim::programs::WireLog& log, const TraceSubject& subject) {
    if (subject.trace != facts::TraceId{}) traces.insert(subject.trace);
    std::set<std::uint64_t> markers;
    if (subject.call) markers.insert(log.calls[*subject.call].marker);
    for (const WireCall& call : log.calls) {
      if (traces.contains(call.trace) && markers.size() < 2) markers.insert(call.marker);
    }
    std::erase_if(markers, [](std::uint64_t marker) { return services::MarkerText(marker).empty(); });
    for (std::uint32_t place = 0; place < log.calls.size(); ++place) {
      const WireCall& call = log.calls[place];
      if (call.trace != subject.trace || call.parent == 0) {
        if (place != subject.call && !markers.contains(call.marker)) continue;
      }
      calls.push_back(place);
      if (call.parent != 0) traces.insert(call.trace);
    }
    for (std::uint32_t place = 0; place < log.spans.size(); ++place) {
      if (traces.contains(log.spans[place].trace)) spans.push_back(place);
    }
  }
};

class WireTeller {
 public:
  WireTeller(const sim::Report& report, const TraceSubject& subject)
      : report_(report),
        traces_(*report.programs->traces),
        log_(traces_.log),
        subject_(subject),
        scope_(log_, subject) {
    for (const MissingSpan& span : traces_.missing) {
      if (scope_.traces.contains(span.trace)) missing_.push_back(&span);
    }
  }

  [[nodiscard]] std::vector<Line> Lines() const {
    std::vector<Line> lines;
    for (const std::uint32_t call : scope_.calls) AddCall(call, lines);
    std::map<std::uint32_t, std::size_t> exports;  // with their spans of the scope
    for (const std::uint32_t place : scope_.spans) {
      if (!IsFollowed(log_.spans[place])) continue;
      for (const std::uint32_t sent : log_.spans[place].exports) ++exports[sent];
    }
    for (const auto& [sent, spans] : exports) AddExport(log_.exports[sent], spans, lines);
    for (const MissingSpan* span : missing_) AddEnd(*span, lines);
    std::ranges::stable_sort(lines, {}, &Line::event);
    return lines;
  }

  [[nodiscard]] Waterfall Rows() const {
    Waterfall waterfall{core::Text(subject_.trace), {}};
    for (const std::uint32_t place : scope_.spans) waterfall.spans.push_back(RowOf(place));
    for (const MissingSpan* span : missing_) {
      if (span->proof != MissingSpan::Proof::kExported) waterfall.spans.push_back(RowOf(*span));
    }
    for (const std::uint32_t place : scope_.calls) waterfall.spans.push_back(RowOfCall(place));
    Arrange(waterfall);
    // The start of a span that was never exported is only a guess.
    for (Waterfall::Span& row : waterfall.spans) {
      const auto is_its_parent = [&](const MissingSpan* span) {
        return span->id == row.parent && span->proof != MissingSpan::Proof::kExported;
      };
      if (std::ranges::any_of(missing_, is_its_parent)) row.early = {};
    }
    return waterfall;
  }

  [[nodiscard]] std::string Subject() const {
    const auto marked =
        std::ranges::find_if(scope_.calls, [this](std::uint32_t call) { return !MarkerOf(call).empty(); });
    const std::string marker = subject_.call && !MarkerOf(*subject_.call).empty() ? MarkerOf(*subject_.call)
                               : marked != scope_.calls.end()                     ? MarkerOf(*marked)
                                                                                  : "";
    const std::string trace = subject_.trace == facts::TraceId{} ? "" : "trace " + core::Text(subject_.trace);
    if (!marker.empty()) return absl::StrCat("request ", marker, trace.empty() ? "" : ", ", trace);
    return trace.empty() ? "a call without a trace" : trace;
  }

 private:
  [[nodiscard]] std::string Name(std::uint32_t node) const { return NameOfNode(report_.node_names, node); }
  [[nodiscard]] std::string MarkerOf(std::uint32_t call) const { return services::MarkerText(log_.calls[call].marker); }
  [[nodiscard]] bool IsSubject(const WireSpan& span) const {
    return span.id == subject_.span && span.trace == subject_.trace;
  }
  // A subject that was never exported is shown by the exports that lack it.
  [[nodiscard]] bool IsFollowed(const WireSpan& span) const {
    const auto is_exported = [this](std::uint32_t place) { return IsSubject(log_.spans[place]); };
    if (subject_.span != 0 && !subject_.call && std::ranges::any_of(scope_.spans, is_exported)) return IsSubject(span);
    return subject_.span == 0 && !subject_.call ? true : span.origin == subject_.node;
  }

  static Line& Add(sim::programs::When when, Kind kind, Lane lane, std::string text, std::vector<Line>& lines) {
    // The rank marks it among the story's other lines.
    return lines.emplace_back(Line{
        .event = when.event, .time = when.time, .kind = kind, .lanes = {lane}, .text = std::move(text), .rank = 1});
  }

  void AddCall(std::uint32_t place, std::vector<Line>& lines) const {
    const WireCall& call = log_.calls[place];
    Line& request = Add(call.read, Kind::kMessage, call.to,
                        absl::StrCat("receives ", services::WordsOf(call), " from ", Name(call.from)), lines);
    request.peer = call.from;
    request.proves = place == subject_.call;
    request.remark = MarkerOf(place);
    AddRemark(request, call.parent == 0 ? "no trace context" : "parent " + services::SpanIdText(call.parent));
    if (call.parent != 0 && !call.is_sampled) AddRemark(request, "not sampled");
    if (call.parent != 0 && scope_.traces.size() > 1) AddRemark(request, "trace " + core::Text(call.trace));
    if (!call.answered) return AddRemark(request, "never answered");
    Add(*call.answered, Kind::kMessage, call.from, absl::StrCat("gets ", call.status, " from ", Name(call.to)), lines)
        .peer = call.to;
  }

  void AddExport(const WireExport& sent, std::size_t spans, std::vector<Line>& lines) const {
    const bool is_alone = spans == 1 && subject_.span != 0 && !subject_.call;
    const std::string what = is_alone ? "the span" : Count(spans, "span") + " of the trace";
    Line& line =
        Add(sent.read, Kind::kMessage, sent.to, absl::StrCat("receives ", what, " from ", Name(sent.from)), lines);
    line.peer = sent.from;
    line.detail = Detail::kExport;
    line.remark = sent.answer == WireExport::Answer::kAccepted ? "acknowledged at " + Rounded(sent.answered.time)
                  : sent.answer == WireExport::Answer::kNone   ? "no answer arrives"
                                                               : "answered with " + sent.status;
  }

  void AddEnd(const MissingSpan& span, std::vector<Line>& lines) const {
    const bool was_exported = span.proof == MissingSpan::Proof::kExported;
    if (span.trace != subject_.trace || (subject_.span != 0 && span.id != subject_.span)) return;
    const std::string name = span.id == 0 ? "a span for the call" : "the span " + services::SpanIdText(span.id);
    Line& line = Add({report_.events, report_.simulated}, Kind::kSpan, span.holder,
                     was_exported ? "was the last holder of " + name : "has not exported " + name, lines);
    if (span.fate != MissingSpan::Fate::kLost) line.remark = services::WordsOf(span.fate);
    line.proves = line.failed = services::IsLoss(span.fate);
  }

  void SetFate(const MissingSpan& span, Waterfall::Span& row) const {
    row.is_missing = services::IsLoss(span.fate);
    const bool was_exported = span.proof == MissingSpan::Proof::kExported;
    row.fate = absl::StrCat(was_exported ? "last held by " : "never exported by ", Name(span.holder));
    if (span.fate != MissingSpan::Fate::kLost) row.fate += "; " + services::WordsOf(span.fate);
  }

  [[nodiscard]] Waterfall::Span RowOf(std::uint32_t place) const {
    const WireSpan& span = log_.spans[place];
    Waterfall::Span row =
        RowOfSpan({span.id, span.service.empty() ? Name(span.origin) : span.service, span.name, span.start, span.end},
                  span.parent);
    row.fate = span.stored ? "stored" : "not acknowledged";
    row.is_subject = IsSubject(span);
    for (const MissingSpan* missing : missing_) {
      if (missing->proof == MissingSpan::Proof::kExported && missing->witness == place) SetFate(*missing, row);
    }
    if (span.trace != subject_.trace) row.fate += ", in the trace " + core::Text(span.trace);
    return row;
  }

  // Its time is that of its witness.
  [[nodiscard]] Waterfall::Span RowOf(const MissingSpan& span) const {
    Waterfall::Span row{span.id, 0, Name(span.holder), "unknown"};
    if (span.proof == MissingSpan::Proof::kServed) {
      row.id = UINT64_MAX - span.witness;
      row.has_own_id = false;
      row.parent = log_.calls[span.witness].parent;
    }
    row.start = services::SubjectOf(span).call ? log_.calls[span.witness].stamp : RowOf(span.witness).start;
    row.is_subject = span.id == subject_.span && span.trace == subject_.trace;
    SetFate(span, row);
    return row;
  }

  // The client's span is in no export, so its call takes that place.
  [[nodiscard]] Waterfall::Span RowOfCall(std::uint32_t place) const {
    const WireCall& call = log_.calls[place];
    Waterfall::Span row{place + std::uint64_t{1}, call.parent, Name(call.from) + " to " + Name(call.to),
                        services::WordsOf(call), call.stamp};
    const bool is_of_client = call.from >= report_.node_names.size() - report_.programs->client_machines;
    if (is_of_client && call.parent != 0) row.id = std::exchange(row.parent, 0);
    if (call.answered) row.length = call.answered->time - call.read.time;
    row.fate = call.answered ? call.status : "never answered";
    if (call.parent == 0) row.fate += "; no trace context";
    row.is_call = true;
    return row;
  }

  const sim::Report& report_;
  const sim::programs::TracesReport& traces_;
  const sim::programs::WireLog& log_;
  const TraceSubject& subject_;
  WireScope scope_;
  std::vector<const MissingSpan*> missing_;
};

// The subject's own lines come first. Then the faults after its beginning, and its last holder's words about them.
class WireRanker : Ranking {
 public:
  WireRanker(Story& told, Lane holder) : Ranking(told), holder_(holder) {}

  void RankAll() {
    constexpr Scores kProof{100, 1}, kStops{97, 5}, kOwn{92, 3}, kExports{90, 9}, kFaults{88, 10}, kWords{80, 9};
    Places own = Latest([](const Line& line) { return line.rank > 0; });
    for (const std::size_t at : own) lines()[at].rank = 0;
    std::ranges::reverse(own);
    const std::size_t first = own.empty() ? 0 : own.front();
    Award(Latest([](const Line& line) { return line.proves; }), kProof);
    Places exports = own;
    std::erase_if(exports, [this](std::size_t at) { return lines()[at].detail != Detail::kExport; });
    std::erase_if(own, [this](std::size_t at) { return lines()[at].detail == Detail::kExport; });
    Prefer(own, [this](const Line& line) { return IsAt(line, holder_) || line.peer == holder_; });
    Award(own, kOwn);
    Prefer(exports, [this](const Line& line) { return IsAt(line, holder_); });
    Award(exports, kExports);

    Places faults = Latest([&](const Line& line) { return IsFault(line) && line.sequel.value_or(end()) > first; });
    std::ranges::reverse(faults);
    Places stops = faults;
    std::erase_if(stops,
                  [this](std::size_t at) { return lines()[at].kind != Kind::kStop || !IsAt(lines()[at], holder_); });
    Award(stops, kStops);
    Award(faults, kFaults);
    Award(WordsOfHolder(first, stops), kWords);
    CountAbove(0);
  }

 private:
  // Its last line before each stop, and each new complaint.
  [[nodiscard]] Places WordsOfHolder(std::size_t first, const Places& stops) const {
    constexpr std::chrono::milliseconds kRecent{200};
    const auto is_its_log = [this](const Line& line) {
      return line.kind == Kind::kLog && IsAt(line, holder_) && !programs::IsIndented(line.log);
    };
    Places words;
    for (const std::size_t stop : stops) {
      const Places last = Latest(is_its_log, first, stop);
      if (!last.empty() && lines()[stop].time - lines()[last.front()].time < kRecent) words.push_back(last.front());
    }
    std::set<std::vector<std::string_view>> known;
    for (std::size_t at = first; at < end(); ++at) {
      const Line& line = lines()[at];
      if (is_its_log(line) && programs::AlarmOf(line.log) != programs::Alarm::kNone &&
          known.insert(programs::FixedWordsOf(line.log)).second)
        words.push_back(at);
    }
    return words;
  }

  Lane holder_;
};

// The story of a run, with the lines, subject and waterfall of `notes`.
Story TellAround(const sim::Report& report, Story notes, Lane holder) {
  Story story = ReadLines(report, std::move(notes.lines));
  story.is_whole = true;
  story.told = story.lines.size();
  story.most_explained = kLinesOfWire;
  story.subject = std::move(notes.subject);
  story.trace = std::move(notes.trace);
  if (report.violation) story.violation = report.violation->explanation;
  WireRanker(story, holder).RankAll();
  return story;
}

bool ListensTo(const std::string& name, invariants::FactTag fact) {
  const invariants::Invariant* const invariant = invariants::Find(name);
  return invariant != nullptr && invariant->make()->HandlerOf(fact) != nullptr;
}

}  // namespace

namespace {

std::optional<TraceSubject> SubjectOfViolation(const sim::Report& report) {
  const auto& traces = report.programs->traces;
  if (!traces || !report.violation) return std::nullopt;
  const std::string& name = report.violation->monitor;
  if (ListensTo(name, invariants::TagOf<facts::CallMade>())) return traces->miscarried;
  const bool is_of_losses = ListensTo(name, invariants::TagOf<facts::SpansAudited>()) ||
                            ListensTo(name, invariants::TagOf<facts::SpanSampledOut>());
  return is_of_losses ? traces->lost : std::nullopt;
}

std::optional<TraceSubject> SubjectOfQuestion(const sim::Report& report, const Question& question) {
  const auto is_asked = [&](const facts::TraceId& trace, std::uint64_t span) {
    return question.trace.value_or(trace) == trace && question.span.value_or(span) == span;
  };
  const std::uint64_t id = question.span.value_or(0);
  for (const MissingSpan& span : report.programs->traces->missing) {
    if (is_asked(span.trace, span.id)) return TraceSubject{span.trace, id, std::nullopt, span.holder};
  }
  for (const WireSpan& span : report.programs->traces->log.spans) {
    if (is_asked(span.trace, span.id)) return TraceSubject{span.trace, id, std::nullopt, span.origin};
  }
  for (const WireCall& call : report.programs->traces->log.calls) {
    if (call.parent != 0 && is_asked(call.trace, call.parent))
      return TraceSubject{call.trace, id, std::nullopt, call.from};
  }
  return std::nullopt;
}

Story TellTrace(const sim::Report& report, const TraceSubject& subject) {
  const WireTeller teller(report, subject);
  return TellAround(report, {.lines = teller.Lines(), .subject = teller.Subject(), .trace = teller.Rows()},
                    subject.node);
}

}  // namespace

Story Tell(const sim::Report& report, const consistency::History& history,
           const std::optional<consistency::Counterexample>& seen) {
  if (const auto subject = SubjectOfViolation(report)) return TellTrace(report, *subject);
  Story story = ReadLines(report, {});
  story.is_whole = true;
  Conclude(story, report.violation ? report.violation->event : report.events, report, history, seen);
  TraceLosses(story);
  Rank(story);
  return story;
}

std::optional<Story> TellAskedTrace(const sim::Report& report, const Question& question) {
  const auto subject = SubjectOfQuestion(report, question);
  return subject ? std::optional(TellTrace(report, *subject)) : std::nullopt;
}

// The programs' own words come from the node whose answer lacked the span.
Story TellStoredSpan(const sim::Report& report, Story notes) {
  std::erase_if(notes.lines, [](const Line& line) { return line.detail == Detail::kBegins; });
  for (Line& line : notes.lines) line.rank = 1;
  const auto last = std::find_if(notes.lines.rbegin(), notes.lines.rend(), IsLoss);
  const Lane blamed = last == notes.lines.rend() ? 0 : last->lanes.front();
  if (last != notes.lines.rend()) last->proves = true;
  Story story = TellAround(report, std::move(notes), blamed);
  // Nothing shows which file had the span, but the first losses of a power failure may well be its own.
  constexpr int kMostLosses = 3, kRankOfLoss = 70;
  const auto first = std::ranges::find(story.lines, Kind::kSpan, &Line::kind);
  int losses = 0;
  for (auto line = first; line != story.lines.end() && losses < kMostLosses; ++line) {
    if (line->kind == Kind::kLoss) line->rank = kRankOfLoss - losses++;
  }
  return story;
}

}  // namespace tools::story
