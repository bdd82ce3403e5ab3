// Translates the output of the .NET and C++ console exporters, which has one field per line, into JSON.
//
//   Activity.TraceId:            3f0c…        {
//   Activity.DisplayName:        pay            name          : pay
//   Resource associated with Activity:          trace_id      : 3f0c…
//       service.name: orders                    resources     :
//                                                 service.name: orders
//                                             }
//
// (opentelemetry.io, "Getting Started", .NET and C++.)
#pragma once

#include <string_view>

#include "tools/inputs/traces/inspected.h"

namespace tracing::inline shipped {

bool BeginsListed(std::string_view text);

// Translates the span at the start of `text`. Field names are reduced to their letters, in lower case: "traceid",
// "resources". Other lines, such as the continuation of a long value, are skipped.
Translated ReadListed(std::string_view text);

}  // namespace tracing::inline shipped
