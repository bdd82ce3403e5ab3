// The settings of tiers: how they are read, which get a note, how long they delay a span, and which a swarm draws.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "scenarios/format/load.h"
#include "scenarios/format/tier_notes.h"
#include "scenarios/swarm/swarm.h"
#include "tests/harness/golden.h"

namespace scenarios::tier_settings_test {
namespace {

using namespace std::chrono_literals;

// `fields` belong to the first of two tiers.
absl::StatusOr<LoadedScenario> WithTier(const std::string& fields) {
  return ParseScenario("cluster { protocol: 'raft' } traces { generated { services: 2 } tiers { name: 'a'\n" + fields +
                           "} tiers { name: 'b' nodes: 2 } }",
                       {.name = "x", .file = "x.txtpb", .folder = ""});
}
collector::tiers::Topology TopologyWith(const std::string& fields) {
  return *WithTier(fields).value().traces->topology;
}

harness::Output Notes(const std::string& fields) {
  const auto loaded = WithTier(fields);
  if (!loaded.ok()) return loaded.status();
  std::string text;
  for (const auto& [path, note, kind] : UnusedTierSettings(loaded->proto))
    absl::StrAppend(&text, text.empty() ? "" : "\n", path, " ", note);
  return text.empty() ? "no note" : text;
}

TEST(TierSettings, UnusedOnesAreNamed) { EXPECT_GOLDEN("tier_settings/notes", Notes); }

TEST(TierSettings, ShippedScenariosGetNoNote) {
  for (const std::string& name : ShippedScenarios()) {
    const LoadedScenario loaded = LoadScenario(name).value();
    EXPECT_THAT(UnusedTierSettings(loaded.proto), testing::IsEmpty()) << name;
    for (const std::string& variant : loaded.variants)
      EXPECT_THAT(UnusedTierSettings(LoadScenario(absl::StrCat(name, ":", variant))->proto), testing::IsEmpty())
          << variant;
  }
}

TEST(TierSettings, AnInvalidValueIsRefusedEvenIfItWouldBeUnused) {
  for (const char* fields :
       {"exporters { routing_key: 'trace' }", "exporters { type: 'kafka' }", "exporters { protocol {} }",
        "exporters { sending_queue { sizer: 'spans' } }", "memory_limiter { limit_percentage: 101 }",
        "tail_sampling { decision_wait_after_root_received: 'soon' }"}) {
    EXPECT_FALSE(WithTier(fields).ok()) << fields;
  }
}

TEST(TierSettings, OnlyATierLikeTheCollectorHasItsValidation) {
  for (const std::string fields : {"memory_limiter { limit_mib: 9 }", "exporters { sending_queue { queue_size: 0 } }",
                                   "exporters { retry_on_failure { max_elapsed_time: '10s' } }"}) {
    EXPECT_TRUE(WithTier(fields).ok()) << fields;
    EXPECT_FALSE(WithTier("like: 'collector' " + fields).ok()) << fields;
  }
}

TEST(TierSettings, TheCollectorsOtherSpellingsAreRead) {
  const auto queue = [](const std::string& fields) {
    return TopologyWith("exporters {" + fields + "}").tiers[0].exporters[0].queue;
  };
  EXPECT_EQ(queue("type: 'otlp_grpc/jaeger'").timeout, 5s);
  EXPECT_EQ(queue("type: 'otlp_http'").timeout, 30s);
  EXPECT_EQ(queue("type: 'load_balancing' timeout: '9s' protocol { otlp { timeout: '1s' } }").timeout, 1s);
  EXPECT_TRUE(queue("sending_queue { storage: 'file_storage/queue' }").persistent);
}

TEST(TierSettings, TheLongestTransitCoversRepeatedWaits) {
  EXPECT_GT(
      LongestTransit(TopologyWith("nodes: 2 groupbytrace { wait_duration: '1h' } tail_sampling { hand_over: true }")),
      3h);
  EXPECT_GT(LongestTransit(TopologyWith("nodes: 4 assemble { lease: '1h' }")), 4h);
  EXPECT_GT(LongestTransit(TopologyWith("exporters { type: 'loadbalancing' timeout: '1h' }")), 2h);
}

TEST(TierSettings, ASwarmDrawsThoseThatNeedAParticularFault) {
  const Scenario base = LoadScenario("tier_swarm")->proto;
  const auto no_config = [](core::Duration, const SwarmDraw&) { return std::vector<core::Parameter>{}; };
  std::set<std::string> seen;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const Scenario drawn = DrawSwarm(base, seed, no_config);
    for (const auto& tier : drawn.traces().tiers()) {
      if (tier.max_span_size() > 0) seen.insert("rejection");
      if (tier.tail_sampling().hand_over() && tier.disk_faults()) seen.insert("wipe");
      if (tier.durable() && !tier.regional() && tier.store().replicate().acks() == "remote") seen.insert("region");
      if (tier.tail_sampling().policies().latency().empty()) continue;
      seen.insert("restarts");
      for (const auto& fault : drawn.faults()) {
        if (fault.targets(0) == "application") continue;
        EXPECT_THAT(fault.kind(), testing::AnyOf("shutdown", "packet_loss", "packet_duplication")) << seed;
      }
    }
  }
  EXPECT_THAT(seen, testing::UnorderedElementsAre("rejection", "wipe", "region", "restarts"));
}

Scenario DrawnTiers(const Scenario& base, std::uint64_t seed) {
  return DrawSwarm(base, seed, [](core::Duration, const SwarmDraw&) { return std::vector<core::Parameter>{}; });
}

TEST(TierSettings, ASwarmOftenDrawsEachKindOfQueuePolicyAndRefusal) {
  const Scenario base = LoadScenario("tier_swarm")->proto;
  std::vector<std::string> texts;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) texts.push_back(DrawnTiers(base, seed).ShortDebugString());
  for (const char* word : {"permanent", "retry_after", "disk_full", "num_consumers", "wait_for_result", "pick_first",
                           "new_address", "scale_out", "span-ingest", "span_count", "rate_limiting", "sub_policy",
                           "maximum_trace_size_bytes", "max_request_body_size"}) {
    const auto has_word = [&](const std::string& text) { return text.find(word) != std::string::npos; };
    EXPECT_GE(std::ranges::count_if(texts, has_word), 5) << word;
  }
}

TEST(TierSettings, ASwarmRespectsGivenSettingsAndFaults) {
  Scenario base = LoadScenario("tier_swarm")->proto;
  base.add_faults()->set_kind("crash");
  base.mutable_swarm()->add_without("shutdown");
  base.mutable_traces()->mutable_exporter()->set_timeout("7s");
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const Scenario drawn = DrawnTiers(base, seed);
    EXPECT_EQ(drawn.traces().exporter().timeout(), "7s");
    for (const auto& fault : drawn.faults()) EXPECT_NE(fault.kind(), "shutdown");
    for (const auto& tier : drawn.traces().tiers())
      EXPECT_FALSE(tier.durable() && (tier.has_batch() || tier.has_tail_sampling())) << seed;
  }
}

}  // namespace
}  // namespace scenarios::tier_settings_test
