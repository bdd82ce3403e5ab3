// Judges `expect.availability` for a protocol. Only some protocols announce their requests as facts, but the engine
// counts the requests of all. So the invariant gets those counts after the run, which costs other runs nothing.
#pragma once

#include <cstdint>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/facts/workload_facts.h"
#include "protocols/core/types.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/service_levels.h"

namespace tools {

inline constexpr std::string_view kAvailability = "availability", kDownstreamAvailability = "downstream-availability";
inline constexpr std::string_view kSpanDelay = "span-delay";

// Whether the invariant limits the share of the storm in which there are outages.
bool LimitsOutages(std::string_view invariant);
// The service whose outages that invariant judges. Null: the run has none.
const sim::ServiceLevel* JudgedService(std::string_view invariant, const sim::Report& report);

// False also for nodes without a `Request`, although their clients count timeouts.
bool TakesRequests(const sim::Report& report);

// Without those whose timeout a lost packet explains (sim/observers/outages.h).
std::uint64_t EndedRequests(const sim::Report& report);

// The limit and the shares of the storm, without counts of operations. The report must have `levels`.
facts::SuccessesCounted TimesOfService(const sim::Plan& plan, const sim::Report& report);
// Gives `counted` the operations of the kind that failed most often, if the clients read and write.
void CountWorstKind(const sim::ServiceLevels& levels, facts::SuccessesCounted& counted);
// The hops after the first, beginning with the worst.
std::vector<facts::HopMeasured> LaterHopsOf(const sim::Plan& plan, const sim::ServiceLevels& levels);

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
