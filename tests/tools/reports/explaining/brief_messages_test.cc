// A story fits a terminal, and keeps and marks the values that its violation names.
#include "tools/reports/explaining/brief_messages.h"

#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/running/names.h"

namespace tools::brief_messages_test {
namespace {

using testing::ContainsRegex;
using testing::ElementsAre;

constexpr const char* kReply = "AppendReply{term=t1 success prev=i175 index=i176 hint_term=t0}";
constexpr const char* kStaleLease = R"(
  cluster { protocol: "raft" nodes: 3 config { key: "reads" value: "lease" } }
  workload { clients: 10 keys: 1 timeout: "300ms" }
  faults { kind: "partition" every: "2s" lasts: "1s" targets: "leader" }
  faults { kind: "vm_pause" every: "2s" lasts: "500ms" targets: "leader" params { key: "asleep" value: "100%" } })";

TEST(BriefMessages, KeepTheDecisiveFields) {
  EXPECT_THAT(story::DecisiveValuesOf("n0 gave c4#36 the value 2000056 of key 3 at i176, in t2"),
              ElementsAre("c4#36", "2000056", "i176", "t2"));
  EXPECT_EQ(story::WithFewerFields(kReply, {"i176"}, 100), kReply);
  EXPECT_EQ(story::WithFewerFields(kReply, {"i176"}, 45), "AppendReply{term=t1 success index=i176 …}");
  EXPECT_EQ(story::WithFewerFields(kReply, {"i17", "i175"}, 0), "AppendReply{success prev=i175 …}");
  EXPECT_EQ(story::WithFewerFields("A{log=[Entry{t1 i2} Entry{t1 i3}] n=2} to n1", {}, 24), "A{log=[…] n=2} to n1");
  EXPECT_EQ(story::WithFewerFields("cut{off", {}, 0), "cut{off");
}

TEST(BriefMessages, ASentenceNamesEntriesAndTerms) {
  sim::Violation violation{"a", 0, {}, {}, "up to i2, in t3 and at index i4: t1/0 has Vote{t3}"};
  EXPECT_EQ(SentenceOf(violation), "up to entry 2, in term 3 and at index 4: t1/0 has Vote{t3}");
  violation.details.signature = "a program's words";
  EXPECT_EQ(SentenceOf(violation), violation.explanation);
}

TEST(BriefMessages, AnEarlyMistakeIsMarkedAndDebuggedWhereItHappened) {
  const harness::Workspace here;
  here.Write("s.txtpb", kStaleLease);
  const std::string report = here.Exits(1, "run s.txtpb");
  EXPECT_THAT(report, ContainsRegex("caused at 2.505511 s.* 3478 +2.505511s \\* n0 permits read c4#36"
                                    ".*--break-at 3478\n"));
  for (const absl::string_view line : absl::StrSplit(report, '\n')) EXPECT_LE(line.size(), 110U) << line;
}

TEST(BriefMessages, AStaleReadNamesTheWriteThatItMissed) {
  const harness::Workspace here;
  here.Write("s.txtpb", kStaleLease);
  EXPECT_THAT(here.Exits(1,
                         "run s.txtpb --seeds 1..20 --verbose --set run.until=linearizability "
                         "--set expect.holds=linearizability"),
              ContainsRegex("the read c[0-9]+#[0-9]+ returned [0-9]+, although request c[0-9]+#[0-9]+ had "));
}

}  // namespace
}  // namespace tools::brief_messages_test
