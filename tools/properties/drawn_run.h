// Drawn run: one run of a swarm as a seed file, for tests that want runs as data. rapidcheck.h makes a generator of it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "scenarios/format/seed_file.h"

namespace tools {

// The run that this seed draws, whatever its outcome, with its faults and requests as removable parts. `scenario` is a
// file or a shipped name. Each override is a `--set`, such as "cluster.nodes=3". Throws std::invalid_argument if the
// run cannot be drawn.
scenarios::SeedFile DrawRun(const std::string& protocol, std::uint64_t seed, const std::string& scenario = "swarm",
                            const std::vector<std::string>& overrides = {});

// The run's violation, such as "vote-once: n1 voted twice in t3". Empty if the run finished without one.
// Otherwise the text begins with "could not run", or with "inconclusive" if work was still pending.
// A run from AnyRunOf is one of a campaign (campaign.h), or stands for a seed file (saved_run.h).
std::string ViolatedBy(const scenarios::SeedFile& run);
absl::StatusOr<sim::Report> ReportOfRun(const scenarios::SeedFile& run);

// The text of a seed file for `faultline replay`.
std::string Describe(const scenarios::SeedFile& run);

// Shrinking candidates, the largest reduction first: without all parts of a kind, without halves, quarters and eighths
// of them, and with fewer nodes.
std::vector<scenarios::SeedFile> SmallerRuns(const scenarios::SeedFile& run);

}  // namespace tools
