// Retry discipline: a collector resends an export only after a timeout or a retryable error. It backs off first, at
// least as long as the receiver asked, and stops in time. All times are on the collector's own clock.
#include "invariants/by_node.h"
#include "invariants/column.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/params.h"

namespace invariants::retry_discipline {
namespace {

struct RetryDiscipline {
  struct Request {
    core::LocalTime first_attempt{};
    std::optional<facts::AttemptEnded> last;  // none: an attempt is in flight
  };
  ByNode<core::Map<std::uint64_t, Request>> requests;
  // A request with a final answer keeps only its outcome, plus 1. Requests with nearby numbers share a column.
  ByNode<core::Map<std::uint64_t, Column>> finished;

  Ruling On(core::NodeId node, const facts::AttemptEnded& f) {
    if (f.outcome == facts::ExportOutcome::kRetryableError || f.outcome == facts::ExportOutcome::kTimeout) {
      requests[node][f.request].last = f;
    } else {
      requests[node].erase(f.request);
      finished[node][f.request / Column::kPage].Set(f.request % Column::kPage,
                                                    static_cast<std::uint64_t>(f.outcome) + 1);
    }
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ExportAttempted& f) {
    const auto broken = [&](const std::string& how) {
      return Ruling::Broken(core::Texts(node, " resent an export ", how));
    };
    if (const std::uint64_t outcome = finished[node][f.request / Column::kPage][f.request % Column::kPage])
      return broken("after the final answer " + core::Text(static_cast<facts::ExportOutcome>(outcome - 1)));
    const auto [at, first] = requests[node].try_emplace(f.request, Request{f.at, {}});
    if (first) return Ruling::Fine();
    const std::optional<facts::AttemptEnded> last = std::exchange(at->second.last, std::nullopt);
    if (!last) return broken("that is still in flight");
    const core::Duration least = std::max(f.least_backoff, last->retry_after);
    if (f.at - last->at < least) {
      return broken("after " + core::FormatDuration(std::chrono::floor<std::chrono::milliseconds>(f.at - last->at)) +
                    ", but had to wait " + core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(least)));
    }
    // Uses the earliest allowed time of the retry, since a timer may fire late.
    const bool late = f.give_up.count() > 0 && last->at + least - at->second.first_attempt > f.give_up;
    return late ? broken("for longer than " + core::FormatDuration(f.give_up)) : Ruling::Fine();
  }
  // After a crash, a persistent queue does not know the outcome of its last attempts.
  Ruling On(core::NodeId node, const facts::Crashed&) {
    requests[node].clear();
    finished[node].clear();
    return Ruling::Noted();
  }
};

void Tell(Story& story, facts::ExportOutcome outcome) {
  story(3, facts::ExportAttempted{.request = 1});
  story(3, facts::AttemptEnded{.request = 1, .outcome = outcome});
  story(3, facts::ExportAttempted{.request = 1});
}
void Accepted(Story& story) { Tell(story, facts::ExportOutcome::kTimeout); }
void Rejected(Story& story) { Tell(story, facts::ExportOutcome::kPartialSuccess); }
REGISTER_INVARIANT("retry-discipline", RetryDiscipline,
                   "a collector retries only retryable failures, backs off first, and stops at its time limit",
                   "OTLP specification, partial success, failures and throttling", facts::ExportAttempted,
                   facts::AttemptEnded, facts::Crashed);

}  // namespace
}  // namespace invariants::retry_discipline
