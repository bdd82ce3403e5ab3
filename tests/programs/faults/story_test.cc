// `run`, `explain` and `view` tell a run of programs in the server's terms.
#include <algorithm>

#include "gmock/gmock.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"
#include "tools/findings/log_lines.h"

namespace story_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kEngineWords = "Library|of the kernel|Ack\\{|Data\\{|c0#|n1 ";

class Stories : public testing::Test, public harness::Workspace {
 protected:
  // Returns the output of `run`, which saves s.seed.
  std::string Find(const std::string& server, const std::string& faults, int code = 1) const {
    Write("s.txtpb", "cluster { programs { name: 'store' nodes: 1 recovery_timeout: '1s' command: \"'" GUESTS
                     "/register_store' server " +
                         server +
                         "\" } network { latency: '1ms' } disk { sync_latency: '10ms' budget: 'unrestricted' } }"
                         "workload { clients: 1 keys: 1 think: '80ms' timeout: '300ms' client { command: \"'" GUESTS
                         "/register_store' client correct\" } }"
                         "run { duration: '2s' }" +
                         faults);
    return Exits(code, "run s.txtpb --save s.seed --allow-programs");
  }
  // The node stays down to the end of the storm, so the next operation that succeeds is a final read.
  static std::string PowerFailure(const std::string& when) {
    return "faults { kind: 'crash' " + when + " lasts: '2s' params { key: 'keeps' value: 'synced' } }";
  }
  // Key 0 keeps the first write, and the others go to key 2.
  std::string FindEarlyReply() const { return Find("early_reply", PowerFailure("when: 'SyncBegan \\'2\\' #2 +5ms'")); }
  std::string Told(const std::string& command) const { return Exits(0, command + " s.seed --allow-programs"); }
};

TEST_F(Stories, AReplyBeforeTheSyncIsToldInOrder) {
  const auto tells =
      AllOf(ContainsRegex("\\* c0 writes key 2 = [0-9]+ at n0\n.*n0 writes bytes 0..24 of 2\n"
                          ".*n0 sends c0 \"[0-9]+\"\n.*n0 begins a sync of 2\n.*\\* c0 gets ok\n.*n0 loses power\n"
                          ".*n0 loses bytes 0..24 of 2 \\(written at [0-9.]+ s, sync not finished\\)\n"
                          ".*n0 starts\n.*\\* c0 reads key 2 at n0\n.*\\* c0 gets [0-9]+\n.*left out .* requests"),
            Not(ContainsRegex(kEngineWords)));
  EXPECT_THAT(FindEarlyReply(), tells);
  EXPECT_THAT(Told("explain"), tells);
  EXPECT_THAT(Told("explain --format json"),
              HasSubstr(R"("kind":"loss","nodes":["n0"],"file":"2","offset":"0","size":"24")"));
  EXPECT_THAT(Told("explain --verbose"),
              AllOf(HasSubstr("c0 connects to n0:7000\n"), HasSubstr("n0 accepts a connection from c0:"),
                    HasSubstr("n0 closes its connection to c0:"), HasSubstr("(lost: the receiver is down)"),
                    Not(HasSubstr("left out")), Not(ContainsRegex(kEngineWords))));
}

TEST_F(Stories, AFailedWriteIsShownWithTheReadOfItsValue) {
  Find("correct", "", 0);
  Exits(1, "run s.txtpb --save s.seed --allow-programs --set \"workload.client.command='" GUESTS
           "/register_store' client denies\"");
  EXPECT_THAT(Told("explain"), ContainsRegex("\\* c0 writes key 0.*\\* c0 reads key 0.*or its write failed"));
}

TEST_F(Stories, ALossSaysHowFarItsSyncHadCome) {
  const std::string failure = PowerFailure("when: 'Replied \\'write\\' #3'");
  EXPECT_THAT(Find("no_file_sync", failure), AllOf(HasSubstr(" s, not synced)"), HasSubstr("* c0 gets no value\n")));
  EXPECT_THAT(Find("no_directory_sync", failure), HasSubstr("n0 loses the rename of new to 2\n"));
}

TEST_F(Stories, ManyFaultsDoNotCrowdOutTheLoss) {
  Find("early_reply",
       PowerFailure("when: 'Replied \\'write\\' #3'") + "faults { kind: 'clock_step' every: '20ms' lasts: '5ms' }");
  const std::string text = Told("explain");
  EXPECT_LE(std::ranges::count(text, '\n'), 34);
  EXPECT_THAT(text, ContainsRegex("loses bytes.*left out +[0-9]+ faults"));
}

TEST_F(Stories, EveryPictureUsesTheSameWords) {
  FindEarlyReply();
  for (const std::string format : {"html", "svg", "mermaid", "shiviz", "jaeger", "perfetto"}) {
    Told("view -o picture --as " + format);
    std::string picture = Read("picture");
    std::ranges::replace(picture, '\0', ' ');
    EXPECT_THAT(picture.substr(0, picture.find("use strict")),
                AllOf(HasSubstr("n0 loses bytes 0..24 of 2"), Not(ContainsRegex(kEngineWords))))
        << format;
  }
}

TEST_F(Stories, ARunThatHoldsHasAPictureToo) {
  Find("correct", "faults { kind: 'crash' at: '1s' lasts: '500ms' params { key: 'keeps' value: 'all' } }", 0);
  EXPECT_THAT(Told("view --as svg --events 30 -o -"),
              ContainsRegex("no violation.*n0 is killed.*n0 refuses a connection from c0.*n0 starts"));
}

TEST_F(Stories, AProgramsLastWordsStayText) {
  Write("s.txtpb", R"(cluster { programs { nodes: 1 recovery_timeout: '1s' command: 'sh s' files { path: 's'
      text: 'sleep 2; echo "n7 loses power"; echo "panic: <b>&\\033[2J"; seq -f frame%g 50; exit 2' } } } run { duration: '3s' })");
  EXPECT_THAT(Exits(1, "run s.txtpb --save s.seed --allow-programs"),
              AllOf(ContainsRegex("n0 logs: n7 loses power\n.*n0 logs: panic: <b>&.*n0 exits with status 2"),
                    Not(HasSubstr("\033"))));
  EXPECT_THAT(Told("view --as svg -o -"), AllOf(HasSubstr("panic: &lt;b&gt;&amp;"), Not(HasSubstr("<b>"))));
  EXPECT_THAT(Told("view --as mermaid -o -"), Not(HasSubstr("<b>")));
}

TEST(LogLines, LoseTheirTimesAndShowTheirAlarm) {
  using tools::programs::Alarm, tools::programs::AlarmOf, tools::programs::MessageOf;
  EXPECT_EQ(MessageOf("[105] 2026/01/01 00:00:07.001065 [WRN] full"), "[WRN] full");
  EXPECT_EQ(MessageOf(R"({"ts":"00:00:07","msg":"is full"})"), R"("is full"})");
  EXPECT_EQ(MessageOf("up since 00:00:07"), "up since 00:00:07");
  EXPECT_THAT(tools::programs::FixedWordsOf("peer 8e9e05 left term 3"), testing::ElementsAre("peer", "left", "term"));
  EXPECT_EQ(AlarmOf("[WRN] full"), Alarm::kWarning);
  EXPECT_EQ(AlarmOf("transferred"), Alarm::kNone);
}

}  // namespace
}  // namespace story_test
