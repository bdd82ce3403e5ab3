// Twin: the nearest run that does not fail, beside one that does.
//
// It has one fault less. Of the faults whose removal is enough it lacks the latest, so that the two runs agree for as
// long as possible. If no fault will do, it has one request less; failing that, other random choices near the end.
//
// A shrunk cause may leave the cluster too little time to recover. So a run that gets past the violation and later
// breaks another rule counts too, where no run of its kind holds.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/report.h"
#include "tools/experiments/experiment.h"

namespace tools {

struct Twin {
  Experiment experiment;
  std::optional<sim::FreshChoices> fresh;
  std::string difference;  // "without crash n1 at 0.243 s"
};

// `violated` is a run of `experiment`, which is no swarm. Nothing: none was found within five million events.
std::optional<Twin> FindTwin(const Experiment& experiment, const sim::Report& violated, std::atomic<bool>* stop);

}  // namespace tools
