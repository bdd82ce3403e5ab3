// A user's backend is judged by its answers alone. One that does nothing useful never holds, and gets its reason.
#include <algorithm>
#include <cstdint>
#include <set>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "rapidcheck.h"
#include "sim/results/service_levels.h"
#include "tools/bind_backend.h"
#include "tools/properties/drawn_run.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/running/experiment.h"
#include "tools/running/summary.h"
#include "tools/running/verdicts/verdict.h"

namespace tools::backend_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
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
  kHidesForAMinute,
  kRepairsOnRead,
  kLosesByPlace,
  kLosesByTrace,
  kLosesBySize,
  kLosesByAge,
  kClears,
  kSkipsWhenBusy,
  kIgnoresChildren,
  kEmptyCheckpoint
};

struct Pass {
  backend::ExportId id;
  backend::Spans spans;
};
struct Saved {
  backend::Spans spans;
};
struct Snapshot {
  static constexpr bool kCheckpoint = true;
  bool is_empty = true;
};
struct Pull {
  backend::TraceId trace;
};

std::set<core::Fingerprint> lost_spans;  // that a defect has dropped on purpose

// An export visits every node in turn, and the last one acknowledges it. So each node can answer alone.
struct Node {
  struct Config {
    std::uint32_t nodes = 3;
    Defect defect = Defect::kNone;

    std::uint32_t one_in = 1;

    static void ForEachParameter(auto&& f) {
      f("defect", &Config::defect, "the planted bug");
      f("one_in", &Config::one_in, "how rare its losses are");
    }
  };
  using Message = std::variant<Pass, Saved, Pull>;
  using Record = std::variant<Saved, Snapshot>;

  core::Map<backend::TraceId, backend::Spans> traces;
  core::Map<backend::ExportId, backend::Spans> buffered;

  void Replay(const Saved& record) {
    for (const backend::Span& span : record.spans) {
      backend::Spans& kept = traces[span.trace];
      if (std::ranges::count(kept, span.content, &backend::Span::content) == 0) kept.push_back(span);
    }
  }
  void Replay(const Snapshot& /*record*/) { traces.clear(); }
  void On(const backend::Export& m, auto& env) {
    env.Sometimes(!m.spans.empty(), "an export has spans"_name);
    env.Sometimes(m.spans.empty(), "an export is empty"_name);
    env.Log("takes ", m.spans);
    if (env.config().defect == Defect::kIgnoresChildren) {
      buffered[m.id] = m.spans;
      return env.Send(env.self(), Pass{m.id, m.spans});
    }
    if (env.config().defect != Defect::kRepairsOnRead) return On(env.self(), Pass{m.id, Kept(m.spans, env)}, env);
    On(env.self(), Saved{m.spans}, env);
    TellOthers(Saved{m.spans}, env);
    env.Acknowledge(m.id);
  }
  void On(core::NodeId /*from*/, const Pass& m, auto& env) {
    const Defect defect = env.config().defect;
    const bool is_busy = env.FaultPoint("node is busy"_name);
    if (is_busy && defect != Defect::kSkipsWhenBusy) return env.Refuse(m.id);
    if (defect == Defect::kClears && !m.spans.empty()) traces[m.spans[0].trace].clear();
    Saved saved{m.spans};
    if (defect == Defect::kIgnoresChildren)
      core::EraseIf(saved.spans, [](const backend::Span& span) { return IsValid(span.parent); });
    if (defect == Defect::kEmptyCheckpoint) env.Write(Snapshot{});
    if (!is_busy) On(env.self(), saved, env);
    const core::NodeId next{(core::Number(env.self()) + 1) % env.config().nodes};
    next == m.id.node || defect == Defect::kOneCopy ? env.Acknowledge(m.id) : env.Send(next, m);
  }
  void On(core::NodeId /*from*/, const Saved& m, auto& env) {
    Replay(m);
    if (env.config().defect != Defect::kMemory) env.Write(m);
  }
  void On(core::NodeId from, const Pull& m, auto& env) {
    env.Sometimes(true, "a node repairs a trace"_name);
    env.Send(from, Saved{traces[m.trace]});
  }
  static void TellOthers(const auto& message, auto& env) {
    for (std::uint32_t other = 1; other < env.config().nodes; ++other)
      env.Send(core::NodeId{(core::Number(env.self()) + other) % env.config().nodes}, message);
  }

  // Each of these defects loses at least the first span that it may lose.
  static bool Loses(const backend::Span& span, const auto& env) {
    const bool loses = lost_spans.empty() || span.content.low % env.config().one_in == 0;
    if (loses) lost_spans.insert(span.content);
    return lost_spans.contains(span.content);
  }
  static backend::Spans Kept(const backend::Spans& spans, const auto& env) {
    constexpr std::chrono::milliseconds kLong{4};
    const Defect defect = env.config().defect;
    backend::Spans kept;
    for (const backend::Span& span : spans) {
      const bool may_lose =
          (defect == Defect::kLosesByPlace && &span == &spans.back()) ||
          (defect == Defect::kLosesByTrace && span.trace.low % 7 == 0) ||
          (defect == Defect::kLosesBySize && core::Duration(span.end_nanos - span.start_nanos) > kLong);
      if (!may_lose || !Loses(span, env)) kept.push_back(span);
    }
    return kept;
  }

  void On(const backend::Query& m, auto& env) {
    const Defect defect = env.config().defect;
    if (defect == Defect::kSilent) return;
    if (defect == Defect::kFails || (defect == Defect::kFailsSome && m.trace.low % 4 == 0)) return env.Fail(m.id);
    const bool hides = defect == Defect::kHidesForAMinute && env.now().time_since_epoch() < std::chrono::minutes(1);
    if (defect == Defect::kEmpty || hides) return env.Answer(m.id, {});
    backend::Spans spans = traces[m.trace];
    if (defect == Defect::kRepairsOnRead) TellOthers(Pull{m.trace}, env);
    if (defect == Defect::kLosesByAge && env.now().time_since_epoch() > std::chrono::seconds(12))
      core::EraseIf(spans, [&](const backend::Span& span) { return Loses(span, env); });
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

Experiment ExperimentOf(const std::string& defect, Sets sets) {
  const std::string text = R"(cluster { protocol: "round" nodes: 3 }
                              traces { generated { services: 2 every: "200ms" }
                                       exporter { schedule_delay: "200ms" timeout: "1s" initial_backoff: "200ms" max_backoff: "1s" } }
                              faults { kind: "crash" at: "5s" lasts: "1s" targets: "n1" }
                              run { duration: "10s" })";
  sets.push_back("cluster.config.defect=" + defect);
  return Prepare(scenarios::ParseScenario(text, {}, sets).value(), "").value();
}

sim::Report Play(const std::string& defect, const Sets& sets = {}, std::uint64_t seed = 1) {
  lost_spans.clear();
  return Run(ExperimentOf(defect, sets), {.seed = seed}).value();
}

struct Told {
  std::string story, cause;
  std::string line_to_debug;
};
Told Tell(const std::string& defect, const Sets& sets) {
  const Explanation told = Explain(ExperimentOf(defect, sets), 1, {.runs = 0}).value();
  Told result;
  result.cause = told.losing_step;
  for (const story::Line* line : told.story->Choose(told.story->most_explained)) {
    result.story += told.story->Shortened(*line) + "\n";
    if (line->event == told.event_to_debug && line->proves) result.line_to_debug = told.story->Sentence(*line);
  }
  return result;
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
}

TEST_F(Backend, LossOrABandwidthExcusesNoTraceThatAlwaysFails) {
  for (const char* link : {"loss=0.1%", "loss=5%", "bandwidth=1GB/s", "bandwidth=100kB/s"}) {
    const Sets sets{std::string("cluster.network.") + link};
    for (const char* defect : {"fails", "fails_some", "silent"})
      EXPECT_THAT(Verdict(defect, sets), HasSubstr("queries-served: ")) << defect << " " << link;
    EXPECT_EQ(Verdict("none", sets), "holds") << link;
  }
}

TEST_F(Backend, NoReadRepairsTheLossThatTheAuditLooksFor) {
  const Sets cut{"faults[0].kind=partition", "faults[0].lasts=4s"};
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const sim::Report report = Play("repairs_on_read", cut, seed);
    ASSERT_TRUE(report.violation) << seed;
    EXPECT_THAT(report.violation->explanation, HasSubstr("when it was first read"));
    EXPECT_EQ(Play("none", cut, seed).outcome, sim::Outcome::kHolds);
  }
}

TEST_F(Backend, EveryLossIsFoundAndCountedHoweverRare) {
  constexpr int kCases = 24;
  rc::detail::TestParams params = rc::detail::configuration().testParams;
  params.maxSuccess = kCases;
  params.disableShrinking = true;
  const auto property = [] {
    const std::string defect = *rc::gen::element<std::string>("place", "trace", "size", "age");
    const int one_in = *rc::gen::element(1, 10, 10'000);
    const sim::Report report = Play("loses_by_" + defect,
                                    {"faults=", "traces.generated.every=", "traces.generated.spans_per_second=1200",
                                     "cluster.nodes=2", "cluster.config.one_in=" + std::to_string(one_in)},
                                    *rc::gen::arbitrary<std::uint32_t>());
    RC_ASSERT(report.spans->acknowledged > 10'000U);
    RC_ASSERT(report.violation.has_value());
    RC_ASSERT(report.spans->account->unknown == 0U);
    RC_ASSERT(report.spans->lost == lost_spans.size());
  };
  const rc::detail::TestResult result = rc::detail::checkTestable(property, rc::detail::TestMetadata{}, params);
  std::ostringstream message;
  rc::detail::printResultMessage(result, message);
  EXPECT_TRUE(result.is<rc::detail::SuccessResult>()) << message.str();
}

TEST_F(Backend, SpansBeyondTheBudgetOfTheAuditAreUnknown) {
  const Sets budget{"traces.readers.audited_traces=3", "traces.readers.traces=1"};
  const sim::SpanCounts spans = Play("none", budget).spans.value();
  EXPECT_GT(spans.account->unknown, spans.acknowledged / 2);
  EXPECT_EQ(spans.stored + spans.account->unknown, spans.acknowledged);
  EXPECT_GT(spans.fates.unknown, spans.fates.whole);
  EXPECT_EQ(Verdict("none", budget), "holds");
  for (const char* limit : {"expect.max_dropped=1%", "expect.max_partial_traces=1%"}) {
    EXPECT_EQ(Verdict("none", {budget[0], budget[1], limit}), "inconclusive");
    EXPECT_EQ(Verdict("none", {limit}), "holds");
  }
}

TEST_F(Backend, TheBudgetOfTheAuditGoesToUnreadTraces) {
  EXPECT_EQ(Play("none", {"traces.readers.audited_traces=3"}).levels->queries->audit.unread, 3U);
}

TEST_F(Backend, AStopIsACrashForANodeThatDoesNotDrain) {
  EXPECT_TRUE(Play("none", {"faults[0].kind=shutdown", "traces.readers.crashes=0"}).beyond_promise);
  EXPECT_FALSE(Play("none", {"faults[0].kind=shutdown", "traces.readers.crashes=1"}).beyond_promise);
}

TEST_F(Backend, TheStoryNamesTheStepThatRemovesTheSpan) {
  const Told told = Tell("clears", {"faults=", "traces.generated.work=50ms..300ms"});
  EXPECT_THAT(told.line_to_debug, HasSubstr("removes the span from `traces` when it handles `"));
  EXPECT_THAT(told.cause, AllOf(HasSubstr("hears from "), HasSubstr("removes from traces")));
  EXPECT_THAT(told.story, AllOf(HasSubstr("logs: takes [this span"), HasSubstr("to its disk in `Saved`"),
                                Not(HasSubstr("SpanId{")), Not(HasSubstr("answers a query with the span"))));
}

TEST_F(Backend, TheStoryNamesTheStepThatIgnoresABufferedSpan) {
  EXPECT_THAT(Tell("ignores_children", {"faults=", "cluster.nodes=1"}).line_to_debug,
              HasSubstr("does not store the span when it handles `Pass`, and has it only in `buffered`"));
}

TEST_F(Backend, TheStoryNamesTheCheckpointThatOmitsTheSpan) {
  EXPECT_THAT(Tell("empty_checkpoint", {}).line_to_debug, HasSubstr("by a checkpoint without the span"));
}

TEST_F(Backend, TheStoryShowsTheMessageThatWasCut) {
  const Told told = Tell("repairs_on_read", {"faults[0].kind=partition", "faults[0].lasts=4s"});
  EXPECT_THAT(told.story, testing::ContainsRegex("sends the span to n. in `Saved`.*cut by a partition"));
  EXPECT_THAT(told.line_to_debug, HasSubstr("answer"));
}

TEST_F(Backend, TheStoryTellsACrashFromAWrongAnswer) {
  EXPECT_EQ(Tell("memory", {}).cause, "goes down with the span");
  EXPECT_EQ(Tell("empty", {}).cause, "answers without the span");
}

TEST_F(Backend, ARunListsAssertionsThatItNeverReaches) {
  const sim::AssertionCounts counts = Play("none").assertions;
  EXPECT_GT(counts.at({"sometimes", "an export has spans"}).held, 0U);
  EXPECT_THAT(AssertionLines(counts),
              AllOf(HasSubstr("1 of 3 satisfied"), HasSubstr("never true: sometimes \"an export is"),
                    HasSubstr("never reached: sometimes \"a node repairs")));
}

TEST_F(Backend, AFaultPointOpensARareBranchOnlyDuringItsWindow) {
  const Sets point{"faults[0].kind=fault_point", "faults[0].params.name=node is busy", "faults[0].params.chance=100%"};
  EXPECT_EQ(Verdict("skips_when_busy"), "holds");
  EXPECT_EQ(Verdict("none", point), "holds");
  const Told told = Tell("skips_when_busy", point);
  EXPECT_THAT(told.story, HasSubstr("n1 takes the fault point \"node is busy\""));
  EXPECT_THAT(told.line_to_debug, HasSubstr("n1 keeps the span in no field when it handles `"));
}

TEST_F(Backend, ASwarmTurnsFaultPointsOn) {
  const Experiment swarm =
      Prepare(Load("swarm", {"cluster.protocol=round", "cluster.config.defect=skips_when_busy"}).value(), "").value();
  Summary summary;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) summary.Add(tools::Run(swarm, {.seed = seed}).value());
  EXPECT_GT(summary.violated, 0U);
  EXPECT_LE(summary.violated, summary.faults.at("fault_point").windows);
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

TEST_F(Backend, ARunBeyondThePromiseIsUntested) {
  const sim::Report report = Play("memory", {"traces.readers.promise=at once", "traces.readers.crashes=0"});
  EXPECT_TRUE(IsUntested(report));
  EXPECT_EQ(report.beyond_promise, std::chrono::seconds(5));
  for (const char* rule : {"trace-completeness", "timely-answers", "queries-served"})
    EXPECT_THAT(sim::NeedsOf(rule, report.not_judged), HasSubstr("traces.readers.crashes")) << rule;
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
