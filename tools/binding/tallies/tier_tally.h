// Tier tally: counts the outcomes of spans and traces in tiers of collectors, from the facts that the invariants check.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>

#include "invariants/log_view.h"
#include "protocols/core/facts/tier_facts.h"
#include "sim/report.h"

namespace collector::inline shipped::tiers {
struct Topology;
}

namespace invariants {
struct SpanLedger;
}

namespace tools {

class TierTally {
 public:
  using Fact = std::variant<facts::SpanAccepted, facts::TraceDecided, facts::TraceFinalized>;

  explicit TierTally(const collector::tiers::Topology& topology);
  ~TierTally();

  void On(core::NodeId node, const Fact& fact, core::TrueTime now, const invariants::SpanLedger& ledger);
  sim::TierCounts Counts(const invariants::SpanLedger& ledger) const;
  // For a backend whose store is hidden, so that only its answers show what it has.
  [[nodiscard]] sim::TraceCounts CountsByAnswers(const invariants::LogViews& logs) const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// The runs must have the same tiers.
void AddTierCounts(const sim::TierCounts& run, sim::TierCounts& sum);

inline constexpr std::array<std::pair<std::string_view, std::uint64_t sim::TraceCounts::*>, 11> kTraceCountFields{{
    {"whole", &sim::TraceCounts::whole},
    {"sampled_out", &sim::TraceCounts::sampled_out},
    {"partial", &sim::TraceCounts::partial},
    {"lost", &sim::TraceCounts::lost},
    {"in_flight", &sim::TraceCounts::in_flight},
    {"unknown", &sim::TraceCounts::unknown},
    {"split", &sim::TraceCounts::split},
    {"late", &sim::TraceCounts::late},
    {"undecided", &sim::TraceCounts::undecided},
    {"decided_twice", &sim::TraceCounts::decided_twice},
    {"contradicted", &sim::TraceCounts::contradicted},
}};

}  // namespace tools
