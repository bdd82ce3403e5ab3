// Judges `expect.availability` for a protocol. Only some protocols announce their requests as facts, but the engine
// counts the requests of all. So the invariant gets those counts after the run, which costs other runs nothing.
#pragma once

#include <string_view>
#include <variant>

#include "absl/status/status.h"
#include "invariants/invariant.h"
#include "protocols/core/facts.h"
#include "protocols/core/types.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/results/service_levels.h"

namespace tools {

inline constexpr std::string_view kAvailability = "availability", kDownstreamAvailability = "downstream-availability";
inline constexpr std::string_view kSpanDelay = "span-delay";

// Whether the invariant limits the share of the storm in which there are outages.
bool LimitsOutages(std::string_view invariant);
// The group whose outages or failures that invariant judges. Null: the run has none.
const sim::ServiceLevel* JudgedService(std::string_view invariant, const sim::Report& report);

// False also for nodes without a `Request`, although their clients count timeouts.
bool TakesRequests(const sim::Report& report);

// Of the groups of the first hop, the one with the least share of its work served.
const sim::ServiceLevel& LeastServed(const sim::ServiceLevels& levels);

// These give the invariant of a limit the figures of its worst groups.
void TellFirstHop(const sim::Plan& plan, const sim::ServiceLevels& levels, invariants::Story& story);
void TellLaterHops(const sim::Plan& plan, const sim::ServiceLevels& levels, invariants::Story& story);

// An observer of a run whose plan has the limit.
class AvailabilityJudge {
 public:
  using Facts = std::variant<facts::Closing>;
  void On(core::NodeId /*nobody*/, const facts::Closing& /*fact*/, core::TrueTime /*now*/) { is_closing_ = true; }

  // Adds the invariant's result to the report. Fails if the nodes take no requests.
  absl::Status Finish(const sim::Plan& plan, sim::Report& report) const;

 private:
  bool is_closing_ = false;  // the share of a run that ends earlier says nothing
};

}  // namespace tools
