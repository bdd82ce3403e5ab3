// The laws of a merge, which make replicas with the same updates equal, whatever the order and repetition of
// deliveries. A join of a semilattice is commutative, associative and idempotent, and never loses information (Shapiro,
// Preguiça, Baquero & Zawirski, "Conflict-free replicated data types", 2011, §2.3).
//
// Also the laws of a resolver, which makes one value from several siblings (protocols/convergence/resolvers.h). Use
// them to test your own resolver.
#pragma once

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "protocols/convergence/resolvers.h"
#include "protocols/core/text.h"

namespace harness {

// --- how many cases --------------------------------------------------------------------------------

// Calls `f` once per case, from a RapidCheck property that takes `each` cases at a time. FAULTLINE_MERGES sets the
// total number of cases, which RapidCheck divides into a hundred runs.
template <class F>
void ForEachCase(int each, F&& f) {
  constexpr int kRuns = 100;
  const char* wanted = std::getenv("FAULTLINE_MERGES");
  const int cases = wanted == nullptr ? each : std::max(1, (std::atoi(wanted) + kRuns - 1) / kRuns);
  for (int i = 0; i < cases; ++i) f();
}

// A uniform number below the bound. RapidCheck's own ranges begin narrow and end wide, which favours low numbers.
template <class T>
T AnyBelow(T bound) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<T>(0, bound));
}

// --- joins -----------------------------------------------------------------------------------------

template <class T>
T Joined(T into, const T& with) {
  into.Join(with);
  return into;
}

// For any three values of a type with Join and Covers. A broken law fails the calling test.
template <class T>
void ExpectMergeLaws(const T& a, const T& b, const T& c) {
  const T ab = Joined(a, b);
  EXPECT_EQ(ab, Joined(b, a)) << "commutative: " << core::Text(a) << " and " << core::Text(b);
  EXPECT_EQ(Joined(ab, c), Joined(a, Joined(b, c)))
      << "associative: " << core::Text(a) << ", " << core::Text(b) << " and " << core::Text(c);
  EXPECT_EQ(Joined(a, a), a) << "idempotent: " << core::Text(a);
  EXPECT_EQ(Joined(ab, b), ab) << "idempotent: " << core::Text(b) << " into " << core::Text(ab);
  EXPECT_EQ(Joined(a, T{}), a) << "identity: " << core::Text(a);
  EXPECT_TRUE(ab.Covers(a) && ab.Covers(b)) << "monotone: " << core::Text(a) << " and " << core::Text(b);
  EXPECT_EQ(a.Covers(b), ab == a) << "Covers agrees with Join: " << core::Text(a) << " and " << core::Text(b);
}

// --- resolvers ----------------------------------------------------------------------------------------

// Whether a resolution is only read, or also written back.
enum class Resolution : std::uint8_t { kViewed, kWritten };

namespace internal {

// Resolves the first `some` siblings and writes the result with a stamp above theirs, then resolves the rest. Returns
// "" if the final value is still `all`, otherwise the difference.
template <class T, convergence::ResolverOf<T> Resolver>
std::string WithTheFirstResolved(std::size_t some, const convergence::Siblings<T>& siblings, const Resolver& resolve,
                                 const T& all) {
  const auto middle = siblings.begin() + static_cast<std::ptrdiff_t>(some);
  const convergence::Siblings<T> first(siblings.begin(), middle);
  convergence::Siblings<T> then{convergence::InOrder(first).back()};
  ++then.front().version.stamp.time.count;
  then.front().value = *convergence::View(first, resolve);
  then.insert(then.end(), middle, siblings.end());
  const T late = *convergence::View(then, resolve);
  return late == all ? "" : core::Text(late) + " if " + core::Text(first) + " were resolved before";
}

}  // namespace internal

// The law that a resolver breaks with these siblings, which have distinct dots; "" if none.
template <class T, convergence::ResolverOf<T> Resolver>
std::string BrokenLaw(const Resolver& resolve, convergence::Siblings<T> siblings, Resolution use) {
  if (siblings.empty()) return "";
  const T all = *convergence::View(siblings, resolve);
  const std::string said = core::Text(siblings) + " are " + core::Text(all);
  // Second law: as if two nodes had written the same resolution.
  convergence::Siblings<T> twice{siblings.front(), siblings.front()};
  twice.front().value = twice.back().value = all;
  ++twice.back().version.stamp.dot.number;
  if (const T again = *convergence::View(twice, resolve); !(again == all)) {
    return "does not converge: " + said + ", and that twice is " + core::Text(again);
  }
  for (std::size_t turn = 0; turn < siblings.size(); ++turn) {
    std::rotate(siblings.begin(), siblings.begin() + 1, siblings.end());
    // First law. The resolver gets the siblings in the same order, so only another input can change its result.
    if (const T again = *convergence::View(siblings, resolve); !(again == all)) {
      return "changes when resolved again: " + said + ", and then " + core::Text(again);
    }
    for (std::size_t some = 2; use == Resolution::kWritten && some < siblings.size(); ++some) {
      const std::string late = internal::WithTheFirstResolved(some, siblings, resolve, all);
      if (!late.empty()) return "depends on the merge order: " + said + ", but " + late;
    }
  }
  return "";
}

}  // namespace harness
