// Span delivery: the share of spans that applications drop is at most the scenario's limit.
//
// If the limit is zero, the first drop ends the run, and the report gives its time and reason. Any other limit is
// checked at the end, since a large share of the early spans may be a small share of all. The spans that an application
// held when it crashed count as dropped.
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/params.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::span_delivery {
namespace {

std::string_view ReasonOf(facts::DropReason reason) {
  constexpr std::array<std::string_view, 5> kReasons{"its queue was full", "it had tried for too long",
                                                     "the span was rejected", "it had to stop",
                                                     "the export was refused for good"};
  return kReasons[static_cast<std::size_t>(reason)];
}

constexpr std::uint32_t kAll = 1'000'000'000;

struct SpanDelivery {
  static constexpr Traits kTraits = kOfHealedCore | kOfLosses;
  std::uint32_t allowed = kAll;  // parts per billion
  std::uint64_t emitted{};
  std::uint64_t dropped{};
  core::Map<core::NodeId, std::uint64_t> held;  // by application

  Ruling On(core::NodeId, const facts::LossesAllowed& f) {
    allowed = f.parts_per_billion;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanEmitted&) {
    ++emitted;
    ++held[node];
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed&) {
    --held[node];
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SpanDropped& f) {
    --held[node];
    ++dropped;
    if (allowed > 0) return Ruling::Noted();
    return Ruling::Broken(core::Text(node) + " dropped a span, since " + std::string(ReasonOf(f.reason)) +
                          "; the scenario allows no loss");
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    const auto found = held.find(node);
    if (found == held.end()) return Ruling::Noted();
    const std::uint64_t lost = found->second;
    held.erase(found);
    dropped += lost;
    if (lost == 0 || allowed > 0) return Ruling::Noted();
    return Ruling::Broken(core::Text(node) + " crashed with " + std::to_string(lost) +
                          " spans that were not stored yet; the scenario allows no loss");
  }
  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (emitted == 0) return rulings;
    const bool kept = dropped * kAll <= allowed * emitted;
    std::uint64_t in_flight = 0;
    for (const auto& [application, spans] : held) in_flight += spans;
    if (kept && (dropped + in_flight) * kAll > allowed * emitted) {
      rulings.push_back(JudgeInFlight(in_flight, emitted));
      return rulings;
    }
    rulings.push_back(kept ? Ruling::Fine()
                           : Ruling::Broken(std::to_string(dropped) + " of " + std::to_string(emitted) +
                                            " spans were dropped; the scenario allows " +
                                            core::FormatPartsPerBillion(allowed)));
    return rulings;
  }
};

void TellDropped(Story& story, std::uint64_t emitted, std::uint64_t dropped) {
  story(0, facts::LossesAllowed{500'000'000});
  for (std::uint64_t i = 1; i <= emitted; ++i) {
    story(6, facts::SpanEmitted{{i, i}, {0, 1}, i, 0});
    if (i <= dropped) story(6, facts::SpanDropped{{i, i}, facts::DropReason::kQueueFull});
    if (i > dropped) story(6, facts::SpanConfirmed{{i, i}});
  }
  story.AtEnd();
}
void Accepted(Story& story) { TellDropped(story, 4, 2); }
void Rejected(Story& story) { TellDropped(story, 4, 3); }
REGISTER_INVARIANT("span-delivery", SpanDelivery,
                   "the share of spans that applications drop is at most the scenario's limit",
                   "OTLP specification, failures (dropped data is counted), with the scenario's own limit",
                   facts::LossesAllowed, facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::Crashed);

}  // namespace
}  // namespace invariants::span_delivery
