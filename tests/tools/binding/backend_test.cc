// A user's backend is judged by its answers alone. One that does nothing useful never holds, and gets its reason.
#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "sim/service_levels.h"
#include "tools/bind_backend.h"
#include "tools/experiments/experiment.h"
#include "tools/experiments/summary.h"
#include "tools/properties/drawn_run.h"

namespace tools::backend_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using Sets = std::vector<std::string>;

enum class Defect : std::uint8_t {
  kNone,
  kEmpty,
  kFails,
  kFailsSome,
  kSilent,
  kInvents,
  kReparents,
  kRetimes,
  kMixes,
  kOneCopy,
  kMemory,
  kHidesForAMinute
};

struct Pass {
  backend::ExportId id;
  backend::Spans spans;
};
struct Saved {
  backend::Spans spans;
};

// An export visits every node in turn, and the last one acknowledges it. So each node can answer alone.
struct Node {
  struct Config {
    std::uint32_t nodes = 3;
    Defect defect = Defect::kNone;

    static void ForEachParameter(auto&& f) { f("defect", &Config::defect, "the planted bug"); }
  };
  using Message = std::variant<Pass>;
  using Record = std::variant<Saved>;

  core::Map<backend::TraceId, backend::Spans> traces;

  void Replay(const Saved& record) {
    for (const backend::Span& span : record.spans) traces[span.trace].push_back(span);
  }
  void On(const backend::Export& m, auto& env) { On(env.self(), Pass{m.id, m.spans}, env); }
  void On(core::NodeId /*from*/, const Pass& m, auto& env) {
    Replay(Saved{m.spans});
    if (env.config().defect != Defect::kMemory) env.Write(Saved{m.spans});
    const core::NodeId next{(core::Number(env.self()) + 1) % env.config().nodes};
    next == m.id.node || env.config().defect == Defect::kOneCopy ? env.Acknowledge(m.id) : env.Send(next, m);
  }
  void On(const backend::Query& m, auto& env) {
    const Defect defect = env.config().defect;
    if (defect == Defect::kSilent) return;
    if (defect == Defect::kFails || (defect == Defect::kFailsSome && m.trace.low % 4 == 0)) return env.Fail(m.id);
    const bool hides = defect == Defect::kHidesForAMinute && env.now().time_since_epoch() < std::chrono::minutes(1);
    if (defect == Defect::kEmpty || hides) return env.Answer(m.id, {});
    backend::Spans spans = traces[m.trace];
    if (defect == Defect::kInvents) spans.push_back({.trace = m.trace, .id = {7}, .content = {7, 7}, .valid = true});
    if (defect == Defect::kMixes) spans = traces.begin()->second;
    if (defect == Defect::kReparents && !spans.empty()) ++spans.back().parent.value;
    if (defect == Defect::kRetimes && !spans.empty()) spans.back().end_nanos /= 1000;
    env.Answer(m.id, spans);
  }
};

// It stays out of the catalog, which other tests list.
class Backend : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    AddUnlisted(internal::CatalogEntryOf("round", "", internal::BoundBackend<Node>(), Origin::kUser));
  }
};

sim::Report Play(const std::string& defect, Sets sets = {}) {
  const std::string text = R"(cluster { protocol: "round" nodes: 3 }
                              traces { generated { services: 2 every: "200ms" }
                                       exporter { schedule_delay: "200ms" timeout: "1s" initial_backoff: "200ms" max_backoff: "1s" } }
                              faults { kind: "crash" at: "5s" lasts: "1s" targets: "n1" }
                              run { duration: "10s" })";
  sets.push_back("cluster.config.defect=" + defect);
  return Run(Prepare(scenarios::ParseScenario(text, {}, sets).value(), "").value(), {.seed = 1}).value();
}

std::string Verdict(const std::string& defect, const Sets& sets = {}) {
  const sim::Report report = Play(defect, sets);
  if (report.violation) return report.violation->monitor + ": " + report.violation->explanation;
  return report.outcome == sim::Outcome::kHolds ? "holds" : "inconclusive";
}

TEST_F(Backend, ACorrectOneHoldsWithoutAShortAnswer) {
  const sim::Report report = Play("none", {"traces.readers.promise=at once"});
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  const sim::QueryCounts& queries = report.levels->queries.value();
  EXPECT_GT(queries.answered, 10 * queries.traces);
  EXPECT_GT(queries.traces, report.spans->traces / 2);
  EXPECT_EQ(queries.short_answers, 0U);
  EXPECT_EQ(report.spans->lost, 0U);
}

TEST_F(Backend, OneThatReturnsNothingDoesNotHold) {
  EXPECT_THAT(Verdict("empty"), AllOf(HasSubstr("trace-completeness: "), HasSubstr("with 0 of its")));
  EXPECT_THAT(Verdict("empty", {"traces.readers.promise=2s"}), HasSubstr("timely-answers: "));
  for (const char* defect : {"fails", "fails_some", "silent"})
    EXPECT_THAT(Verdict(defect), HasSubstr("queries-served: no query for the trace")) << defect;
  EXPECT_EQ(Verdict("fails", {"cluster.network.loss=1%"}), "inconclusive");
}

TEST_F(Backend, ReadersResumeTheirTracesAfterACrash) {
  EXPECT_THAT(Verdict("memory", {"faults[1].kind=crash", "faults[1].targets=service-0", "faults[1].at=9900ms",
                                 "faults[1].lasts=100ms"}),
              HasSubstr("trace-completeness: "));
}

TEST_F(Backend, AnAnswerHasOnlySpansAsTheyWereSent) {
  EXPECT_THAT(Verdict("invents"), AllOf(HasSubstr("span-integrity: "), HasSubstr("that nobody emitted")));
  EXPECT_THAT(Verdict("reparents"), HasSubstr("whose ids differ"));
  EXPECT_THAT(Verdict("retimes"), HasSubstr("whose start or end differs"));
  EXPECT_THAT(Verdict("mixes"), HasSubstr("of another trace"));
}

TEST_F(Backend, TooFewCopiesShowInTheAnswers) {
  for (const char* defect : {"one_copy", "memory"}) EXPECT_THAT(Verdict(defect), HasSubstr("trace-completeness: "));
}

TEST_F(Backend, ASpanThatNoFinalAnswerHasIsLost) {
  const sim::Report report = Play("empty");
  EXPECT_GT(report.spans->account->lost.at({"cluster", "not_returned"}), report.spans->acknowledged / 2);
  EXPECT_GT(report.levels->queries->until_whole.never(), 0U);
}

TEST_F(Backend, CrashesBeyondThePromiseOnlyCount) {
  const sim::Report report = Play("memory", {"traces.readers.promise=at once", "traces.readers.crashes=0"});
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  EXPECT_EQ(report.levels->queries->lapsed_at, std::chrono::seconds(5));
  EXPECT_GT(report.levels->queries->short_answers, 0U);
  EXPECT_THAT(Verdict("memory", {"traces.readers.promise=at once", "traces.readers.crashes=1"}),
              HasSubstr("timely-answers: "));
}

TEST_F(Backend, AnAbsenceProvesNoLossBeforeTheHorizon) {
  EXPECT_THAT(Verdict("hides_for_a_minute", {"run.settle=20s"}), HasSubstr("trace-completeness: "));
  EXPECT_EQ(Verdict("hides_for_a_minute", {"run.settle=2s"}), "inconclusive");
  const sim::Report report = Play("hides_for_a_minute", {"run.settle=20s", "traces.readers.horizon=2m"});
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  EXPECT_GT(report.levels->queries->until_whole.Median(), std::chrono::seconds(50));
  EXPECT_EQ(report.levels->queries->until_whole.never(), 0U);
}

TEST_F(Backend, APromiseToSurviveALostNodeIsTested) {
  const auto violations = [](const Sets& sets) {
    Summary summary;
    const Experiment swarm = Prepare(Load("swarm", sets).value(), "").value();
    for (std::uint64_t seed = 1; seed <= 60; ++seed) summary.Add(tools::Run(swarm, {.seed = seed}).value());
    return summary.violated;
  };
  EXPECT_EQ(violations({"cluster.protocol=round"}), 0U);
  EXPECT_GT(violations({"cluster.protocol=round", "traces.readers.lost_nodes=1"}), 0U);
}

TEST_F(Backend, APropertyDrawsItsRuns) {
  EXPECT_EQ(ViolatedBy(DrawRun("round", 1)), "");
  EXPECT_THAT(ViolatedBy(DrawRun("round", 1, "swarm", {"cluster.config.defect=invents"})), HasSubstr("span-integrity"));
}

TEST(SpanCausalityOfAnswers, ASpanMustHaveReachedTheBackend) {
  const auto violation = [](std::uint32_t receiver) {
    const auto monitor = invariants::Find("span-causality")->make();
    invariants::Story story(*monitor);
    story(6, facts::ReaderStarted{.members = 3});
    story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
    story(receiver, facts::SpanCarried{{1, 1}});
    story(6, facts::SpanReturned{{1, 1}, {0, 1}, 1, 0});
    return monitor->violation;
  };
  EXPECT_EQ(violation(2), "");
  EXPECT_THAT(violation(3), HasSubstr("no delivered message had brought to the backend"));
}

}  // namespace
}  // namespace tools::backend_test
