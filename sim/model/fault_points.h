// The fault points that are turned on, and the counts of a run's probes (protocols/core/probes.h).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/probes.h"
#include "sim/model/distribution.h"
#include "sim/results/assertion_counts.h"

namespace sim {

class FaultPoints {
 public:
  // One victim of a window of the fault fault_point.
  struct Open {
    std::string name;
    std::uint32_t node = 0;
    std::uint32_t fault = 0, ordinal = 0;  // of the window
    Ratio chance{};
    std::uint32_t asked = 0;
  };

  void TurnOn(Open open, std::uint32_t kind);
  void TurnOff(std::uint32_t fault, std::uint32_t ordinal);
  [[nodiscard]] bool IsAnyOn() const { return !open_.empty(); }
  // A point that is taken counts in `effects`, which is by kind of fault.
  bool Takes(const core::Probe& point, std::uint32_t node, core::Chooser& chooser, std::vector<std::uint64_t>& effects);

  [[nodiscard]] std::uint32_t kind() const { return kind_; }
  // How often each point was taken that has been on.
  [[nodiscard]] const std::map<std::string, std::uint64_t>& taken() const { return taken_; }

 private:
  std::vector<Open> open_;
  std::uint32_t kind_ = 0;
  std::map<std::string, std::uint64_t> taken_;
};

class SometimesCounts {
 public:
  void Count(const core::Probe& probe, bool holds) {
    if (probe.number >= counts_.size()) counts_.resize(probe.number + 1);
    ++(holds ? counts_[probe.number].held : counts_[probe.number].failed);
  }
  // Also has those that were never reached.
  [[nodiscard]] AssertionCounts Of(const core::ProbeList& probes) const;

 private:
  std::vector<AssertionCount> counts_;  // by number
};

}  // namespace sim
