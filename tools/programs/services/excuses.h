// Excuses: the kills and outages that can take spans from a correct SDK.
//
// An SDK gives an export 10 s with all of its retries (OpenTelemetry specification, "OTLP Exporter"). The last attempt
// may begin much earlier, and TCP and gRPC back off too. So an SDK owes its spans only after an outage of under 4 s.
// Faults with a shorter gap between them are one outage, since no attempt need fall into that gap:
//
//   the backend is down from 2 s to 4 s                          no excuse
//   and the service is paused from 5 s to 7 s                    an outage of 5 s
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include "tools/programs/services/circumstances.h"
#include "tools/programs/services/trace_index.h"

namespace tools::programs::services {

inline constexpr core::Duration kLongOutage = std::chrono::seconds(4);

class Excuses {
 public:
  Excuses(const WireLog& log, const Circumstances& circumstances);

  // The fate of a span that ended at `since` or later, in the process that ran on the node at the time `alive`.
  [[nodiscard]] sim::programs::MissingSpan::Fate FateOf(std::uint32_t node, core::Duration alive,
                                                        core::Duration since) const;
  [[nodiscard]] bool HasLongOutage(std::uint32_t node, core::Duration from, core::Duration until) const;

 private:
  const WireLog& log_;
  std::vector<std::vector<core::Between>> outages_;  // by member: the times when its exports could fail, in order
};

// The last process of the node that had begun by then. Null: there is none.
const sim::programs::WireLife* LifeAt(const WireLog& log, std::uint32_t node, core::Duration time);

}  // namespace tools::programs::services
