// Calls: how a generated service passes its trace context to another, through W3C Trace Context's two headers.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/collector/messages.h"
#include "protocols/tracing/trace_context.h"

namespace collector::inline shipped {

// A call with only its headers. A service that received no tracestate starts one, which names it: "entry=3".
Call InjectIntoCall(const tracing::PropagatedContext& propagated, std::uint32_t service);
// A rich service writes "hop3=11" to the tracestate. Services share the keys, so some replace an earlier member.
inline constexpr std::uint32_t kHopKeys = 8;
void AddHop(std::uint32_t service, tracing::Tracestate& state);

// Nothing if the call has no valid traceparent.
std::optional<tracing::PropagatedContext> ExtractFromCall(const Call& call);

}  // namespace collector::inline shipped
