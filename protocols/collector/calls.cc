#include "protocols/collector/calls.h"

#include <array>
#include <string>
#include <utility>
#include <vector>

namespace collector::inline shipped {

// The carriers outlive a call only to keep their capacity. Each use overwrites both headers.

Call InjectIntoCall(tracing::PropagatedContext propagated, std::uint32_t service) {
  thread_local std::vector<tracing::Header> carrier;
  if (propagated.state.empty()) tracing::SetTracestateMember(propagated.state, "entry", std::to_string(service));
  carrier.clear();
  tracing::Inject(propagated, carrier);
  Call call;
  for (tracing::Header& header : carrier)
    (header.name == "traceparent" ? call.traceparent : call.tracestate) = std::move(header.value);
  return call;
}

void AddHop(std::uint32_t service, tracing::Tracestate& state) {
  tracing::SetTracestateMember(state, "hop" + std::to_string(service % kHopKeys), std::to_string(service));
}

std::optional<tracing::PropagatedContext> ExtractFromCall(const Call& call) {
  thread_local std::array<tracing::Header, 2> carrier{{{"traceparent", ""}, {"tracestate", ""}}};
  carrier[0].value = call.traceparent;
  carrier[1].value = call.tracestate;
  return tracing::Extract(carrier);
}

}  // namespace collector::inline shipped
