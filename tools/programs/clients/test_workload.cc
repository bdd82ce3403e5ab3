// A test program as the workload. It runs once, on a machine of its own, and its exit status is an assertion.
#include <memory>

#include "sim/pattern.h"
#include "tools/programs/program.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace {

constexpr core::RequestId kTheTest{core::ClientId{0}, 1};

class TestProgram final : public Program {
 public:
  TestProgram(Host& host, Setup& setup) : Program(host, setup.plan.programs->machines[host.node()]), setup_(setup) {}

  void Receive(std::uint32_t from, const sim::programs::Packet& packet) override {
    has_heard_ = has_heard_ || (!packet.bytes.empty() && from < setup_.plan.nodes);
    Program::Receive(from, packet);
  }

  bool JudgeExit(sim::programs::Exit exit, const LogExcerpt& log, bool is_before_faults) override {
    const std::string exits = WordsOf(acts::Exits{exit});
    if (StatusOf(exit) != 0) {
      setup_.evidence.Failed(kTheTest, exits);
      const std::string what = "fails the test: it " + exits;
      host().Fail(
          facts::AssertionFailed{"c0", log.lines.empty() ? what : what + "; its log ends with" + log.Text(" | ")},
          {.signature = "fails the test: " + sim::ShapeOf(log.FatalLine())});
    } else if (!has_heard_) {
      setup_.evidence.Failed(kTheTest, "passed, but no server had sent it anything");
    } else if (is_before_faults) {
      setup_.evidence.Failed(kTheTest, "passed before any fault had an effect; make it last longer");
    } else {
      setup_.evidence.Acknowledged(kTheTest);
      host().Announce(facts::AssertionHeld{});
    }
    return true;
  }

 private:
  Setup& setup_;
  bool has_heard_ = false;
};

class TestWorkload final : public Workload {
 public:
  explicit TestWorkload(Setup& setup) : setup_(setup) { setup.evidence.Begin(kTheTest, {kTestOperation}, false); }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() == setup_.plan.nodes) return std::make_unique<TestProgram>(host, setup_);
    return std::make_unique<Program>(host, setup_.plan.programs->machines[host.node()]);
  }

  // Without effect if the test has a result.
  void AtEnd(TellFact /*tell*/) override {
    setup_.evidence.Failed(kTheTest, "did not end; run.settle gives it more time");
  }

 private:
  Setup& setup_;
};

}  // namespace

std::unique_ptr<Workload> MakeTestWorkload(Setup& setup) { return std::make_unique<TestWorkload>(setup); }

}  // namespace tools::programs
