// Tells the invariant call-tree of the calls on the wire, as the witness does for simulated applications.
//
// The wire does not show which incoming call caused an outgoing one. The marker of a request does, if the services pass
// it on:
//
//   c0 -> shop      faultline-7, trace A      shop serves a call of the trace A
//   shop -> stock   faultline-7, trace B      and makes one of the trace B: its context is lost, or another request's
#pragma once

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "tools/programs/services/span_audit.h"
#include "tools/programs/workload.h"

namespace tools::programs::services {

struct CallFindings {
  std::uint64_t marked_calls = 0;
  invariants::Monitor* violated = nullptr;
  sim::programs::TraceSubject subject{};  // of that violation
};

// Supplies the calls in order, and stops at the first violation.
CallFindings SupplyCalls(const TraceIndex& index, const Circumstances& circumstances, const Audit& audit,
                         Supply supply);

}  // namespace tools::programs::services
