// The tolerance search against theory: a leader lease over drifting clocks breaks at the bound that lease_node.h
// derives.
#include <map>
#include <set>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "protocols/core/support/json.h"
#include "protocols/core/text.h"
#include "scenarios/format/file.h"
#include "tests/harness/run_of_clients.h"
#include "tests/harness/temporary_folder.h"
#include "tests/tools/reports/comparing/lease_node.h"
#include "tools/bind.h"
#include "tools/commands/run_command.h"
#include "tools/support/exit_code.h"

namespace tools::lease_test {
namespace {

using invariants::Ruling;
using invariants::Story;
using testing::HasSubstr;

// Facts arrive in the order of true time, so detecting simultaneous holders needs no clock.
struct OneLeaseHolder {
  std::set<core::NodeId> holders;

  Ruling On(core::NodeId node, const lease::Took&) {
    holders.insert(node);
    if (holders.size() == 1) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " took the lease while another held it");
  }
  Ruling On(core::NodeId node, const lease::Left&) {
    holders.erase(node);
    return Ruling::Noted();
  }
};

void Accepted(Story& story) {
  story(0, lease::Took{});
  story(0, lease::Left{});
  story(1, lease::Took{});
}
void Rejected(Story& story) {
  story(0, lease::Took{});
  story(1, lease::Took{});
}
REGISTER_INVARIANT("one-lease-holder", OneLeaseHolder, "at most one node holds the lease",
                   "Gray & Cheriton, \"Leases\", §5", lease::Took, lease::Left);

void MakeLeaseKnown() {
  Protocol protocol;
  protocol.name = "lease";
  protocol.parameters = internal::DescribeParameters<lease::Config>();
  protocol.check = internal::CheckConfig<lease::Config>;
  protocol.patience = [](const sim::Plan&) { return core::Duration(1); };
  protocol.run = harness::RunOfClients<lease::Node>();
  AddToCatalog(std::move(protocol));
}

// d = 1ms; `drifts` are faults.
std::string Scenario(const std::string& drifts) {
  return "cluster { protocol: \"lease\" nodes: 3 network { latency: \"1ms\" } }\n"
         "workload { clients: 1 requests: 1 }\n"
         "run { duration: \"5s\" settle: \"1ms\" seed: \"1\" }\n" +
         drifts;
}

// A drift of exactly `by`, from the start of the run.
std::string Drift(const std::string& targets, const std::string& direction) {
  return "faults { kind: \"clock_drift\" at: \"0s\" lasts: \"1h\" " + targets +
         " params { key: \"by\" value: \"1%\" } params { key: \"direction\" value: \"" + direction + "\" } }\n";
}
const std::string kHolder = "targets: \"n0\"";
const std::string kGranters = "targets: \"n1\" targets: \"n2\"";

struct Measured {
  int code = -1;
  std::string out;
  std::string errors;
  std::map<std::string, std::string> margin;  // of one-lease-holder
};

// Runs the command, and extracts the lease's margin from its output.
class LeaseMargin : public testing::Test {
 protected:
  LeaseMargin() {
    MakeLeaseKnown();
    options_.output.json = true;
    options_.output.progress = false;
  }

  Measured Measure(const std::string& drifts, const std::string& margin, SeedRange seeds = {1, 1}) {
    options_.scenario = folder_.Path("lease.txtpb");
    options_.margin = margin;
    options_.seeds = seeds;
    EXPECT_TRUE(scenarios::WriteFile(options_.scenario, Scenario(drifts)).ok());
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    Measured measured;
    measured.code = RunCommand(options_);
    measured.out = testing::internal::GetCapturedStdout();
    measured.errors = testing::internal::GetCapturedStderr();
    if (options_.output.json && measured.code == kAsExpected) measured.margin = LeaseMarginOf(measured.out);
    return measured;
  }

  static std::map<std::string, std::string> LeaseMarginOf(const std::string& json) {
    std::map<std::string, std::string> margin;
    tracing::JsonReader in(json, "out");
    in.BeginObject();
    while (const auto key = in.NextKey()) {
      if (*key != "margins") {
        in.Skip();
        continue;
      }
      in.BeginArray();
      while (in.NextElement()) {
        std::map<std::string, std::string> other;
        in.BeginObject();
        while (const auto name = in.NextKey()) other[std::string(*name)] = in.ReadString();
        if (other["name"] == "one-lease-holder") margin = other;
      }
    }
    EXPECT_TRUE(in.ok()) << in.status().message();
    EXPECT_EQ(margin["name"], "one-lease-holder");
    return margin;
  }

  RunCommandOptions options_;

 private:
  const harness::TemporaryFolder folder_;
};

// The theoretical bound lies in the bracket, so the printed value is less than 5 % off.
void ExpectBound(std::map<std::string, std::string> margin, std::uint64_t theory,
                 absl::StatusOr<std::uint64_t> (*parse)(std::string_view)) {
  EXPECT_EQ(margin["result"], "breaks");
  const std::uint64_t breaks = *parse(margin["breaks_at"]);
  EXPECT_LE(*parse(margin["holds_at"]), theory);
  EXPECT_GE(breaks, theory);
  EXPECT_LE(breaks - theory, theory / 20) << margin["breaks_at"];
}

absl::StatusOr<std::uint64_t> Share(std::string_view text) {
  const auto parts = core::ParsePartsPerBillion(text);
  if (!parts.ok()) return parts.status();
  return std::uint64_t{*parts};
}
absl::StatusOr<std::uint64_t> Nanoseconds(std::string_view text) {
  const auto duration = core::ParseDuration(text);
  if (!duration.ok()) return duration.status();
  return static_cast<std::uint64_t>(duration->count());
}

struct Lengths {
  std::string lease;
  std::string guard;
  std::uint64_t bound;  // parts per billion
};

TEST_F(LeaseMargin, ASlowHolderBreaksTheLeaseAtThePredictedDrift) {
  const Lengths cases[] = {
      {"1s", "50ms", 50'332'384},     // 53 / 1053
      {"1s", "20ms", 22'482'894},     // 23 / 1023
      {"500ms", "40ms", 79'189'687},  // 43 / 543
      {"2s", "5ms", 3'984'064},       // 8 / 2008
  };
  for (const Lengths& lengths : cases) {
    options_.sets = {"cluster.config.lease=" + lengths.lease, "cluster.config.guard=" + lengths.guard};
    const Measured measured = Measure(Drift(kHolder, "slower"), "faults[0].params.by=0%..10%");
    ASSERT_EQ(measured.code, kAsExpected) << measured.errors;
    ExpectBound(measured.margin, lengths.bound, Share);
  }
}

TEST_F(LeaseMargin, FastGrantersBreakTheLeaseAtThePredictedDrift) {
  const Lengths cases[] = {
      {"1s", "50ms", 53'159'478},    // 53 / 997
      {"500ms", "5ms", 16'096'579},  // 8 / 497
  };
  for (const Lengths& lengths : cases) {
    options_.sets = {"cluster.config.lease=" + lengths.lease, "cluster.config.guard=" + lengths.guard};
    const Measured measured = Measure(Drift(kGranters, "faster"), "faults[0].params.by=0%..10%");
    ASSERT_EQ(measured.code, kAsExpected) << measured.errors;
    ExpectBound(measured.margin, lengths.bound, Share);
  }
}

// Each clock is randomly fast or slow by the same amount, drawn again for each value tried. One seed in eight gives the
// worst case. The chance that none of 100 seeds does is 1 in 600 000 for each value.
TEST_F(LeaseMargin, DivergingClocksBreakTheLeaseAtThePredictedDrift) {
  const Lengths cases[] = {
      {"1s", "50ms", 25'852'680},   // 3 r^2 + 2050 r = 53
      {"1s", "100ms", 49'044'183},  // 3 r^2 + 2100 r = 103
  };
  for (const Lengths& lengths : cases) {
    options_.sets = {"cluster.config.lease=" + lengths.lease, "cluster.config.guard=" + lengths.guard};
    const Measured measured = Measure(Drift("targets: \"all\"", "either"), "faults[0].params.by=0%..10%", {1, 100});
    ASSERT_EQ(measured.code, kAsExpected) << measured.errors;
    ExpectBound(measured.margin, lengths.bound, Share);
  }
}

TEST_F(LeaseMargin, OneFastGranterOfTwoBreaksNothing) {
  const Measured measured = Measure(Drift("targets: \"n1\"", "faster"), "faults[0].params.by=0%..10%");
  EXPECT_EQ(measured.code, kAsExpected) << measured.errors;
  EXPECT_EQ(measured.margin.at("result"), "holds");
  EXPECT_EQ(measured.margin.at("holds_at"), "10%");
}

// The inverse search: the drift is fixed, and the longest safe lease is wanted.
TEST_F(LeaseMargin, AFixedDriftBreaksTheLeaseAtThePredictedLength) {
  options_.sets = {"faults[0].params.by=5%"};
  const Measured measured = Measure(Drift(kHolder, "slower"), "cluster.config.lease=100ms..3s");
  ASSERT_EQ(measured.code, kAsExpected) << measured.errors;
  ExpectBound(measured.margin, 1'007'000'000, Nanoseconds);  // (G + 3d) (1 - r) / r
}

TEST_F(LeaseMargin, TextGivesTheBreakingValueAndACommandToReproduceIt) {
  options_.output.json = false;
  options_.output.color = Color::kNever;
  options_.sets = {"cluster.config.guard=50ms"};
  const Measured measured = Measure(Drift(kHolder, "slower"), "faults[0].params.by=0%..10%");
  EXPECT_EQ(measured.code, kAsExpected);
  EXPECT_THAT(measured.out, HasSubstr("margin of faults[0].params.by in 0%..10%, 1 seed, "));
  EXPECT_THAT(measured.out, HasSubstr("\n  one-lease-holder  breaks at 5.0"));
  EXPECT_THAT(measured.out, HasSubstr("assumed: an invariant that breaks at one value breaks at every larger one\n"));
  EXPECT_THAT(measured.out, HasSubstr(" --set cluster.config.guard=50ms --set 'faults[0].params.by=5.0"));
}

}  // namespace
}  // namespace tools::lease_test
