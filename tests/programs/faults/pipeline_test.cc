// Traces through programs. The relay (tests/programs/guests/relay.cc) stands in for a Collector.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"

namespace pipeline_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class Relays : public testing::Test, public harness::Workspace {
 protected:
  static std::string Relay(const std::string& name, const std::string& arguments, const std::string& more = "") {
    return "programs { name: '" + name + "' nodes: 1 command: '" GUESTS "/relay " + arguments + "' " + more + " }";
  }
  std::string RunPrograms(int code, const std::string& programs, const std::string& rest,
                          const std::string& flags = "") {
    Write("a.txtpb", "cluster { " + programs + R"( }
      traces {
        generated { services: 2 every: "200ms" }
        exporter { schedule_delay: "500ms" timeout: "2s" initial_backoff: "500ms" max_backoff: "1s" }
      }
      run { duration: "6s" settle: "300s" })" +
                         rest);
    return Exits(code, "run a.txtpb --allow-programs " + flags);
  }
  std::string Run(int code, const std::string& mode, const std::string& rest = "", const std::string& flags = "") {
    return RunPrograms(code, Relay("relay", mode + " backend"), rest, flags);
  }
  static std::string Violates(const std::string& name) { return "expect { violates: '" + name + "' }"; }
  // The relay crashes while it holds spans.
  static std::string Crash(const std::string& keeps) {
    return "faults { kind: 'crash' at: '1s' lasts: '4s' targets: 'backend' }"
           "faults { kind: 'crash' at: '3s' lasts: '1s' targets: 'n0' params { key: 'keeps' value: '" +
           keeps + "' } }";
  }
  static std::string Refusal(const std::string& answer) {
    return "faults { kind: 'export_refusal' at: '1s' lasts: '2s' targets: 'backend' params { key: 'answer' value: '" +
           answer + "' } }";
  }

  const std::string lossless = R"(expect { max_dropped: "0%"
      holds: ["trace-completeness", "span-integrity", "span-causality", "context-causality", "span-delivery"] })";
  const std::string incomplete = Violates("trace-completeness");
};

TEST_F(Relays, TwoCorrectTiersLoseNothingUnderFaults) {
  RunPrograms(0, Relay("gateway", "correct backend") + Relay("agent", "correct n0", "otlp_port: 4318"), lossless + R"(
      faults { kind: "crash" every: "1s..3s" lasts: "100ms..1s" targets: "any" }
      faults { kind: "crash" every: "2s..4s" lasts: "1s" targets: "backend" }
      faults { kind: "pause" every: "2s..4s" lasts: "3s" targets: ["any", "backend", "application"] }
      faults { kind: "partition" every: "2s..4s" lasts: "1s" })",
              "--seeds 1..5");
}

TEST_F(Relays, AQueueInMemoryIsLostInAKill) {
  Run(0, "forgets", lossless);
  EXPECT_THAT(Run(0, "forgets", Crash("all") + incomplete, "--save a.seed"),
              AllOf(ContainsRegex("n0 acknowledged a span of the trace .* and n0 restarted at 4"),
                    HasSubstr("missing_in_programs")));
  EXPECT_THAT(Faultline("replay a.seed --allow-programs").out, HasSubstr("REPRODUCED"));
  Exits(0, "view a.seed --no-twin --allow-programs");
  const std::string page = Read("a.html");
  EXPECT_THAT(page.substr(0, page.find("\"runs\":")),
              AllOf(ContainsRegex("Backlog.*Outages"), HasSubstr(R"("stage":1,"fate":"lost","reason":"missing")")));
}

TEST_F(Relays, AnUnsyncedQueueIsLostOnlyInAPowerFailure) {
  Run(0, "unsynced", Crash("all") + lossless);
  Run(0, "unsynced", Crash("synced") + incomplete, "--save a.seed");
  EXPECT_THAT(Exits(0, "view a.seed --as svg -o - --allow-programs"), HasSubstr("n0 loses power"));
  Run(0, "correct", Crash("synced") + lossless);
}

TEST_F(Relays, AScenarioMayAllowLosses) {
  EXPECT_THAT(Run(0, "drops", incomplete), HasSubstr("expect.max_dropped"));
  Run(0, "drops", "expect { max_dropped: '60%' }");
  EXPECT_THAT(Run(1, "drops", "expect { max_dropped: '1%' }"), HasSubstr("the scenario allows 1%"));
}

TEST_F(Relays, AMissingSpanMayStillBeQueuedAfterAShortWait) {
  EXPECT_THAT(Run(2, "drops", "", "--set run.settle=20s"), HasSubstr("set run.settle="));
}

TEST_F(Relays, OnlyAttributesMayChange) {
  Run(0, "relabels", lossless, "--set traces.generated.shared_ids=true --set traces.generated.span_size=300");
  EXPECT_THAT(Run(0, "renames", Violates("span-integrity")), HasSubstr("with another name"));
  EXPECT_THAT(Run(0, "invents", Violates("span-integrity")), HasSubstr("no application sent"));
  EXPECT_THAT(Run(0, "reparents", Violates("context-causality")), HasSubstr("parent differs"));
}

TEST_F(Relays, IntendedEditsHideNoLoss) {
  const std::string gap = "expect { known_gaps { monitor: 'span-integrity' reason: 'on purpose' } }";
  EXPECT_THAT(Run(0, "renames", gap), HasSubstr(" 0 in flight"));
  EXPECT_THAT(Run(1, "invents", gap), HasSubstr("had not reached the backend"));
}

TEST_F(Relays, DeclaredLossesAreCountedAndNotMissing) {
  EXPECT_THAT(Run(0, "rejects"), AllOf(HasSubstr("dropped: rejected"), Not(HasSubstr("missing"))));
  EXPECT_THAT(Run(0, "correct", Refusal("permanent")), HasSubstr("dropped: refused"));
  EXPECT_THAT(Run(1, "correct", Refusal("permanent") + lossless), HasSubstr("were refused or rejected"));
  EXPECT_THAT(Run(2, "fails"), HasSubstr("HTTP 500"));
}

TEST_F(Relays, EachReceiverMustAcceptSpansAfterHealing) {
  EXPECT_THAT(Run(2, "tires"), HasSubstr("no export was acknowledged after healing; the commonest error: HTTP 500"));
  const std::string good = Relay("good", "correct backend", "otlp_port: 4318");
  EXPECT_THAT(
      RunPrograms(2, good + Relay("bad", "fails backend", "otlp_port: 4318"), "", "--set traces.generated.services=8"),
      HasSubstr("not served by n1"));
}

TEST_F(Relays, ThrottlingOnlyDelays) {
  Run(0, "correct", Refusal("throttled") + lossless);
  Run(0, "throttles", lossless);
  EXPECT_THAT(Run(2, "throttles", "", "--set run.settle=10s"), HasSubstr("neither confirmed nor dropped"));
}

TEST_F(Relays, ApplicationsCrashAndShutDown) {
  Run(0, "correct", R"(
      faults { kind: "crash" every: "1s" lasts: "100ms" targets: "application" }
      faults { kind: "shutdown" at: "2500ms" lasts: "1s" targets: "application" })",
      "--save a.seed");
  Exits(0, "replay a.seed --allow-programs");
}

TEST_F(Relays, TheBackendTakesOtherNames) {
  const std::string relay = Relay("relay", "correct jaeger");
  EXPECT_THAT(RunPrograms(3, relay, ""), AllOf(HasSubstr("no program connected"), HasSubstr("no such host: jaeger")));
  EXPECT_THAT(RunPrograms(0, relay, lossless, "--set traces.backend.aliases=jaeger"), Not(HasSubstr("no effect")));
}

TEST_F(Relays, AConfiguredSamplerLosesOnlyTheTracesThatItKeeps) {
  Write("c.yaml", R"(
receivers: {otlp: {protocols: {http: {endpoint: "0.0.0.0:4318"}}}}
processors: {probabilistic_sampler: {sampling_percentage: 50}}
exporters: {otlp_http: {endpoint: "http://tempo:4318"}}
service: {pipelines: {traces: {receivers: [otlp], processors: [probabilistic_sampler], exporters: [otlp_http]}}})");
  const auto sampler = [](const std::string& mode) {
    return Relay("relay", mode + " tempo --config c.yaml", "files { from: 'c.yaml' }");
  };
  EXPECT_THAT(RunPrograms(0, sampler("samples"), lossless + Crash("synced")),
              ContainsRegex("[1-9][0-9]* whole, [1-9][0-9]* sampled out, 0 partial, 0 lost"));
  RunPrograms(1, sampler("forgets"), Crash("all"));
  RunPrograms(1, sampler("drops"), "");
}

TEST_F(Relays, MistakesNameTheirSetting) {
  EXPECT_THAT(Run(3, "tls"), AllOf(HasSubstr("TLS"), HasSubstr("endpoint: http://backend:4318")));
  EXPECT_THAT(Run(1, "strays"), HasSubstr("HTTP 404"));
  EXPECT_THAT(Run(2, "correct", "", "--set 'cluster.programs[0].otlp_port=80' --set run.settle=5s"),
              HasSubstr("0.0.0.0:80"));
  EXPECT_THAT(Run(3, "correct", "faults { kind: 'export_refusal' at: '1s' lasts: '1s' targets: 'n0' }"),
              HasSubstr("backend"));
}

}  // namespace
}  // namespace pipeline_test
