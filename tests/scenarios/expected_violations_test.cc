// A shipped scenario that expects a violation needs its faults for it, or its summary names the true cause.
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/load.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/verdict.h"

namespace expected_violations_test {
namespace {

// The violations that need no fault, each with its summary's words for the cause.
const std::map<std::string, std::string> kOtherCauses{
    {"causal_replication:counts_deliveries", "tick their own clock entry"},
    {"cross_region_gossip:last_write", "the last write of a trace wins"},
    {"gateway_restart", "late spans"},
    {"retry_duplicates:by_span_id", "by span id"},
    {"skewed_traces:impatient", "waits less than the slowest span"},
    {"skewed_traces:stamps", "Before the adjustment"},
    {"skewed_traces:strict", "wants each parent to start first"}};

void CheckCause(const std::string& name) {
  const sim::Plan plan = tools::Load(name, {}).value().plan;
  if (plan.violates.empty() || plan.faults.empty()) return;
  const bool needs_no_fault = kOtherCauses.contains(name);
  EXPECT_THAT(plan.summary, testing::HasSubstr(needs_no_fault ? kOtherCauses.at(name) : "")) << name;
  const tools::Experiment calm = tools::Prepare(tools::Load(name, {"faults="}).value(), "").value();
  for (const std::uint64_t seed : {calm.scenario.seed, calm.scenario.seed + 1}) {
    const sim::Report report = tools::Run(calm, {.seed = seed, .seeks_causes = false}).value();
    EXPECT_EQ(tools::Violates(report, plan.violates), needs_no_fault) << name << ", seed " << seed;
  }
}

TEST(ExpectedViolations, NeedTheirFaultsOrNameAnotherCause) {
  for (const std::string& name : scenarios::ShippedScenarios()) {
    CheckCause(name);
    const std::vector<std::string> variants = tools::Load(name, {}).value().variants;
    for (const std::string& variant : variants) CheckCause(absl::StrCat(name, ":", variant));
  }
}

}  // namespace
}  // namespace expected_violations_test
