// OperationLog: the fate of each victim's turn in the fault `operation`.
//
// An operation that never succeeded is no evidence. Each of the scenario's own faults must also reach all victims of
// one of its windows. A swarm draws more windows than the storm has time for, so a drawn fault need not.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/programs/report.h"

namespace tools::programs {

struct OperationLog {
  enum class Fate : std::uint8_t { kSkipped, kUndeclared, kBegun, kGivenUp, kDone };

  struct Turn {
    std::string operation;
    std::uint32_t node = 0;
    std::uint32_t fault = 0;  // these two identify its sim::FaultWindow
    std::uint32_t ordinal = 0;
    bool is_own = false;  // see IsOwnFault
    Fate fate = Fate::kSkipped;
    bool is_after_test = false;
    std::string error{};  // of the command that was given up
  };

  std::vector<Turn> turns{};

  // One entry of the kind kOperated for each operation.
  void AddTotals(std::vector<sim::programs::Evidence>& evidence) const;
  // One entry of the kind kUntested for each operation or fault that falls short.
  void AddShortfalls(std::vector<sim::programs::Evidence>& evidence) const;
};

}  // namespace tools::programs
