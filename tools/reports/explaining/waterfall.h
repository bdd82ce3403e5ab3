// Waterfall: one trace as tracing viewers draw it, with the fate of each span.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/types.h"

namespace tools {

struct Waterfall {
  struct Span {
    std::uint64_t id = 0, parent = 0;
    std::string service{}, name{};
    core::Duration start{};                  // by its timestamp; Arrange counts it from the earliest of the trace
    std::optional<core::Duration> length{};  // none: it has not ended. For a generated span, in true time
    std::string fate{};                      // "stored", "dropped by gateway/0: the queue is full"
    bool is_missing = false;                 // no store has it, and none will get it
    bool is_subject = false;                 // of the story
    bool is_call = false;                    // no span, but a call that the network carried; `service` names both ends
    bool has_own_id = true;                  // false: nobody has seen its id, and `id` only stands for it

    // Arrange sets these.
    std::uint32_t depth = 0;
    core::Duration early{};  // how long before its parent it is stamped
    bool is_orphan = false;  // no application has started its parent
  };

  std::string trace;  // the id
  std::vector<Span> spans;
};

struct SpanLabel;
// With the times of a recorded span.
Waterfall::Span RowOfSpan(const SpanLabel& label, std::uint64_t parent);

// Puts each span below its parent, and siblings in the order of their starts.
void Arrange(Waterfall& waterfall);

}  // namespace tools
