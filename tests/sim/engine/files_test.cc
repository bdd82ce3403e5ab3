// Files other than the journal, and the other services that a node can use as a process (protocols/core/process.h).
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/failed_check.h"
#include "tests/harness/world.h"

namespace sim::files_test {
namespace {

using namespace std::chrono_literals;
using core::OnFailure;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

struct Word {
  std::string text;
};
struct Node;
using Env = core::Env<Node>;
// The action of n0, 10 ms after its first start.
struct Script {
  std::uint32_t nodes = 2;
  std::function<void(Env&)> act;
};

// Announces each record that it stores, and each message and notification that it receives.
struct Node {
  using Message = std::variant<Word>;
  using Record = std::variant<Word>;
  using Fact = std::variant<Word>;
  using Request = core::None;
  using Reply = core::None;
  using Timer = core::None;
  using Config = Script;
  static constexpr std::uint32_t kExtraFiles = 2;

  std::string replayed;

  void Replay(const Word& record) { replayed += record.text; }
  void Start(Env& env) const {
    if (!replayed.empty()) env.Announce(Word{"replayed " + replayed});
    if (env.self() == core::NodeId{0} && env.wall() == core::WallTime{}) env.Arm({}, {10ms, 10ms});
  }
  static void On(Timer, Env& env) { env.config().act(env); }
  static void On(core::NodeId, const Word& message, Env& env) { env.Announce(Word{"heard " + message.text}); }
  static void On(core::RequestId, const Request&, Env&) {}
  template <class Announce>
  static void Stored(const Record& record, Announce&& announce) {
    announce(Word{"stored " + std::get<Word>(record).text});
  }
  static void OnWritten(std::uint32_t file, std::uint64_t records, bool durable, Env& env) {
    env.Announce(Word{core::Texts(records, durable ? " durable" : " failed", " in file ", file)});
  }
};

// Records lines such as "15 stored a": the time in milliseconds, and the event.
struct Listener : harness::Witness<Node> {
  std::vector<std::string> told;
  core::TrueTime now{};

  void OnTime(core::TrueTime time) override { now = time; }
  void OnFact(core::NodeId, const Node::Fact& fact) override { Keep(std::get<Word>(fact).text); }
  void OnEngineFact(core::NodeId, const facts::Engine& fact) override {
    if (std::holds_alternative<facts::Crashed>(fact)) Keep("crashed");
  }
  void Keep(const std::string& text) { told.push_back(core::Texts(now.time_since_epoch() / 1ms, " ", text)); }
};

FaultPlan Fault(std::string kind, core::Duration at, const char* node = "n0",
                std::vector<core::Parameter> params = {}) {
  return {std::move(kind), at, {}, Latency::Uniform(50ms, 50ms), {node}, std::move(params)};
}

// A packet takes 1 ms, and a sync 5 ms unless `sync` says otherwise.
std::vector<std::string> Play(std::function<void(Env&)> act, std::vector<FaultPlan> faults = {}, std::uint64_t seed = 1,
                              Latency sync = Latency::Uniform(5ms, 5ms)) {
  auto plan = std::make_shared<Plan>();
  plan->nodes = 2;
  plan->peer.latency = Latency::Uniform(1ms, 1ms);
  plan->disk.sync_latency = sync;
  plan->faults = std::move(faults);
  plan->storm = 1s;
  harness::World<Node> world(plan, Script{2, std::move(act)}, {2, 2}, seed);
  Listener listener;
  world.Start(listener);
  while (world.Step(listener)) continue;
  return listener.told;
}

void WriteTwo(Env& env) {
  env.WriteFile(0, Word{"a"}, OnFailure::kTell);
  env.AnnounceAfter(0, Word{"between"});
  env.WriteFile(0, Word{"b"}, OnFailure::kTell);
}

TEST(Files, AnnounceAfterWaitsForAFileButSendDoesNot) {
  const auto act = [](Env& env) {
    WriteTwo(env);
    env.Send(core::NodeId{1}, Word{"hello"});
  };
  EXPECT_THAT(Play(act),
              ElementsAre("11 heard hello", "15 stored a", "15 between", "15 stored b", "15 2 durable in file 0"));
}

TEST(Files, AWriteNeverOvertakesTheJournal) {
  const auto act = [](Env& env) {
    env.Write(Word{"term"});
    env.WriteFile(1, Word{"a"}, OnFailure::kTell);
  };
  EXPECT_THAT(Play(act), ElementsAre("20 stored a", "20 1 durable in file 1"));
}

TEST(Files, EitherOfTwoMayBeDurableFirst) {
  const auto act = [](Env& env) {
    env.WriteFile(0, Word{"a"}, OnFailure::kTell);
    env.WriteFile(1, Word{"b"}, OnFailure::kTell);
  };
  std::string first;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) first += Play(act, {}, seed, Latency::Uniform(1ms, 9ms))[0].back();
  EXPECT_THAT(first, testing::AllOf(Contains('a'), Contains('b')));
}

TEST(Files, AStalledDiskStallsItsFiles) {
  EXPECT_THAT(Play(WriteTwo, {Fault("disk_stall", 5ms, "n0", {{"by", "20ms"}})}), Contains("35 stored a"));
}

TEST(Files, AFailedSyncIsReportedAndStoresNothing) {
  for (const char* kind : {"sync_error", "disk_full"})
    EXPECT_THAT(Play(WriteTwo, {Fault(kind, 5ms)}), ElementsAre("15 between", "15 2 failed in file 0")) << kind;
}

TEST(Files, AFailedWriteInStopModeStopsTheProcess) {
  const auto act = [](Env& env) { env.WriteFile(0, Word{"a"}, OnFailure::kStop); };
  EXPECT_THAT(Play(act, {Fault("sync_error", 5ms)}), Contains("15 crashed"));
}

TEST(Files, TheFactsOfRecordsThatSurviveACrashAreAnnounced) {
  EXPECT_THAT(Play(WriteTwo, {Fault("crash", 12ms, "n0", {{"keeps", "all"}})}),
              ElementsAre("12 stored a", "12 between", "12 stored b", "12 crashed", "62 replayed ab"));
  EXPECT_THAT(Play(WriteTwo, {Fault("crash", 12ms, "n0", {{"keeps", "synced"}})}), ElementsAre("12 crashed"));
}

TEST(Files, TheFactsOfJournalRecordsThatSurviveACrashAreAnnounced) {
  const auto act = [](Env& env) {
    env.Write(Word{"vote"});
    env.Announce(Word{"voted"});
  };
  EXPECT_THAT(Play(act, {Fault("crash", 12ms, "n0", {{"keeps", "all"}})}), Contains("12 voted"));
  EXPECT_THAT(Play(act, {Fault("crash", 12ms, "n0", {{"keeps", "synced"}})}), Not(Contains("12 voted")));
}

TEST(Process, AnExitDropsTheOutputOfItsStepExceptTheExitFact) {
  const auto act = [](Env& env) {
    WriteTwo(env);
    env.Send(core::NodeId{1}, Word{"hello"});
    env.Exit(Word{"gave up"});
  };
  EXPECT_THAT(Play(act), ElementsAre("10 gave up", "10 crashed"));
}

TEST(Process, CanAskWhetherItsDiskIsFullAndALinkIsOpen) {
  const auto act = [](Env& env) {
    if (env.DiskIsFull()) env.Announce(Word{"full"});
    if (!env.LinkIsOpen(core::NodeId{1})) env.Announce(Word{"closed"});
  };
  EXPECT_THAT(Play(act), IsEmpty());
  EXPECT_THAT(Play(act, {Fault("disk_full", 5ms)}), ElementsAre("10 full"));
  EXPECT_THAT(Play(act, {Fault("partition", 5ms)}), ElementsAre("10 closed"));
  EXPECT_THAT(Play(act, {Fault("crash", 5ms, "n1")}), ElementsAre("5 crashed", "10 closed"));
}

TEST(Process, SendingToANonexistentNodeThrows) {
  const auto play = [] { Play([](Env& env) { env.Send(core::NodeId{2}, Word{}); }); };
  EXPECT_THAT(play, testing::ThrowsMessage<core::BrokenContract>("n0 sends a message to n2, and the last node is n1"));
}

}  // namespace
}  // namespace sim::files_test
