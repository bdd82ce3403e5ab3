// Finds the span or trace that a story is about.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/tracing/span.h"
#include "tools/binding/observer.h"
#include "tools/reports/explaining/outage_lines.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/running/names.h"

namespace tools::story {
namespace {

class SubjectFinder {
 public:
  using Facts = std::variant<invariants::Breach, facts::SpanEmitted, facts::ChildStarted, facts::SpanConfirmed,
                             facts::SpanDropped, facts::SpanAcknowledged, facts::SpanStored, facts::SpanAccepted,
                             facts::SpanForwarded, facts::SpanFiled, facts::SpanDiscarded, facts::ReportMerged,
                             facts::TraceDecided, facts::TraceFinalized, facts::TraceRouted, facts::CallMade,
                             facts::SpanDecoded, facts::DecisionSeen, facts::TraceReopened, facts::RefusalSeen,
                             facts::CollectorStarted, facts::Crashed>;

  void On(core::NodeId node, const invariants::Breach& breach, core::TrueTime /*now*/) {
    breach_ = {invariants::Find(breach.invariant)->make(), std::string(breach.invariant), node, CurrentEvent()};
  }
  void On(core::NodeId node, const facts::CollectorStarted& f, core::TrueTime /*now*/) { logs_.Observe(node, f); }
  void On(core::NodeId node, const facts::Crashed& f, core::TrueTime /*now*/) {
    logs_.Observe(node, f);
    ++crashes_[node];
  }
  template <class F>
  void On(core::NodeId node, const F& f, core::TrueTime now) {
    if constexpr (core::AlternativeOf<F, invariants::LedgerFact>) logs_.Observe(node, f);
    now_ = now.time_since_epoch();
    Count(node, f);
    if (!breach_.monitor || breach_.monitor->HandlerOf(invariants::TagOf<F>()) == nullptr) return;
    if (breach_.node == node && breach_.event == CurrentEvent()) breaking_[breach_.invariant] = SubjectOf(f);
    breach_ = {};
  }

  [[nodiscard]] absl::StatusOr<SpanSubject> Asked(const Question& question) const {
    const auto is_asked = [&](const Emitted& span) {
      return question.span.value_or(span.id) == span.id && question.trace.value_or(span.trace) == span.trace;
    };
    if (const Emitted* span = First(is_asked))
      return SpanSubject{span->trace, question.span.value_or(0), question.span.has_value(), span->content};
    const std::string name = question.span ? "span " + tracing::ToHex(tracing::SpanId{*question.span})
                                           : "span of trace " + core::Text(*question.trace);
    const std::optional<facts::TraceId> example = Example();
    return absl::NotFoundError("no application of this run emits a " + name +
                               (example ? "; its first trace is " + core::Text(*example) : ""));
  }

  [[nodiscard]] std::optional<SpanSubject> Of(const sim::Violation& violation) const {
    if (violation.details.span) return Alone(spans_.Find(KeyOf(*violation.details.span)));
    if (const auto known = breaking_.find(violation.monitor); known != breaking_.end()) return known->second;
    if (!CountsSpans(violation.monitor)) return std::nullopt;
    const bool limits_losses = invariants::HasTraits(violation.monitor, invariants::kOfLosses);
    if (violation.node && !limits_losses) return std::nullopt;
    if (violation.node)
      return Alone(First([&](const Emitted& span) { return span.node == violation.node && !span.is_released; }));
    if (const auto lost = limits_losses ? FirstLost() : std::nullopt) return lost;
    return Alone(FirstStuck(NodesOf(violation)));
  }

  // It prefers a span of the outage's group that waited long for its end, and then one that was lost during it.
  [[nodiscard]] std::optional<SpanSubject> WaitingIn(const ToldOutage& outage, const sim::Report& report) const {
    const sim::ServiceLevel& group = *outage.level;
    if (group.kind == sim::RequestKind::kQuery) return std::nullopt;
    const core::Duration from = outage.period.from, until = outage.period.until, never = core::Duration::max();
    const auto passed_at = [&](const Emitted& span) { return group.is_first ? span.confirmed_at : span.ended_at; };
    const auto visited = [&](const Emitted& span, const std::string& collector) {
      return collector.empty() || std::ranges::any_of(span.collectors, [&](core::NodeId node) {
               return NameOfNode(report.node_names, core::Number(node)) == collector;
             });
    };
    const auto waited = [&](const Emitted& span) {
      return span.emitted_at < until && passed_at(span) >= until && passed_at(span) != never;
    };
    const Emitted* told = First([&](const Emitted& span) {
      return waited(span) && 2 * (until - span.emitted_at) >= until - from && visited(span, group.sender) &&
             visited(span, group.receiver);
    });
    if (told == nullptr) {
      told = First([&](const Emitted& span) {
        return span.dropped_at >= from && span.dropped_at <= until && passed_at(span) == never &&
               visited(span, group.sender);
      });
    }
    if (told == nullptr) told = First(waited);
    if (told != nullptr) return Alone(told);
    return Alone(First([&](const Emitted& span) { return span.emitted_at >= from && passed_at(span) == never; }));
  }

  [[nodiscard]] std::optional<SpanSubject> LostOrMissing(const sim::Report& report) const {
    const bool has_short_answer = report.levels && report.levels->queries && report.levels->queries->a_missing_span;
    return has_short_answer ? Alone(spans_.Find(KeyOf(*report.levels->queries->a_missing_span))) : FirstLost();
  }
  [[nodiscard]] std::optional<SpanSubject> Slowest(const sim::Report& report) const {
    if (!report.levels || !report.levels->told_wait) return std::nullopt;
    return Alone(spans_.Find(KeyOf(report.levels->told_wait->span.value_or(core::Fingerprint{}))));
  }
  [[nodiscard]] std::optional<SpanSubject> FirstLost() const {
    if (const Emitted* dropped = First([](const Emitted& span) { return span.is_dropped && !span.has_ended; }))
      return Alone(dropped);
    return Alone(First([](const Emitted& span) { return !span.has_ended; }));
  }
  [[nodiscard]] std::optional<facts::TraceId> Example() const {
    return spans_.empty() ? std::nullopt : std::optional(spans_.begin()->second.trace);
  }

 private:
  struct Emitted {
    facts::TraceId trace;
    std::uint64_t id = 0;
    core::Fingerprint content;
    core::NodeId node{};
    std::uint32_t crashes = 0;  // of its application, before the emission
    bool is_released = false;   // by its application
    bool is_dropped = false;    // a copy of it, by any node
    bool has_ended = false;     // it was stored or sampled out
    core::Duration emitted_at{}, confirmed_at = core::Duration::max(), ended_at = core::Duration::max();
    core::Duration dropped_at = core::Duration::max();
    std::vector<core::NodeId> collectors{};  // that have accepted it
  };
  struct Breached {
    std::unique_ptr<invariants::Monitor> monitor;  // only to ask what it hears
    std::string invariant;
    core::NodeId node{};
    std::uint64_t event = 0;
  };

  // Invariants forget the low half of an old span's fingerprint.
  static core::Fingerprint KeyOf(const core::Fingerprint& content) { return {content.high, content.high}; }

  static bool CountsSpans(const std::string& name) {
    const invariants::Invariant* invariant = invariants::Find(name);
    if (invariant == nullptr) return false;
    const std::unique_ptr<invariants::Monitor> monitor = invariant->make();
    const std::vector<invariants::FactTag> heard = monitor->Facts();
    return std::ranges::count(heard, invariants::TagOf<facts::SpanEmitted>()) > 0 ||
           std::ranges::count(heard, invariants::TagOf<facts::CollectorLevel>()) > 0;
  }

  static std::optional<SpanSubject> Alone(const Emitted* span) {
    return span == nullptr ? std::nullopt : std::optional(SpanSubject{span->trace, span->id, true, span->content});
  }
  [[nodiscard]] const Emitted* First(absl::FunctionRef<bool(const Emitted&)> test) const {
    for (const auto& [key, span] : spans_) {
      if (test(span)) return &span;
    }
    return nullptr;
  }

  // The first span that one of these collectors still holds, or else that an application does. A crash ends that.
  // Failing both, it is the first span whose fate is unknown.
  [[nodiscard]] const Emitted* FirstStuck(const std::vector<core::NodeId>& collectors) const {
    const auto is_stuck = [&](const invariants::SpanLedger::Copy& copy) {
      return !copy.filed && std::ranges::count(collectors, copy.at) > 0;
    };
    for (const auto& [content, span] : logs_.ledger().spans) {
      if (std::ranges::any_of(span.copies, is_stuck)) return spans_.Find(KeyOf(content));
    }
    const Emitted* const held =
        First([this](const Emitted& span) { return !span.is_released && span.crashes == CrashesOf(span.node); });
    return held != nullptr ? held : First([](const Emitted& span) { return !span.has_ended && !span.is_dropped; });
  }
  [[nodiscard]] std::uint32_t CrashesOf(core::NodeId node) const {
    const auto known = crashes_.find(node);
    return known == crashes_.end() ? 0 : known->second;
  }

  // A fact that starts a span is judged against its parent, so the whole trace matters.
  template <class F>
  [[nodiscard]] std::optional<SpanSubject> SubjectOf(const F& f) const {
    if constexpr (std::is_same_v<F, facts::SpanEmitted> || std::is_same_v<F, facts::ChildStarted>) {
      return SpanSubject{f.trace, f.span};
    } else if constexpr (std::is_same_v<F, facts::CallMade>) {
      return f.context.parent == 0 ? std::nullopt : std::optional(SpanSubject{f.context.trace, f.span});
    } else if constexpr (std::is_same_v<F, facts::RefusalSeen>) {
      return std::nullopt;  // the spans that the same step accepts are not the refused ones
    } else if constexpr (requires { f.content; }) {
      return Alone(spans_.Find(KeyOf(f.content)));
    } else {
      return SpanSubject{f.trace};
    }
  }

  template <class F>
  void Count(core::NodeId node, const F& f) {
    if constexpr (std::is_same_v<F, facts::SpanEmitted>) {
      spans_.TryEmplace(KeyOf(f.content), {.trace = f.trace,
                                           .id = f.span,
                                           .content = f.content,
                                           .node = node,
                                           .crashes = CrashesOf(node),
                                           .emitted_at = now_});
    } else if constexpr (requires { f.content; }) {
      Emitted* const span = spans_.Find(KeyOf(f.content));
      if (span == nullptr) return;
      Change(f, *span);
      if (std::is_same_v<F, facts::SpanAccepted>) span->collectors.push_back(node);
      if (std::is_same_v<F, facts::SpanConfirmed>) span->confirmed_at = std::min(span->confirmed_at, now_);
      if (span->is_dropped) span->dropped_at = std::min(span->dropped_at, now_);
      if (span->has_ended) span->ended_at = std::min(span->ended_at, now_);
    }
  }
  template <class F>
  static void Change(const F& /*f*/, Emitted& /*span*/) {}
  static void Change(const facts::SpanConfirmed& /*f*/, Emitted& span) { span.is_released = true; }
  static void Change(const facts::SpanDropped& /*f*/, Emitted& span) { span.is_released = span.is_dropped = true; }
  static void Change(const facts::SpanStored& /*f*/, Emitted& span) { span.has_ended = true; }
  static void Change(const facts::SpanFiled& /*f*/, Emitted& span) { span.has_ended = true; }
  static void Change(const facts::ReportMerged& /*f*/, Emitted& span) { span.has_ended = true; }
  static void Change(const facts::SpanDiscarded& f, Emitted& span) {
    if (f.reason == facts::DiscardReason::kDuplicate) return;
    (f.reason == facts::DiscardReason::kSampledOut ? span.has_ended : span.is_dropped) = true;
  }

  core::FingerprintMap<Emitted> spans_;  // in the order of their emission
  invariants::LogViews logs_;            // for the copies of spans in tiers
  std::map<core::NodeId, std::uint32_t> crashes_;
  core::Duration now_{};
  Breached breach_;                                             // until the fact that follows it
  std::map<std::string, std::optional<SpanSubject>> breaking_;  // by invariant
};

}  // namespace

absl::StatusOr<sim::Report> FindSubject(ObservedRun run, const Question& question, Subjects& subjects) {
  SubjectFinder finder;
  Observer<SubjectFinder, SubjectFinder::Facts> observer({&finder});
  absl::StatusOr<sim::Report> report = run(&observer);
  if (!report.ok()) return report;
  subjects.example = finder.Example();
  subjects.slowest = finder.Slowest(*report);
  if (question.is_about_spans()) {
    const absl::StatusOr<SpanSubject> asked = finder.Asked(question);
    if (!asked.ok()) return asked.status();
    subjects.found = *asked;
  } else if (const std::optional<ToldOutage> outage = ToldOutage::Of(*report); outage && question.empty()) {
    subjects.found = finder.WaitingIn(*outage, *report);
  } else if (question.empty()) {
    subjects.found = report->violation ? finder.Of(*report->violation) : finder.LostOrMissing(*report);
  }
  return report;
}

}  // namespace tools::story
