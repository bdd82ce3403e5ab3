// `run` itself detects a protocol that reads something from outside the run, even if no invariant is violated.
#include <chrono>
#include <cstdint>
#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/run_of_clients.h"
#include "tests/harness/temporary_folder.h"
#include "tools/bind.h"
#include "tools/commands/run_command.h"
#include "tools/support/exit_code.h"

namespace outside {

enum class Reads : std::uint8_t { kNothing, kClock, kAddress };

struct Config {
  std::uint32_t nodes = 3;
  Reads reads = Reads::kNothing;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("reads", &Config::reads, "what its handlers look at");
  }
  core::Duration RecoveryTimeout() const { return std::chrono::seconds(1); }
};

// Sends a number to its neighbour every 10 ms. The number is 7 unless the node reads from outside the run.
struct Node {
  struct Told {
    std::uint64_t number{};
  };
  using Message = std::variant<Told>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<facts::LeaderElected>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kTell };
  using Config = outside::Config;
  using Env = core::Env<Node>;

  std::uint64_t heard{};

  void Start(Env& env) { Next(env); }
  void Replay(const core::None&) {}
  void On(core::NodeId, const Told& m, Env&) { heard = m.number; }
  void On(core::RequestId id, const Request&, Env& env) { env.Reply(id, 1); }
  void On(Timer, Env& env) {
    env.Send(core::NodeId{(core::Number(env.self()) + 1) % env.config().nodes}, Told{Number(env.config().reads)});
    Next(env);
  }

  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t) {
    return draw(10);
  }

 private:
  static void Next(Env& env) { env.Arm(Timer::kTell, {std::chrono::milliseconds(10), std::chrono::milliseconds(10)}); }
  static std::uint64_t Number(Reads reads) {
    if (reads == Reads::kClock)
      return static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count());
    // The address of a new object reveals where this thread's heap is.
    const auto object = std::make_unique<std::uint64_t>();
    return reads == Reads::kAddress ? reinterpret_cast<std::uintptr_t>(object.get()) : 7;
  }
};
static_assert(core::Node<Node>);

}  // namespace outside

namespace tools::outside_test {
namespace {

using testing::HasSubstr;
using testing::Not;

struct Said {
  int code = -1;
  std::string errors;
};

Said RunWhatReads(const std::string& what, SeedRange seeds = {1, 1}) {
  Protocol protocol;
  protocol.name = "outside";
  protocol.parameters = internal::DescribeParameters<outside::Config>();
  protocol.check = internal::CheckConfig<outside::Config>;
  protocol.patience = [](const sim::Plan&) { return core::Duration(std::chrono::seconds(1)); };
  protocol.run = harness::RunOfClients<outside::Node>();
  AddToCatalog(std::move(protocol));

  const harness::TemporaryFolder folder;
  RunCommandOptions options;
  options.scenario = folder.Path("outside.txtpb");
  options.seeds = seeds;
  options.output.progress = false;
  EXPECT_TRUE(scenarios::WriteFile(options.scenario,
                                   "cluster { protocol: \"outside\" nodes: 3 }\n"
                                   "workload { clients: 1 think: \"10ms\" }\n"
                                   "run { duration: \"3s\" settle: \"2s\" }\n"
                                   "expect { holds: \"progress\" }\n")
                  .ok());
  options.sets = {"cluster.config.reads=" + what};
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  Said said;
  said.code = RunCommand(options);
  testing::internal::GetCapturedStdout();
  said.errors = testing::internal::GetCapturedStderr();
  return said;
}

TEST(Outside, ADeterministicProtocolPasses) {
  const Said said = RunWhatReads("nothing");
  EXPECT_EQ(said.code, kAsExpected);
  EXPECT_EQ(said.errors, "");
}

TEST(Outside, ReadingTheRealClockIsReportedWithTheFirstDifferingEvent) {
  for (const SeedRange seeds : {SeedRange{1, 1}, SeedRange{4, 9}}) {
    const Said said = RunWhatReads("clock", seeds);
    EXPECT_EQ(said.code, kNotDeterministic);
    EXPECT_THAT(said.errors, HasSubstr("not deterministic: seed " + std::to_string(seeds.first) + " gave digest "));
    EXPECT_THAT(said.errors, HasSubstr("first difference at event "));
    EXPECT_THAT(said.errors, HasSubstr(" heard: "));
    EXPECT_THAT(said.errors, HasSubstr("a handler of outside reads something from outside the run: a clock, "));
    EXPECT_THAT(said.errors, Not(HasSubstr("please report")));
  }
}

TEST(Outside, ReadingAHeapAddressIsReportedAsNondeterminism) {
  const Said said = RunWhatReads("address");
  EXPECT_EQ(said.code, kNotDeterministic);
  EXPECT_THAT(said.errors, HasSubstr("first difference at event "));
}

}  // namespace
}  // namespace tools::outside_test
