// The limits of parameters: counts that protocols clamp, and durations that would overflow.
#include "tools/binding/parameter_limits.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/faults/fault.h"
#include "tests/harness/program.h"
#include "tools/running/experiment.h"

namespace tools::parameter_limits_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

absl::StatusOr<Experiment> With(const std::string& protocol, const std::vector<std::string>& sets) {
  const std::string traces = protocol == "ring" ? "traces { generated { services: 2 } } " : "";  // it has no clients
  const std::string text = traces + "cluster { protocol: '" + protocol + R"(' } run { duration: "3s" settle: "3s" }
      faults { kind: "crash" at: "1s" lasts: "2s" targets: "n1" })";
  return Prepare(scenarios::ParseScenario(text, {.name = "x", .file = "x", .folder = ""}, sets).value(), "");
}
auto Unused(const Experiment& experiment) { return UnusedParameters(*experiment.protocol, experiment.scenario.plan); }

TEST(ParameterLimits, AClampedValueIsNamedWithTheValueThatRuns) {
  EXPECT_THAT(Unused(With("saga", {"cluster.config.steps=40"}).value()),
              ElementsAre(Pair("cluster.config.steps", "40 runs as 16: a saga has at most 16 steps")));
  EXPECT_THAT(Unused(With("gossip", {"faults[0].kind=change_parameter", "faults[0].params.set=acks=9"}).value()),
              ElementsAre(Pair("faults[0].params.set", "9 runs as 5: cluster.nodes is 5")));
}

void ExpectClamped(const std::string& protocol, const CountLimit& limit) {
  SCOPED_TRACE(protocol + " " + limit.path);
  const std::uint64_t end = limit.least > 0 ? limit.least : limit.most;
  const Experiment used =
      With(protocol, {limit.path + "=" + (limit.none_beyond ? "none" : std::to_string(end))}).value();
  const Experiment typed =
      With(protocol, {limit.path + "=" + std::to_string(limit.least > 0 ? end - 1 : end + 1)}).value();
  EXPECT_EQ(Unused(used).size(), 0U);
  EXPECT_EQ(Unused(typed).size(), 1U);
  EXPECT_EQ(Run(typed, {.seed = 1}).value().digest, Run(used, {.seed = 1}).value().digest);
}

TEST(ParameterLimits, AValueBeyondALimitRunsAsTheNoteSays) {
  sim::Plan plan;
  plan.nodes = 5;
  for (const auto& [name, protocol] : Catalog()) {
    for (const CountLimit& limit : CountLimits(protocol, plan)) ExpectClamped(name, limit);
  }
}

TEST(ParameterLimits, AHugeDurationIsRefusedByName) {
  const harness::Result result = harness::Faultline("run paused_holder --set cluster.config.ttl=2000000h");
  EXPECT_EQ(result.code, 3);
  EXPECT_THAT(result.out, HasSubstr("cluster.config.ttl: want at most 1000h"));
  EXPECT_THAT(With("raft", {"cluster.config.election_timeout=1s..1001h"}).status().ToString(),
              HasSubstr("cluster.config.election_timeout: want at most 1000h"));
  EXPECT_THAT(With("zab", {"cluster.config.tick=24h", "cluster.config.init_limit=1000000"}).status().ToString(),
              HasSubstr("tick times init_limit: want at most 1000h"));
}

TEST(ParameterLimits, EveryDurationOfAFaultIsBounded) {
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    for (const sim::FaultParameter& parameter : kind->parameters) {
      if (parameter.form != sim::FaultParameter::Form::kDuration) continue;
      const std::string name(parameter.name);
      // The error of a clock is no wait, and may be years.
      const bool is_error = kind->traits.moves_clocks && (name == "by" || name == "delta");
      EXPECT_THAT(sim::CheckParameters(*kind, {{name, is_error ? "51y" : "100000h"}}).ToString(),
                  HasSubstr(name + ": want"))
          << kind->name;
    }
  }
}

}  // namespace
}  // namespace tools::parameter_limits_test
