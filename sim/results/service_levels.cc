#include "sim/results/service_levels.h"

#include <algorithm>

#include "sim/report.h"

namespace sim {
namespace {

const ServiceLevel* WorstLevel(const std::vector<ServiceLevel>& services, bool is_first) {
  const ServiceLevel* worst = nullptr;
  for (const ServiceLevel& level : services) {
    if (level.is_first != is_first) continue;
    if (worst == nullptr || level.unserved > worst->unserved) worst = &level;
  }
  return worst;
}

}  // namespace

bool ServiceGroup::Contains(const ServiceGroup& part) const {
  const bool has_kind = kind == part.kind || (kind == RequestKind::kAny && part.kind != RequestKind::kQuery);
  return is_first == part.is_first && (is_first || hop == part.hop) && has_kind &&
         (region.empty() || region == part.region) && (receiver.empty() || receiver == part.receiver) &&
         (sender.empty() || sender == part.sender);
}

std::string ServiceGroup::PlaceWords() const {
  return !receiver.empty() ? " at " + receiver : region.empty() ? "" : " in " + region;
}

std::string ServiceGroup::HopWords() const {
  const std::string& senders = sender.empty() ? region : sender;
  return (receiver.empty() ? hop : receiver) + (senders.empty() ? "" : " from " + senders);
}

Outage ServiceLevel::Longest() const {
  return outages.empty() ? Outage{} : *std::ranges::max_element(outages, {}, &Outage::length);
}

std::uint32_t ServiceLevel::available_per_billion() const {
  return ServiceReport{.unserved = unserved, .storm = storm}.available_per_billion();
}

const ServiceLevel* ServiceLevels::WorstOfFirstHop() const { return WorstLevel(services, true); }
const ServiceLevel* ServiceLevels::WorstOfLaterHops() const { return WorstLevel(services, false); }

void QueryCounts::Add(const QueryCounts& other) {
  traces += other.traces;
  answered += other.answered;
  failed += other.failed;
  short_answers += other.short_answers;
  last_short = std::max(last_short, other.last_short);
  until_whole.Add(other.until_whole);
  audit = {audit.acknowledged + other.audit.acknowledged,
           audit.traces + other.audit.traces,
           audit.unread + other.audit.unread,
           audit.answered + other.audit.answered,
           audit.failed + other.audit.failed,
           audit.short_answers + other.audit.short_answers};
}

}  // namespace sim
