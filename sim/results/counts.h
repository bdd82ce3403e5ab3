// Counts of spans, tiers and transactions in a report. The engine only carries them: tools/binding/tallies/ fills them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/plan.h"

namespace sim {

// docs/collectors/collector-model.md defines each.
struct TraceCounts {
  // At the backend. Each trace is in one of these six.
  std::uint64_t whole = 0;
  std::uint64_t sampled_out = 0;
  std::uint64_t partial = 0;
  std::uint64_t lost = 0;
  std::uint64_t in_flight = 0;
  std::uint64_t unknown = 0;
  // At the tier that decides.
  std::uint64_t split = 0;
  std::uint64_t late = 0;
  std::uint64_t undecided = 0;
  std::uint64_t decided_twice = 0;
  std::uint64_t contradicted = 0;
  std::uint64_t decided_too_early = 0;
};

// Spans by the place of their loss (a tier, "application" or "cluster"), and by its reason.
using SpanLosses = std::map<std::pair<std::string, std::string>, std::uint64_t>;

// The fate of each distinct span on its way to the backend, whatever its senders believe. It is in exactly one of the
// first five fields.
struct SpanAccount {
  std::uint64_t stored = 0;  // on at least one node
  std::uint64_t sampled_out = 0;
  std::uint64_t in_flight = 0;
  SpanLosses lost{};
  std::uint64_t unknown = 0;            // a hidden store has acknowledged them, and no audit has read them
  std::uint64_t acknowledged_lost = 0;  // of SpanCounts::lost, the spans that their application was told are safe
  std::uint64_t duplicated = 0;         // spans that the backend received more often than they were emitted
  std::uint64_t extra_copies = 0;       // of those spans
  bool ended_at_first_loss = false;     // of an acknowledged span, so more may be lost
  // Subjects for a story: one of the duplicated spans, and a lost span of a partial trace.
  std::optional<core::Fingerprint> a_duplicate{}, a_missing_part{};
};

struct SpanCounts {
  std::uint64_t read = 0;        // spans in the input, repeats included
  std::uint64_t traces = 0;      // distinct trace ids emitted
  std::uint64_t emitted = 0;     // handed to an exporter's queue so far
  std::uint64_t duplicates = 0;  // of those, exact repeats of an earlier span
  std::uint64_t stored = 0;      // distinct spans that every node of the core holds at the end
  std::uint64_t acknowledged = 0;
  std::uint64_t in_flight = 0;                   // queued or being exported at the end
  std::map<std::string, std::uint64_t> dropped;  // by reason
  std::uint64_t broken_traces = 0;               // requests in which a span lost the link to its caller
  // Distinct spans that will never reach one of their destinations, and their traces. Sampling loses no span.
  std::uint64_t lost = 0;
  std::uint64_t incomplete_traces = 0;
  std::uint64_t children = 0;            // spans whose parent is in the run
  std::uint64_t early_children = 0;      // of those, the ones that are stamped before their parent
  core::Duration most_early{};           // the largest such difference
  TraceCounts fates{};                   // without tiers
  std::optional<SpanAccount> account{};  // unset for programs
};

// The fate of the distinct spans on their way through the tiers to one destination. Each span is counted once.
struct DestinationCounts {
  std::string name;  // "backend", or the tier with the store
  std::uint64_t stored = 0;
  std::uint64_t sampled_out = 0;
  std::uint64_t in_flight = 0;
  SpanLosses lost;
  std::uint64_t unknown = 0;  // as in SpanAccount
};

struct TierCounts {
  std::vector<TierPlan> tiers;
  std::vector<DestinationCounts> destinations;
  TraceCounts traces;
  bool decides = false;                           // some tier makes decisions
  std::map<std::string, std::uint64_t> verdicts;  // of an assembler
  std::uint64_t decisions = 0;                    // traces with a decision
  // From a trace's first span at the tier to its first decision.
  core::Duration mean_decision{};
  core::Duration longest_decision{};
  std::vector<std::string> decided_too_early{};  // the ids of the first few such traces
};

// The outcomes of the transactions of an atomic commit protocol.
struct TransactionCounts {
  std::uint64_t begun = 0;
  std::uint64_t committed = 0;
  // A participant is blocked if its inquiry got no answer. The time counts from its vote, or from its restart.
  std::uint64_t blocked = 0;      // transactions
  std::uint64_t unresolved = 0;   // of those, still blocked at the end
  std::uint64_t locks = 0;        // that blocked participants held
  core::Duration lock_time{};     // summed over those locks
  core::Duration longest{};       // the longest time that one participant was blocked
  core::Duration longest_from{};  // when that began
  core::NodeId longest_waited{};  // the coordinator of that transaction
};

}  // namespace sim
