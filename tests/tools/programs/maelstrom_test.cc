// The parts of Maelstrom's workloads that need no process: lines, services, replies and invariants.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "invariants/invariant.h"
#include "tools/programs/maelstrom/operations.h"
#include "tools/programs/maelstrom/services.h"

namespace tools::programs::maelstrom::maelstrom_test {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

Body Parsed(std::string_view body) { return ReadBody({"", "", body}); }

TEST(MaelstromLine, EqualValuesHaveOneText) {
  const Envelope envelope =
      ReadEnvelope(R"({"body": {"v": {"b": [1, null], "a": "\u0041"}}, "src":"n0", "dest":"c1"})");
  EXPECT_EQ(LineOf(envelope.source, envelope.destination, ReadBody(envelope)),
            R"({"src":"n0","dest":"c1","body":{"v":{"a":"A","b":[1,null]}}})");
  EXPECT_NE(Abridged(std::string(100, '1') + "2"), Abridged(std::string(100, '1') + "3"));
}

TEST(MaelstromLine, RejectsAllButAnEnvelope) {
  for (const char* line : {"", "hello", "[]", "{", R"({"src":"n0","dest":"n1"})", R"({"src":"n0","dest":1,"body":{}})",
                           R"({"src":"n0","dest":"n1","body":7})", R"({"src":"n0","dest":"n1","body":{}} {})"}) {
    EXPECT_THROW(ReadEnvelope(line), Malformed) << line;
  }
  for (const char* id : {"", "n", "n3", "n01", "n+1", "c1"}) EXPECT_FALSE(NumberOf(id, 'n', 3)) << id;
}

TEST(MaelstromOperations, TheTopologyIsAGrid) {
  EXPECT_EQ(Greetings(*FindWorkload("broadcast"), 0, 5, "").at(1).at("topology"),
            R"({"n0":["n3","n1"],"n1":["n4","n2","n0"],"n2":["n1"],"n3":["n0","n4"],"n4":["n1","n3"]})");
}

TEST(MaelstromOperations, OnlyDefiniteErrorsEndAnOperation) {
  const auto outcome = [](Function function, int code) {
    const Body reply = Parsed(R"({"type":"error","code":)" + std::to_string(code) + "}");
    const auto ended = ResultOf(*FindWorkload("lin-kv"), {.function = function}, reply);
    return ended ? core::Text(ended->outcome) : "unknown";
  };
  for (const int code : {0, 13, 15, 1000}) EXPECT_EQ(outcome(Function::kWrite, code), "unknown");
  for (const int code : {1, 10, 11, 12, 14, 21, 30})
    EXPECT_EQ(outcome(Function::kCas, code), core::Text(Outcome::kRefused));
  for (const int code : {20, 22}) EXPECT_EQ(outcome(Function::kCas, code), core::Text(Outcome::kMismatch));
  EXPECT_EQ(outcome(Function::kRead, 20), core::Text(Outcome::kOk));
}

TEST(MaelstromOperations, AReadOfASetGivesIntegers) {
  const auto read = [](const std::string& field) {
    return core::Text(ResultOf(*FindWorkload("set"), {}, Parsed(R"({"type":"read_ok",)" + field + "}"))->values);
  };
  EXPECT_EQ(read(R"("value":[3,1.0,3])"), "[1 3]");
  EXPECT_EQ(read(R"("value":null)"), "[]");
  for (const char* field : {R"("value":["1"])", R"("value":[1.5])", R"("value":1)", R"("values":[])"})
    EXPECT_THROW(read(field), Malformed) << field;
}

class MaelstromServices : public testing::Test {
 protected:
  // Returns the reply's value, timestamp, code or type. `draws` has a digit for each draw; further draws are 0.
  std::string Ask(const std::string& client, const std::string& fields, std::string_view draws = "") {
    std::size_t next = 0;
    const std::string body = R"({"msg_id":9,"key":["x"],)" + fields + "}";
    const Body reply = services.Serve({client, service, body}, [&](std::uint64_t bound) {
      const std::uint64_t drawn = next < draws.size() ? draws[next++] - '0' : 0;
      EXPECT_LT(drawn, bound);
      return drawn;
    });
    EXPECT_EQ(reply.at("in_reply_to"), "9");
    for (const char* field : {"value", "ts", "code"}) {
      if (reply.contains(field)) return reply.at(field);
    }
    return reply.at("type");
  }
  static std::string Write(int value) { return R"("type":"write","value":)" + std::to_string(value); }
  static std::string Cas(int from, int to) { return core::Texts(R"("type":"cas","from":)", from, R"(,"to":)", to); }
  static constexpr const char* kRead = R"("type":"read")";

  Services services;
  std::string service;
};

TEST_F(MaelstromServices, LinKvIsNeverStale) {
  service = "lin-kv";
  const std::string create = R"(,"create_if_not_exists":true)";
  EXPECT_EQ(Ask("n0", kRead), "20");
  EXPECT_EQ(Ask("n0", Cas(0, 1)), "20");
  EXPECT_EQ(Ask("n0", Cas(0, 1) + create), R"("cas_ok")");
  EXPECT_EQ(Ask("n1", Cas(0, 2) + create), "22");
  EXPECT_EQ(Ask("n2", kRead), "1");
  EXPECT_EQ(Ask("n2", R"("type":"ts")"), "10");
}

TEST_F(MaelstromServices, SeqKvIsStaleButMonotonic) {
  service = "seq-kv";
  for (int value = 1; value <= 40; ++value) Ask("n0", Write(value));
  EXPECT_EQ(Ask("n0", kRead), "40");
  EXPECT_EQ(Ask("n1", kRead), "9");
  EXPECT_EQ(Ask("n1", kRead, "5"), "14");
  EXPECT_EQ(Ask("n1", kRead), "14");
  EXPECT_EQ(Ask("n1", Cas(14, 50)), "22");
  EXPECT_EQ(Ask("n1", kRead), "40");
}

// The example of "Services".
TEST_F(MaelstromServices, SeqKvMayWriteInThePast) {
  service = "seq-kv";
  Ask("n1", Write(1));
  Ask("n2", Cas(1, 2), "1");
  Ask("n1", Write(1));
  EXPECT_EQ(Ask("n3", kRead, "2"), "2");
  EXPECT_EQ(Ask("n1", kRead, "1"), "2");
}

// The draws are the sender and the receiver of gossip, and the replica that serves.
TEST_F(MaelstromServices, LwwKvLosesALaterWriteAndConverges) {
  service = "lww-kv";
  Ask("n0", Write(1), "000");
  Ask("n0", Write(2), "000");
  EXPECT_EQ(Ask("n0", kRead, "001"), "20");
  Ask("n0", Write(3), "001");
  EXPECT_EQ(Ask("n0", kRead, "100"), "2");
  EXPECT_EQ(Ask("n0", kRead, "011"), "2");
}

TEST_F(MaelstromServices, TimestampsRise) {
  service = "lin-tso";
  EXPECT_EQ(Ask("n0", R"("type":"ts")"), "0");
  EXPECT_EQ(Ask("n1", R"("type":"ts")"), "1");
}

// One client of n0, and one invariant.
struct Script {
  explicit Script(std::string_view invariant) : monitor(invariants::Find(invariant)->make()), story(*monitor) {}

  Script& Do(Function function, std::int64_t value, std::optional<Outcome> outcome = Outcome::kOk) {
    story(0, Call{{{}, ++sequence}, function, value, 0, value});
    if (outcome) story(0, facts::OperationEnded{{{}, sequence}, *outcome});
    return *this;
  }
  Script& Add(std::int64_t value, std::optional<Outcome> outcome = Outcome::kOk) {
    return Do(Function::kAdd, value, outcome);
  }
  Script& Read(const std::vector<std::int64_t>& values, Function function = Function::kRead) {
    Do(function, 0, std::nullopt);
    story(0, facts::OperationEnded{{{}, sequence}, Outcome::kOk, values});
    return *this;
  }
  Script& Heal(seconds quiet = seconds(10)) {
    story(0, facts::InCore{});
    story.At(quiet);
    return *this;
  }
  std::string Finally(const std::vector<std::int64_t>& values) { return Read(values, Function::kFinalRead).Verdict(); }
  std::string Verdict() {
    story.AtEnd();
    if (!monitor->violation.empty()) return "violated";
    if (!monitor->undecided.empty()) return monitor->undecided;
    return monitor->judged > 0 ? "holds" : "unchecked";
  }

  std::unique_ptr<invariants::Monitor> monitor;
  invariants::Story story;
  std::uint64_t sequence = 0;
};

TEST(EventualSet, OwesTheElementsThatWereAcknowledgedOrRead) {
  EXPECT_EQ(Script("eventual-set").Add(1).Add(2, {}).Read({}).Heal().Finally({1}), "holds");
  EXPECT_EQ(Script("eventual-set").Add(1).Add(2, {}).Read({2}).Heal().Finally({1}), "violated");
  EXPECT_EQ(Script("eventual-set").Add(1, Outcome::kRefused).Read({1}).Verdict(), "violated");
  EXPECT_EQ(Script("eventual-set").Heal().Finally({}), "unchecked");
}

TEST(EventualSet, ALossNeedsHealedNodesAQuietTimeAndAFinalRead) {
  EXPECT_THAT(Script("eventual-set").Add(1).Heal(seconds(9)).Finally({}), HasSubstr("less than 10s"));
  EXPECT_THAT(Script("eventual-set").Heal().Add(1).Finally({}), HasSubstr("less than 10s"));
  EXPECT_THAT(Script("eventual-set").Add(1).Heal().Verdict(), HasSubstr("no result"));
  Script partitioned("eventual-set");
  partitioned.story(1, facts::ServesSet{});
  EXPECT_THAT(partitioned.Add(1).Heal().Finally({}), HasSubstr("n1 was not healed"));
}

TEST(EventualCounter, AllowsExactlyTheSumsOfUnknownAdds) {
  std::string allowed;
  for (int value = 0; value < 20; ++value) {
    Script script("eventual-counter");
    script.Add(10).Add(2, Outcome::kRefused).Add(-5, {}).Add(1, {}).Add(3, {}).Heal();
    if (script.Finally({value}) == "holds") allowed += core::Texts(value, " ");
  }
  EXPECT_EQ(allowed, "5 6 8 9 10 11 13 14 ");
}

TEST(CasLinearizability, AMismatchIsAnObservationAndARefusalIsNot) {
  const auto after_write = [](Outcome outcome) {
    return Script("cas-linearizability").Do(Function::kWrite, 1).Do(Function::kCas, 1, outcome).Verdict();
  };
  EXPECT_EQ(after_write(Outcome::kMismatch), "violated");
  EXPECT_EQ(after_write(Outcome::kRefused), "holds");
  EXPECT_EQ(Script("cas-linearizability").Do(Function::kWrite, 1, {}).Read({}).Read({1}).Verdict(), "holds");
  EXPECT_EQ(Script("cas-linearizability").Do(Function::kWrite, 1, {}).Verdict(), "unchecked");
}

}  // namespace
}  // namespace tools::programs::maelstrom::maelstrom_test
