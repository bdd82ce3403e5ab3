// Budget: the trials of one search, and the spans that they may simulate.
//
// It counts spans and not seconds, and also counts a trial that another search has already made. So the answers depend
// neither on the machine nor on the order of threads.
#pragma once

#include <cstdint>
#include <mutex>
#include <set>

#include "tools/sizing/trials.h"

namespace tools::sizing {

inline constexpr std::uint64_t kUsualBudget = 3'000'000;  // spans for each seed

class Budget {
 public:
  Budget(Trials& trials, std::uint64_t spans_for_each_seed) : trials_(trials), limit_(spans_for_each_seed) {}

  Trial Run(const Trials::Request& request) {
    Trial trial = trials_.Run(request);
    const std::lock_guard lock(mutex_);
    if (counted_.insert(request).second) spent_ += trial.cost;
    return trial;
  }

  [[nodiscard]] Trials& trials() const { return trials_; }
  [[nodiscard]] bool Covers(std::uint64_t spans) const { return spans / trials_.seeds() < limit_; }
  [[nodiscard]] bool is_zero() const { return limit_ == 0; }
  // Ask only while no trial of this budget runs.
  [[nodiscard]] bool is_spent() const { return !Covers(spent_); }

 private:
  Trials& trials_;
  std::uint64_t limit_, spent_ = 0;
  std::mutex mutex_;
  std::set<Trials::Request> counted_;
};

}  // namespace tools::sizing
