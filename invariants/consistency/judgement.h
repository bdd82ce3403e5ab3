// Judgement: the result of a checker, and the options that limit its work.
//
// Limits are counted in steps and bytes, not in seconds, so that the result is as deterministic as the history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/consistency/history.h"

namespace consistency {

enum class Verdict : std::uint8_t { kHolds, kViolated, kInconclusive };

struct Options {
  std::uint64_t max_steps = 200'000'000;
  std::uint64_t max_bytes = std::uint64_t{4} << 30;
  bool explain = true;  // also look for the smallest counterexample
  // Reductions of the search for a linearization (search.h). All are sound; tests turn them off.
  bool eager = true;        // linearize legal read-only operations immediately
  bool symmetry = true;     // of equivalent operations, try only the first to return
  bool dominance = true;    // prefer configurations that used fewer operations with unknown outcomes
  bool zones = true;        // registers with unique values need no search
  bool collections = true;  // nor do queues of unique elements, and sets that only grow (collections.h)
  bool lazy = true;         // try an operation with an unknown outcome only if a read can use its effect
  bool repeats = true;      // a counterexample omits needless operations on repeated values (repeats.h)
};

struct Counterexample {
  std::vector<std::uint32_t> operations;     // indices into History::operations, sorted
  std::vector<std::uint32_t> audits;         // indices into History::audits
  std::vector<std::string> sentences;        // the explanation
  std::optional<ValueId> unwritten = {};     // a value that no operation wrote; it may be the initial value
  std::optional<std::uint32_t> blamed = {};  // the one of `operations` whose result is impossible

  // The rest is for transactions.
  struct Edge {
    std::uint32_t from = 0;  // an index into History::operations; the edge leads to the next one's `from`
    std::string_view kind;   // "ww", "wr", "rw", "process" or "real time"
    std::optional<std::uint32_t> key{};
  };
  std::vector<Edge> cycle{};
  std::string anomaly{};                      // its usual name: "G2-item"
  std::vector<std::string_view> rules_out{};  // isolation levels, the weakest first
};

// The dependencies between transactions that a history has shown.
struct Dependencies {
  std::uint64_t write_write = 0;
  std::uint64_t write_read = 0;
  std::uint64_t read_write = 0;

  [[nodiscard]] std::uint64_t all() const { return write_write + write_read + read_write; }
};
struct Judgement {
  Verdict verdict = Verdict::kInconclusive;
  std::string reason;        // why it is inconclusive; for transactions also the anomaly, or the evidence
  std::uint64_t judged = 0;  // number of operations checked; with 0, kHolds proves nothing
  std::uint64_t steps = 0;   // search steps
  std::uint64_t bytes = 0;   // peak memory of a search
  std::optional<Counterexample> counterexample;
  std::optional<Dependencies> dependencies{};
};

}  // namespace consistency
