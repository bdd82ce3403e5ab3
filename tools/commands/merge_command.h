// merge: the options of the command, which `campaign` passes on to its last job.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/reports/text/output_options.h"

namespace tools {

struct MergeOptions {
  std::string out;
  std::vector<std::string> in;
  OutputOptions output;
  bool all_shards = false;              // a missing or unfinished shard decides the exit code
  std::vector<std::string> canaries{};  // causes that must be found
  std::string baseline{};               // a corpus whose causes are no failure; empty: none
  std::string sightings{};              // a file of earlier campaigns, to which this one is added; empty: none
  std::string view{};                   // a page; empty: none
  bool requires_assertions = false;
  std::optional<std::uint32_t> max_undecided{};  // none: that of the shards
  bool fails_on_changes = false;
};

}  // namespace tools
