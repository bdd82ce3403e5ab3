// Each defect of a trace is reported once, and harmless oddities are not reported.
#include "protocols/tracing/span_graph.h"

#include <gtest/gtest.h>

#include <string>

namespace tracing::span_graph_test {
namespace {

SpanOutline Span(std::uint64_t id, std::uint64_t parent, std::uint64_t start = 100, std::uint64_t end = 200,
                 SpanKind kind = {}) {
  SpanOutline span{{{0, 1}, {id}, {parent}, start, end, {}, true}, kind};
  span.summary.content = core::FingerprintOf(span);
  return span;
}

std::string Found(const core::List<SpanOutline>& spans, std::int64_t max_skew = 0) {
  std::string text;
  for (const SpanFinding& finding : SpanGraph(spans).Findings(core::Duration{max_skew})) {
    text.append(kDefectNames[static_cast<std::size_t>(finding.defect)])
        .append(" " + std::to_string(finding.span.id.value) + ";");
  }
  return text;
}

TEST(SpanGraph, ChildrenMayComeFirstAndOutliveTheirParents) {
  EXPECT_EQ(Found({Span(3, 2, 900, 950), Span(2, 1, 100, 300), Span(1, 0)}), "");
}

TEST(SpanGraph, FindsOrphansRootsAndSelfParents) {
  EXPECT_EQ(Found({Span(2, 9), Span(3, 2)}), "orphan 2;");
  EXPECT_EQ(Found({Span(1, 0, 150), Span(2, 0), Span(3, 0, 100, 110)}), "several-roots 1;several-roots 3;");
  EXPECT_EQ(Found({Span(1, 0), Span(2, 2), Span(3, 2)}), "self-parent 2;");
}

TEST(SpanGraph, FindsEachCycleOnceEvenIfUnreachableFromARoot) {
  EXPECT_EQ(Found({Span(1, 0), Span(2, 4), Span(3, 4, 90), Span(4, 3), Span(5, 6), Span(6, 5)}), "cycle 3;cycle 5;");
  core::List<SpanOutline> ring;
  for (std::uint64_t id = 1; id <= 200'000; ++id) ring.push_back(Span(id, id % 200'000 + 1));
  EXPECT_EQ(Found(ring), "cycle 1;");
}

TEST(SpanGraph, DistinguishesDuplicatesConflictsAndClientServerPairs) {
  EXPECT_EQ(Found({Span(1, 0), Span(1, 0)}), "duplicate 1;");
  EXPECT_EQ(Found({Span(1, 0), Span(1, 0, 100, 201)}), "conflicting-duplicate 1;");
  EXPECT_EQ(Found({Span(1, 0, 100, 200, SpanKind::kClient), Span(1, 0, 110, 190, SpanKind::kServer)}), "");
}

TEST(SpanGraph, ChildMayStartBeforeItsParentWithinTheSkewBound) {
  EXPECT_EQ(Found({Span(1, 0), Span(2, 1, 90)}, 10), "");
  EXPECT_EQ(Found({Span(1, 0), Span(2, 1, 89)}, 10), "child-before-parent 2;");
  EXPECT_EQ(Found({Span(1, 0), Span(2, 1, 0, 0)}), "");
}

}  // namespace
}  // namespace tracing::span_graph_test
