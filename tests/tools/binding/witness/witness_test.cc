// The witness judges a run by the scenario's settings. Here the nodes get other settings, and so behave as a bug would.
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/collector/plain_backend.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_builder.h"
#include "tests/harness/workspace.h"
#include "tools/bind.h"
#include "tools/binding/witness/headers.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/running/experiment.h"

extern template const collector::CollectorType& collector::TypeOver<collector::PlainBackend>();

namespace witness_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using Traffic = std::shared_ptr<const collector::Traffic>;

Traffic traffic_of_nodes;

sim::Report PlayWithOtherTraffic(const tools::internal::CollectorsRun& prepared) {
  tools::internal::CollectorsRun run = prepared;
  run.traffic = traffic_of_nodes;
  return tools::internal::PlayCollectors(run);
}

sim::Report RunDeviating(tools::Experiment experiment, const Traffic& of_nodes,
                         invariants::Monitor* observer = nullptr) {
  traffic_of_nodes = of_nodes;
  tools::Protocol protocol = *experiment.protocol;
  protocol.collect = [](const tools::Job& job) {
    return tools::internal::RunWithCollectors(
        job, {tools::internal::kConfiguration<collector::PlainBackend>, &collector::TypeOver<collector::PlainBackend>(),
              PlayWithOtherTraffic});
  };
  experiment.protocol = &protocol;
  return tools::Run(experiment, {.seed = 1, .seeks_causes = false, .span_observer = observer}).value();
}

// "justified-loss: n1 dropped …"; empty if nothing is violated.
std::string ViolationOf(const tools::Experiment& experiment, const Traffic& of_nodes) {
  const sim::Report report = RunDeviating(experiment, of_nodes);
  return report.violation ? report.violation->monitor + ": " + report.violation->explanation : "";
}

class Witness : public testing::Test, public harness::Workspace {
 protected:
  [[nodiscard]] tools::Experiment Prepared(const std::string& text, const std::vector<std::string>& sets = {}) const {
    Write("witness.txtpb", text);
    return tools::Prepare(tools::Load(Path("witness.txtpb"), sets, "").value(), "").value();
  }

  // In `traces`, "<a|b>" is a for the witness and b for the nodes. With b for both, the invariant must not be violated.
  [[nodiscard]] std::string Deviating(const std::string& invariant, const std::string& traces,
                                      const std::string& rest = "") const {
    const std::vector<std::string> parts = absl::StrSplit(traces, absl::ByAnyChar("<|>"));
    const auto with = [&](const std::string& value) {
      return Prepared("traces { " + parts.at(0) + value + parts.at(3) + " } " + rest,
                      {"traces.generated.services=3", "run.duration=10s", "run.until=" + invariant});
    };
    const tools::Experiment of_nodes = with(parts.at(2));
    EXPECT_THAT(ViolationOf(of_nodes, of_nodes.traffic), testing::Not(testing::StartsWith(invariant)));
    const std::string violation = ViolationOf(with(parts.at(1)), of_nodes.traffic);
    EXPECT_THAT(violation, testing::StartsWith(invariant));
    return violation;
  }
  [[nodiscard]] std::string InTier(const std::string& invariant, const std::string& tier,
                                   const std::string& rest = "") const {
    return Deviating(invariant,
                     "generated { rich: true failed_traces: '30%' slow: '20%' } exporter { schedule_delay: '100ms' } "
                     "tiers { name: 'a' " +
                         tier + " }",
                     rest);
  }
  [[nodiscard]] std::string InSampler(const std::string& invariant, const std::string& sampler) const {
    return InTier(invariant, "tail_sampling { decision_wait: '1s' " + sampler + " }");
  }
};

constexpr const char* kLoss = "justified-loss";
constexpr const char* kWaits = "configured-waits";
constexpr const char* kLimits = "configured-limits";
constexpr const char* kPolicy = "sampling-policy";
constexpr const char* kDown = "faults { kind: 'crash' at: '1s' lasts: '8s' targets: 'all' }";
constexpr const char* kSilent = "faults { kind: 'pause' at: '1s' lasts: '8s' targets: 'all' }";

TEST_F(Witness, ComparesGeneratedSpansWithTheLoad) {
  EXPECT_THAT(Deviating("span-integrity", "generated { failed_traces: '<50|0>%' }"),
              HasSubstr("status code is 0, but its application meant 2"));
  EXPECT_THAT(Deviating("span-integrity", "generated { rich: <true|false> }"), HasSubstr("attribute is empty"));
  EXPECT_THAT(Deviating("call-tree", "generated { rich: <true|false> }"),
              HasSubstr(R"(adds "hop0=0", but passed on "entry=0")"));
  EXPECT_THAT(Deviating(kWaits, "generated { work: '<1|2>s' }"), HasSubstr("to end a span"));
  EXPECT_THAT(Deviating(kLimits, "generated { shared_ids: <false|true> }"), HasSubstr("reports of one span is 2"));
}

// The schema gives the list of fields, so a new one cannot be forgotten.
TEST_F(Witness, NamesEachFieldThatIsMissingFromTheBytes) {
  const tracing::GeneratedSpan span{{1, 2}, {3}, {4}, 5, 6, 7, 2, "a=1", true, UINT64_MAX};
  const tracing::Batch whole = tracing::EncodeSpans(tracing::Service::Rich("shop"), {&span, 1});
  tools::Experiment experiment = Prepared("traces { generated { services: 1 } } run { duration: '1s' }");
  const auto replaying = [&](const std::string& bytes) {
    auto traffic = std::make_shared<collector::Traffic>(*experiment.traffic);
    traffic->recorded = {{{}, tracing::Batch::FromOwn(bytes, {whole.spans().front()}, "shop")}};
    return traffic;
  };
  experiment.traffic = replaying(std::string(whole.bytes()));
  EXPECT_EQ(ViolationOf(experiment, replaying(tracing::Decode(whole).SerializeAsString())), "");
  for (std::size_t level = 0; level < 3; ++level) {
    for (int number = 0;; ++number) {
      auto request = tracing::Decode(whole);
      auto* const resource = request.mutable_resource_spans(0);
      const std::array<google::protobuf::Message*, 3> levels{resource, resource->mutable_scope_spans(0),
                                                             resource->mutable_scope_spans(0)->mutable_spans(0)};
      google::protobuf::Message& message = *levels.at(level);
      if (number == message.GetDescriptor()->field_count()) break;
      message.GetReflection()->ClearField(&message, message.GetDescriptor()->field(number));
      const std::string name(message.GetDescriptor()->field(number)->name());
      EXPECT_THAT(ViolationOf(experiment, replaying(request.SerializeAsString())),
                  AllOf(HasSubstr("span-integrity"),
                        HasSubstr(name.ends_with("spans") ? "readable spans is 0" : name.substr(0, name.size() - 1))));
    }
  }
}

TEST_F(Witness, DamagedHeadersBlameNoService) {
  for (const std::string mode : {"strip", "truncate", "parent", "tracestate"}) {
    Write("damage.txtpb",
          "traces { generated { services: 12 rich: true depth: 5 } } expect { holds: 'call-tree' } faults { kind: "
          "'header_damage' "
          "every: '1s' lasts: '1s' targets: 'application' params { key: 'mode' value: '" +
              mode + "' } }");
    Exits(0, "run damage.txtpb");
  }
}

TEST_F(Witness, JudgesTheExporterOfAnSdk) {
  EXPECT_THAT(Deviating(kLoss, "exporter { max_queue: <9|8> }"),
              HasSubstr("(queue_full), but the queue would have held only 9 of 9"));
  EXPECT_THAT(Deviating(kLimits, "exporter { max_queue: <8|9> }", kSilent), HasSubstr("queue is 9"));
  EXPECT_THAT(Deviating(kLimits, "exporter { max_batch: <8|9> }"), HasSubstr("batch is 9"));
  EXPECT_THAT(Deviating(kWaits, "exporter { max_batch: <8|9> }"), HasSubstr("to export a finished span"));
  EXPECT_THAT(Deviating(kWaits, "exporter { schedule_delay: '<1|2>s' }"), HasSubstr("to export a finished span"));
  EXPECT_THAT(Deviating(kWaits, "exporter { timeout: '<1|2>s' }", kSilent),
              HasSubstr("answer to an export, but its settings allow 1.0"));
  EXPECT_THAT(Deviating(kWaits, "exporter { timeout: '<2|1>s' }", kSilent),
              HasSubstr("answer to an export, but had to wait 2.0"));
  EXPECT_THAT(Deviating(kWaits, "exporter { initial_backoff: '<4|1>s' }", kDown),
              HasSubstr("to retry an export, but had to wait"));
  EXPECT_THAT(Deviating(kLoss, "exporter { initial_backoff: '100ms' give_up: '<5|1>s' }", kDown),
              HasSubstr("(gave_up)"));
  EXPECT_THAT(Deviating(kLimits, "exporter { initial_backoff: '100ms' give_up: '<1|5>s' }", kDown),
              HasSubstr("export that allows no retry"));
}

TEST_F(Witness, JudgesASendingQueue) {
  EXPECT_THAT(InTier(kLoss, "batch {} exporters { sending_queue { queue_size: <3|2> } }", kDown),
              HasSubstr("only 3 of 3"));
  EXPECT_THAT(InTier(kLoss, "exporters { sending_queue { queue_size: 2 block_on_overflow: <true|false> } }", kDown),
              HasSubstr("block_on_overflow"));
  EXPECT_THAT(InTier(kLoss, "exporters { retry_on_failure { enabled: <true|false> } }", kDown), HasSubstr("(gave_up)"));
  EXPECT_THAT(InTier(kLimits, "exporters { sending_queue { num_consumers: <2|3> } }", kDown),
              HasSubstr("in flight is 3"));
  EXPECT_THAT(InTier(kWaits, "exporters { sending_queue { num_consumers: <3|2> } }", kDown),
              HasSubstr("free consumer"));
  EXPECT_THAT(InTier(kWaits, "exporters { timeout: '<1|2>s' }", kSilent), HasSubstr("for the answer"));
  EXPECT_THAT(InTier(kWaits, "exporters { type: '<otlp_http|otlp>' }", kDown), HasSubstr("to reconnect"));
}

TEST_F(Witness, ComparesAPersistentQueueWithItsDisk) {
  EXPECT_THAT(InTier(kLimits, "exporters { sending_queue { storage: '<file_storage|>' } }"),
              HasSubstr("differs from its disk"));
}

TEST_F(Witness, AStandbyGetsExactlyTheFailedRequests) {
  const auto waiting = [&](const std::string& choice) {
    return InTier(kLimits,
                  "exporters { retry_on_failure { enabled: false } sending_queue { wait_for_result: " + choice +
                      " } } exporters { standby: true }",
                  kDown);
  };
  EXPECT_THAT(waiting("<false|true>"), HasSubstr("had not failed them"));
  EXPECT_THAT(waiting("<true|false>"), HasSubstr("its standby did not get"));
}

TEST_F(Witness, AFailureReachesTheSenderOnlyIfNoStandbyTakesTheSpans) {
  const std::string no_retries = "exporters { retry_on_failure { enabled: false } sending_queue { ";
  EXPECT_THAT(InTier(kLimits, no_retries + "wait_for_result: <true|false> batch {} } }", kDown),
              HasSubstr("was not told of"));
  EXPECT_THAT(InTier(kLoss, no_retries + "enabled: false } } <exporters { standby: true }|>", kDown),
              HasSubstr("refused an export"));
}

TEST_F(Witness, ASpanIsJudgedEvenIfItsDamageGetsItSampledOut) {
  EXPECT_THAT(Deviating("span-integrity",
                        "generated { failed_traces: '<50|0>%' } "
                        "tiers { name: 'a' tail_sampling { policies { status_code: 'ERROR' } } }"),
              HasSubstr("has a span whose status code is 0"));
}

TEST_F(Witness, JudgesProcessorsAndTheReceiver) {
  EXPECT_THAT(InTier(kWaits, "batch { timeout: '<1|2>s' }"), HasSubstr("to release a batch"));
  EXPECT_THAT(InTier(kLimits, "batch { send_batch_size: 2 send_batch_max_size: <2|3> }"), HasSubstr("batch is 3"));
  EXPECT_THAT(InTier(kWaits, "groupbytrace { wait_duration: '<2|1>s' }"), HasSubstr("grouped trace, but had to wait"));
  EXPECT_THAT(InTier(kLoss, "groupbytrace { num_traces: <5|4> }"),
              HasSubstr("at most 4 newer traces were in memory, and num_traces is 5"));
  EXPECT_THAT(InTier(kLimits, "groupbytrace { num_traces: <4|5> }"), HasSubstr("traces in memory is 5"));
  EXPECT_THAT(InTier(kLoss, "max_span_size: <1000|150>"), HasSubstr("(rejected)"));
  EXPECT_THAT(InTier(kLoss, "memory_limiter { limit_mib: <9|1> span_bytes: 20000 }", kDown),
              HasSubstr("refused an export, but its spans needed"));
}

TEST_F(Witness, ARefusalMayShareItsStepWithOlderWork) {
  Write("busy.txtpb",
        "traces { source: 'sdk-shop-json' tiers { name: 'a' releases_per_second: 5 batch { send_batch_size: 10 } "
        "memory_limiter { limit_mib: 2 span_bytes: 30000 status: 500 } exporters {} exporters { standby: true } } } "
        "cluster { clock { timer_slack: '0s..50ms' } } expect { holds: 'justified-loss' }");
  Exits(0, "run busy.txtpb --seeds 1..20");
}

TEST_F(Witness, TheStoryOfARefusalIsAboutNoAcceptedSpan) {
  const auto with_limit = [&](const std::string& mib) {
    return Prepared(
        "traces { generated { services: 3 } exporter { schedule_delay: '100ms' } tiers { name: 'a' "
        "memory_limiter { span_bytes: 20000 limit_mib: " +
            mib + " } } } " + kDown,
        {"run.duration=10s", "run.until=justified-loss"});
  };
  const tools::Experiment meant = with_limit("9");
  const Traffic of_nodes = with_limit("1").traffic;
  tools::story::Subjects subjects;
  const auto run = [&](invariants::Monitor* observer) { return RunDeviating(meant, of_nodes, observer); };
  const sim::Report report = tools::story::FindSubject(run, {}, subjects).value();
  EXPECT_THAT(report.violation.value_or(sim::Violation{}).explanation, HasSubstr("refused an export"));
  EXPECT_FALSE(subjects.found.has_value());
}

TEST_F(Witness, ARunThatEndsEarlyCountsItsStoredSpans) {
  EXPECT_THAT(Exits(0, "run full_queues"), HasSubstr("4,430 of 11,056 stored, 4,430 acknowledged"));
}

TEST_F(Witness, ANoteSaysThatTheDisksOverrideAQueuesFsync) {
  Write("queue.txtpb",
        "traces { generated { services: 3 } "
        "tiers { name: 'a' exporters { sending_queue { storage: 'file_storage' } } } } "
        "cluster { disk { write_back: '30s' } }");
  EXPECT_THAT(Exits(0, "run queue.txtpb"), AllOf(HasSubstr("without fsync, because cluster.disk.write_back"),
                                                 testing::Not(HasSubstr("syncs every request"))));
}

TEST_F(Witness, ACampaignThatLosesEverySpanIsInconclusive) {
  Write("useless.txtpb", "traces { generated { services: 3 } tiers { name: 'g' max_span_size: 1 } }");
  Write("useful.txtpb", "traces { generated { services: 3 } tiers { name: 'g' } }");
  const auto names_it = AllOf(HasSubstr("useless.txtpb plain_backend: runs lost spans, and none stored any"),
                              testing::Not(HasSubstr("useful.txtpb")));
  EXPECT_THAT(Exits(2, "fuzz useless.txtpb useful.txtpb --explore --runs 8 --corpus both"), names_it);
  EXPECT_THAT(Exits(2, "merge merged both"), names_it);
  Exits(0, "fuzz useful.txtpb --explore --runs 4");
  EXPECT_THAT(Exits(2, "run useless.txtpb --set swarm.explore=true --set expect.pooled=true --seeds 1..4"),
              HasSubstr("runs lost spans, and none stored any"));
}

TEST_F(Witness, ASamplerDoesNotHideThatNothingIsStored) {
  Write("useless.txtpb",
        "traces { generated { services: 3 } tiers { name: 'g' tail_sampling { policies { probabilistic: '50%' } } } "
        "tiers { name: 'h' max_span_size: 10 } }");
  EXPECT_THAT(Exits(2, "fuzz useless.txtpb --explore --runs 6"), HasSubstr("none stored any"));
}

TEST_F(Witness, ExploringBlamesNoInnocentScenario) {
  const std::string traces = "traces { generated { services: 3 } tiers { name: 'g' ";
  for (const std::string& text : {traces + "tail_sampling { hand_over: true } } }", traces + "assemble {} } }",
                                  traces + "} } faults { kind: 'crash' at: '15s' lasts: '1s' }"}) {
    Write("innocent.txtpb", text);
    EXPECT_THAT(Exits(0, "fuzz innocent.txtpb --explore --runs 12"), HasSubstr(" 0 violated")) << text;
  }
}

TEST_F(Witness, ASwarmLeavesTimeForAGivenFaultAndRespectsASmallSkew) {
  Write("rare.txtpb",
        "cluster { protocol: 'raft' } workload { clients: 3 } swarm {} faults { kind: 'crash' every: '15s' lasts: '1s' "
        "}");
  EXPECT_THAT(Exits(0, "run rare.txtpb --set expect.pooled=true --verbose"), HasSubstr(R"(duration: "30s")"));
  Write("skew.txtpb",
        "traces { generated { services: 3 } tiers { name: 'g' assemble { max_clock_skew: '100ms' } } } run { duration: "
        "'150s' }");
  Exits(0, "fuzz skew.txtpb --explore --seeds 6..6");
}

TEST_F(Witness, NoNoteDeniesWhatSpansMayHave) {
  Write("keys.txtpb",
        "traces { generated { services: 3 rich: true } tiers { name: 'g' tail_sampling { decision_wait: '1s' "
        "policy { type: 'numeric_attribute' key: 'items' min_value: '5' } policy { type: 'status_code' status_codes: "
        "'ERROR' } } } }");
  EXPECT_THAT(Exits(0, "run keys.txtpb --set swarm.explore=true --set expect.pooled=true"),
              testing::Not(HasSubstr("no generated span")));
}

TEST_F(Witness, ARequestThatNeverFitsItsQueueIsUndecided) {
  Write("large.txtpb",
        "traces { generated { services: 3 } tiers { name: 'g' exporters { sending_queue { sizer: 'items' queue_size: "
        "60 } } } }");
  EXPECT_THAT(Exits(2, "run large.txtpb"), HasSubstr("larger than its queue_size"));
  Write("shared.txtpb",
        "traces { generated { services: 3 } tiers { name: 'a' like: 'collector' exporters { type: 'load_balancing' "
        "protocol { otlp { sending_queue { storage: 'file_storage' } } } } } tiers { name: 'b' nodes: 2 } }");
  EXPECT_THAT(Exits(2, "run shared.txtpb"), HasSubstr("can never take"));
}

TEST_F(Witness, JudgesWhenAndHowLongADecisionIsMade) {
  const std::string half = " policies { probabilistic: '50%' } ";
  EXPECT_THAT(InTier(kWaits, "tail_sampling { decision_wait: '<3|2>s'" + half + "}"),
              HasSubstr("to decide about a trace, but had to wait 3.0"));
  EXPECT_THAT(InTier(kWaits, "tail_sampling { decision_wait: '<2|3>s'" + half + "}"),
              HasSubstr("to decide about a trace, but its settings allow 3.0"));
  EXPECT_THAT(InSampler(kPolicy, "decision_cache { sampled_cache_size: <100|2> }" + half),
              HasSubstr("forgot its decision"));
  EXPECT_THAT(InSampler(kPolicy, "num_traces: <1000|50>" + half), HasSubstr("forgot its decision"));
  EXPECT_THAT(InTier(kWaits, "assemble { late_spans: true quiet: '<2|1>s'" + half + "}"),
              HasSubstr("to decide about a trace"));
  EXPECT_THAT(InTier(kPolicy, "assemble { late_spans: true policies { latency: '<1|9>s' } }"),
              HasSubstr("but its policies keep"));
}

// Each trace is quiet for long enough, but a slow parent is still missing.
TEST_F(Witness, LateSpansExcuseNoEarlyDecision) {
  EXPECT_THAT(Deviating(kWaits,
                        "generated { slow: '50%' slow_work: '3s' } exporter { schedule_delay: '100ms' } tiers { name: "
                        "'a' assemble { late_spans: true quiet: '500ms' timeout: '<2|1>s' } }"),
              HasSubstr("got its first span, but timeout is 2.0"));
}

TEST_F(Witness, ARetryBeforeTheTimeoutRepeatsItsSpansWithoutACause) {
  EXPECT_THAT(InTier("justified-repeats",
                     "exporters { timeout: '<5|1>s' retry_on_failure { initial_interval: '100ms' } }", kSilent),
              HasSubstr("has received it once and sent it 2 times"));
}

TEST_F(Witness, SeesTheExecutionsOfEachProtocol) {
  Write("calm.txtpb",
        "traces { generated { services: 3 } } run { duration: '5s' } expect { holds: 'justified-repeats' }");
  for (const std::string protocol : {"raft", "multi_paxos", "zab", "gossip", "causal_broadcast", "virtual_synchrony"}) {
    Exits(0, "run calm.txtpb --protocol " + protocol);
  }
}

TEST_F(Witness, EvaluatesEachKindOfPolicy) {
  for (const std::string policy :
       {"'probabilistic' sampling_percentage: '<50|0>'", "'latency' threshold_ms: <3|4>",
        "'span_count' min_spans: <2|3>", "'status_code' status_codes: '<ERROR|OK>'",
        "'string_attribute' key: 'route' values: '/cart' invert_match: <false|true>",
        "'numeric_attribute' key: 'items' min_value: '<50|60>'",
        "'boolean_attribute' key: 'cached' value: <true|false>", "'trace_state' key: 'hop1' values: '<1|2>'",
        "'rate_limiting' spans_per_second: <10|9>", "'bytes_limiting' bytes_per_second: <5000|500>",
        "'composite' max_total_spans_per_second: <10|9> sub_policy { type: 'always_sample' percent: 100 }",
        "'<and|not>' sub_policy { type: 'trace_flags' }"}) {
    SCOPED_TRACE(policy);
    EXPECT_THAT(InSampler(kPolicy, "policy { type: " + policy + " }"), HasSubstr("but its policies"));
  }
}

TEST_F(Witness, JudgesABalancersList) {
  EXPECT_THAT(
      InTier("fresh-routing",
             "exporters { type: 'loadbalancing' resolver { interval: '<1s|1h>' } } } tiers { name: 'b' nodes: 2",
             "faults { kind: 'crash' at: '1s' lasts: '5s' targets: 'tier:b/0' }"),
      HasSubstr("which has not been ready for 1."));
}

TEST_F(Witness, NamesTheWantedTracesThatADecisionCameTooEarlyFor) {
  Write("late.txtpb",
        "traces { generated { services: 3 slow: '10%' slow_work: '4s' } exporter { schedule_delay: '100ms' } "
        "tiers { name: 'a' tail_sampling { decision_wait: '1s' policies { latency: '3s' } } } }");
  const auto counts = [&](const std::string& wait) {
    const auto experiment =
        tools::Prepare(tools::Load(Path("late.txtpb"), {"a.tail_sampling.decision_wait=" + wait}, "").value(), "");
    return tools::Run(experiment.value(), {.seed = 1}).value().tiers.value();
  };
  const sim::TierCounts hasty = counts("1s"), patient = counts("9s");
  EXPECT_EQ(patient.traces.decided_too_early, 0U);
  EXPECT_EQ(hasty.traces.decided_too_early, patient.traces.whole);
  ASSERT_FALSE(hasty.decided_too_early.empty());
  EXPECT_THAT(Exits(2, "run late.txtpb"), HasSubstr("such as " + hasty.decided_too_early.front()));
  EXPECT_THAT(Exits(2, "fuzz late.txtpb --runs 2"), HasSubstr("too early "));
}

TEST(ReadContext, AcceptsOnlyValidHeaders) {
  const std::string valid = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  const facts::WireContext context = tools::witness::ReadContext(valid, "a=1,b=2");
  EXPECT_EQ(context.trace, (facts::TraceId{0x0af7651916cd43dd, 0x8448eb211c80319c}));
  EXPECT_EQ(context.parent, 0xb7ad6b7169203331);
  EXPECT_EQ(context.flags, 1);
  EXPECT_EQ(context.state, "a=1,b=2");
  EXPECT_EQ(tools::witness::ReadContext(valid, "a=1=").state, "");
  for (std::size_t at = 0; at < valid.size(); ++at)
    EXPECT_EQ(tools::witness::ReadContext(std::string(valid).replace(at, 1, "A"), "").parent, 0U) << at;
}

}  // namespace
}  // namespace witness_test
