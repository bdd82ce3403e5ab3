// Timestamp causality: no span is stamped earlier than its parent by more than the scenario allows.
//
// A child starts after its parent in true time, as context-causality checks. But two wall clocks stamp them, and a
// viewer draws those stamps. The stamps of recorded traces are checked as they were recorded.
#include <chrono>
#include <optional>
#include <string>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"

namespace invariants::timestamp_causality {
namespace {

struct TimestampCausality {
  using OptionalFacts = std::variant<facts::ChildStarted>;
  static constexpr std::string_view kNoOccasion = "no span has a parent";

  std::optional<core::Duration> allowed;

  Ruling On(core::NodeId /*node*/, const facts::SkewAllowed& f) {
    allowed = f.skew;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::ChildStarted& f, const LogViews& logs) const {
    return Judge(f.trace, logs, [](const SpanStamps::Pair& pair) {
      return core::Texts("; the clock of ", pair.child.node, " was off by ", pair.child.offset, " and that of ",
                         pair.parent.node, " by ", pair.parent.offset);
    });
  }
  Ruling On(core::NodeId /*node*/, const facts::SpanEmitted& f, const LogViews& logs) const {
    return Judge(f.trace, logs, [](const SpanStamps::Pair& /*pair*/) {
      return std::string("; the times are recorded, so the offsets of their clocks are unknown");
    });
  }

 private:
  Ruling Judge(const facts::TraceId& trace, const LogViews& logs,
               std::string (*offsets)(const SpanStamps::Pair&)) const {
    if (!allowed) return Ruling::Noted();
    const core::List<SpanStamps::Pair>& pairs = logs.ledger().stamps.latest;
    for (const SpanStamps::Pair& pair : pairs) {
      if (pair.early() <= *allowed) continue;
      return Ruling::Broken(core::Texts("in ", TraceText(trace), ", a span of ", pair.child.node, " starts at ",
                                        pair.child.start, " and its parent on ", pair.parent.node, " at ",
                                        pair.parent.start, offsets(pair), "; expect.max_clock_skew allows ",
                                        core::FormatDuration(*allowed)));
    }
    return Ruling::Fine(static_cast<std::uint32_t>(pairs.size()));
  }
};

void Tell(Story& story, int child_milliseconds) {
  using std::chrono::milliseconds;
  story(0, facts::SkewAllowed{milliseconds(100)});
  story(6, facts::ChildStarted{{0, 1}, 1, 0, {}, core::WallTime{milliseconds(500)}});
  story(7, facts::ChildStarted{{0, 1}, 2, 1, {}, core::WallTime{milliseconds(child_milliseconds)}});
}
void Accepted(Story& story) { Tell(story, 400); }
void Rejected(Story& story) { Tell(story, 399); }
REGISTER_INVARIANT("timestamp-causality", TimestampCausality,
                   "no span is stamped earlier than its parent by more than the scenario allows",
                   "Lamport, Time, Clocks, and the Ordering of Events (clock condition); Sigelman et al., Dapper, §2.1",
                   facts::SkewAllowed, facts::SpanEmitted);

}  // namespace
}  // namespace invariants::timestamp_causality
