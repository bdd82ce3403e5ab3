// Stale tally: counts the reads that missed a write which had been acknowledged before they began.
//
// A read is stale if its value was written before another write began, and that write ended before the read began. No
// order of concurrent writes can explain such a read (Herlihy and Wing, "Linearizability", 1990). For example, c0
// writes 1 and then 2. If c1 afterwards reads 1, or nothing, its read is stale.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/types.h"

namespace tools {

class StaleTally {
 public:
  using Facts = std::variant<facts::Invoked, facts::Returned>;

  void On(core::NodeId client, const facts::Invoked& f, core::TrueTime now);
  void On(core::NodeId client, const facts::Returned& f, core::TrueTime now);

  // None: no read was answered.
  [[nodiscard]] std::optional<std::uint64_t> stale_reads() const { return stale_; }

 private:
  struct Request {
    facts::Invoked invoked;
    std::optional<core::TrueTime> newest_start;  // of a read: that of its key, when it began
  };

  std::vector<Request> requests_;                         // by client, its latest
  core::FingerprintMap<core::TrueTime> newest_starts_;    // by key: the latest start of an acknowledged write
  core::FingerprintMap<core::TrueTime> acknowledged_at_;  // by key and value; TrueTime::max(): not yet
  std::optional<std::uint64_t> stale_;
};

}  // namespace tools
