// Facts from the account of a run's spans (tools/tallies/span_tally.h). Each is told once, after the run, and only if
// the scenario states its limit.
#pragma once

#include <cstdint>

namespace facts {

struct PartialTracesCounted {
  std::uint64_t traces{};
  std::uint64_t whole{};
  std::uint64_t partial{};    // some spans are stored, and others will never be
  std::uint64_t in_flight{};  // not yet known
  std::uint32_t allowed_per_billion{};
};

// Only if the cluster itself has lost spans.
struct LossesCounted {
  std::uint64_t emitted{};
  std::uint64_t lost{};  // at any place
  std::uint32_t allowed_per_billion{};
};

struct DuplicatesCounted {
  std::uint64_t arrived{};     // distinct spans
  std::uint64_t duplicated{};  // of those, the ones that arrived more often than they were emitted
  std::uint32_t allowed_per_billion{};
};

}  // namespace facts
