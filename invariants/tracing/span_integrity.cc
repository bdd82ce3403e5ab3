// Span integrity: every span that is stored, or returned to a reader, was emitted by an application and is unchanged.
//
// Collectors count a span under a summary from its birth, whatever becomes of its bytes. So where a witness decodes the
// bytes, only its comparisons count as checks.
#include <optional>
#include <utility>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/answer_facts.h"
#include "protocols/core/facts/pipeline_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "protocols/core/text.h"

namespace invariants::span_integrity {
namespace {

// Never zero. It misses about one in 2^32 changes of the ids.
template <class F>
std::uint32_t ChecksumOfIds(const F& f) {
  // Multiply-shift hashing (Dietzfelbinger, 1996), with arbitrary odd factors. No product waits for another.
  const std::uint64_t sum = f.trace.high * 0x9E3779B97F4A7C15 + f.trace.low * 0xC2B2AE3D27D4EB4F +
                            f.span * 0xD6E8FEB86659FD93 + f.parent * 0x8EBC6AF09C88C6E3;
  return std::max(static_cast<std::uint32_t>(sum >> 32), 1U);
}

struct SpanIntegrity {
  using OptionalFacts = std::variant<facts::SpanDecoded, facts::SpanReceived, facts::SpanReturned, facts::QueryAnswered,
                                     facts::AnswerFlawed>;

  // The content identifies a span and covers every field. A store also announces the ids, which are compared too.
  core::List<std::uint32_t> checksums;  // by span; 0: nobody emitted it
  bool has_witness{};
  core::List<std::uint64_t> times;           // by span, as the backend received them; 0: unknown
  core::List<facts::SpanReturned> returned;  // in the current answer

  Ruling On(core::NodeId, const facts::SpanEmitted& f, const LogViews& logs) {
    const std::uint32_t span = logs.ledger().span();
    while (checksums.size() <= span) checksums.push_back(0);
    if (checksums[span] == 0) checksums[span] = ChecksumOfIds(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanStored& f, const LogViews& logs) const {
    const std::uint32_t emitted = logs.ledger().span() < checksums.size() ? checksums[logs.ledger().span()] : 0;
    if (emitted == 0) return Ruling::Broken(node, " stored a span that nobody emitted");
    if (emitted == ChecksumOfIds(f)) return Ruling::Fine(has_witness ? 0 : 1);
    return Ruling::Broken(node, " stored a span whose ids differ from those it was emitted with");
  }
  [[nodiscard]] std::optional<std::uint32_t> TakeWhole(core::NodeId /*node*/, const StoredRun& run,
                                                       const LogViews& /*logs*/) const {
    for (const auto& [fact, span] : run.spans) {
      if (span >= checksums.size() || checksums[span] != ChecksumOfIds(*fact)) return std::nullopt;
    }
    return has_witness ? 0 : run.size();
  }
  Ruling On(core::NodeId node, const facts::SpanDecoded& f) {
    has_witness = true;
    if (f.field.empty()) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " has a span whose " + std::string(f.field) + " is " +
                          std::string(f.found) + ", but its application meant " + std::string(f.meant))
        .With({.span = f.content});
  }

  Ruling On(core::NodeId /*node*/, const facts::SpanReceived& f, const LogViews& logs) {
    const std::uint32_t span = logs.ledger().index().Find(f.content);
    if (span >= checksums.size()) return Ruling::Noted();
    if (span >= times.size()) times.resize(span + 1);
    times[span] = f.times;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*reader*/, const facts::SpanReturned& f) {
    returned.push_back(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*reader*/, const facts::QueryAnswered& f, const LogViews& logs) {
    const core::List<facts::SpanReturned> spans = std::exchange(returned, {});
    for (const facts::SpanReturned& span : spans) {
      const auto answered = [&](const std::string& how, ViolationKind kind = ViolationKind()) {
        return Ruling::Broken(core::Texts(f.node, " answered a query for ", TraceText(f.trace), " with a span ") + how,
                              kind)
            .With({.nodes = {f.node}, .span = span.content});
      };
      const std::uint32_t number = logs.ledger().index().Find(span.content);
      if (number >= checksums.size() || checksums[number] == 0) return answered("that nobody emitted");
      if (checksums[number] != ChecksumOfIds(span))
        return answered(core::Texts("whose ids differ from those it was emitted with: ", span.content));
      if (span.trace != f.trace) return answered("of another trace");
      if (number < times.size() && times[number] != 0 && times[number] != span.times)
        return answered("whose start or end differs from the one that was exported");
    }
    return Ruling::Fine(static_cast<std::uint32_t>(spans.size()));
  }

  static Ruling On(core::NodeId /*reader*/, const facts::AnswerFlawed& f) {
    return Ruling::Broken(core::Texts(f.node, " answered a query for ", TraceText(f.trace), " with ") + f.with)
        .With({.nodes = {f.node}, .span = f.span});
  }

  static Ruling On(core::NodeId /*node*/, const facts::SpanAltered& f) {
    constexpr std::array kHow{", which no application sent", " with another name",     " with another kind",
                              " with another start time",    " with another end time", " with another status code"};
    return Ruling::Broken("the backend received the span " + core::ToHex({f.span, 0}).substr(0, 2 * sizeof(f.span)) +
                          " of " + TraceText(f.trace) + kHow[static_cast<std::size_t>(f.field)]);
  }
};

void Accepted(Story& story) {
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
}
void Rejected(Story& story) {
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 5});
}
REGISTER_INVARIANT(
    "span-integrity", SpanIntegrity,
    "every stored or returned span was emitted, and its decoded fields are those that its application meant",
    "OTLP specification: receivers forward data unchanged", facts::SpanEmitted, facts::SpanStored, facts::SpanAltered);

}  // namespace
}  // namespace invariants::span_integrity
