// SpanStamps: pairs each span's start time with its parent's, and counts the children that are stamped too early.
//
// A generated parent starts before its child, and is remembered for at least the next kRemembered spans. A recorded
// child usually arrives first, and waits for its parent.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocols/core/facts/span_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"

namespace invariants {

// Identifies a span among those of a run. A span id is random, so it needs no hashing.
inline core::Fingerprint KeyOfSpan(const facts::TraceId& trace, std::uint64_t span) {
  return {trace.high ^ trace.low, span ^ trace.low};
}

struct SpanStamps {
  static constexpr std::size_t kRemembered = 16'384;

  struct Stamp {
    core::NodeId node{};
    core::Duration start{};   // by the node's wall clock; if recorded, since 1970
    core::Duration offset{};  // of that clock from true time; unknown if recorded
  };
  struct Pair {
    Stamp parent, child;
    [[nodiscard]] core::Duration early() const { return parent.start - child.start; }
  };
  struct Counts {
    std::uint64_t children{};  // whose parent is known
    std::uint64_t early{};
    core::Duration most_early{};
  };
  struct Recorded {
    Stamp stamp;
    bool is_known{};
    core::List<Stamp> orphans;  // its children, until it is known
  };

  core::List<Pair> latest;  // that the last fact has completed
  Counts counts;
  core::FingerprintMap<Stamp> recent, older;
  core::FingerprintMap<Recorded> recorded;

  void Enter(core::NodeId node, const facts::ChildStarted& f, core::TrueTime now);
  void Enter(core::NodeId node, const facts::SpanEmitted& f);

 private:
  void Count(const Pair& pair);
};

}  // namespace invariants
