// Runs of the guest register_store in the engine.
#pragma once

#include <gmock/gmock.h>

#include <stdexcept>
#include <string>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "scenarios/format/programs/program_trust.h"
#include "sim/programs/report.h"
#include "tests/programs/guests.h"
#include "tools/running/experiment.h"

namespace register_store {

inline std::string Command(const std::string& arguments) {
  return "command: \"'" GUESTS "/register_store' " + arguments + "\"";
}

// The guest `scripted`, with the steps of each start.
inline std::string Scripted(const std::vector<std::string>& starts) {
  std::string command = "'" GUESTS "/scripted'";
  for (const std::string& steps : starts) command += " '" + steps + "'";
  return "command: \"" + absl::CEscape(command) + "\"";
}

// Runs a whole scenario, in which $GUESTS stands for the folder of the guests.
inline sim::Report RunScenario(const std::string& text) {
  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  auto loaded = scenarios::ParseScenario(absl::StrReplaceAll(text, {{"$GUESTS", GUESTS}}), {}, {}).value();
  return tools::Run(tools::Prepare(std::move(loaded), "").value(), {}).value();
}

// The store is n0, unless `before` has other programs.
struct Trial {
  std::string server = Command("server correct");
  std::string client = Command("client correct");  // empty: there is no workload
  std::string more{};
  std::vector<std::string> sets{};
  std::string before{};

  [[nodiscard]] absl::StatusOr<tools::Experiment> Prepare() const {
    std::string text = "run { duration: '2s' } " + more + " cluster { " + before +
                       " programs { name: 'store' nodes: 1 recovery_timeout: '1s' " + server + " }" +
                       " network { latency: '1ms..2ms' } disk { sync_latency: '10ms' budget: 'unrestricted' }" +
                       " kernel { tcp_splits: '0%' } }";  // the guest reads each request once
    if (!client.empty())
      text += " workload { clients: 2 keys: 2 think: '40ms..120ms' timeout: '300ms' client { " + client + " } }";
    auto loaded = scenarios::ParseScenario(text, {}, sets);
    if (!loaded.ok()) return loaded.status();
    return tools::Prepare(*std::move(loaded), "");
  }
  [[nodiscard]] absl::StatusOr<sim::Report> Try(const sim::RunOptions& request) const {
    scenarios::AllowPrograms(true);
    const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
    const auto experiment = Prepare();
    if (!experiment.ok()) return experiment.status();
    return tools::Run(*experiment, request);
  }
  [[nodiscard]] sim::Report Run(const sim::RunOptions& request = {}) const {
    auto report = Try(request);
    if (!report.ok()) throw std::runtime_error(report.status().ToString());
    return *std::move(report);
  }
  [[nodiscard]] std::string Error() const { return std::string(Try({}).status().message()); }
};

inline std::string Param(const std::string& key, const std::string& value) {
  return " params { key: '" + key + "' value: '" + value + "' }";
}
inline std::string Fault(const std::string& kind, const std::string& more = "",
                         const std::string& times = "at: '500ms' lasts: '1s'") {
  return " faults { kind: '" + kind + "' " + times + " " + more + " }";
}

inline std::string Verdict(const sim::Report& report) {
  if (report.violation) return report.violation->monitor + ": " + report.violation->explanation;
  return report.shortfalls.empty() ? "holds" : "inconclusive: " + report.shortfalls[0].text;
}
inline std::uint64_t Judged(const sim::Report& report, const std::string& invariant) {
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name == invariant) return monitor.judged;
  }
  return 0;
}
inline std::string LogOf(const sim::Report& report, std::size_t node) { return report.programs->nodes.at(node).log; }

}  // namespace register_store
