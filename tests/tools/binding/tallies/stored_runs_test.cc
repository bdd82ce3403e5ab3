// Invariants and tallies that take SpanStored facts in runs give the results that single facts give.
#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "protocols/core/chooser.h"
#include "tests/harness/typed.h"
#include "tools/binding/collector_checker.h"

namespace tools::stored_runs_test {
namespace {

struct Node {
  using Fact = std::variant<facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::SpanAcknowledged,
                            facts::SpanStored, facts::StoreEmptied, facts::ChildStarted>;
  using Request = core::None;
  using Reply = core::None;
};
CollectorChecker NewChecker() { return {harness::AnnouncerOf<Node>(), {}, {}}; }
core::Any FactOf(const Node::Fact& fact) { return core::Any::In<Node::Fact>(fact); }

constexpr std::uint64_t kSpans = 150, kExport = 10;
constexpr core::NodeId kApplication{3};

facts::SpanStored SpanAt(std::uint64_t number) { return {core::FingerprintOf(number), {1, 1}, number + 1, 0}; }

// Three nodes store exports in any order and restart. One span in 400 is wrong in one of four ways.
void Play(std::uint64_t seed, bool in_runs, CollectorChecker& checker) {
  core::Seeded chooser(seed);
  auto next = [&chooser, count = std::uint64_t{0}](std::uint64_t bound) mutable {
    return chooser.Choose({core::Purpose::kNode, 0, 0, count++}, bound);
  };
  for (std::uint64_t number = 0; number < kSpans; ++number) {
    const facts::SpanStored span = SpanAt(number);
    checker.OnFact(kApplication, FactOf(facts::ChildStarted{span.trace, span.span, 0}));
    checker.OnFact(kApplication, FactOf(facts::SpanEmitted{span.content, span.trace, span.span, 0}));
  }
  std::vector<std::set<std::uint64_t>> stored(3);
  for (int step = 0; step < 40; ++step) {
    const core::NodeId node{static_cast<std::uint32_t>(next(stored.size()))};
    const std::uint64_t first = next(kSpans / kExport);
    if (!stored[core::Number(node)].insert(first).second) {
      stored[core::Number(node)] = {first};
      checker.OnEngineFact(node, facts::Crashed{});
    }
    std::vector<facts::SpanCarried> carried;
    std::vector<core::Any> announced;
    for (std::uint64_t number = first; number < kSpans; number += kSpans / kExport) {
      const std::uint64_t flaw = next(1600);
      facts::SpanStored span = SpanAt(flaw == 0 ? kSpans + number : number);
      if (flaw == 1) span.parent = 7;
      if (flaw == 2) announced.push_back(FactOf(span));
      if (flaw != 3) carried.push_back({span.content});
      announced.push_back(FactOf(span));
    }
    if (in_runs) {
      checker.OnCarried(node, carried);
      ASSERT_EQ(checker.OnStored(node, announced), announced.size());
      continue;
    }
    for (const facts::SpanCarried& span : carried) checker.OnEngineFact(node, span);
    for (const core::Any& fact : announced) checker.OnFact(node, fact);
  }
}

std::string StateOf(CollectorChecker& checker) {
  invariants::Panel& panel = checker.panel();
  std::string state =
      core::Texts(panel.broken() == nullptr ? "none" : panel.broken()->name, " at ", panel.broken_at(), ", ",
                  checker.tally().Counts(panel.logs()).account.value_or(sim::SpanAccount{}).stored, " stored\n");
  for (const auto& seat : panel.seats()) {
    const invariants::Monitor& monitor = *seat.monitor;
    state += core::Texts(seat.name, " ", monitor.judged, " ", monitor.fingerprint(), " ", monitor.violation, "\n");
  }
  return state;
}

TEST(StoredRuns, GiveTheVerdictsCountsAndStateOfSingleFacts) {
  std::set<std::string> first_violations;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    CollectorChecker single = NewChecker(), runs = NewChecker();
    Play(seed, false, single);
    Play(seed, true, runs);
    ASSERT_EQ(StateOf(runs), StateOf(single)) << "seed " << seed;
    first_violations.insert(runs.broken().name == nullptr ? "none" : *runs.broken().name);
  }
  EXPECT_THAT(first_violations, testing::IsSupersetOf({"none", "context-causality", "span-causality", "span-integrity",
                                                       "trace-completeness"}));
}

struct Counter {
  int* count;
  [[nodiscard]] invariants::Ruling On(core::NodeId /*node*/, const facts::SpanStored& /*f*/) const {
    ++*count;
    return invariants::Ruling::Noted();
  }
  [[nodiscard]] static core::Fingerprint fingerprint() { return {}; }
};

TEST(StoredRuns, AnObserverGetsSingleFacts) {
  int count = 0;
  invariants::internal::MonitorOf<Counter, facts::SpanStored> observer({&count});
  const std::vector<core::Any> announced{FactOf(SpanAt(1)), FactOf(SpanAt(2)), FactOf(facts::StoreEmptied{}),
                                         FactOf(SpanAt(3))};
  CollectorChecker checker = NewChecker();
  EXPECT_EQ(checker.OnStored(core::NodeId{0}, announced), 2U);
  checker.panel().AddObserver(observer);
  EXPECT_EQ(checker.OnStored(core::NodeId{0}, announced), 0U);
  EXPECT_EQ(count, 0);
}

}  // namespace
}  // namespace tools::stored_runs_test
