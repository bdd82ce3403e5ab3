// size: answers an operator's questions about Collector configurations, or about a scenario's tiers. `sweep` accepts
// its options too, so the two commands share them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/commands/command.h"
#include "tools/import/import.h"
#include "tools/sizing/answers.h"

namespace tools {

struct SweepOptions {
  ImportOptions input;             // its files are configurations, or one scenario
  std::string vary;                // PATH=A,B,C or PATH=LO..HI; empty: the scenario's variants
  std::optional<SeedRange> seeds;  // none: the scenario's own
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  std::string traces;
  OutputOptions output;
  bool answers = false;
  sizing::Questionnaire questionnaire;
  std::uint64_t downtime = 0;  // seconds; 0: the default
  std::string save;

  [[nodiscard]] const std::string& scenario() const { return input.files.front(); }
};

// Each of these options implies `answers`, as a configuration does. `are_shown`: in the help.
void AddSizeOptions(Command& command, SweepOptions& options, bool are_shown);

int SizeCommand(const SweepOptions& options);

}  // namespace tools
