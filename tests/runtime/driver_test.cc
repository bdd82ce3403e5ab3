// A Driver and its client slots, on a machine whose clock, disk and network the test controls.
#include "tools/runtime/driver.h"

#include <chrono>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "tests/harness/saved.h"
#include "tools/runtime/json_api.h"

namespace tools::runtime::driver_test {

using std::chrono::seconds;

// Runs the action of each request, and announces its other events.
struct Puppet {
  struct Config {
    std::uint32_t nodes{};
    template <class F>
    static void ForEachParameter(F&& /*f*/) {}
  };
  struct Saved {
    std::int64_t value;
  };
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
  };
  struct Forwarded {
    core::RequestId id;
  };
  struct Note {
    std::string text;
  };
  struct Request {
    std::string action;
    std::int64_t value;
    core::Duration after;
  };
  using Reply = core::RequestId;
  using Message = std::variant<Forwarded>;
  using Record = std::variant<Saved, Checkpoint>;
  using Fact = std::variant<Note>;
  using Timer = std::int64_t;
  using Env = core::Env<Puppet>;
  static constexpr std::uint32_t kExtraFiles = 1;

  std::int64_t sum = 0;
  bool timed_out = false;

  void Replay(const Saved& record) { sum += record.value; }
  void Replay(const Checkpoint& /*record*/) {}
  void Start(Env& env) const {
    if (sum != 0) env.Announce(Note{core::Texts("recovered ", sum)});
  }
  void On(core::RequestId id, const Request& request, Env& env) {
    if (request.action == "arm") return env.Arm(request.value, {request.after, request.after});
    if (request.action == "cancel") return env.Cancel(request.value);
    if (request.action == "forward") return env.Send(static_cast<core::NodeId>(request.value), Forwarded{id});
    if (request.action == "file") return env.WriteFile(0, Saved{request.value}, core::OnFailure::kTell);
    if (request.action == "exit") return env.Exit(Note{"its reason"});
    if (request.action == "write") env.Write(Saved{request.value});
    if (request.action == "checkpoint") env.Write(Checkpoint{});
    env.Reply(id, id);
  }
  void On(core::NodeId /*from*/, const Forwarded& message, Env& env) { env.Reply(message.id, message.id); }
  void On(Timer timer, Env& env) {
    timed_out = true;
    env.Announce(Note{core::Texts("timer ", timer)});
  }
  template <class Announce>
  void Stored(const Record& record, Announce&& announce) {
    announce(Note{core::Texts("stored ", std::get<Saved>(record).value)});
  }
  void OnWritten(std::uint32_t /*file*/, std::uint64_t records, bool /*durable*/, Env& env) {
    env.Announce(Note{core::Texts(records, " written")});
  }
  void Drain(Env& env) { env.Arm(9, {}); }
  bool Drained() const { return timed_out; }
  void Stop(Env& env) { env.Write(Checkpoint{}); }
};

struct Machine final : Platform {
  explicit Machine(std::uint32_t self = 0, std::uint64_t starts = 1, std::string_view recovered = "") {
    CHECK(driver.Configure(3, {}).ok());
    CHECK(driver.Replay(recovered));
    driver.Start(*this, self, starts, 1);
  }

  void Post(std::string body) {
    driver.Handle({"POST", "/request", "", std::move(body)}, [this](const HttpResponse& response) {
      events += std::to_string(response.status) + ";";
      last_body = response.body;
    });
  }
  void Do(const std::string& action, int value = 0, core::Duration after = {}) {
    Post(R"({"action":")" + action + R"(","value":)" + std::to_string(value) + R"(,"after":)" +
         std::to_string(after.count()) + "}");
  }
  std::string TakeEvents() { return std::exchange(events, {}); }

  core::LocalTime Local() const override { return now; }
  core::WallTime Wall() const override { return {}; }
  core::WallInterval WallBounds() const override { return {}; }
  bool DiskIsFull() const override { return is_full; }
  bool LinkIsOpen(core::NodeId /*to*/) const override { return true; }
  void Kill(core::Duration /*down*/) const override { Die("killed"); }
  bool CanSend(std::uint32_t to) const override { return to != 2; }
  void Send(std::uint32_t to, std::string_view frame) override {
    events += core::Texts("send ", to, ";");
    last_frame = frame;
  }
  std::string& AddRecord(std::uint32_t journal) override {
    if (std::exchange(checkpoint_follows, false)) return checkpoint;
    events += core::Texts("write ", journal, ";");
    return records;
  }
  void BeginCheckpoint() override {
    events += "checkpoint;";
    checkpoint_follows = true;
  }
  bool CheckRoomForCheckpoint() override { return !is_full; }
  bool LogsFacts() const override { return true; }
  void LogFact(std::string_view bytes) override {
    Puppet::Fact fact;
    CHECK(core::FromWire(bytes, fact));
    events += std::get<0>(fact).text + ";";
  }
  std::string WhyUnavailable(const HttpRequest& /*request*/) const override { return is_full ? "full" : ""; }

  core::LocalTime now{seconds(100)};
  bool is_full = false, checkpoint_follows = false;
  std::string events, last_body, last_frame, records, checkpoint;
  Driver<Puppet, JsonApi> driver;
};

TEST(RuntimeDriver, RepliesWaitForTheirRecords) {
  Machine machine;
  machine.Do("write", 3);
  machine.Do("write", 4);
  machine.Do("checkpoint");
  EXPECT_EQ(machine.TakeEvents(), "write 0;write 0;checkpoint;");
  EXPECT_EQ(machine.driver.Held(), 3);
  machine.driver.Synced(0, 1);
  EXPECT_EQ(machine.TakeEvents(), "200;");
  machine.driver.Synced(0, 2);
  EXPECT_EQ(machine.TakeEvents(), "200;200;");
  EXPECT_EQ(Machine(0, 2, machine.records).events, "recovered 7;");
  EXPECT_FALSE(machine.driver.Replay(machine.records.substr(0, 3)));
}

TEST(RuntimeDriver, TimersFireInOrderUnlessReplacedOrCancelled) {
  Machine machine;
  for (const int timer : {1, 2, 3, 4}) machine.Do("arm", timer, seconds(2));
  machine.Do("arm", 5, seconds(1));
  machine.Do("arm", 2, seconds(5));
  machine.Do("cancel", 3);
  machine.Do("arm", 6, core::Duration::max());
  EXPECT_EQ(machine.driver.Poll(), machine.now + seconds(1));
  EXPECT_EQ(machine.TakeEvents(), "");
  machine.now += seconds(2);
  EXPECT_EQ(machine.driver.Poll(), machine.now + seconds(3));
  EXPECT_EQ(machine.TakeEvents(), "timer 5;timer 1;timer 4;");
}

TEST(RuntimeDriver, AnExtraFileWaitsForTheJournalAndHoldsNothingBack) {
  Machine machine;
  EXPECT_EQ(machine.driver.Describe().journals, 2);
  machine.Do("write");
  for (const int value : {1, 2, 3}) machine.Do("file", value);
  EXPECT_EQ(machine.TakeEvents(), "write 0;");
  machine.driver.Synced(0, 1);
  EXPECT_EQ(machine.TakeEvents(), "write 1;write 1;write 1;200;");
  machine.driver.Synced(1, 2);
  machine.driver.Synced(1, 1);
  EXPECT_EQ(machine.TakeEvents(), "stored 1;stored 2;2 written;stored 3;1 written;");
}

TEST(RuntimeDriver, AnotherNodeMayReplyButOnlyOnce) {
  Machine home(1), other(0);
  home.Do("forward", 0);
  EXPECT_FALSE(other.driver.Receive(1, home.last_frame + "x"));
  EXPECT_TRUE(other.driver.Receive(1, home.last_frame));
  EXPECT_EQ(other.TakeEvents(), "send 1;");
  for (int copy = 0; copy < 2; ++copy) EXPECT_TRUE(home.driver.Receive(0, other.last_frame));
  EXPECT_EQ(home.TakeEvents(), "send 0;200;");
}

TEST(RuntimeDriver, MessagesToItselfOrAnUnreachablePeerAreNotSent) {
  Machine machine;
  machine.Do("forward", 0);
  machine.Do("forward", 2);
  EXPECT_EQ(machine.TakeEvents(), "");
  EXPECT_EQ(machine.driver.Poll(), core::LocalTime::max());
  EXPECT_EQ(machine.TakeEvents(), "200;");
}

TEST(RuntimeDriver, DrainsAndStops) {
  Machine machine;
  machine.driver.Drain();
  EXPECT_FALSE(machine.driver.Drained());
  machine.driver.Poll();
  EXPECT_TRUE(machine.driver.Drained());
  machine.driver.Stop();
  EXPECT_EQ(machine.TakeEvents(), "timer 9;checkpoint;");
}

TEST(RuntimeDriver, AnExitLogsItsReason) {
  EXPECT_EXIT(Machine().Do("exit"), testing::ExitedWithCode(kFailure), "its reason");
}

TEST(RuntimeDriver, AFullDiskRefusesNewAndWaitingRequests) {
  Machine machine;
  machine.Do("write");
  machine.is_full = true;
  machine.Do("write");
  machine.driver.Tick();
  machine.driver.Synced(0, 1);
  EXPECT_EQ(machine.TakeEvents(), "write 0;503;503;");
}

TEST(JsonApi, ReadsOneValueHoweverItWasSaved) {
  Machine machine;
  for (const auto& [name, bytes] : harness::Saved("{\n\"value\": 1\n}\n")) {
    machine.Post(bytes);
    EXPECT_EQ(machine.TakeEvents(), "200;") << name;
  }
  machine.Post("{} {}");
  EXPECT_EQ(machine.TakeEvents(), "400;");
}

TEST(ClientSlots, ARequestBorrowsTheFirstFreeClientOfItsNode) {
  Machine machine(1);
  machine.Do("reply");
  machine.Do("reply");
  EXPECT_EQ(machine.last_body, "{\"client\":1,\"sequence\":2}\n");
  machine.Do("forward", 2);
  machine.Do("reply");
  EXPECT_EQ(machine.last_body, "{\"client\":4,\"sequence\":1}\n");
}

TEST(ClientSlots, ALateReplyAnswersNoLaterRequestEvenAfterARestart) {
  Machine home(0), restarted(0, 2), other(1);
  home.Do("forward", 1);
  other.driver.Receive(0, home.last_frame);
  for (int tick = 0; tick < limits::kReply / limits::kTick; ++tick) home.driver.Tick();
  EXPECT_EQ(home.TakeEvents(), "send 1;503;");
  for (Machine* machine : {&home, &restarted}) {
    machine->Do("forward", 1);
    EXPECT_TRUE(machine->driver.Receive(1, other.last_frame));
    EXPECT_EQ(machine->TakeEvents(), "send 1;");
  }
}

TEST(ClientSlots, ALargeRequestMayWaitLonger) {
  Machine machine;
  std::string large = R"({"action":"write"})";
  large.resize(10 * limits::kBytesPerTick, ' ');
  machine.Post(large);
  for (int tick = 1; tick < limits::kReply / limits::kTick + 10; ++tick) machine.driver.Tick();
  EXPECT_EQ(machine.TakeEvents(), "write 0;");
  machine.driver.Tick();
  EXPECT_EQ(machine.TakeEvents(), "503;");
}

}  // namespace tools::runtime::driver_test
