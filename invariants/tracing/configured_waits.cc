// Configured waits: an exporter or a processor waits as long as its settings say.
//
// A pause or a slow processor makes timers late, which is no fault of the node. So a wait is too long only if the node
// ends a step without a timer that is due in time.
#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <variant>

#include "invariants/invariant.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::configured_waits {
namespace {

// By facts::WaitKind.
constexpr std::array kWaits{"to end a span",
                            "to export a finished span",
                            "for the answer to an export",
                            "to retry an export",
                            "to give a queued request to a free consumer",
                            "to reconnect to a receiver that listens",
                            "to release a batch",
                            "to release a grouped trace",
                            "to decide about a trace"};

// By facts::DecisionTimed::Wait.
struct DecisionWait {
  const char *since, *setting;
};
constexpr std::array kDecisionWaits{
    DecisionWait{" got a span of it", "quiet"}, DecisionWait{" got its first span", "timeout"},
    DecisionWait{" got its first span", "a parent or a span's end was missing, and timeout"},
    DecisionWait{" asked its peers", "one had not answered, and fetch_timeout"}};

struct ConfiguredWaits {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no exporter or processor waited";
  static constexpr std::chrono::microseconds kRounding{1};  // of a drifting clock
  using OptionalFacts = std::variant<facts::DecisionTimed>;

  static Ruling On(core::NodeId node, const facts::WaitEnded& f) {
    if (f.waited + kRounding >= f.least) return Ruling::Fine();
    const auto kind = static_cast<std::uint32_t>(f.kind);
    return Ruling::Broken(core::Texts(node, " waited ", f.waited, " ", kWaits.at(kind), ", but had to wait ", f.least),
                          ViolationKind(2 * kind));
  }

  static Ruling On(core::NodeId node, const facts::DecisionTimed& f) {
    if (f.waited + kRounding >= f.least) return Ruling::Fine();
    const auto wait = static_cast<std::uint32_t>(f.wait);
    const auto& [since, setting] = kDecisionWaits.at(wait);
    return Ruling::Broken(core::Texts(node, " decided about the trace ", f.trace, " only ", f.waited, " after ",
                                      f.holder, since, ", but ", setting, " is ", f.least),
                          ViolationKind(2 * kWaits.size() + wait));
  }

  static Ruling On(core::NodeId node, const facts::WaitContinues& f) {
    if (f.until - kRounding <= f.most) return Ruling::Fine();
    const auto kind = static_cast<std::uint32_t>(f.kind);
    if (f.kind == facts::WaitKind::kConnection && f.until == core::Duration::max()) {
      return Ruling::Broken(
          core::Texts(node, " fails to connect to a receiver that has been listening and reachable all along"),
          ViolationKind(2 * kind + 1));
    }
    const std::string how = f.until == core::Duration::max() ? "without a timer" : core::Text(f.until);
    return Ruling::Broken(
        core::Text(node) + " waits " + how + core::Texts(" ", kWaits.at(kind), ", but its settings allow ", f.most),
        ViolationKind(2 * kind + 1));
  }
};

void BatchFor(Story& story, int milliseconds) {
  story(3, facts::WaitContinues{facts::WaitKind::kBatch, std::chrono::milliseconds(milliseconds),
                                std::chrono::milliseconds(200)});
}
void Accepted(Story& story) { BatchFor(story, 200); }
void Rejected(Story& story) { BatchFor(story, 201); }

REGISTER_INVARIANT(
    "configured-waits", ConfiguredWaits,
    "no batch, timeout, back-off or decision comes later than its settings allow, or before its minimum",
    "OpenTelemetry specification, batching processor; OTLP specification, throttling; Collector, processors",
    facts::WaitEnded, facts::WaitContinues);

}  // namespace
}  // namespace invariants::configured_waits
