// The parts that can be removed from a seed file. The remainder must be a valid seed file.
#include "tools/findings/shrinking/reduce.h"

#include <string>

#include "absl/strings/ascii.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "tests/scenarios/big_storm.h"

namespace scenarios::reduce_test {
namespace {

// Later versions of Protobuf begin ShortDebugString with a random prefix.
std::string OneLine(const google::protobuf::Message& message) {
  std::string text = PrintText(message);
  std::ranges::replace(text, '\n', ' ');
  absl::RemoveExtraAsciiWhitespace(&text);
  return text;
}

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> Names(const SeedFile& file, Part part) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < CountParts(file, part); ++i) names.push_back(DescribePart(file, part, i));
  return names;
}

absl::Status Check(const SeedFile& file) { return Resolve(file, {}, "story.seed").status(); }

TEST(Reduce, NamesEveryPart) {
  const SeedFile file = BigStorm();
  ASSERT_TRUE(Check(file).ok()) << Check(file).message();
  EXPECT_THAT(Names(file, Part::kWindow),
              ElementsAre("crash n4  1.2s..1.5s", "partition n0 n3  2.4s..8s", "leap_second  9s..9s"));
  EXPECT_THAT(Names(file, Part::kVictim), ElementsAre("partition of n0", "partition of n3"));
  EXPECT_THAT(Names(file, Part::kRequest), ElementsAre("c2 asks n4  1.3s", "c7 asks n1  2.5s", "c2 asks n3  8.4s"));
  EXPECT_THAT(Names(file, Part::kClient), ElementsAre("c2", "c7"));
  EXPECT_THAT(Names(file, Part::kExport), IsEmpty());
  EXPECT_THAT(Names(file, Part::kSetting),
              ElementsAre("cluster.network.latency  1ms..10ms", "cluster.network.loss  5%",
                          "cluster.network.loss_burst.begins  1%", "cluster.network.loss_burst.ends  20%",
                          "cluster.network.loss_burst.loss  90%", "cluster.clients.fifo  true",
                          "cluster.config.heartbeat  20ms", "cluster.config.election_timeout  150ms..300ms",
                          "cluster.regions  2", "workload.think  5ms..50ms", "workload.timeout  1s", "run.warm_up  1s",
                          "run.order  pct 3"));
  EXPECT_EQ(SizeOf(file), (SeedFileSize{3, 3, 5, 9, 13}));
}

TEST(Reduce, OnlyWindowsOfRecurringTriggersGetFixedTimes) {
  SeedFile file = BigStorm();
  file.mutable_windows(0)->set_when("LeaderElected #2");
  EXPECT_FALSE(AtFixedTimes(file).has_value());
  const SeedFile expected = file;
  file.mutable_windows(1)->set_when("LeaderElected @2s +1us");
  EXPECT_EQ(AtFixedTimes(file).value_or(file).SerializeAsString(), expected.SerializeAsString());
}

// Removes each part alone, and then all parts of a kind. The result is a seed file that lacks exactly those parts.
TEST(Reduce, RemovesExactlyTheGivenParts) {
  const SeedFile file = BigStorm();
  for (const Part part : kParts) {
    const std::vector<std::string> names = Names(file, part);
    for (std::size_t i = 0; i < names.size(); ++i) {
      const SeedFile less = WithoutParts(file, part, i, i + 1);
      EXPECT_LT(CountParts(less, part), names.size()) << names[i];
      if (part == Part::kVictim) continue;  // a window's only remaining victim no longer counts as a part
      std::vector<std::string> left = names;
      left.erase(left.begin() + static_cast<std::ptrdiff_t>(i));
      EXPECT_EQ(Names(less, part), left);
    }
    const SeedFile none = WithoutParts(file, part, 0, names.size());
    EXPECT_EQ(CountParts(none, part), 0u);
    EXPECT_TRUE(Check(none).ok()) << Check(none).message();
  }
  EXPECT_EQ(WithoutParts(file, Part::kVictim, 0, 1).windows(1).nodes(0), 3u);
  EXPECT_EQ(WithoutParts(file, Part::kVictim, 0, 2).windows_size(), 2);
  EXPECT_EQ(WithoutParts(file, Part::kRequest, 1, 99).requests().request_size(), 1);
}

TEST(Reduce, WithoutSettingsOnlyTheirDefaultsAreLeft) {
  const SeedFile none = WithoutParts(BigStorm(), Part::kSetting, 0, 99);
  const auto& scenario = none.scenario();
  EXPECT_EQ(OneLine(scenario.cluster()), "protocol: \"raft\" nodes: 5");
  EXPECT_EQ(OneLine(scenario.workload()), "clients: 9");
  EXPECT_EQ(OneLine(scenario.run()), "duration: \"30s\" settle: \"10s\"");
}

TEST(Reduce, EndingTheStormEarlierCutsWindowsAndRequests) {
  const auto shorter = EndingAt(BigStorm(), 3s);
  ASSERT_TRUE(shorter.has_value());
  EXPECT_TRUE(Check(*shorter).ok()) << Check(*shorter).message();
  EXPECT_EQ(shorter->scenario().run().duration(), "3s");
  EXPECT_EQ(shorter->scenario().run().settle(), "10s");
  EXPECT_THAT(Names(*shorter, Part::kWindow), ElementsAre("crash n4  1.2s..1.5s", "partition n0 n3  2.4s..3s"));
  EXPECT_EQ(shorter->requests().request_size(), 2);
  EXPECT_FALSE(EndingAt(*shorter, 3s).has_value());
  EXPECT_FALSE(EndingAt(BigStorm(), 40s).has_value());
}

TEST(Reduce, SmallerClustersDropOrRenumberVictims) {
  const std::vector<SeedFile> smaller = WithFewerNodes(BigStorm());
  ASSERT_EQ(smaller.size(), 8u);  // 1 to 4 nodes, two versions each
  for (std::size_t i = 0; i < smaller.size(); ++i) {
    EXPECT_EQ(smaller[i].scenario().cluster().nodes(), 1 + i / 2);
    EXPECT_TRUE(Check(smaller[i]).ok()) << Check(smaller[i]).message();
  }
  EXPECT_THAT(Names(smaller[4], Part::kWindow), ElementsAre("partition n0  2.4s..8s", "leap_second  9s..9s"));
  EXPECT_THAT(Names(smaller[5], Part::kWindow),
              ElementsAre("crash n1  1.2s..1.5s", "partition n0  2.4s..8s", "leap_second  9s..9s"));
}

std::vector<std::uint32_t> ClientsIn(const std::vector<SeedFile>& files) {
  std::vector<std::uint32_t> counts;
  for (const SeedFile& file : files) counts.push_back(file.scenario().workload().clients());
  return counts;
}

TEST(Reduce, RemovesOnlyClientsWithoutRequests) {
  const std::vector<SeedFile> smaller = WithFewerClients(BigStorm());  // of 9
  for (const SeedFile& file : smaller) EXPECT_TRUE(Check(file).ok()) << Check(file).message();
  EXPECT_THAT(ClientsIn(smaller), ElementsAre(2, 3, 4, 6, 8));
  EXPECT_THAT(Names(smaller[0], Part::kRequest),
              ElementsAre("c0 asks n4  1.3s", "c1 asks n1  2.5s", "c0 asks n3  8.4s"));
  EXPECT_EQ(Names(smaller[4], Part::kRequest), Names(BigStorm(), Part::kRequest));
  EXPECT_THAT(WithFewerClients(smaller[0]), IsEmpty());
}

TEST(Reduce, AStormWithoutRequestsMayKeepJustOneClient) {
  SeedFile quiet = BigStorm();
  quiet.mutable_requests()->clear_request();
  EXPECT_THAT(ClientsIn(WithFewerClients(quiet)), ElementsAre(1, 2, 3, 5));
}

TEST(Reduce, SimplifiesOtherFaultsToPartitionsAndCrashes) {
  const std::vector<SeedFile> plainer = Plainer(BigStorm(), BigStorm());
  ASSERT_EQ(plainer.size(), 1u);  // the crash is plain already, and a leap second has no victims
  EXPECT_THAT(Names(plainer[0], Part::kWindow),
              ElementsAre("crash n4  1.2s..1.5s", "crash n0 n3  2.4s..8s", "leap_second  9s..9s"));
  SeedFile hang = BigStorm();
  hang.mutable_windows(0)->set_kind("hang");
  EXPECT_EQ(Plainer(hang, BigStorm()).size(), 3u);
  EXPECT_THAT(Plainer(hang, hang)[0].windows(0).kind(), "partition");  // no crash is introduced if there was none
}

TEST(Reduce, RemovesATimeSliceWithTheWindowsAndRequestsThatBeginInIt) {
  const std::vector<SeedFile> versions = WithoutATime(BigStorm());
  ASSERT_EQ(versions.size(), 2u + 4u + 8u);
  for (const SeedFile& file : versions) EXPECT_TRUE(Check(file).ok()) << Check(file).message();
  const SeedFile& first_quarter = versions[2];  // of 30 s
  EXPECT_EQ(first_quarter.scenario().run().duration(), "22.5s");
  EXPECT_THAT(Names(first_quarter, Part::kWindow), ElementsAre("leap_second  1.5s..1.5s"));
  EXPECT_THAT(Names(first_quarter, Part::kRequest), ElementsAre("c2 asks n3  900ms"));
  EXPECT_THAT(Names(versions[1], Part::kWindow),
              Names(BigStorm(), Part::kWindow));  // nothing begins in the second half
  EXPECT_EQ(versions[1].scenario().run().duration(), "15s");
}

// The settle time is that of a swarm, or less after a short storm without lasting effects. With default links it is
// shorter still.
TEST(Reduce, ReducesTheSettleTimeAsFarAsTheStormAllows) {
  const auto settles = [](const SeedFile& file) {
    const std::optional<SeedFile> less = SettlingLess(file);
    EXPECT_TRUE(less && Check(*less).ok() && !SettlingLess(*less));
    return less->scenario().run().settle();
  };
  EXPECT_EQ(settles(BigStorm()), "10 timeouts");
  SeedFile brief = *EndingAt(BigStorm(), 1s);
  EXPECT_EQ(settles(brief), "4 timeouts");
  auto& window = *brief.add_windows();
  window.set_kind("crash_at_storage_op");  // restarts after 100ms..1s by default
  window.set_begin("100ms");
  window.set_end("1s");
  EXPECT_EQ(settles(brief), "10 timeouts");
  auto& restart = *window.add_params();
  restart.set_key("restart");
  restart.set_value("50ms..100ms");
  EXPECT_EQ(settles(brief), "4 timeouts");
  EXPECT_EQ(settles(WithoutParts(brief, Part::kSetting, 0, 99)), "3 timeouts");
  restart.set_value("50ms..101ms");
  EXPECT_EQ(settles(brief), "10 timeouts");
}

TEST(Reduce, ShortensClientAndExporterTimeoutsOnlyOnADefaultNetwork) {
  EXPECT_THAT(AskingLess(BigStorm()), IsEmpty());
  const SeedFile plain = WithoutParts(BigStorm(), Part::kSetting, 0, 99);
  const std::vector<SeedFile> hasty = AskingLess(plain);
  ASSERT_EQ(hasty.size(), 1u);
  EXPECT_EQ(hasty[0].scenario().workload().timeout(), "100ms");
  EXPECT_THAT(AskingLess(hasty[0]), IsEmpty());

  SeedFile traces = plain;
  traces.clear_requests();
  traces.mutable_scenario()->clear_workload();
  traces.mutable_scenario()->mutable_traces()->mutable_generated()->set_services(1);
  traces.mutable_scenario()->mutable_traces()->mutable_exporter()->set_schedule_delay("10ms");
  const std::vector<SeedFile> less = AskingLess(traces);
  ASSERT_EQ(less.size(), 3u);
  for (const SeedFile& file : less) EXPECT_TRUE(Check(file).ok()) << Check(file).message();
  EXPECT_EQ(less[0].scenario().workload().clients(), 1u);
  EXPECT_FALSE(less[0].scenario().has_traces());
  EXPECT_TRUE(less[0].has_requests());
  EXPECT_EQ(OneLine(less[1].scenario().traces().generated()), "services: 1 every: \"500ms\" depth: 1 fan_out: 1");
  EXPECT_EQ(OneLine(less[2].scenario().traces().exporter()),
            "schedule_delay: \"10ms\" timeout: \"100ms\" initial_backoff: \"50ms\" max_backoff: \"50ms\"");
}

TEST(Reduce, LowersCountParametersToTheirMinimumTogetherAndSingly) {
  const std::vector<core::Parameter> least{
      {"max_batch", "8"}, {"max_inflight", "1"}, {"election_timeout", "50ms"}, {"snapshot_every", "1"}};
  const auto config = [](const SeedFile& file) {
    std::string text;
    for (const auto& parameter : file.scenario().cluster().config())
      text += parameter.key() + "=" + parameter.value() + " ";
    return text;
  };
  EXPECT_THAT(WithLeastCounts(BigStorm(), least), IsEmpty()) << "the configuration has durations but no counts";
  SeedFile file = BigStorm();
  for (const auto& [key, value] : {std::pair{"max_inflight", "32"}, std::pair{"snapshot_every", "16"}}) {
    auto& parameter = *file.mutable_scenario()->mutable_cluster()->add_config();
    parameter.set_key(key);
    parameter.set_value(value);
  }
  const std::vector<SeedFile> less = WithLeastCounts(file, least);
  ASSERT_EQ(less.size(), 3u);
  const std::string times = "heartbeat=20ms election_timeout=150ms..300ms ";
  EXPECT_EQ(config(less[0]), times + "max_inflight=1 snapshot_every=1 ");
  EXPECT_EQ(config(less[1]), times + "max_inflight=1 ");
  EXPECT_EQ(config(less[2]), times + "snapshot_every=1 ");
  for (const SeedFile& version : less) EXPECT_TRUE(Check(version).ok()) << Check(version).message();
  EXPECT_THAT(WithLeastCounts(less[1], least), IsEmpty());
}

TEST(Reduce, MakesEachEarlierVersionAlone) {
  const std::vector<SeedFile> all = Sooner(BigStorm());
  for (std::size_t place = 0; place < all.size(); ++place) {
    const SeedFile one = OneSooner(BigStorm(), [&](std::size_t count) {
      EXPECT_EQ(count, all.size());
      return place;
    });
    EXPECT_EQ(one.SerializeAsString(), all[place].SerializeAsString()) << place;
  }
}

TEST(Reduce, DropsSettingsTogetherAsOneByOne) {
  const std::size_t count = CountParts(BigStorm(), Part::kSetting);
  ASSERT_GT(count, 3U);
  for (const std::size_t every : {1U, 2U, 3U}) {
    SeedFile one_by_one = BigStorm();
    for (std::size_t place = count; place-- > 0;) {
      if (place % every == 0) one_by_one = WithoutParts(one_by_one, Part::kSetting, place, place + 1);
    }
    std::size_t place = count;
    const SeedFile together = WithoutSettingsIf(BigStorm(), [&] { return --place % every == 0; });
    EXPECT_EQ(together.SerializeAsString(), one_by_one.SerializeAsString()) << every;
  }
}

TEST(Reduce, MovesTimesEarlierAndRoundsThem) {
  for (const SeedFile& file : Sooner(BigStorm())) {
    EXPECT_TRUE(Check(file).ok()) << Check(file).message();
    EXPECT_EQ(SizeOf(file), SizeOf(BigStorm()));
  }
  EXPECT_THAT(Names(Sooner(BigStorm())[2], Part::kRequest),
              ElementsAre("c2 asks n4  650ms", "c7 asks n1  1.25s", "c2 asks n3  4.2s"));
  EXPECT_THAT(Names(Sooner(BigStorm())[3], Part::kWindow),  // nothing happens before 1.2s
              ElementsAre("crash n4  0s..300ms", "partition n0 n3  1.2s..6.8s", "leap_second  7.8s..7.8s"));
  // The 30 s storm without its first quarter, and without its second.
  ASSERT_GT(Sooner(BigStorm()).size(), 7u);
  EXPECT_THAT(Names(Sooner(BigStorm())[6], Part::kWindow),
              ElementsAre("crash n4  0s..0s", "partition n0 n3  0s..500ms", "leap_second  1.5s..1.5s"));
  EXPECT_THAT(Names(Sooner(BigStorm())[7], Part::kRequest),
              ElementsAre("c2 asks n4  1.3s", "c7 asks n1  2.5s", "c2 asks n3  7.5s"));
  SeedFile odd = BigStorm();
  odd.mutable_windows(0)->set_begin("1.2345s");
  odd.mutable_requests()->mutable_request(0)->set_at("1.3001s");
  const std::vector<SeedFile> rounder = Rounder(odd, 10ms);
  ASSERT_EQ(rounder.size(), 3u);
  EXPECT_EQ(rounder[0].windows(0).begin(), "1.23s");
  EXPECT_EQ(rounder[0].requests().request(0).at(), "1.3s");
  EXPECT_EQ(rounder[1].windows(0).begin(), "1.23s");
  EXPECT_EQ(rounder[1].requests().request(0).at(), "1.3001s");
  EXPECT_EQ(rounder[2].windows(0).begin(), "1.2345s");
  EXPECT_THAT(Rounder(rounder[0], 10ms), IsEmpty());
}

}  // namespace
}  // namespace scenarios::reduce_test
