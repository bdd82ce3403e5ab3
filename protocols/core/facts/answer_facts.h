// A fact of the readers that query programs. It adds to those of query_facts.h, since only a program answers in bytes.
#pragma once

#include <optional>
#include <string>

#include "protocols/core/facts/span_facts.h"

namespace facts {

// An answer with a status of success holds no trace, or a span of it has changed in a field other than its ids.
struct AnswerFlawed {
  TraceId trace;  // that was asked for
  core::NodeId node{};
  std::string with{};  // "more than 64 MiB"
  std::optional<core::Fingerprint> span{};
};

}  // namespace facts
