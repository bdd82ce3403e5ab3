// Edits of seed files remove needless load and settings, but keep the conditions of a tier's promises.
#include <algorithm>
#include <chrono>
#include <string>

#include "gtest/gtest.h"
#include "tests/scenarios/big_storm.h"
#include "tools/findings/shrinking/protocols/edits.h"
#include "tools/findings/shrinking/protocols/trials.h"
#include "tools/findings/shrinking/reduce_tiers.h"
#include "tools/findings/stop_flaws.h"

namespace scenarios::shrink_edits_test {
namespace {

using namespace std::chrono_literals;

constexpr int kEdited = 1000;

// n0 is the backend, n1 and n2 are agents, and n3 is the gateway.
SeedFile TwoTiers() {
  static constexpr char kText[] = R"(
    format: 1 version: "0.1.0" name: "tiers" seed: "1"
    scenario {
      cluster { nodes: 1 }
      traces {
        generated { services: 2 }
        exporter { schedule_delay: "50ms" }
        tiers {
          name: "agent" nodes: 2 durable: true batch { send_batch_size: 8 }
          exporters { endpoint: "gateway" sending_queue { queue_size: 500 storage: "file_storage" fsync: true } }
        }
        tiers {
          name: "gateway" nodes: 1 exporters { endpoint: "backend" }
          tail_sampling { policy { type: "latency" threshold_ms: 5 } policy { type: "always_sample" } }
        }
      }
      run { duration: "3s" settle: "1s" }
    }
    windows { kind: "shutdown" begin: "1s" end: "2s" nodes: 2 })";
  SeedFile file;
  Locations where;
  EXPECT_TRUE(ParseText(kText, "tiers.seed", file, where).ok());
  return file;
}

bool IsValid(const SeedFile& file) { return Resolve(file, {}, "edited.seed").ok(); }
bool Says(const SeedFile& file, const std::string& text) { return file.ShortDebugString().find(text) != text.npos; }

int CountEdited(const SeedFile& file, absl::FunctionRef<bool(const SeedFile&)> counts) {
  int count = 0;
  for (int number = 0; number < kEdited; ++number) count += counts(EditedCandidate(file, {}, number));
  return count;
}

TEST(EditedCandidate, IsUsuallyValidAndKeepsTheSeed) {
  for (const SeedFile& file : {BigStorm(), TwoTiers()}) {
    EXPECT_GT(CountEdited(file, IsValid), kEdited * 9 / 10);
    EXPECT_EQ(CountEdited(file, [&](const SeedFile& edited) { return edited.seed() != file.seed(); }), 0);
  }
}

TEST(EditedCandidate, DropsStickinessAndTriggers) {
  SeedFile file = BigStorm();
  file.mutable_scenario()->mutable_workload()->set_sticky(true);
  file.mutable_windows(0)->set_when("LeaderElected @1s");
  for (const char* text : {"sticky", "when"})
    EXPECT_GT(CountEdited(file, [&](const SeedFile& one) { return Says(one, "crash") && !Says(one, text); }), 0);
}

TEST(EditedCandidate, ShrinksBatchesButNotTheQueueThatMustHoldThem) {
  EXPECT_GT(CountEdited(TwoTiers(), [](const SeedFile& one) { return Says(one, "send_batch_size: 4"); }), 0);
  const auto may_overflow = [](const SeedFile& one) {
    return Says(one, "send_batch_size") && Says(one, "queue_size: 250");
  };
  EXPECT_EQ(CountEdited(TwoTiers(), may_overflow), 0);
}

TEST(EndingCandidate, KeepsAFaultThatLastsUntilTheViolation) {
  for (std::uint64_t number = 0; number < 100; ++number) {
    const SeedFile ending = EndingCandidate(BigStorm(), 7s, number);
    EXPECT_TRUE(IsValid(ending));
    EXPECT_TRUE(Says(ending, "partition"));
    EXPECT_LT(*core::ParseDuration(ending.scenario().run().duration()), 30s);
  }
}

TEST(ChangeTimes, MovesTheTimeFromWhichATriggerWaits) {
  SeedFile file = BigStorm();
  file.mutable_windows(0)->set_when("LeaderElected @1s");
  ChangeTimes(file, [](core::Duration time) { return time / 2; });
  EXPECT_EQ(file.windows(0).when(), "LeaderElected @500ms");
}

TEST(WithSimplerTiers, MayKeepTheLastNodeTheSendersQueueOrOnePolicy) {
  const auto offers = [](const char* kept, const char* gone) {
    return std::ranges::any_of(WithSimplerTiers(TwoTiers()), [&](const SeedFile& one) {
      return IsValid(one) && Says(one, kept) && !Says(one, gone);
    });
  };
  EXPECT_TRUE(offers("shutdown", "nodes: 2"));
  EXPECT_TRUE(offers("file_storage", "gateway"));
  EXPECT_TRUE(offers("latency", "always_sample"));
}

TEST(WithoutParts, KeepsTheBatchSizeThatAQueueWasSizedFor) {
  SeedFile file = TwoTiers();
  auto& traces = *file.mutable_scenario()->mutable_traces();
  traces.mutable_exporter()->set_max_batch(8);
  EXPECT_FALSE(Says(WithoutParts(file, Part::kSetting, 0, 99), "max_batch"));
  traces.mutable_tiers(0)->mutable_exporters(0)->mutable_sending_queue()->set_sizer("items");
  EXPECT_TRUE(Says(WithoutParts(file, Part::kSetting, 0, 99), "max_batch"));
}

TEST(StopFlaws, TellAnOrderlyStopFromAHastyOrOverlappingOne) {
  const auto flaws = [](const SeedFile& file) {
    sim::Report report = *tools::trials::RunFile(file, UINT64_MAX);
    report.violation.emplace().time = 3s;
    return tools::StopFlawsOf(report);
  };
  SeedFile hasty = TwoTiers(), together = TwoTiers();
  hasty.mutable_windows(0)->set_end("1s");
  hasty.mutable_windows(0)->set_nodes(0, 3);
  *together.add_windows() = TwoTiers().windows(0);
  together.mutable_windows(1)->set_nodes(0, 1);
  EXPECT_FALSE(flaws(TwoTiers()).Exceeds({}));
  EXPECT_TRUE(flaws(hasty).cut_short);
  EXPECT_TRUE(flaws(hasty).brief);
  EXPECT_TRUE(flaws(together).overlap);
}

}  // namespace
}  // namespace scenarios::shrink_edits_test
