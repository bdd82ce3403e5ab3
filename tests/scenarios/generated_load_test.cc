// Generated load: its rate and shares, its independence of the collectors, the exporters' endpoints, and its headers.
#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/collector/requests.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_builder.h"
#include "protocols/tracing/span_ref.h"
#include "scenarios/format/load.h"
#include "tests/harness/workspace.h"
#include "tools/running/experiment.h"

namespace generated_load_test {
namespace {

using ::testing::HasSubstr;
using Texts = std::vector<std::string>;

constexpr const char* kBase = R"(
  cluster { protocol: "raft" nodes: 1 }
  traces { generated { spans_per_second: 100 } exporter { schedule_delay: "1s" } tiers { name: "g" nodes: 2 } }
  run { duration: "5s" settle: "40s" }
)";

auto Load(const Texts& sets, const std::string& faults = "") {
  return scenarios::ParseScenario(kBase + faults, {.name = "x", .file = "x.txtpb", .folder = ""}, sets);
}

sim::Report Play(const Texts& sets, const std::string& faults = "") {
  sim::Report report =
      tools::Run(tools::Prepare(Load(sets, faults).value(), "").value(), {.seed = 1, .record = true}).value();
  EXPECT_FALSE(report.violation) << report.violation->monitor << ": " << report.violation->explanation;
  return report;
}

// The lines of the recording that have this text, each from that text on.
Texts Lines(const sim::Report& report, const std::string& text) {
  Texts lines;
  for (const std::string& line : report.recording) {
    if (const std::size_t at = line.find(text); at != std::string::npos) lines.push_back(line.substr(at));
  }
  return lines;
}

TEST(GeneratedLoad, HasTheWantedRate) {
  const std::string rate = "traces.generated.spans_per_second=";
  for (const Texts& sets : {Texts{"run.duration=50s"},
                            {rate + "1000", "traces.generated.services=1", "cluster.clock.timer_slack=5ms"},
                            {rate + "1000", "traces.generated.services=2", "traces.generated.shared_ids=true",
                             "traces.generated.early_reports=true"}}) {
    const sim::SpanCounts spans = *Play(sets).spans;
    EXPECT_NEAR(spans.emitted, 5000, 100) << sets.back();
    EXPECT_EQ(spans.stored, spans.emitted) << sets.back();
  }
}

// In a Poisson process, 9.5 % of the gaps are below a tenth of the mean, and 5 % above three times the mean.
TEST(GeneratedLoad, ArrivalsAreIrregularUpToTheHighestRate) {
  const collector::GeneratedConfig config{.services = 1, .spans_per_second = 1'000'000};
  core::Seeded seeded(1);
  std::uint64_t draws = 0, short_gaps = 0, long_gaps = 0;
  collector::Arrivals arrivals;
  core::LocalTime now{};
  for (int i = 0; i < 10'000; ++i) {
    arrivals.Plan(now, config, [&](std::uint64_t bound) { return seeded.Choose({.occurrence = draws++}, bound); });
    const core::Duration gap = arrivals.planned.back().at - now;
    arrivals.planned.pop_back();
    short_gaps += gap.count() < 100;
    long_gaps += gap.count() > 3000;
    now += gap;
  }
  EXPECT_NEAR(now.time_since_epoch().count(), 10'000'000, 20'000);
  EXPECT_NEAR(short_gaps, 950, 150);
  EXPECT_NEAR(long_gaps, 500, 150);
}

// The fact's fingerprint covers every field of a span, including its times.
TEST(GeneratedLoad, IsTheSameWhateverTheCollectorsDo) {
  const Texts rough{"traces.generated.spans_per_second=0",
                    "traces.generated.services=4",
                    "cluster.clock.offset=1s",
                    "cluster.clock.drift=1%",
                    "cluster.exports.loss=5%",
                    "cluster.exports.duplicate=5%",
                    "cluster.exports.base_latency=1ms..5ms"};
  for (Texts sets : {Texts{}, rough}) {
    const Texts usual = Lines(Play(sets), "SpanEmitted");
    EXPECT_GT(usual.size(), 200U);
    sets.insert(sets.end(), {"g.nodes=5", "cluster.nodes=2", "traces.exporter.schedule_delay=300ms",
                             "traces.exporter.initial_backoff=100ms"});
    EXPECT_EQ(
        Lines(Play(sets, R"(faults { kind: "export_refusal" at: "1s" lasts: "2s" targets: "tier:g" })"), "SpanEmitted"),
        usual);
  }
}

TEST(GeneratedLoad, ServicesExportAtDifferentTimes) {
  const sim::Report report =
      Play({"traces.exporter.schedule_delay=10s", "run.duration=1s", "run.settle=4s", "traces.generated.services=40"});
  EXPECT_NEAR(Lines(report, "ApplicationTimer{Schedule").size(), 20, 10) << "half of the first period is over";
}

TEST(GeneratedLoad, SamplersFindTheFailedAndTheSlowShare) {
  for (Texts sets : {Texts{"traces.generated.failed_traces=25%", "g.tail_sampling.policies.status_code=ERROR"},
                     {"traces.generated.slow_traces=25%", "g.tail_sampling.policies.latency=900ms"}}) {
    sets.insert(sets.end(), {"g.nodes=1", "g.tail_sampling.decision_wait=8s", "run.duration=20s"});
    const sim::Report report = Play(sets);
    EXPECT_NEAR(report.tiers->traces.whole, static_cast<double>(report.spans->traces) / 4, 35) << sets[0];
    EXPECT_EQ(report.tiers->traces.whole + report.tiers->traces.sampled_out, report.spans->traces);
  }
}

TEST(GeneratedLoad, PaddedSpansHaveTheWantedSizeAndDecode) {
  const std::vector<tracing::GeneratedSpan> spans{{{1, 2}, {3}, {4}, 5, 6, 7, 2, "entry=1", true}, {{1, 2}, {4}}};
  for (const std::uint32_t size : {82, 209, 210, 211, 20'000, 1'000'000}) {
    tracing::Service service = tracing::Service::Named("cart");
    service.span_size = size;
    const tracing::Batch batch = tracing::EncodeSpans(service, spans);
    const tracing::Batch decoded = tracing::Batch::FromBytes(std::string(batch.bytes())).value();
    EXPECT_TRUE(std::ranges::equal(batch.spans(), decoded.spans()));
    EXPECT_THAT(tracing::WriteJson(tracing::Decode(batch)), HasSubstr(R"("traceState":"entry=1")"));
    for (const tracing::SpanRef& span : tracing::Split(batch)) EXPECT_EQ(span.encoded_size(), size);
  }
  EXPECT_EQ(Play({"traces.generated.span_size=600", "g.max_span_size=599"}).spans->stored, 0U);
  EXPECT_TRUE(Play({"traces.generated.span_size=600", "g.max_span_size=600"}).spans->dropped.empty());
}

TEST(GeneratedLoad, SettingsAreBounded) {
  for (const std::string set : {"spans_per_second=1000001", "span_size=1000001", "failed_traces=101%", "slow_traces=x"})
    EXPECT_THAT(Load({"traces.generated." + set}).status().ToString(), HasSubstr(set.substr(0, set.find('=')) + ": "));
}

TEST(Endpoints, OnlyAnSdkStaysWithACollectorThatIsDown) {
  const std::string crash = R"(faults { kind: "crash" at: "1ms" lasts: "19s" targets: "tier:g/0" })";
  EXPECT_GT(Play({"run.duration=20s", "traces.exporter.like=sdk"}, crash).spans->dropped["gave_up"], 0U);
  EXPECT_TRUE(Play({"run.duration=20s", "traces.exporter.deadline=10s"}, crash).spans->dropped.empty());
}

// An SDK's timeout equals its deadline, so only a failure before the timeout leaves time for a retry.
TEST(Endpoints, ARefusedOrResetConnectionFailsBeforeTheTimeout) {
  const auto gave_up = [](const std::string& kind) {
    return Play({"traces.tiers=", "traces.exporter.like=sdk", "traces.transport=messages",
                 "cluster.exports.latency=400ms"},
                R"(faults { at: "2s" lasts: "2s" targets: "all" kind: )" + kind + "}")
        .spans->dropped["gave_up"];
  };
  EXPECT_EQ(gave_up(R"("crash")"), 0U);
  EXPECT_GT(gave_up(R"("packet_loss" params { key: "chance" value: "100%" })"), 0U);
}

// Each trace has at most one call. Every call has the victim at one end.
sim::Report Damaged(const std::string& mode, const std::string& chance = "50%") {
  return Play({"traces.generated.services=2", "traces.generated.depth=1", "traces.generated.fan_out=1"},
              R"(faults { kind: "header_damage" at: "1s" lasts: "2s" params { key: "mode" value: ")" + mode +
                  R"(" } params { key: "chance" value: ")" + chance + "\" } }");
}

TEST(Headers, CallsCarryTheRandomFlagAndPassOnTheirTracestate) {
  const sim::Report report = Play({});
  std::set<std::string> traces, states;
  for (const std::string& call : Lines(report, "Call{")) {
    EXPECT_THAT(call, HasSubstr("-03 entry="));
    traces.insert(call.substr(0, 40));
    states.insert(call.substr(0, 40) + call.substr(call.find(' ')));
  }
  EXPECT_GT(traces.size(), 50U);
  EXPECT_EQ(states.size(), traces.size());
  EXPECT_EQ(report.spans->broken_traces, 0U);
}

TEST(Headers, EachDamagedTraceparentBreaksATraceAndLosesNoSpan) {
  const sim::Report whole = Damaged("strip", "0%");
  EXPECT_EQ(whole.faults[0].effects, 0U);
  for (const std::string mode : {"strip", "truncate", "parent", "tracestate"}) {
    const sim::Report report = Damaged(mode);
    const std::uint64_t calls = report.faults[0].effects;
    EXPECT_GT(calls, 15U) << mode;
    EXPECT_EQ(report.spans->stored, whole.spans->emitted) << mode;
    EXPECT_EQ(report.spans->broken_traces, mode == "tracestate" ? 0 : calls) << mode;
    EXPECT_EQ(report.spans->traces - whole.spans->traces, mode == "strip" || mode == "truncate" ? calls : 0) << mode;
    EXPECT_NE(Lines(report, "SpanEmitted"), Lines(whole, "SpanEmitted")) << mode;
  }
}

// The grouper has room for the one trace in flight, but not for the second one that a stripped call starts.
TEST(Headers, TheFaultIsReportedSavedAndKeptByShrinking) {
  const harness::Workspace here;
  here.Write("x.txtpb", R"(
    traces {
      generated { services: 2 every: "1s" depth: 1 fan_out: 1 }
      exporter { max_batch: 1 }
      tiers { name: "g" groupbytrace { wait_duration: "200ms" num_traces: 1 } }
    }
    faults { kind: "clock_step" at: "100ms" lasts: "100ms" }
    faults { kind: "header_damage" at: "500ms" lasts: "9s" }
    run { duration: "10s" }
    expect { max_dropped: "0%" })");
  here.Exits(0, "run x.txtpb --set faults=");
  EXPECT_THAT(here.Exits(1, "run x.txtpb --save x.seed"), HasSubstr(", by damaged headers"));
  EXPECT_THAT(here.Exits(1, "run x.txtpb --format json"), HasSubstr("\"broken_traces\":"));
  here.Exits(0, "shrink x.seed -o small.seed --max-events 100000");
  here.Exits(0, "replay x.seed small.seed");
  const std::string shrunk = here.Read("small.seed");
  EXPECT_THAT(shrunk.substr(0, shrunk.find("\nsearch {")),
              testing::AllOf(HasSubstr("header_damage"), testing::Not(HasSubstr("clock_step"))));
}

}  // namespace
}  // namespace generated_load_test
