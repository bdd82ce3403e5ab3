// Demands: the evidence that a run of programs must have before it may hold. They are an input of the verdict
// (tools/experiments/verdict.h). A protocol has none: its invariants say what they lack.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/programs/report.h"
#include "sim/report.h"

namespace tools::programs {

struct Demands {
  struct Missing {
    std::string text;
    bool is_after_healing = false;  // an invariant of progress would report it too
    bool untested = false;          // see sim::Shortfall
  };
  std::vector<Missing> missing{};
  std::string why_idle{};
  // Programs that serve clients without any packet across a partition have withstood it.
  bool withstands_cuts = false;
  // Faults without effect are a shortfall of the whole run, not of an invariant that waits for one.
  bool judges_effects = false;
  bool needs_effect = false;     // false: a swarm has aimed at actions that it could not know
  bool may_await_ready = false;  // `ready {}` would make the faults wait for a first write
};

Demands DemandsOf(const sim::Plan& plan, const sim::Report& report);

// The entry of a report that says why a fault tested nothing.
sim::programs::Evidence UntestedBecause(std::string why);

// Whether the scenario states the fault at this place itself, so that the run must test it. A swarm draws the others.
// A seed file does not tell them apart. It lists no faults if it was shrunk, or if its run held with drawn ones.
bool IsOwnFault(const sim::Plan& plan, std::uint32_t place);

// A seed file of an earlier kernel edition keeps its course and its verdict. So it is spared the later rules for
// signals, output, operations, wiped members and tests.
bool HasEarlierRules(const sim::Plan& plan);

}  // namespace tools::programs
