// End-to-end tests of the program: arguments, exit codes, malformed files.
#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/golden.h"
#include "tests/harness/mutator.h"
#include "tests/harness/program.h"
#include "tests/harness/saved.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"
#include "tools/support/shell_words.h"

namespace tools::program_test {
namespace {

namespace fs = std::filesystem;
using harness::Faultline;
using harness::Result;
using testing::HasSubstr;

// Gives each test its own folder with a small scenario in it.
class Program : public testing::Test {
 protected:
  Program() {
    Write("small.txtpb",
          "summary: \"Small.\"\n"
          "cluster { protocol: \"raft\" nodes: 3 network { latency: \"1ms..5ms\" } }\n"
          "workload { clients: 2 think: \"5ms\" }\n"
          "faults { kind: \"crash\" every: \"1s..2s\" lasts: \"500ms\" targets: \"any\" }\n"
          "run { duration: \"3s\" settle: \"5s\" seed: \"7\" max_events: 20000 }\n");
  }

  std::string Path(const std::string& name) const { return folder_.Path(name); }
  void Write(const std::string& name, const std::string& text) const {
    ASSERT_TRUE(scenarios::WriteFile(Path(name), text).ok());
  }
  std::string Read(const std::string& name) const { return *scenarios::ReadFile(Path(name), 1 << 24); }
  std::size_t FileCount() const { return folder_.FileCount(); }

 private:
  const harness::TemporaryFolder folder_;
};

TEST_F(Program, PrintsHelpWithoutArguments) {
  const Result result = Faultline("");
  EXPECT_EQ(result.code, 0);
  EXPECT_THAT(result.out, HasSubstr("faultline list scenarios"));
}

TEST_F(Program, TheHelpOfACommandHasTwoExamples) {
  for (const std::string command : {"run", "replay", "check", "compare", "list", "doctor"}) {
    const Result result = Faultline(command + " --help");
    EXPECT_EQ(result.code, 0);
    const std::size_t examples = result.out.find("Examples:");
    ASSERT_NE(examples, std::string::npos);
    EXPECT_EQ(std::count(result.out.begin() + static_cast<std::ptrdiff_t>(examples), result.out.end(), '\n'), 3);
  }
}

TEST_F(Program, BadArgumentsExitWithThreeAndASpellingSuggestion) {
  EXPECT_GOLDEN("program/arguments", harness::RefusedCommand);
}

TEST_F(Program, WindowsOfASeedFileAreCheckedLikeFaults) {
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  const std::string window = "windows { kind: \"packet_loss\" begin: \"1s\" end: \"2s\" nodes: 0 ";
  Write("a.seed", Read("a.seed") + window + "params { key: \"chance\" value: \"fast\" } }\n");
  const Result result = Faultline("replay " + Path("a.seed"));
  EXPECT_EQ(result.code, 3) << result.out;
  EXPECT_THAT(result.out, HasSubstr("params: chance: want"));
}

TEST_F(Program, UnregisteredNamesAreRefused) {
  EXPECT_GOLDEN("program/names", [&](const std::string& set) {
    return harness::RefusedCommand("run " + Path("small.txtpb") + " --set " + ShellQuoted(set));
  });
}

TEST_F(Program, BadNamesAndBadValuesAreReportedTogether) {
  EXPECT_GOLDEN("program/names_and_values", [&](const std::string& scenario) {
    Write("bad.txtpb", scenario);
    const Result result = Faultline("run " + Path("bad.txtpb"));
    EXPECT_EQ(std::count(result.out.begin(), result.out.end(), '\n'), 8) << result.out;
    return harness::Exited(3, result);
  });
}

TEST_F(Program, ATriggerThatCanNeverFireIsRefused) {
  EXPECT_GOLDEN("program/triggers", [&](const std::string& when) {
    const std::string set = " --set faults[0].every= --set " + ShellQuoted("faults[0].when=" + when);
    return harness::RefusedCommand("run " + Path("small.txtpb") + set);
  });
}

TEST_F(Program, AFaultOfAnUnknownMessageIsRefused) {
  EXPECT_GOLDEN("program/message_types", [&](const std::string& message) {
    return harness::RefusedCommand("run " + Path("small.txtpb") +
                                   " --set faults[0].kind=packet_loss --set faults[0].params.message=" + message);
  });
}

TEST_F(Program, ListsTheFactsAndMessagesThatTriggersCanUse) {
  const Result text = Faultline("list protocols --verbose");
  EXPECT_THAT(text.out, HasSubstr("facts: EpochEntered, "));
  EXPECT_THAT(text.out, HasSubstr("messages of collectors: Export, "));
  EXPECT_THAT(Faultline("list protocols --format json").out, HasSubstr("\"facts_of_collectors\":["));
}

TEST_F(Program, NothingIsWrittenWhenItCannotRun) {
  const std::string outputs =
      " --save " + Path("a.seed") + " --recording " + Path("a.log") + " --junit " + Path("a.xml");
  EXPECT_EQ(Faultline("run " + Path("small.txtpb") + " --set cluster.nodes=0x" + outputs).code, 3);
  EXPECT_EQ(Faultline("run " + Path("small.txtpb") + " --save " + Path("missing/a.seed")).code, 3);
  EXPECT_EQ(FileCount(), 1u);
}

TEST_F(Program, OutputDoesNotDependOnTheNumberOfThreads) {
  const std::string seeds = "run " + Path("small.txtpb") + " --seeds 1..8 --format json --progress never";
  const Result one = Faultline(seeds + " --jobs 1");
  const Result two = Faultline(seeds + " --jobs 2");
  EXPECT_EQ(one.code, two.code);
  EXPECT_EQ(one.out, two.out);
  EXPECT_EQ(std::count(one.out.begin(), one.out.end(), '\n'), 8);
}

TEST_F(Program, ReplayDistinguishesReproducedDivergedAndChangedRuns) {
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  const Result same = Faultline("replay " + Path("a.seed"));
  EXPECT_EQ(same.code, 0) << same.out;
  EXPECT_THAT(same.out, HasSubstr("REPRODUCED"));

  std::string text = Read("a.seed");
  const std::size_t digest = text.find("digest: \"") + 9;
  text.replace(digest, 32, std::string(32, '0'));
  Write("b.seed", text);
  const Result diverged = Faultline("replay " + Path("b.seed"));
  EXPECT_EQ(diverged.code, 1);
  EXPECT_THAT(diverged.out, HasSubstr("DIVERGED"));

  std::string other = Read("a.seed");
  const std::size_t verdict = other.find("verdict: \"") + 10;
  other.replace(verdict, other.find('"', verdict) - verdict, "violated");
  other.insert(other.find('\n', verdict) + 1, "  monitor: \"vote-once\"\n  event: \"7\"\n");
  Write("c.seed", other);
  const Result fixed = Faultline("replay " + Path("c.seed"));
  EXPECT_EQ(fixed.code, 1);
  EXPECT_THAT(fixed.out, testing::AnyOf(HasSubstr("FIXED"), HasSubstr("CHANGED")));

  const Result all = Faultline("replay " + Path(""));
  EXPECT_EQ(all.code, 1);
  EXPECT_THAT(all.out, HasSubstr("3 files: 1 reproduced, 1 diverged, 1 "));
  EXPECT_EQ(Faultline("replay --bisect " + Path("small.txtpb")).code, 125);
}

TEST_F(Program, ReplayNamesTheFirstEventAndFieldThatDiffer) {
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  const std::string original = Read("a.seed");

  // Written by a program whose n1 was in another term, from its first election on.
  std::string text = original;
  const std::size_t change = text.find(" n1 term=t");
  const std::size_t begin = text.rfind('"', change) + 1, end = text.find('"', change);
  const std::string line = text.substr(begin, end - begin);  // "27 0.181000s n1 term=t1"
  text.replace(begin, line.size(), line + "00");
  const std::size_t digest = text.find("digest: \"") + 9;
  text.replace(digest, 32, std::string(32, '0'));
  Write("b.seed", text);
  const Result edited = Faultline("replay " + Path("b.seed"));
  EXPECT_EQ(edited.code, 1);
  const std::string event = line.substr(0, line.find(' '));
  const std::string value = line.substr(line.find('=') + 1);
  EXPECT_THAT(edited.out, HasSubstr("DIVERGED"));
  EXPECT_THAT(edited.out, HasSubstr("first difference at event " + event + " ("));
  EXPECT_THAT(edited.out, HasSubstr("): n1 term: " + value + "00, now " + value + "\n"));

  // Written by a program whose packets took longer.
  text = original;
  const std::size_t latency = text.find("1ms..5ms");
  ASSERT_NE(latency, std::string::npos);
  text.replace(latency, 8, "2ms..5ms");
  Write("b.seed", text);
  const Result slower = Faultline("replay " + Path("b.seed"));
  EXPECT_EQ(slower.code, 1);
  EXPECT_THAT(slower.out, HasSubstr("  first difference at event "));

  // Written by a version without trails.
  text.erase(text.find("  trail {"));
  Write("b.seed", text + "}\n");
  const Result older = Faultline("replay " + Path("b.seed"));
  EXPECT_EQ(older.code, 1);
  EXPECT_THAT(older.out, HasSubstr("  first difference between the start and event "));
}

TEST_F(Program, SeedFilesSavedOnWindowsGiveTheSameRun) {
  fs::create_directory(Path("seeds"));
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  int number = 0;
  for (const auto& [how, saved] : harness::Saved(Read("a.seed")))
    Write("seeds/" + std::to_string(++number) + ".SEED", saved);
  const Result result = Faultline("replay " + Path("seeds"));
  EXPECT_EQ(result.code, 0) << result.out;
  EXPECT_THAT(result.out, HasSubstr(std::to_string(number) + " files: " + std::to_string(number) + " reproduced"));
}

TEST_F(Program, TheWrongKindOfFileGetsAHintWithTheRightCommand) {
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  const Result run = Faultline("run " + Path("a.seed"));
  const Result replay = Faultline("replay " + Path("small.txtpb"));
  EXPECT_GOLDEN("program/wrong_file",
                {{"run a seed file", harness::Exited(3, run)}, {"replay a scenario", harness::Exited(3, replay)}});
}

// A report that omitted unreadable files would pass in CI.
TEST_F(Program, ReplayReportsEveryFileToACiSystem) {
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  Write("b.seed", "format: 1\nname: 5\n");
  std::string diverged = Read("a.seed");
  diverged.replace(diverged.find("digest: \"") + 9, 32, std::string(32, '0'));
  Write("c.seed", diverged);
  const std::string files = Path("a.seed") + " " + Path("b.seed") + " " + Path("c.seed");
  const Result result = Faultline("replay " + files + " --junit " + Path("r.xml"));
  EXPECT_EQ(result.code, 3) << result.out;
  const std::string report = Read("r.xml");
  EXPECT_THAT(report, HasSubstr("tests=\"3\" failures=\"1\" errors=\"1\" skipped=\"0\" time=\""));
  EXPECT_THAT(report, HasSubstr("<error message=\"" + Path("b.seed") + ":2:1: name: want text in quotes"));
  EXPECT_THAT(report, HasSubstr("<failure message=\"faultline replay " + Path("c.seed") + "\">"));
  EXPECT_THAT(report, HasSubstr("\">holds as recorded; "));
  EXPECT_EQ(Faultline("replay " + Path("none.seed") + " --junit " + Path("r.xml")).code, 3);
  EXPECT_THAT(Read("r.xml"), HasSubstr("errors=\"1\""));
}

TEST_F(Program, AnExhaustedEventBudgetIsInconclusive) {
  const Result result = Faultline("run " + Path("small.txtpb") + " --set run.max_events=50");
  EXPECT_EQ(result.code, 2);
  EXPECT_THAT(result.out, HasSubstr("inconclusive: budget of 50 events"));
}

TEST_F(Program, NothingToReplayIsInconclusive) {
  fs::create_directory(Path("empty"));
  EXPECT_EQ(Faultline("replay " + Path("empty")).code, 2);
}

// ---- Mutated files: an error or a run, never a crash, a hang or a file ----

constexpr std::string_view kWords[] = {"{",
                                       "}",
                                       "\"",
                                       "0",
                                       "9999999999",
                                       "18446744073709551616",
                                       "-1",
                                       "ns",
                                       "h",
                                       "..",
                                       "n9",
                                       "\\000",
                                       "faults { kind: \"crash\" every: \"1us\" }",
                                       "[",
                                       "]",
                                       ":",
                                       "\n#"};

TEST_F(Program, MutatedScenariosNeverCrashOrHang) {
  harness::Mutator mutator(kWords);
  const std::string original = Read("small.txtpb");
  for (int i = 0; i < harness::Mutations(700); ++i) {
    Write("m.txtpb", mutator.Mutate(original));
    const Result result = Faultline("run " + Path("m.txtpb") + " --quiet --set run.max_events=20000");
    ASSERT_LE(result.code, 3) << Read("m.txtpb") << result.out;
    ASSERT_EQ(FileCount(), 2u);
  }
}

TEST_F(Program, MutatedSeedFilesNeverCrashOrHang) {
  ASSERT_LE(Faultline("run " + Path("small.txtpb") + " --save " + Path("a.seed")).code, 2);
  harness::Mutator mutator(kWords);
  const std::string whole = Read("a.seed");
  // The trail is most of the file, so every second mutation starts from the file without it.
  const std::string rest = whole.substr(0, whole.find("  trail {")) + "}\n";
  for (int i = 0; i < harness::Mutations(700); ++i) {
    Write("m.seed", mutator.Mutate(i % 2 == 0 ? whole : rest));
    const Result result = Faultline("replay " + Path("m.seed") + " --quiet");
    ASSERT_LE(result.code, 3) << Read("m.seed") << result.out;
    ASSERT_EQ(FileCount(), 3u);
  }
}

TEST_F(Program, MutatedTracesNeverCrashOrHang) {
  Write("traces.txtpb",
        "cluster { protocol: \"raft\" nodes: 3 }\ntraces { source: \"sdk-shop-json\" }\n"
        "run { duration: \"2s\" settle: \"2s\" max_events: 5000 }\n");
  const std::string json =
      *scenarios::ReadFile(FAULTLINE_SOURCE_DIR "/scenarios/data/sdk-shop-json/requests.jsonl", 1 << 24);
  const std::string binary =
      *scenarios::ReadFile(FAULTLINE_SOURCE_DIR "/scenarios/data/sdk-shop-proto/0003.bin", 1 << 24);
  harness::Mutator mutator(kWords);
  for (int i = 0; i < harness::Mutations(600); ++i) {
    const std::string name = i % 2 == 0 ? "m.jsonl" : "m.bin";
    Write(name, mutator.Mutate(i % 2 == 0 ? json.substr(0, json.find('\n')) : binary));
    const Result result = Faultline("run " + Path("traces.txtpb") + " --quiet --traces " + Path(name));
    ASSERT_LE(result.code, 3) << result.out;
  }
  EXPECT_EQ(FileCount(), 4u);
}

}  // namespace
}  // namespace tools::program_test
