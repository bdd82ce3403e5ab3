#include "sim/model/fault_points.h"

#include <utility>

#include "protocols/core/fingerprint.h"

namespace sim {

void FaultPoints::TurnOn(Open open, std::uint32_t kind) {
  kind_ = kind;
  taken_.try_emplace(open.name);
  open_.push_back(std::move(open));
}

void FaultPoints::TurnOff(std::uint32_t fault, std::uint32_t ordinal) {
  std::erase_if(open_, [&](const Open& open) { return open.fault == fault && open.ordinal == ordinal; });
}

bool FaultPoints::Takes(const core::Probe& point, std::uint32_t node, core::Chooser& chooser,
                        std::vector<std::uint64_t>& effects) {
  for (Open& open : open_) {
    if (open.node != node || open.name != point.name) continue;
    const core::ChoiceName name{core::Purpose::kFaultPoint,
                                static_cast<std::uint32_t>(core::FingerprintOf(open.name).high), node,
                                (std::uint64_t{open.ordinal} << 32) + open.asked++};
    if (!open.chance.Happens([&](std::uint64_t bound) { return chooser.Choose(name, bound); })) continue;
    ++effects[kind_];
    ++taken_[open.name];
    return true;
  }
  return false;
}

AssertionCounts SometimesCounts::Of(const core::ProbeList& probes) const {
  AssertionCounts all;
  for (const core::Probe& probe : probes.OfKind(core::Probe::Kind::kSometimes)) {
    AssertionCount& sum = all[{"sometimes", std::string(probe.name)}];
    if (probe.number >= counts_.size()) continue;
    sum.held += counts_[probe.number].held;
    sum.failed += counts_[probe.number].failed;
    sum.runs = sum.held > 0 ? 1 : 0;
  }
  return all;
}

}  // namespace sim
