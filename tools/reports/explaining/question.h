// Question: the span, trace or events that `explain` or `view` is asked about, in place of a violation.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/facts/span_facts.h"

namespace tools {

struct Question {
  std::optional<std::uint64_t> span{};  // the OTLP id
  std::optional<facts::TraceId> trace{};
  std::vector<std::uint64_t> events{};  // one: how did it come about? Two: which happened before the other?

  [[nodiscard]] bool is_about_spans() const { return span || trace; }
  [[nodiscard]] bool empty() const { return !is_about_spans() && events.empty(); }
};

}  // namespace tools
