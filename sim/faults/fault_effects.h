// FaultEffects: tells which of the scenario's own faults have done something.
//
// The models count effects by kind of fault (Physics::effects), so two partitions share one count. This class hands
// each rise of a count to the windows of that kind that were open meanwhile. If none was, the rise goes to the latest
// window, since a lying disk or a held packet acts after it.
//
// A rise counts for no fault while a swarm's window of the same kind is open. Otherwise a drawn partition would vouch
// for a typed one that cuts nothing.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/faults/fault.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

class FaultEffects {
 public:
  using Counts = std::vector<std::uint64_t>;  // Physics::effects

  explicit FaultEffects(const Plan& plan);

  // `before` is the count of the window's kind just before the window began.
  void Began(const ActiveFault& active, std::uint64_t before, const Counts& counts);
  void Ended(const ActiveFault& active, const Counts& counts);
  // By place in Plan::faults, without the drawn ones. Empty for a plan with fixed windows.
  [[nodiscard]] std::vector<TypedFaultReport> Typed(const Counts& counts) const;

 private:
  struct Window {
    std::uint32_t slot = 0;
    std::uint32_t place = 0;
    bool has_victims = false;
  };
  struct Kind {
    std::uint32_t kind = 0;
    std::uint64_t handed_out = 0;
    core::List<Window> open{};
    Window latest{};
  };

  void HandOut(const Kind& kind, std::uint64_t count, std::vector<TypedFaultReport>& typed) const;

  std::vector<TypedFaultReport> typed_;
  core::List<Kind> kinds_;  // of which a window has begun
};

}  // namespace sim
