// The spans of an export as reports that can be merged field by field.
#pragma once

#include "protocols/convergence/versioned_span.h"

namespace collector::inline shipped::tiers {

struct KeyedReport {
  convergence::SpanKey key;
  convergence::SpanReport report;
};

// In the order of Batch::spans. Resource and scope are omitted, because they are not fields of a span.
core::List<KeyedReport> ReportsOf(const tracing::Batch& batch);

}  // namespace collector::inline shipped::tiers
