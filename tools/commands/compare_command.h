// compare: the options of the command.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/reports/text/output_options.h"
#include "tools/running/seeds.h"

namespace tools {

struct CompareOptions {
  std::string scenario;
  std::vector<std::string> protocols;  // NAME or NAME:key=value…; none: all comparable protocols
  std::optional<SeedRange> seeds;      // none: the scenario's own first seed
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  std::string histories;  // a folder; empty: none is written
  OutputOptions output;
  std::string view{};  // a page of the first seed's runs
};

// Returns the exit code.
int CompareCommand(const CompareOptions& options);

// The command that repeats this comparison with these protocols.
std::string CommandLine(const CompareOptions& options, const std::vector<std::string>& protocols,
                        const std::string& seeds);

}  // namespace tools
