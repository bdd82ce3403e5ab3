// Outages: the periods in which one group of callers had attempted work, and none of it was served.
//
// An outage begins with the first attempt after the group's last answer that fails, or that a fault delays. It lasts
// until the next answer, so timeouts and back-offs count. wait_ledger.h decides which attempts those are.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "protocols/core/types.h"
#include "sim/results/service_levels.h"

namespace sim {

class Outages {
 public:
  // A period up to `threshold` is no outage.
  Outages(ServiceGroup group, core::Duration threshold) : level_{std::move(group)}, threshold_(threshold) {}

  ServiceLevel& level() { return level_; }
  [[nodiscard]] const ServiceLevel& level() const { return level_; }
  [[nodiscard]] bool MayBeOut(core::TrueTime now) const { return now - served_at_ > threshold_; }
  [[nodiscard]] core::TrueTime unserved_at() const { return unserved_at_; }

  // An attempt from `began` was still unserved at `now`.
  void Unserved(core::TrueTime began, core::TrueTime now) {
    if (began >= served_at_) opened_at_ = std::min(opened_at_.value_or(began), began);
    unserved_at_ = now;
  }
  void Served(core::TrueTime now) {
    if (opened_at_ && now - *opened_at_ > threshold_)
      level_.outages.push_back({opened_at_->time_since_epoch(), now.time_since_epoch()});
    opened_at_.reset();
    served_at_ = now;
  }
  // The run ends. An open outage lasts for as long as the group was trying.
  void End(core::Duration storm, core::TrueTime now) {
    const std::size_t closed = level_.outages.size();
    Served(unserved_at_);
    if (level_.outages.size() > closed) level_.outages.back().is_open = unserved_at_ == now;
    level_.storm = storm;
    for (const Outage& outage : level_.outages)
      level_.unserved += std::min(outage.until, storm) - std::min(outage.from, storm);
  }

 private:
  ServiceLevel level_;
  core::Duration threshold_;
  core::TrueTime served_at_{}, unserved_at_{};
  std::optional<core::TrueTime> opened_at_;
};

}  // namespace sim
