// Twin: the passing run that is closest to a failing one.
//
// The twin has one fault fewer. Of the faults whose removal is enough, the latest is removed, so that the two runs
// agree for as long as possible. If no fault works, one request is removed. As a last resort, the choices near the end
// are re-randomised.
//
// A shrunk cause may leave the cluster too little time to recover. So if no candidate of a kind holds, a run that
// avoids the violation and later violates another invariant also counts.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

struct Twin {
  Experiment experiment;
  std::optional<sim::FreshChoices> fresh;
  std::string difference;  // "without crash n1 at 0.243 s"
};

// `violated` is a run of `experiment`, which must not be a swarm. Nothing: no twin was found within five million
// events.
std::optional<Twin> FindTwin(const Experiment& experiment, const sim::Report& violated, std::atomic<bool>* stop);

}  // namespace tools
