// Traits: the properties of an invariant that the tools must know. An invariant declares them as in
// `static constexpr Traits kTraits = kOfHealedCore | kOfService;`.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

namespace invariants {

using Traits = std::uint32_t;

// Liveness that only a healed core owes. It is excused if faults have destroyed more disks than the protocol tolerates.
inline constexpr Traits kOfHealedCore = 1U << 0;
// Liveness about answering clients. It is excused if the clients time out too soon, or share too few sessions.
inline constexpr Traits kOfService = 1U << 1;
// Other liveness, which a slow link or a short timeout can break without any bug.
inline constexpr Traits kOfPace = 1U << 2;
// It holds in every causal order of the facts, and its final check after any step. So `check` applies it to real logs.
inline constexpr Traits kInCausalOrder = 1U << 3;
// It is about a cause whose symptom another invariant may report. A scenario or seed file that expects the symptom must
// keep its verdict. So the run continues, and any other violation replaces this one, unless the run expects this one.
inline constexpr Traits kBackstop = 1U << 4;
// It judges the values that clients read. One lost write may violate any of these, so the shrinker may swap them.
inline constexpr Traits kOfReadValues = 1U << 5;
// A lease whose clocks drift too much violates it.
inline constexpr Traits kOfFreshReads = 1U << 6;
// It has nothing to check unless clients write.
inline constexpr Traits kOfWrites = 1U << 7;
// It limits the spans that are lost, as any pipeline loses some once it is too small for its load.
inline constexpr Traits kOfLosses = 1U << 8;
// A cluster violates it by standing still, as one does that needs more than a healed majority.
inline constexpr Traits kOfStandstill = 1U << 9;
// It needs several assemblers of traces to agree, which they can only through a replicated log.
inline constexpr Traits kOfAgreedDecisions = 1U << 10;
// A violation shows in the clients' history of registers, so `explain` looks there for the smallest counterexample.
inline constexpr Traits kOfLinearizableHistory = 1U << 11;
inline constexpr Traits kOfSequentialHistory = 1U << 12;
inline constexpr Traits kOfCompareAndSet = 1U << 13;  // the registers have that operation too
// A correct tail sampler violates it after a crash or a late span, unless its policies read only the trace's id.
inline constexpr Traits kOfLastingDecisions = 1U << 14;
// It reports a violation only at the end of a run, so a trial that looks for one must not end early.
inline constexpr Traits kReportsAtEnd = 1U << 15;

// A later violation replaces the reported one only if its rank is higher.
struct RankOfViolation {
  bool is_wanted = false;  // the run goes on until this invariant is violated
  bool is_no_backstop = false;
  bool is_no_known_gap = false;
  auto operator<=>(const RankOfViolation&) const = default;
};

// Whether the catalogue has this invariant, with all of these traits.
bool HasTraits(std::string_view name, Traits traits);
// The invariants with any of these traits, sorted.
std::vector<std::string_view> NamesWithAny(Traits traits);

}  // namespace invariants
