// SpanAnswers: whether the answers to queries have one span of a story.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "protocols/core/facts/query_facts.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

struct SpanAnswers {
  bool is_acknowledged = false;
  bool is_asked_for = false;  // since then
  bool is_in_answer = false;  // in the one that is arriving
  bool is_missing = false;    // in the last answer that owed it
  std::set<Lane> holders{};   // the nodes that received it before that, and have not crashed since
  std::set<Lane> writers{};   // the nodes that have it in a durable record
  std::set<std::pair<Lane, std::uint64_t>> owing{};  // the open queries since its acknowledgement, by reader

  void Ask(Lane reader, std::uint64_t query) {
    is_asked_for = is_acknowledged;
    if (is_acknowledged) owing.emplace(reader, query);
  }
  // Whether the answer has the span. None: it has failed, or did not owe the span.
  std::optional<bool> Answer(Lane reader, const facts::QueryAnswered& answer) {
    const bool has_it = std::exchange(is_in_answer, false);
    if (owing.erase({reader, answer.query}) == 0 || answer.has_failed) return std::nullopt;
    is_missing = !has_it;
    return has_it;
  }
};

}  // namespace tools::story
