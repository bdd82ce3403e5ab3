// run: the options of the command, which `fuzz` and `merge` use to print commands.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/commands/exports.h"
#include "tools/reports/text/output_options.h"
#include "tools/running/experiment.h"
#include "tools/running/seeds.h"

namespace tools {

struct RunCommandOptions {
  std::string scenario;
  std::optional<SeedRange> seeds;  // none: the scenario's own first seed
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  std::string traces;
  std::string margin;  // PATH=LO..HI; empty: an ordinary run
  std::string save;
  std::string recording;
  std::string history;
  std::string junit;
  OutputOptions output;
  bool downward = false;   // with `margin`: search from HI to LO
  std::string view{};      // with `margin`: a page of the runs on both sides of the limit
  std::string plot{};      // with `margin`: an SVG file
  std::string protocol{};  // empty: the scenario's own
  ExportOptions exports{};
  std::optional<std::uint32_t> max_undecided{};  // none: kUsualMaxUndecided
};

// Each returns the exit code.
int RunCommand(const RunCommandOptions& options);
// Like RunCommand, for an experiment that the caller has prepared.
int RunExperiment(const RunCommandOptions& options, Experiment experiment, SeedRange seeds);
// `run --margin`.
int MarginCommand(const RunCommandOptions& options);

// The command that repeats this run, with `seeds` such as "--seed 7". Further options belong there too, since a test's
// command comes last.
std::string CommandLine(const RunCommandOptions& options, const std::string& seeds);

}  // namespace tools
