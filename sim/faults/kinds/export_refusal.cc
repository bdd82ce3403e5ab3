// Refused exports: collectors refuse the applications' exports, like a collector that is over its quota, out of memory,
// or misconfigured.
//
// `throttled` is 429 or 503 with Retry-After, or UNAVAILABLE or RESOURCE_EXHAUSTED with RetryInfo. The exporter waits
// for the given time and retries. With a `retry_after` of 0 the collector gives no time, and the exporter uses its own
// backoff. `permanent` is 400, 413 and the like, or INVALID_ARGUMENT, or RESOURCE_EXHAUSTED without RetryInfo. The
// exporter must then drop the data (OTLP specification, "Failures", "Bad Data" and "Throttling").
#include "sim/faults/fault.h"

namespace sim::faults::of_export_refusal {
namespace {

enum Parameters { kAnswer, kRetryAfter, kChance };
constexpr std::size_t kPermanent = 1;  // among the words of `answer`

void Begin(FaultScope& scope) {
  const bool permanent = scope.Word(kAnswer) == kPermanent;
  const core::Duration retry_after = scope.Duration(kRetryAfter);
  const Ratio chance = scope.Share(kChance);
  const FaultWindow& window = scope.active.window;
  for (const core::NodeId victim : scope.victims()) {
    scope.physics.Reject(core::Number(victim), {.kind = scope.active.kind,
                                                .fault = window.fault,
                                                .ordinal = window.ordinal,
                                                .chance = chance,
                                                .answer = {permanent, permanent ? core::Duration{} : retry_after}});
  }
}

void End(FaultScope& scope) {
  const FaultWindow& window = scope.active.window;
  for (const core::NodeId victim : scope.victims()) {
    scope.physics.Accept(core::Number(victim), window.fault, window.ordinal);
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind export_refusal;
const FaultKind export_refusal{
    .name = "export_refusal",
    .summary = "collectors refuse exports, temporarily or permanently; effects: exports refused",
    .targets = "all",
    .parameters = {{"answer", Form::kWord, "throttled", "throttled: try again later; permanent: never send this again",
                    "throttled|permanent"},
                   {"retry_after", Form::kDuration, "30s",
                    "for throttled: the delay that the collector requests; 0s: it requests none", "0s..24h"},
                   {"chance", Form::kShare, "100%", "probability that an export is refused"}},
    .begin = Begin,
    .end = End,
    .beyond = "only exporters notice it",
    .traits = {.outlasts_by = "retry_after", .needs_traces = true}};

}  // namespace sim::faults::of_export_refusal
