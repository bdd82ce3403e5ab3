// Pages: the manual page and the shell completions, generated from the descriptions of the commands.
#pragma once

#include <string>
#include <vector>

namespace tools {

struct OptionPage {
  std::vector<std::string> names{};  // "-h", "--help"; for a positional argument, "SCENARIO"
  std::string description{};
  bool positional = false;
  bool many = false;                   // it may be given several times
  bool takes_value = false;            // never set for a positional argument
  std::vector<std::string> values{};   // the only allowed values; empty: anything
  std::vector<std::string> offered{};  // values to suggest besides file names
  std::string value_name{};            // "FILE"
};
struct CommandPage {
  std::string name, description, footer;
  std::vector<OptionPage> options;
};
struct ProgramPage {
  CommandPage program;
  std::vector<CommandPage> commands;
};

// In the form of man(7).
std::string ManualPage(const ProgramPage& page, const std::string& version);

// Completion scripts for commands, options, and the values that completions.h knows.
std::string BashCompletion(const ProgramPage& page);
std::string ZshCompletion(const ProgramPage& page);

}  // namespace tools
