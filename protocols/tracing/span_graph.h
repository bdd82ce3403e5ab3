// SpanGraph: finds the structural defects of one trace.
//
// A well-formed trace is a tree: one root, and a parent for every other span (OpenTelemetry specification, "Trace API",
// Span). Two apparent defects are normal. A child may end, or even start, after its parent has ended, so only starts
// are compared. The client and server halves of a call may share a span id (Zipkin's "shared" spans), so two copies
// conflict only if they are of the same kind.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>

#include "protocols/core/list.h"
#include "protocols/core/types.h"
#include "protocols/tracing/span_ref.h"

namespace tracing::inline shipped {

enum class Defect : std::uint8_t {
  kOrphan,                // its parent is not in the trace
  kCycle,                 // reported once per cycle, at its smallest span id
  kSelfParent,            // a cycle of one span
  kSeveralRoots,          // at each root but the earliest
  kDuplicate,             // at each further copy that is equal in every field
  kConflictingDuplicate,  // at each further span of the same id and kind
  kChildBeforeParent,     // by more than the allowed clock skew
  // Only an audit reports these two (trace_audit.h): the span still has its place in the tree.
  kEndBeforeStart,
  kImplausibleTime,  // see recording_date.h
};
inline constexpr std::array<std::string_view, 9> kDefectNames{"orphan",
                                                              "cycle",
                                                              "self-parent",
                                                              "several-roots",
                                                              "duplicate",
                                                              "conflicting-duplicate",
                                                              "child-before-parent",
                                                              "end-before-start",
                                                              "implausible-time"};

struct SpanFinding {
  Defect defect{};
  SpanSummary span;
};

class SpanGraph {
 public:
  // The valid spans of one trace, in any order. O(n log n).
  explicit SpanGraph(core::List<SpanOutline> spans) {
    const auto key = [](const SpanOutline& s) {
      return std::tie(s.summary.id, s.summary.start_nanos, s.summary.content);
    };
    std::sort(spans.begin(), spans.end(), [&](const auto& a, const auto& b) { return key(a) < key(b); });
    for (const SpanOutline& span : spans) {
      const bool repeated = !spans_.empty() && spans_.back().summary.content == span.summary.content;
      (repeated ? repeats_ : spans_).push_back(span);
    }
  }

  // Without exact duplicates, sorted by id and then by start.
  std::span<const SpanOutline> spans() const { return spans_; }
  std::span<const SpanOutline> WithId(SpanId id) const {
    const auto first =
        std::partition_point(spans_.begin(), spans_.end(), [&](const auto& s) { return s.summary.id < id; });
    return {first, std::partition_point(first, spans_.end(), [&](const auto& s) { return s.summary.id == id; })};
  }

  // `max_skew` is the largest allowed difference between two clocks.
  core::List<SpanFinding> Findings(core::Duration max_skew) const {
    core::List<SpanFinding> findings;
    FindCopies(findings);
    FindRoots(findings);
    const core::List<Mark> marks = FindCycles(findings);
    for (const SpanOutline& outline : spans_) {
      const SpanSummary& span = outline.summary;
      if (!IsValid(span.parent)) continue;
      if (span.parent == span.id) {
        findings.push_back({Defect::kSelfParent, span});
      } else if (WithId(span.parent).empty()) {
        findings.push_back({Defect::kOrphan, span});
      } else if (marks[PlaceOf(span.id)] != Mark::kOnCycle && StartsTooEarly(span, max_skew)) {
        findings.push_back({Defect::kChildBeforeParent, span});
      }
    }
    return findings;
  }

 private:
  enum class Mark : std::uint8_t { kUnseen, kOnPath, kOnCycle, kDone };
  // An id on the path towards a root, with its spans whose parents have not been visited yet.
  struct Step {
    std::size_t place;
    std::span<const SpanOutline> left;
  };

  std::size_t PlaceOf(SpanId id) const { return static_cast<std::size_t>(WithId(id).data() - spans_.data()); }

  void FindCopies(core::List<SpanFinding>& findings) const {
    for (const SpanOutline& span : repeats_) findings.push_back({Defect::kDuplicate, span.summary});
    SpanId id;
    unsigned kinds = 0;  // bit mask of the kinds seen with this id
    for (const SpanOutline& span : spans_) {
      if (std::exchange(id, span.summary.id) != span.summary.id) kinds = 0;
      const unsigned kind = 1U << static_cast<unsigned>(span.kind);
      if ((kinds & kind) != 0) findings.push_back({Defect::kConflictingDuplicate, span.summary});
      kinds |= kind;
    }
  }

  void FindRoots(core::List<SpanFinding>& findings) const {
    core::List<SpanSummary> roots;
    for (const SpanOutline& span : spans_) {
      if (IsValid(span.summary.parent)) continue;
      if (roots.empty() || roots.back().id != span.summary.id) roots.push_back(span.summary);
    }
    // Of roots that start together, the longest counts as the real root.
    const auto earliest = std::min_element(roots.begin(), roots.end(), [](const auto& a, const auto& b) {
      return std::tie(a.start_nanos, b.end_nanos) < std::tie(b.start_nanos, a.end_nanos);
    });
    for (const SpanSummary& root : roots) {
      if (&root != &*earliest) findings.push_back({Defect::kSeveralRoots, root});
    }
  }

  // Searches depth first from every span, because a cycle is not reachable from a root. It is iterative, because a
  // chain may be arbitrarily long.
  core::List<Mark> FindCycles(core::List<SpanFinding>& findings) const {
    core::List<Mark> marks(spans_.size());
    core::List<Step> path;
    const auto enter = [&](SpanId id) {
      if (WithId(id).empty()) return;
      const std::size_t place = PlaceOf(id);
      if (marks[place] == Mark::kOnPath && place != path.back().place) CloseCycle(place, path, marks, findings);
      if (marks[place] != Mark::kUnseen) return;
      marks[place] = Mark::kOnPath;
      path.push_back({place, WithId(id)});
    };
    for (const SpanOutline& span : spans_) {
      enter(span.summary.id);
      while (!path.empty()) {
        Step& step = path.back();
        if (!step.left.empty()) {
          enter(std::exchange(step.left, step.left.subspan(1)).front().summary.parent);
          continue;
        }
        if (marks[step.place] == Mark::kOnPath) marks[step.place] = Mark::kDone;
        path.pop_back();
      }
    }
    return marks;
  }

  // Called when the path returns to `first`. Cycles that share a span count as one.
  void CloseCycle(std::size_t first, const core::List<Step>& path, core::List<Mark>& marks,
                  core::List<SpanFinding>& findings) const {
    std::size_t least = first;
    for (auto step = path.rbegin(); marks[first] != Mark::kOnCycle; ++step) {
      if (std::exchange(marks[step->place], Mark::kOnCycle) == Mark::kOnCycle) return;
      least = std::min(least, step->place);
    }
    findings.push_back({Defect::kCycle, spans_[least].summary});
  }

  // Compares with the earliest span that has the parent's id. A start of 0 means absent.
  bool StartsTooEarly(const SpanSummary& child, core::Duration max_skew) const {
    const SpanSummary& parent = WithId(child.parent).front().summary;
    if (child.start_nanos == 0 || child.start_nanos >= parent.start_nanos) return false;
    return parent.start_nanos - child.start_nanos > static_cast<std::uint64_t>(max_skew.count());
  }

  core::List<SpanOutline> spans_;
  core::List<SpanOutline> repeats_;
};

}  // namespace tracing::inline shipped
