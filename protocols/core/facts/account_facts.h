// Facts from the account of a run's spans (tools/binding/tallies/span_tally.h). Each is told once, after the run, and
// only if the scenario states its limit.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocols/core/types.h"

namespace facts {

struct PartialTracesCounted {
  std::uint64_t traces{};
  std::uint64_t whole{};
  std::uint64_t partial{};    // some spans are stored, and others will never be
  std::uint64_t in_flight{};  // not yet known
  std::uint32_t allowed_per_billion{};
  std::uint64_t unknown{};  // no audit has read all of their acknowledged spans
};

// Only if the cluster itself has lost spans, or may have.
struct LossesCounted {
  std::uint64_t emitted{};
  std::uint64_t lost{};  // at any place
  std::uint32_t allowed_per_billion{};
  std::uint64_t unknown{};  // acknowledged, and read by no audit
  std::uint64_t in_flight{};
};

struct DuplicatesCounted {
  std::uint64_t arrived{};     // distinct spans
  std::uint64_t duplicated{};  // of those, the ones that arrived more often than they were emitted
  std::uint32_t allowed_per_billion{};
};

// The spans beside the scenario's limit on their delay.
struct DelaysCounted {
  std::uint64_t spans{};
  std::uint64_t late{};     // they took longer than `limit`, or are lost
  std::uint64_t pending{};  // the run ended before their time was up
  std::uint32_t required_per_billion{};
  core::Duration limit{};
  std::string_view stage = "stored";
  std::uint64_t never{};      // spans that had not reached that stage at the end
  core::Duration longest{};   // of the others
  std::string_view region{};  // of these spans' applications; empty: all
};

// The service that collectors got from one of the hops after the first.
struct HopMeasured {
  std::string_view hop;
  std::uint64_t answered{};  // exports
  std::uint32_t required_per_billion{};
  std::uint32_t available_per_billion{};  // as in SuccessesCounted
  core::Duration outage_from{}, outage_length{};
  std::uint64_t given_up{};  // exports
};

}  // namespace facts
