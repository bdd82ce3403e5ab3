// The requests and answers of the APIs at which Tempo and Jaeger return a trace by its id.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"
#include "sim/programs/plan.h"
#include "tools/programs/wire/http.h"

namespace tools::programs::storage {

inline constexpr std::size_t kMostAnswerBytes = tracing::Batch::kMaxBytes;

// It names no range of time, since a span from a wrong clock could fall outside it.
std::string WriteQuery(const sim::programs::QueryPlan& plan, tracing::TraceId trace, std::string_view host);

struct Answer {
  enum class Kind : std::uint8_t {
    kTrace,      // it may be empty
    kFailure,    // it says nothing of the trace
    kUnreadable  // it claims success
  };
  Kind kind{};
  std::string why{};  // unless it is a trace
  std::vector<faultline::otlp::Span> spans{};
};

Answer ReadAnswer(sim::programs::QueryPlan::Api api, const http::Message& response);

}  // namespace tools::programs::storage
