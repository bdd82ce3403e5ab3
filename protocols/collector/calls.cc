#include "protocols/collector/calls.h"

#include <string>
#include <string_view>

namespace collector::inline shipped {

Call InjectIntoCall(const tracing::PropagatedContext& propagated, std::uint32_t service) {
  return {.traceparent = tracing::FormatTraceparent(propagated.context),
          .tracestate = propagated.state.empty() ? "entry=" + std::to_string(service)
                                                 : tracing::FormatTracestate(propagated.state)};
}

void AddHop(std::uint32_t service, tracing::Tracestate& state) {
  tracing::SetTracestateMember(state, "hop" + std::to_string(service % kHopKeys), std::to_string(service));
}

std::optional<tracing::PropagatedContext> ExtractFromCall(const Call& call) {
  const std::string_view tracestate = call.tracestate;
  return tracing::ExtractFrom(call.traceparent, {&tracestate, 1});
}

}  // namespace collector::inline shipped
