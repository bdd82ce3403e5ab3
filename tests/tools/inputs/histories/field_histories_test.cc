// `check` on histories as Jepsen and Maelstrom leave them.
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace tools::field_histories_test {
namespace {

using harness::Result;
using testing::HasSubstr;

Result CheckFile(const std::string& arguments) {
  return harness::Faultline("check " FAULTLINE_SOURCE_DIR "/tests/testdata/field/" + arguments);
}

Result CheckText(const std::string& text, const std::string& model = "register") {
  const harness::TemporaryFolder folder;
  std::ofstream(folder.Path("h")) << text;
  return harness::Faultline("check " + folder.Path("h") + " --model " + model);
}

testing::AssertionResult Gives(const Result& result, int code, const std::string& text) {
  return testing::AssertionResult(result.code == code && result.out.find(text) != std::string::npos)
         << "exit status " << result.code << "\n"
         << result.out;
}

TEST(FieldHistories, AreInconclusiveIfNoOperationSucceeded) {
  EXPECT_TRUE(Gives(CheckFile("all-timeouts.edn --model cas-register"), 2, "no operation succeeded"));
  for (const auto& [model, call] : {std::pair{"set", ":add 1"},
                                    {"counter", ":add 1"},
                                    {"queue", ":enqueue 1"},
                                    {"mutex", ":acquire nil"},
                                    {"list-append", ":append 1"},
                                    {"bank", ":transfer [0 1 2]"},
                                    {"register --consistency all", ":write 1"}}) {
    EXPECT_TRUE(Gives(CheckText(std::string("0 :invoke ") + call, model), 2, "no operation succeeded"));
  }
}

TEST(FieldHistories, QueuesAndSetsNeedNoSearch) {
  EXPECT_TRUE(Gives(CheckFile("backlog.edn --model queue --max-steps 1"), 0, "holds  checked 120 of 120"));
  EXPECT_TRUE(Gives(CheckFile("set-timeouts.edn --model set --max-steps 1"), 1, "31 is lost"));
  EXPECT_TRUE(Gives(CheckFile("broadcast.edn --model set"), 0, "holds"));
}

TEST(FieldHistories, OtherLinesOfALogAreSkipped) {
  EXPECT_TRUE(Gives(CheckFile("jepsen.log"), 0, "2 of 2 operations"));
  EXPECT_TRUE(Gives(CheckFile("long-error.txt"), 0, "3 of 3 operations"));
  EXPECT_TRUE(Gives(CheckText("[main] INFO an open ( and \"\n"
                              "[w 0] INFO jepsen.util - 0 :invoke :read nil\n"
                              "[n1] INFO shelf.db - sent 0 :ok :read 5 {\n"
                              "[w 0] INFO jepsen.util - 0 :ok :read nil\n"
                              "{:valid? true, :op {:process 0, :type :ok, :f :read}}\n"
                              "0 :ok :read nil\n"),
                    0, "1 of 1 operation"));
}

TEST(FieldHistories, ADamagedEventOfALogIsAnError) {
  const std::string log = "started\nINFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.util - ";
  for (const char* event : {"0 :okay :read 1", "0 :ok :read\n7", "0 :ok :read [1", "0 :ok", "1 :ok :read 1"})
    EXPECT_TRUE(Gives(CheckText(log + event), 3, "h:3: ")) << event;
}

TEST(FieldHistories, BanksHaveMaps) {
  EXPECT_TRUE(Gives(CheckFile("bank.edn --model bank"), 1, "107"));
  EXPECT_TRUE(Gives(CheckFile("bank.edn"), 3, "--model bank"));
  EXPECT_TRUE(Gives(CheckText(R"({"type":"invoke","f":"transfer","process":0,"value":{"to":2,"amount":7,"from":10}}
{"type":"invoke","f":"read","process":1}
{"type":"ok","f":"read","process":1,"value":{"10":-7,"2":107}})",
                              "bank"),
                    1, "read gave [107,-7]"));
  EXPECT_TRUE(Gives(CheckText("0 :invoke :transfer {:from 1, :to 2}", "bank"), 3, "from, to and amount"));
  EXPECT_TRUE(Gives(CheckText("0 :invoke :read nil\n0 :ok :read {1 2, 1 3}", "bank"), 3, "second time"));
}

TEST(FieldHistories, ADrainEmptiesTheQueueInOrder) {
  EXPECT_TRUE(Gives(CheckFile("drain.edn --model queue"), 1, "2 is lost"));
  const auto drained = [](const std::string& outcomes) {
    return CheckText(
        "0 :invoke :enqueue 1\n0 :ok :enqueue 1\n0 :invoke :enqueue 2\n0 :ok :enqueue 2\n"
        "0 :invoke :enqueue 3\n0 :ok :enqueue 3\n0 :invoke :drain nil\n" +
            outcomes,
        "queue");
  };
  EXPECT_TRUE(Gives(drained("0 :ok :drain [1 2 3]"), 0, "4 of 4 operations"));
  EXPECT_TRUE(Gives(drained("0 :ok :drain [1 3 2]"), 1, "3 overtook 2"));
  EXPECT_TRUE(Gives(drained("0 :ok :drain #{1 3 2}"), 0, "holds"));
  EXPECT_TRUE(Gives(drained("0 :ok :drain [1 3]"), 1, "2 is lost"));
  EXPECT_TRUE(Gives(drained("0 :ok :drain [1 2 2 3]"), 1, "dequeued twice"));
  EXPECT_TRUE(Gives(drained("1 :invoke :drain nil\n0 :ok :drain [1 3]\n1 :ok :drain [2]"), 0, "holds"));
  EXPECT_TRUE(Gives(drained("0 :info :drain nil\n1 :invoke :drain nil\n1 :ok :drain [3]"), 0, "holds"));
  EXPECT_TRUE(Gives(drained("0 :fail :drain nil\n1 :invoke :drain nil\n1 :ok :drain [3]"), 1, "1 is lost"));
  EXPECT_TRUE(Gives(drained("0 :ok :drain :exhausted"), 3, "want a list"));
}

TEST(FieldHistories, ALongTableHasTheBlamedOperation) {
  EXPECT_THAT(CheckFile("two-holders.edn --model mutex").out,
              testing::AllOf(HasSubstr("\n  line 99 "), HasSubstr("\n  line 100 "), HasSubstr("\n  line 103 ")));
  std::string slow_read = "1 :invoke :read nil\n";
  for (int i = 0; i < 60; ++i) slow_read += "0 :invoke :add 1\n0 :ok :add 1\n";
  EXPECT_TRUE(Gives(CheckText(slow_read + "1 :ok :read 61", "counter"), 1, "\n  line 1 "));
}

}  // namespace
}  // namespace tools::field_histories_test
