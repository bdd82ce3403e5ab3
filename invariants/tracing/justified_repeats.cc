// Justified repeats: a span is sent again, or an export is executed again, only as often as the run's failures explain.
//
// Stores drop duplicates, so needless repeats leave every result correct. exactly-once does not apply to exports, which
// have no sessions, and retry-discipline believes the collector's own list of attempts. Here a tier answers for its
// exports on the wire (tools/binding/witness/tier_repeats.h), and the cluster for each export that reached it. An
// application's retries are bounded by configured-waits and configured-limits.
#include <cstdint>
#include <variant>

#include "invariants/invariant.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/update_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::justified_repeats {
namespace {

struct JustifiedRepeats {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no tier sent a span, and no prompt protocol executed an export";
  using OptionalFacts = std::variant<facts::ExecutionsBounded, facts::EntryApplied, facts::UpdateIssued>;

  struct Export {
    std::uint32_t arrivals{}, executions{};
  };
  core::FingerprintMap<Export> exports;
  std::uint64_t per_arrival{};  // 0: no bound
  core::Index front;            // the highest entry that any node has applied

  static Ruling On(core::NodeId node, const facts::SpanSent& f) {
    if (f.sent <= f.most) return Ruling::Fine();
    return Ruling::Broken(node, " sent the span ", f.content, " again without a cause: its tier has received it ",
                          Times{f.received}, " and sent it ", Times{f.sent},
                          ", failed attempts aside, but its exporters and failures explain ", f.most)
        .With({.span = f.content});
  }

  Ruling On(core::NodeId /*nobody*/, const facts::ExecutionsBounded& f) {
    per_arrival = f.per_arrival;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::ExportArrived& f) {
    if (per_arrival == 0) return Ruling::Noted();
    ++exports[f.entry].arrivals;
    if (front == core::Index{}) ++exports[f.subject].arrivals;  // the protocol may have no log
    return Ruling::Noted();
  }
  // All nodes apply the same log, so an entry counts once.
  Ruling On(core::NodeId node, const facts::EntryApplied& f) {
    if (f.index <= front) return Ruling::Noted();
    front = f.index;
    return Execute(node, f.command);
  }
  Ruling On(core::NodeId node, const facts::UpdateIssued& f) {
    return front == core::Index{} ? Execute(node, f.subject) : Ruling::Noted();
  }

 private:
  struct Times {
    std::uint64_t count;
    void AppendTo(std::string& text) const { text += count == 1 ? "once" : core::Texts(count, " times"); }
  };

  Ruling Execute(core::NodeId node, const core::Fingerprint& name) {
    Export* const known = exports.Find(name);
    if (known == nullptr) return Ruling::Noted();  // a no-op or a membership
    if (++known->executions <= known->arrivals * per_arrival) return Ruling::Fine();
    return Ruling::Broken(node, " executed an export again without a cause: it has reached the cluster ",
                          Times{known->arrivals}, ", but was executed ", Times{known->executions});
  }
};

void ExecuteTwice(Story& story, std::uint32_t arrivals) {
  story(0, facts::ExecutionsBounded{1});
  for (std::uint32_t node = 0; node < arrivals; ++node) story(node, facts::ExportArrived{{1, 1}, {2, 2}});
  for (const std::uint64_t index : {1, 2}) story(0, facts::EntryApplied{{index}, {1}, {1, 1}});
}
void Accepted(Story& story) { ExecuteTwice(story, 2); }
void Rejected(Story& story) { ExecuteTwice(story, 1); }

REGISTER_INVARIANT("justified-repeats", JustifiedRepeats,
                   "a tier sends a span again only after a failure, and the cluster executes each arrival once",
                   "OTLP specification, duplicate data and failures", facts::SpanSent, facts::ExportArrived);

}  // namespace
}  // namespace invariants::justified_repeats
