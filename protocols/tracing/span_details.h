// Span details: the content of a rich generated span, beyond its ids, name and times. Each field of a span occurs, so a
// component that loses one changes some span.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocols/tracing/otlp.pb.h"

namespace tracing::inline shipped {

// The resource of a generated service, with one scope that has no spans. Only a rich one has more than its name.
faultline::otlp::ResourceSpans EnvelopeOfService(std::string_view name, bool rich);

// Sets the attributes, events, links, status and flags. `details` is a random number that selects them; 0: the span
// gets only its error status, if it has failed.
void AddSpanDetails(std::uint64_t details, bool failed, faultline::otlp::Span& span);

}  // namespace tracing::inline shipped
