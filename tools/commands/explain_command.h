// explain: the options of the command.
#pragma once

#include <cstdint>
#include <string>

#include "tools/commands/chosen_run.h"
#include "tools/reports/text/output_options.h"

namespace tools {

struct ExplainOptions {
  std::string file;          // a seed file or a scenario
  std::uint64_t odds = 100;  // re-randomised runs per sampled event; 0: none
  std::uint32_t jobs = 1;
  OutputOptions output;
  bool odds_of_programs = false;  // `odds` also applies to programs, whose runs take seconds
  RunChoice run{};
  bool steps = false;       // list the last events of the causal past, in place of the story
  std::string baseline{};   // an earlier build, or its recording
  std::string recording{};  // write the run's steps here, and explain nothing; "-": standard output
};

}  // namespace tools
