#include "tools/programs/services/words.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "protocols/core/text.h"
#include "protocols/tracing/span.h"
#include "tools/programs/services/excuses.h"
#include "tools/programs/wire/recorder.h"
#include "tools/support/number_text.h"

namespace tools::programs::services {
namespace {

std::string NodeText(std::uint32_t node) { return core::Text(core::NodeId{node}); }

std::string WhatIsMissing(const sim::programs::MissingSpan& span, const WireLog& log) {
  using Proof = sim::programs::MissingSpan::Proof;
  const std::string holder = NodeText(span.holder);
  if (span.proof == Proof::kNamed) {
    const WireCall& call = log.calls[span.witness];
    return absl::StrCat(holder, " never exported the span ", SpanIdText(span.id), ", which its call ", WordsOf(call),
                        " to ", NodeText(call.to), " names");
  }
  if (span.proof == Proof::kServed) {
    const WireCall& call = log.calls[span.witness];
    return absl::StrCat(holder, " exported no span for the sampled call ", WordsOf(call), " from ", NodeText(call.from),
                        ", which it answered with ", call.status);
  }
  const WireSpan& seen = log.spans[span.witness];
  if (span.proof == Proof::kUnsampledOrphan)
    return absl::StrCat(holder, " exported the span ", WordsOf(seen),
                        " of a call that was not sampled, so it has no parent");
  if (span.proof == Proof::kOrphan) {
    return absl::StrCat(holder, " exported the span ", WordsOf(seen), ", but its parent ", SpanIdText(span.id),
                        " was never exported");
  }
  if (span.holder == seen.origin)
    return absl::StrCat(holder, " sent the span ", WordsOf(seen), ", but no export of it was acknowledged");
  return absl::StrCat(holder, " acknowledged the span ", WordsOf(seen), " at ", Rounded(span.since),
                      ", and was its last holder");
}

}  // namespace

std::string WordsOf(const WireCall& call) { return call.method + " " + call.path; }

std::string MarkerText(std::uint64_t marker) {
  if (marker == 0 || marker == WireCall::kSeveralMarkers) return "";
  return std::string(wire::kMarkerWord) + std::to_string(marker);
}

std::string WordsOf(const WireSpan& span) {
  return absl::StrCat(SpanIdText(span.id), " (", span.service, span.service.empty() ? "" : ", ", span.name, ")");
}

std::string SpanIdText(std::uint64_t id) { return tracing::ToHex(tracing::SpanId{id}); }

std::string WordsOf(sim::programs::MissingSpan::Fate fate) {
  constexpr std::array kWords{"lost",
                              "lost by a process that stopped gracefully",
                              "killed with its process",
                              "given up in an outage",
                              "refused for good",
                              "rejected in a partial success",
                              "sampled out, or lost in a fault",
                              "sampled out",
                              "still open"};
  return kWords.at(static_cast<std::size_t>(fate));
}

std::string SentenceOf(const sim::programs::MissingSpan& span, const WireLog& log) {
  using Fate = sim::programs::MissingSpan::Fate;
  std::string text = WhatIsMissing(span, log);
  if (span.fate == Fate::kLostInShutdown) {
    // A missing parent may belong to another node, or to an earlier process.
    const sim::programs::WireLife* const life = LifeAt(log, span.holder, span.since);
    text += life != nullptr && life->ended ? "; it stopped gracefully at " + Rounded(*life->ended)
                                           : "; a process that may have made the parent stopped gracefully";
  } else if (span.fate != Fate::kLost) {
    // The wire shows a kill, an outage or a partial success, but not which spans it took.
    const bool is_inferred = span.fate == Fate::kKilled || span.fate == Fate::kOutage || span.fate == Fate::kRejected;
    absl::StrAppend(&text, is_inferred ? "; the span may have been " : "; the span was ", WordsOf(span.fate));
  }
  const auto marked = std::ranges::find_if(
      log.calls, [&](const WireCall& call) { return call.trace == span.trace && !MarkerText(call.marker).empty(); });
  return absl::StrCat(text, " (", marked == log.calls.end() ? "" : "request " + MarkerText(marked->marker) + ", ",
                      "trace ", core::Text(span.trace), ")");
}

}  // namespace tools::programs::services
