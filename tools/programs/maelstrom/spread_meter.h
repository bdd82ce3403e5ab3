// SpreadMeter: how long the elements of a set take to reach every node.
//
// As in Jepsen's checker `set-full`, whose "stable latencies" Maelstrom prints. An element's time runs from its
// acknowledgement, or its first read if that is earlier, to the call of the last read that lacks it.
#pragma once

#include <cstdint>
#include <map>

#include "protocols/core/facts/workload_facts.h"
#include "tools/programs/maelstrom/operations.h"

namespace tools::programs::maelstrom {

class SpreadMeter {
 public:
  void On(const Call& call, core::TrueTime now);
  void On(core::NodeId node, const facts::OperationEnded& ended, core::TrueTime now);

  [[nodiscard]] facts::SpreadMeasured Measure(const sim::Plan& plan) const;

 private:
  struct Element {
    core::TrueTime known{};
    core::Duration lacking{};
    bool was_read = false;
  };
  struct Open {
    Call call;
    core::TrueTime called;
  };

  std::map<core::ClientId, Open> open_;
  std::map<std::int64_t, Element> elements_;
  std::uint64_t reads_ = 0;
};

}  // namespace tools::programs::maelstrom
