// Scenarios of at most six lines, as a new user writes them: a cluster, traces, and faults, with all other defaults.
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "scenarios/format/load.h"
#include "tests/properties/false_alarms.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/verdict.h"

namespace properties::short_scenarios_test {
namespace {

std::string OneOf(std::vector<std::string> choices) {
  return choices[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, choices.size()))];
}
int Between(int low, int high) { return *rc::gen::resize(100, rc::gen::inRange(low, high + 1)); }

// Not every protocol takes an operator's orders, and some kinds, such as a sync that lies, are beyond all of them.
std::string AnyFault() {
  std::vector<std::string> kinds;
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    if (!kind->order && kind->beyond.empty() && kind->name != "change_parameter") kinds.emplace_back(kind->name);
  }
  std::string line = absl::StrCat(R"(faults { kind: ")", OneOf(kinds), "\" ");
  line += OneOf({R"(every: "4s..8s")", R"(every: "3s..6s")", R"(every: "1s..2s")", R"(every: "10s")", R"(at: "10s")"});
  line += OneOf({"", R"( lasts: "1s..3s")", R"( lasts: "500ms..2s")", R"( lasts: "100ms")", R"( lasts: "10s")"});
  line +=
      OneOf({"", "", R"( targets: "any")", R"( targets: "minority")", R"( targets: "majority")", R"( targets: "n0")"});
  return line + " }\n";
}

std::string AnyShortScenario() {
  std::string text = absl::StrCat(R"(cluster { protocol: ")",
                                  OneOf({"raft", "multi_paxos", "zab", "gossip", "causal_broadcast"}), "\"");
  absl::StrAppend(&text, " nodes: ", Between(0, 1) == 0 ? Between(3, 9) : Between(3, 50));
  text += OneOf({"", "", R"( network { loss: "1%" })", R"( network { loss: "0.1%" latency: "1ms..20ms" })"});
  text += OneOf({"", R"( clock { offset: "500ms" drift: "200ppm" })"});
  absl::StrAppend(&text, " }\ntraces { generated { services: ", Between(1, 8));
  text += OneOf({R"( every: "50ms..150ms")", R"( every: "500ms")", ""}) + " } }\n";
  for (int faults = Between(1, 4); faults > 0; --faults) text += AnyFault();
  return text;
}

// The tags give the share of each verdict.
RC_GTEST_PROP(ShortScenarios, AreNeverViolatedAndNameTheSettingIfUndecided, ()) {
  const std::string text = AnyShortScenario();
  const auto seed = static_cast<std::uint64_t>(Between(1, 1000));
  RC_LOG() << text << "seed " << seed << "\n";
  const auto loaded = scenarios::ParseScenario(text, {.name = "short", .file = "short.txtpb", .folder = ""});
  RC_ASSERT(loaded.status().ToString() == "OK");
  const sim::Report report = tools::Run(tools::Prepare(*loaded, "").value(), {.seed = seed}).value();
  RC_TAG(report.as_expected ? "decided" : "undecided: " + report.shortfalls.at(0).monitor);
  RC_ASSERT((report.violation ? report.violation->explanation : "") == std::string());
  RC_LOG() << tools::DoubtAbout(report) << "\n";
  RC_ASSERT(report.as_expected || NamesASetting(tools::DoubtAbout(report)));
}

}  // namespace
}  // namespace properties::short_scenarios_test
