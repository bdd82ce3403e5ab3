// Counters: the numbers in the report of each run, which a corpus keeps so that two builds can be compared (changes.h).
//
// A campaign's file grows by a line for each run, and a kill can only cut its last line. Tabs separate the fields:
//
//   counters  1                                   the format
//   target    swarm raft  swarm  raft  SET…       its name, and the arguments of `run`
//   name      0  events                           before the first run that has this counter
//   run       17  18  DIGEST  DRAWN  0=7742  1=9  its number and seed, two hashes, and the counters that are not 0
//
// A counter whose name begins with "figures." is also kept if it is 0. A run without it has not measured that figure,
// perhaps because its release did not know it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "sim/report.h"

namespace tools {

// Later runs keep no counters. Each takes about 700 bytes.
inline constexpr std::uint64_t kRunsWithCounters = 40'000;

struct CampaignCounters {
  struct Target {
    std::string name, scenario, protocol;
    std::vector<std::string> sets{};
    auto operator<=>(const Target&) const = default;
  };
  struct Run {
    std::uint64_t seed = 0;
    std::uint64_t digest = 0, drawn = 0;  // hashes of the run, and of the parameters that a swarm drew
    std::vector<std::pair<std::uint32_t, std::uint64_t>> values{};  // by the number of their name
  };

  std::vector<Target> targets;                   // empty: the campaign is of a release that kept no counters
  std::vector<std::string> names;                // "service.longest_outage_ns", as in the report's JSON
  std::map<std::string, std::uint32_t> numbers;  // the inverse of `names`
  std::map<std::uint64_t, Run> runs;             // by their numbers in the campaign

  std::uint32_t NumberOf(const std::string& name);
  [[nodiscard]] const Target& TargetOf(std::uint64_t run) const { return targets[run % targets.size()]; }
};

// Adds the runs of one file, if it exists.
absl::Status ReadCounters(const std::string& path, CampaignCounters& to);
// Only the targets of a file. Empty: it is missing or damaged.
std::vector<CampaignCounters::Target> ReadCounterTargets(const std::string& path);

// The same runs give the same bytes, whether they were appended one by one or merged from shards.
class CounterFile {
 public:
  // Replaces the file.
  absl::Status Begin(const std::string& path, CampaignCounters counters);
  absl::Status Append(std::uint64_t run, const sim::Report& report);

 private:
  std::string LinesOf(std::uint64_t number, const CampaignCounters::Run& run);

  std::string path_;
  CampaignCounters counters_;                       // without its runs
  std::map<std::uint32_t, std::uint32_t> in_file_;  // the file's number for each name that it has
};

}  // namespace tools
