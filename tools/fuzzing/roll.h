// Roll: which shards of a campaign are present, missing or unfinished.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/fuzzing/fuzz_results.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

struct Roll {
  struct Gap {
    std::uint64_t first = 0, last = 0;
  };

  std::uint64_t of = 1;
  std::vector<ShardProgress> present;  // by index
  std::vector<Gap> missing;

  [[nodiscard]] bool complete() const;
};

// `shares` is not empty, and its shards are of one campaign.
Roll RollOf(std::vector<ShardProgress> shares);

// "3/8", "3/8 to 7/8".
std::string ShardWords(const Roll& roll, const Roll::Gap& gap);

// A line for each gap and each unfinished shard. Finished shards are listed only if there are few.
std::string RollText(const Roll& roll);
void WriteRoll(FieldWriter& out, const Roll& roll);

}  // namespace tools
