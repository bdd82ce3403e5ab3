// Facts of the built-in workloads (invariants/workloads). Their clients announce them, so a node need not.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/client_call.h"
#include "protocols/core/types.h"

namespace facts {

struct WorkloadChosen {
  std::string model;
  std::string consistency{};  // empty: the workload's default
  core::Duration lease{};     // a lock lasts at least this long; 0: not stated
};

struct CallBegan {
  core::RequestId request{};
  core::ClientCall call{};
  bool is_final = false;  // it reads through a healed server that has had its time to catch up
};
// Without this fact, the outcome is unknown.
struct CallEnded {
  core::RequestId request{};
  core::ClientResult result{};
};

struct FinalReadsEnded {
  std::string missed{};  // why some were not made; empty: all were
};

// The figures of a run, for the limits that its scenario sets.
struct MessagesCounted {
  std::uint64_t messages = 0;  // between the nodes
  std::uint64_t operations = 0;
  std::uint32_t allowed = 0;  // per operation
};
struct SpreadMeasured {
  std::uint64_t elements = 0;
  core::Duration median{}, longest{};  // until no read lacked an element
  core::Duration between_reads{};      // on average
  std::optional<core::Duration> allowed_median{}, allowed_longest{};
};
struct SuccessesCounted {
  std::uint64_t succeeded = 0;
  std::uint64_t ended = 0;  // with any result, or with a timeout
  std::uint64_t required_per_billion = 0;
  std::uint32_t available_per_billion = 1'000'000'000;  // the share of the storm without an outage
  std::uint64_t excused = 0;                            // failures that are no part of `ended`
  std::string_view operations = "operations";           // the kind that `succeeded` and `ended` count
  std::string_view unavailable = "the cluster was";     // the subject of `available_per_billion`: "writes were"
  core::Duration outage_from{}, outage_length{};        // of the longest outage
};

}  // namespace facts
