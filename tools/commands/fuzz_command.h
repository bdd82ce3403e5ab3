// fuzz: the options of the command, which `campaign` passes on to its shards.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/types.h"
#include "tools/reports/text/output_options.h"

namespace tools {

struct FuzzOptions {
  std::vector<std::string> scenarios;  // none: the swarm
  std::vector<std::string> protocols;  // none: each scenario's own; for the swarm, all
  std::vector<std::string> sets;
  std::optional<std::uint64_t> runs;          // of all shards together
  std::optional<std::uint64_t> seeds_each{};  // instead of `runs`: per scenario and protocol
  std::optional<core::Duration> for_;         // instead of `runs`: a time limit
  std::uint64_t first_seed = 1;
  std::uint32_t jobs = 1;
  std::uint64_t shard = 0, shards = 1;
  std::string corpus = "found";
  std::uint64_t max_causes = 1;  // stop after this many distinct causes; 0: no limit
  std::uint32_t repeat_permille = 50;
  std::uint64_t shrink_events = 5'000'000;  // 0: --no-shrink
  std::string junit;
  OutputOptions output;
  bool violations_fail = true;        // false: violations do not change the exit code
  bool default_runs = false;          // `runs` was not typed, so programs get fewer
  bool default_shrink_events = true;  // `shrink_events` was not typed, so large runs get more
  bool packs = false;                 // each finding of programs also gets a pack
  bool requires_assertions = false;
  std::optional<std::uint32_t> max_undecided{};  // none: kUsualMaxUndecided
  bool gives_verdict = true;                     // false: a later merge judges the runs
};

// The command that repeats this campaign.
std::string CommandLine(const FuzzOptions& options);

}  // namespace tools
