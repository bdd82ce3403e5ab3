#include "tools/reports/explaining/fact_phrases.h"

#include <array>
#include <bit>

#include "invariants/invariant.h"
#include "protocols/core/facts/span_facts.h"

namespace tools {
namespace fact_phrases {
namespace {

using sim::Entry;
using sim::Phrase;

template <class Enum, std::size_t kSize>
const Phrase& PhraseAt(const std::array<Phrase, kSize>& phrases, Enum value) {
  return phrases.at(static_cast<std::size_t>(value));
}

constexpr Phrase kNoWords{};  // GCC 16.2 crashes on these braces in a variable template

// The facts whose fields need no words.
template <class F>
constexpr Phrase kPlain = kNoWords;
template <>
constexpr Phrase kPlain<facts::SpanConfirmed>{"gets the acknowledgement of", "span"};
template <>
constexpr Phrase kPlain<facts::SpanAcknowledged>{"acknowledges", "span"};
template <>
constexpr Phrase kPlain<facts::SpanStored>{"stores", "span"};
template <>
constexpr Phrase kPlain<facts::ChildStarted>{"starts", "span"};
template <>
constexpr Phrase kPlain<facts::SpanForwarded>{"gets the next hop's acknowledgement of", "span"};
template <>
constexpr Phrase kPlain<facts::ReportMerged>{"merges", "span", " into its store"};
template <>
constexpr Phrase kPlain<facts::ExportAttempted>{"attempts", "export"};
template <>
constexpr Phrase kPlain<facts::TraceFetched>{"asks its peers for their parts of", "trace"};
template <>
constexpr Phrase kPlain<facts::TraceRouted>{"routes", "trace"};

template <class F>
void Word(const F& /*f*/, Entry& entry) {
  entry.phrase = &kPlain<F>;
}

void Word(const facts::SpanEmitted& f, Entry& entry) {
  static constexpr Phrase kEmits{"emits", "span"};
  entry.phrase = &kEmits;
  entry.content = " of trace ";
  f.trace.AppendTo(entry.content);
}
void Word(const facts::SpanDropped& f, Entry& entry) {
  entry.phrase = &PhraseOf(static_cast<facts::DiscardReason>(f.reason));
}
void Word(const facts::SpanDiscarded& f, Entry& entry) { entry.phrase = &PhraseOf(f.reason); }
void Word(const facts::SpanAccepted& f, Entry& entry) {
  static constexpr std::array<Phrase, 2> kAccepts{
      {{"takes", "span", " without acknowledging"}, {"accepts and acknowledges", "span"}}};
  entry.phrase = &PhraseAt(kAccepts, f.acknowledged);
}
void Word(const facts::SpanFiled& f, Entry& entry) {
  static constexpr std::array<Phrase, 2> kFiles{{{"stores", "span"}, {"ignores", "repeated span"}}};
  entry.phrase = &PhraseAt(kFiles, f.repeat);
}
void Word(const facts::ExporterLevel& f, Entry& entry) {
  static constexpr std::array<Phrase, 3> kHolds{{{"holds", "span", "", true},
                                                 {"holds", "span", ", and waits for an answer", true},
                                                 {"holds", "span", ", and backs off before it retries", true}}};
  entry.phrase = &PhraseAt(kHolds, !f.waits ? 0 : !f.pauses ? 1 : 2);
  entry.count = f.held;
}
void Word(const facts::CollectorLevel& f, Entry& entry) {
  static constexpr Phrase kHolds{"holds", "span", " in memory", true};
  entry.phrase = &kHolds;
  entry.count = f.in_memory;
}
void Word(const facts::AttemptEnded& f, Entry& entry) {
  static constexpr std::array<Phrase, 5> kOutcomes{{{"completes", "export"},
                                                    {"completes", "export", " with a partial success"},
                                                    {"gets a permanent error for", "export"},
                                                    {"gets a retryable error for", "export"},
                                                    {"times out on", "export"}}};
  entry.phrase = &PhraseAt(kOutcomes, f.outcome);
}
void Word(const facts::TraceDecided& f, Entry& entry) {
  static constexpr std::array<Phrase, 2> kDecides{{{"samples out", "trace"}, {"decides to keep", "trace"}}};
  entry.phrase = &PhraseAt(kDecides, f.keep);
}
void Word(const facts::TraceFinalized& f, Entry& entry) {
  static constexpr std::array<Phrase, 4> kCalls{{{"calls", "trace", " complete"},
                                                 {"calls", "trace", " malformed"},
                                                 {"times out on", "trace"},
                                                 {"times out on", "trace", " without the reports of all peers"}}};
  entry.phrase = &PhraseAt(kCalls, f.verdict);
}
void Word(const facts::SpanAdjusted& f, Entry& entry) {
  static constexpr Phrase kAdjusts{"corrects the times of", "span", " for clock skew"};
  entry.phrase = &kAdjusts;
  entry.count = f.span == 0 ? 0 : 1;  // id 0 ends the trace
}
void Word(const facts::CollectorStarted& f, Entry& entry) {
  static constexpr Phrase kStarts{"starts as a collector for", "destination"};
  entry.phrase = &kStarts;
  entry.count = static_cast<std::uint64_t>(std::popcount(f.destinations));
}

template <class... F>
bool WordAny(const sim::EntrySource& fact, Entry& entry) {
  return ((fact.tag == invariants::TagOf<F>() && (Word(*static_cast<const F*>(fact.fact), entry), true)) || ...);
}

}  // namespace
}  // namespace fact_phrases

const sim::Phrase& PhraseOf(facts::DiscardReason reason) {
  static constexpr std::array<sim::Phrase, facts::kDiscardReasonNames.size()> kDrops{{
      {"drops", "span", ": the queue is full"},
      {"drops", "span", ": the exporter gives up"},
      {"drops", "span", ": rejected in a partial success"},
      {"drops", "span", ": the process shuts down"},
      {"drops", "span", ": the export has failed"},
      {"drops", "span", ": the process crashes"},
      {"drops", "span", ": the trace is sampled out"},
      {"drops", "span", ": the trace is evicted before a decision"},
      {"drops", "span", ": the queue's receiver has left the list of members"},
      {"drops", "span", ": it holds an equal copy"},
      {"drops", "span", ": the disk has lost the data"},
      {"drops", "span", ": the request is too large"},
      {"drops", "span", ": the disk is full"},
      {"drops", "span", ": the process has run out of memory"},
  }};
  return fact_phrases::PhraseAt(kDrops, reason);
}

bool PhraseFact(const sim::EntrySource& fact, sim::Entry& entry) {
  namespace f = facts;
  entry.count = 1;
  return fact_phrases::WordAny<f::SpanStored, f::SpanEmitted, f::ExporterLevel, f::ChildStarted, f::SpanConfirmed,
                               f::SpanAcknowledged, f::SpanDropped, f::SpanAccepted, f::SpanForwarded, f::SpanDiscarded,
                               f::SpanFiled, f::ReportMerged, f::CollectorLevel, f::ExportAttempted, f::AttemptEnded,
                               f::TraceDecided, f::TraceFinalized, f::TraceFetched, f::TraceRouted, f::SpanAdjusted,
                               f::CollectorStarted, f::QueueChanged, f::ProcessorChanged>(fact, entry);
}

}  // namespace tools
