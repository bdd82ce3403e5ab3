// A test program as the workload. It runs once, on a machine of its own, and its exit status is an assertion.
//
// A test that passes is evidence only of the faults between a server's first answer and the last one.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/text.h"
#include "sim/faults/fault.h"
#include "tools/programs/own_faults.h"
#include "tools/programs/program.h"
#include "tools/programs/runners/failed_tests.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace {

constexpr core::RequestId kTheTest{core::ClientId{0}, 1};
constexpr const char* kPassedTooEarly = "passed before any fault had an effect; make it last longer";

struct PassedTest {
  core::TrueTime first_heard{};
  core::TrueTime ended{};
  Ending ending{};
  std::map<core::NodeId, core::TrueTime> last_heard{};
};

class TestProgram final : public Program {
 public:
  TestProgram(Host& host, Setup& setup, std::optional<PassedTest>& passed)
      : Program(host, setup.plan.programs->machines[host.node()]), setup_(setup), passed_(passed) {}

  void Receive(std::uint32_t from, const sim::programs::Packet& packet) override {
    const bool is_server = from < setup_.plan.nodes || sim::programs::HasObjectStore(setup_.plan);
    if (!first_heard_ && !packet.bytes.empty() && is_server) first_heard_ = host().now();
    if (!packet.bytes.empty() && from < setup_.plan.nodes) last_heard_[core::NodeId{from}] = host().now();
    has_connected_ = has_connected_ || packet.kind == sim::programs::Packet::Kind::kSynAck;
    Program::Receive(from, packet);
  }

  void OnLogged(const std::string& line) override { failed_.Read(line); }

  bool JudgeExit(const Ending& ending) override {
    const sim::Plan& plan = setup_.plan;
    if (StatusOf(ending.exit) != 0) {
      ReportFailure(ending);
    } else if (!first_heard_) {
      setup_.evidence.Failed(kTheTest, "passed, but no server had sent it anything");
    } else {
      const bool is_early = ending.is_before_faults && HasFaults(plan);
      if (!is_early) host().Announce(facts::AssertionHeld{});
      // In a campaign, an early end may be bad luck. In a replay, it must not pass for a fix.
      if (is_early && plan.windows) {
        setup_.evidence.Failed(kTheTest, kPassedTooEarly);
      } else {
        setup_.evidence.Acknowledged(kTheTest);
        passed_ = {*first_heard_, host().now(), ending, last_heard_};
      }
    }
    return true;
  }

 private:
  void ReportFailure(const Ending& ending) {
    const std::string exits = WordsOf(acts::Exits{ending.exit});
    std::string what = "fails the test: it " + exits;
    if (!sim::programs::QuirksOf(setup_.plan).takes_tests_at_their_word) {
      ThrowIfServersAreBlameless(ending, exits);
      TakeNamesFromJUnit();
      if (const std::string names = failed_.Names(); !names.empty()) what += "; failed: " + names;
    }
    if (!ending.log.lines.empty()) what += "; its log ends with" + ending.log.Text(" | ");
    setup_.evidence.Failed(kTheTest, exits);
    host().Fail(facts::AssertionFailed{"c0", what}, {.signature = "fails the test: " + failed_.Signature(ending.log),
                                                     .tests = failed_.After(failed_.first())});
  }

  void TakeNamesFromJUnit() {
    const sim::programs::MachinePlan& plan = setup_.plan.programs->machines[host().node()];
    const std::optional<JUnitResults> results = FindJUnitResults(*machine(), plan);
    if (results && (results->is_named || failed_.all().empty()) &&
        std::ranges::any_of(results->cases, &JUnitCase::has_failed))
      failed_.Replace(results->cases);
  }

  // No fault can have disturbed a test that has not sent a packet.
  void ThrowIfServersAreBlameless(const Ending& ending, const std::string& exits) const {
    if (first_heard_ || has_connected_ || (ending.first_sent && !ending.is_before_faults)) return;
    const char* const advice =
        ending.first_sent ? "; if the servers start slowly, give them ready.command or ready.logged" : "";
    throw Misconfigured(exits + " before it has reached a server" + advice + host().LastOutput());
  }

  Setup& setup_;
  std::optional<PassedTest>& passed_;
  FailedTests failed_;
  std::optional<core::TrueTime> first_heard_;
  std::map<core::NodeId, core::TrueTime> last_heard_;
  bool has_connected_ = false;
};

bool StopsAProgram(const sim::FaultWindow& window, const sim::Plan& plan) {
  const auto is_its_stop = [&](const sim::programs::OperationPlan& operation) {
    return operation.stops && std::ranges::count(window.params, core::Parameter{"name", operation.name}) > 0;
  };
  return sim::StopOf(window.kind, window.params) != sim::FaultTraits::Stop::kNone ||
         std::ranges::any_of(plan.programs->operators,
                             [&](const auto& one) { return std::ranges::any_of(one.operations, is_its_stop); });
}

// Compares the windows of a run with the times of its test. Each result is empty if the rule is met.
struct TestTiming {
  const sim::Plan& plan;
  const sim::Report& report;
  const PassedTest& test;

  // Each of the scenario's own faults must begin while the test runs. Of a recurring one, one window is enough.
  [[nodiscard]] std::string WhyLate() const {
    std::set<std::uint32_t> late = test.ending.own_faults;
    for (const sim::FaultWindow& window : report.windows) {
      if (core::TrueTime{window.begin} < test.ended) late.erase(window.fault);
    }
    for (const sim::FaultWindow& window : report.windows) {
      if (late.contains(window.fault)) return Named(window) + " began after the test had ended at " + Time(test.ended);
    }
    return "";
  }

  // Some fault must meet the test. If the scenario stops a program, a stop must: a pause shows no loss of data.
  [[nodiscard]] std::string WhyEarly() const {
    std::vector<sim::FaultWindow> windows = report.windows;
    const auto is_own_stop = [this](const sim::FaultWindow& window) {
      return test.ending.own_faults.contains(window.fault) && StopsAProgram(window, plan);
    };
    if (std::ranges::any_of(windows, is_own_stop))
      std::erase_if(windows, [this](const sim::FaultWindow& window) { return !StopsAProgram(window, plan); });
    if (windows.empty() || plan.programs->attacks_first_start) return "";
    std::string unanswered;
    for (const sim::FaultWindow& window : windows) {
      if (!Meets(window)) continue;
      if (IsAnsweredAfter(window)) return "";
      unanswered = "no server answered the test after " + Named(window) + "; let the test wait for an answer";
    }
    if (!unanswered.empty()) return unanswered;
    return Named(*std::ranges::min_element(windows, {}, &sim::FaultWindow::begin)) +
           " came before any server had answered the test, at " + Time(test.first_heard) +
           "; move it, or give the servers ready.command or ready.logged";
  }

  // An answer of a stopped node counts only after its restart, since it may have been on its way.
  [[nodiscard]] bool IsAnsweredAfter(const sim::FaultWindow& window) const {
    const bool is_down = StopsAProgram(window, plan) && !sim::TraitsOf(window.kind).stops_in_window;
    return std::ranges::any_of(test.last_heard, [&](const auto& heard) {
      return heard.second >
             core::TrueTime{is_down && std::ranges::count(window.nodes, heard.first) > 0 ? window.end : window.begin};
    });
  }

  // Whether the fault overlapped the test. If `bootstrap` has stored data, a fault before the first request counts too.
  [[nodiscard]] bool Meets(const sim::FaultWindow& window) const {
    const bool is_instant = StopsAProgram(window, plan) && !sim::TraitsOf(window.kind).stops_in_window;
    const core::TrueTime begin{window.begin}, end{is_instant ? window.begin : window.end};
    const bool is_preloaded =
        std::ranges::any_of(plan.programs->operators, [](const auto& one) { return !one.after_start.empty(); });
    return begin < test.ended &&
           (end > test.first_heard || (is_preloaded && begin < test.ending.first_sent.value_or(begin)));
  }

  [[nodiscard]] std::string Named(const sim::FaultWindow& window) const {
    return "the fault " + window.kind + " at " + Time(core::TrueTime{window.begin});
  }
  // As the scenario counts it.
  [[nodiscard]] std::string Time(core::TrueTime time) const { return core::Text(time - report.programs->storm_began); }
};

class TestWorkload final : public Workload {
 public:
  explicit TestWorkload(Setup& setup) : setup_(setup) { setup.evidence.Begin(kTheTest, {kTestOperation}, false); }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() == FirstClientOf(setup_.plan)) return std::make_unique<TestProgram>(host, setup_, passed_);
    return std::make_unique<Program>(host, setup_.plan.programs->machines[host.node()]);
  }

  // Without effect if the test has a result.
  void AtEnd(TellFact /*tell*/) override {
    setup_.evidence.Failed(kTheTest, "did not end; run.settle gives it more time");
  }

  void Finish(sim::Report& report) override {
    if (!passed_ || sim::programs::QuirksOf(setup_.plan).takes_tests_at_their_word) return;
    const TestTiming timing{setup_.plan, report, *passed_};
    std::string why = timing.WhyLate();
    if (passed_->ending.is_before_faults && HasFaults(setup_.plan))
      why = std::string("the test ") + kPassedTooEarly + (why.empty() ? "" : ": " + why);
    if (why.empty()) why = timing.WhyEarly();
    if (!why.empty()) report.programs->evidence.push_back(UntestedBecause(std::move(why)));
  }

 private:
  Setup& setup_;
  std::optional<PassedTest> passed_;
};

}  // namespace

std::unique_ptr<Workload> MakeTestWorkload(Setup& setup) { return std::make_unique<TestWorkload>(setup); }

}  // namespace tools::programs
