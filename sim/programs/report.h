// ProgramsReport: the part of a run's report that only programs have.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace sim::programs {

struct NodeReport {
  std::string name;     // "n1", "c0"
  std::string program;  // the name of its group, or "client"
  std::uint64_t starts = 0;
  std::uint64_t calls = 0;
  std::string log{};  // its output and its starts and ends, each line with its time; the middle of a long log is cut
  bool left_early = false;  // it exited with 0 before any fault had an effect
};

struct ProgramsReport {
  std::vector<NodeReport> nodes{};
  std::string unsupported{};       // why the run could not go on
  std::set<std::string> loaded{};  // see Machine::LoadedFiles
};

}  // namespace sim::programs
