// The data of the operator's page. tests/pictures/pipeline.test.js looks at the page in a browser.
#include <algorithm>
#include <array>
#include <chrono>
#include <numeric>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/paths.h"
#include "tools/reports/pictures/page.h"
#include "tools/reports/pictures/pipeline_recorder.h"

namespace tools::pipeline_picture_test {
namespace {

using namespace std::chrono_literals;
using Action = PipelinePicture::Action;
using Fate = PipelinePicture::Fate;
using facts::DiscardReason;
using testing::ElementsAre;

const char* const kOutage = FAULTLINE_SOURCE_DIR "/tests/testdata/tiers/outage_and_kill.txtpb";
constexpr PipelinePicture::Ending kKilled{0, 1, Fate::kLost, DiscardReason::kCrash};
constexpr PipelinePicture::Ending kOverflowed{0, 2, Fate::kLost, DiscardReason::kQueueFull};

Experiment Prepared(const std::string& name, const std::vector<std::string>& sets = {}) {
  return Prepare(Load(name, sets).value(), "").value();
}

// Subtracts each group from the report's counts, which come from the ledger. Nothing may be left.
void ExpectCountsOfTheReport(const PipelinePicture& picture) {
  sim::TierCounts left = picture.Totals();
  for (const auto& [ending, group] : picture.groups) {
    sim::DestinationCounts& at = left.destinations.at(ending.destination);
    std::string stage = ending.stage == 0 ? "application" : picture.stages[ending.stage].name;
    if (ending.stage + 1 == picture.stages.size()) stage = "cluster";
    const std::string reason(facts::kDiscardReasonNames[static_cast<std::size_t>(ending.reason)]);
    const std::array by_fate{&at.stored,         &at.sampled_out,          &at.in_flight, &at.lost[{stage, reason}],
                             &left.traces.split, &left.traces.contradicted};
    *by_fate.at(static_cast<std::size_t>(ending.fate)) -= group.count;
    EXPECT_EQ(std::reduce(group.series.buckets.begin(), group.series.buckets.end()), group.count);
    EXPECT_EQ(group.series.width, picture.nodes.front().queue.width);
  }
  for (const sim::DestinationCounts& at : left.destinations) {
    EXPECT_EQ(at.stored | at.sampled_out | at.in_flight, 0) << at.name;
    for (const auto& [cause, spans] : at.lost) EXPECT_EQ(spans, 0) << cause.first << ": " << cause.second;
  }
  EXPECT_EQ(left.traces.split | left.traces.contradicted, 0);
}

TEST(TimeSeries, KeepsSumsAndPeaksWhenBucketsMerge) {
  TimeSeries counts{TimeSeries::Kind::kCount}, levels{TimeSeries::Kind::kLevel};
  for (const auto time : {0ms, 999ms, 100'000ms, 1000ms}) counts.Count(time);
  EXPECT_EQ(counts.width, 1s);
  EXPECT_EQ(counts.buckets[0], 2);
  EXPECT_EQ(counts.buckets[1], 1);
  EXPECT_EQ(counts.buckets.at(100), 1);
  levels.Set(1100ms, 9);
  levels.Set(1101ms, 4);
  levels.Set(3500ms, TimeSeries::kDown);
  levels.ExtendTo(100s);
  levels.buckets.resize(5);
  EXPECT_THAT(levels.buckets, ElementsAre(0, 9, 4, 4, TimeSeries::kDown));
}

TEST(PipelinePicture, PlacesLossesAndLevelsUnderTheirFaults) {
  const PipelinePicture picture = DepictPipeline(Prepared(kOutage), 1, {}).value();
  EXPECT_GT(picture.groups.at(kOverflowed).first, 3s);
  EXPECT_LT(picture.groups.at(kOverflowed).last, 11s);
  EXPECT_EQ(picture.groups.at(kKilled).first, 14'700ms);  // the kill, not the restart that reveals the loss
  EXPECT_EQ(picture.groups.at(kKilled).last, 14'700ms);
  PipelinePicture::Node agent = picture.nodes[1], gateway = picture.nodes[2];
  EXPECT_EQ(gateway.queue.ExtendTo(8s), 1'000'000);
  EXPECT_EQ(gateway.queue.ExtendTo(29s), 0);
  EXPECT_GT(gateway.memory.ExtendTo(8s), gateway.memory.ExtendTo(29s));
  EXPECT_EQ(agent.memory.ExtendTo(16s), TimeSeries::kDown);
}

TEST(PipelinePicture, FollowsALostSpanHopByHop) {
  const PipelinePicture picture = DepictPipeline(Prepared(kOutage), 1, {}).value();
  ASSERT_EQ(picture.groups.at(kOverflowed).examples.size(), 5);
  for (const auto& [rank, trace] : picture.groups.at(kOverflowed).examples) {
    const auto& spans = picture.traces.at(trace).spans;
    const auto lost = std::ranges::find(spans, kOverflowed, &PipelinePicture::FollowedSpan::ending);
    ASSERT_TRUE(lost != spans.end());
    std::vector<std::vector<Action>> by_stage(4);
    for (const PipelinePicture::Hop& hop : lost->hops) by_stage[picture.nodes[hop.node].stage].push_back(hop.action);
    const std::vector<std::vector<Action>> expected{{Action::kEmitted, Action::kForwarded},
                                                    {Action::kReceived, Action::kForwarded},
                                                    {Action::kReceived, Action::kDiscarded},
                                                    {}};
    EXPECT_EQ(by_stage, expected);
  }
}

TEST(PipelinePicture, AgreesWithTheReportUnderDrawnTiersAndFaults) {
  const Experiment swarm = Prepared("tier_swarm");
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(seed);
    const Experiment drawn = ForSeed(swarm, seed).value();
    ExpectCountsOfTheReport(RecordPipeline(drawn, {.seed = seed}, LayOutPipeline(drawn)).value());
  }
}

TEST(PipelinePicture, AgreesWithTheReportWhileItForgetsSettledSpans) {
  for (const char* name : {"gateway_restart", "fanout_two_backends:shared_queue", "crash_wal_replay:batch_first"}) {
    SCOPED_TRACE(name);
    const Experiment experiment = Prepared(name);
    const PipelinePicture picture =
        RecordPipeline(experiment, {.seed = 1}, LayOutPipeline(experiment), {.generation = 800}).value();
    ExpectCountsOfTheReport(picture);
    EXPECT_EQ(picture.report.digest, tools::Run(experiment, {.seed = 1, .keep_going = true})->digest);
  }
}

TEST(PipelinePicture, AgreesWithTheReportWithoutTiers) {
  for (const char* protocol : {"raft", "gossip"}) {
    SCOPED_TRACE(protocol);
    const Experiment experiment = Prepared("flagship", {std::string("cluster.protocol=") + protocol,
                                                        "traces.exporter.max_queue=8", "traces.exporter.max_batch=4"});
    const PipelinePicture picture = DepictPipeline(experiment, 1, {}).value();
    EXPECT_GT(picture.groups.at({0, 0, Fate::kLost, DiscardReason::kQueueFull}).count, 0);
    EXPECT_GT(picture.groups.at({0, 1, Fate::kStored}).count, 0);
    ExpectCountsOfTheReport(picture);
  }
}

TEST(PipelinePicture, ShowsTheSpansThatTheBackendLost) {
  for (const char* protocol : {"raft", "multi_paxos", "zab", "gossip", "causal_broadcast"}) {
    SCOPED_TRACE(protocol);
    const std::string file = FAULTLINE_SOURCE_DIR "/tests/pictures/causes/lost_span_" + std::string(protocol) + ".seed";
    const scenarios::LoadedSeed seed = scenarios::LoadSeedFile(file).value();
    const PipelinePicture picture = DepictPipeline(Prepare(seed).value(), seed.seed, {}).value();
    EXPECT_GT(picture.groups.at({0, 1, Fate::kLost, DiscardReason::kDiskLost}).count, 0);
    ExpectCountsOfTheReport(picture);
  }
}

TEST(PipelinePicture, IsRecordedOnlyOnRequestButNodesAlwaysHaveNames) {
  const Picture picture = Depict(Prepared(kOutage), 1, {}).value();
  EXPECT_FALSE(picture.pipeline);
  EXPECT_THAT(picture.runs.front().node_names,
              ElementsAre("backend", "agent/0", "gateway/0", "service-0", "service-1"));
}

TEST(PipelinePicture, CoversALargeRunWhoseTimelineIsCut) {
  const Experiment experiment = Prepared(kOutage, {"traces.generated.every=500us..600us"});
  const Picture picture = Depict(experiment, 1, {.pipeline = true}).value();
  ASSERT_GT(picture.pipeline->report.spans->emitted, 100'000);
  ExpectCountsOfTheReport(*picture.pipeline);
  EXPECT_EQ(picture.pipeline->plotted, 30s);
  EXPECT_LT(picture.runs.front().end, 5s);
  EXPECT_THAT(picture.notes, ElementsAre(testing::HasSubstr("only its first")));
  EXPECT_LT(PageOf(picture).size(), 4'000'000);
}

}  // namespace
}  // namespace tools::pipeline_picture_test
