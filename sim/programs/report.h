// ProgramsReport: the part of a run's report that only programs have.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/inputs.h"
#include "sim/programs/moment.h"
#include "sim/programs/stall.h"
#include "sim/report.h"
#include "sim/results/assertion_counts.h"

namespace sim::programs {

struct TracesReport;  // wire_log.h

struct NodeReport {
  std::string name;     // "n1", "c0"
  std::string program;  // the name of its group, or "client"
  std::uint64_t starts = 0;
  std::uint64_t calls = 0;
  std::string log{};  // its output and its starts and ends, each line with its time; the middle of a long log is cut
  std::uint64_t stalls = 0;
  bool left_early = false;  // it exited with 0 before any fault could disturb it
  std::string stop_signal = "SIGTERM";
};

// The subjects of the evidence about the user's test, and about the queries for traces.
inline constexpr std::string_view kTestOperation = "test", kQueryOperation = "query";

// One thing that the programs must have done before the run may hold.
struct Evidence {
  // kOperated counts the turns of one of a program's `operations`: all, those that succeeded, and those that failed.
  // With kUntested, the error says why a fault tested nothing.
  enum class Kind : std::uint8_t {
    kOperation,
    kAfterHealing,
    kMember,
    kRollCall,
    kOperatorsWork,
    kOperated,
    kUntested
  };
  Kind kind{};
  std::string subject{};  // an operation, a member such as "n1", or with kRollCall both: "write at n1"
  std::uint64_t tried = 0;
  std::uint64_t shown = 0;  // acknowledgements of the operation, or answers of the member
  std::string commonest_error{};
  std::uint64_t times_of_error = 0;

  [[nodiscard]] bool missing() const { return tried > 0 && shown == 0; }
  [[nodiscard]] bool is_of_faults() const { return kind == Kind::kOperated || kind == Kind::kUntested; }
};

struct MaelstromFigures {
  std::uint64_t messages = 0;  // between members and services
  std::uint64_t operations = 0;
  std::uint64_t elements = 0;  // of a set; the times until each was everywhere follow
  core::Duration median_spread{}, longest_spread{};
  core::Duration between_reads{};  // on average; a shorter spread goes unseen
};

// A test that runs alone does not see a folder with this file.
inline constexpr const char* kMarkOfExports = "exported-by-faultline.txt";

// As far as the runner of a test that runs alone names them.
struct TestNames {
  std::set<std::string> tried{};
  std::set<std::string> skipped{};      // or expected to fail
  std::vector<std::string> suspects{};  // they failed or did not end, and a passing run would name them too
};

struct ProgramsReport {
  std::vector<NodeReport> nodes{};
  std::string unsupported{};  // why the run could not go on
  Inputs inputs{};
  std::vector<Moment> moments{};  // the first ones, in order; only of a run with a trail or a recording
  AssertionCounts assertions{};
  std::vector<Evidence> evidence{};
  core::Duration storm_began{};
  bool attacked_first_start = false;
  std::string_view file_system{};  // empty: no power failure met an unsynced change
  std::optional<MaelstromFigures> maelstrom{};
  bool has_written = false;                      // some member has changed a file or printed more than error messages
  std::shared_ptr<const TracesReport> traces{};  // null: the scenario has none
  std::uint32_t client_machines = 0;
  std::vector<Stall> stalls{};  // only of a run with a trail
  TestNames tests{};
  bool ended_untested = false;  // it was cut short since a fault could test nothing
  bool ended_early = false;     // by RunOptions::ends_early_from
  // How often the nodes announced each listed fact that a correct run may lack.
  std::map<std::string, std::uint64_t> occasional_facts{};
};

// An empty report if the nodes are no programs.
inline const ProgramsReport& ReportOf(const Report& report) {
  static const ProgramsReport none;
  return report.programs ? *report.programs : none;
}

}  // namespace sim::programs
