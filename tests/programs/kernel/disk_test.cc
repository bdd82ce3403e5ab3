// The states that a power failure may leave. Most tests list them all, so they show both a loss and a guarantee.
#include <gmock/gmock.h>
#include <sys/uio.h>
#include <unistd.h>

#include "sim/programs/files/state.h"
#include "tests/programs/guests.h"
#include "tests/programs/kernel/file_machine.h"

namespace sim::programs::disk_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using States = std::set<std::string>;

// In these tests, a letter stands for a sector full of it, and a dot for zeros.
std::string Sectors(std::string_view letters) {
  std::string bytes;
  for (const char letter : letters) bytes.append(files::kSectorBytes, letter);
  return bytes;
}

std::string Letters(const std::string& bytes) {
  if (bytes == "none") return "-";
  std::string letters;
  for (std::size_t at = 0; at < bytes.size(); at += files::kSectorBytes) letters += bytes[at];
  EXPECT_EQ(Sectors(letters), bytes);
  std::replace(letters.begin(), letters.end(), '\0', '.');
  return letters;
}

// The contents of the files "a" and "b", as "A|B". A missing file is "-".
States After(void (*story)(FileMachine&), int trials = 40) {
  States states;
  FileMachine machine;
  for (int trial = 0; trial < trials; ++trial) {
    story(machine);
    machine.FailPower(Unsynced::kDrawn);
    states.insert(Letters(machine.Read("a")) + "|" + Letters(machine.Read("b")));
    for (const char* name : {"a", "b"}) machine.Do(SYS_unlink, name);
    machine.Do(SYS_sync);
  }
  return states;
}

Result Put(FileMachine& m, const char* path, const char* letters, std::int64_t sector = 0) {
  return m.Write(path, Sectors(letters), sector * 512);
}
void Save(FileMachine& m, const char* path, const char* letters) { m.Do(SYS_fsync, Put(m, path, letters)); }

TEST(ProgramDisk, ANewFileMayBeMissingOrEmptyUntilItsSync) {
  EXPECT_EQ(After([](FileMachine& m) { Put(m, "a", "nn"); }), (States{"-|-", "|-", "nn|-"}));
  EXPECT_EQ(After([](FileMachine& m) { m.Do(SYS_fdatasync, Put(m, "a", "nn")); }), States{"nn|-"});
}

TEST(ProgramDisk, ATruncationWithinABlockSavesThatBlock) {
  const auto story = [](FileMachine& m) {
    Save(m, "a", "oo");
    m.Do(SYS_ftruncate, Put(m, "a", "n"), 512);
  };
  EXPECT_EQ(After(story), (States{"oo|-", "no|-", "n|-"}));
}

TEST(ProgramDisk, ASyncSavesTheNamesOfOtherFilesButNotTheirData) {
  const auto story = [](FileMachine& m) {
    Put(m, "a", "n");
    Save(m, "b", "n");
  };
  EXPECT_EQ(After(story), (States{"|n", "n|n"}));
}

TEST(ProgramDisk, AppendsSurviveAsAPrefix) {
  const auto story = [](FileMachine& m) {
    Save(m, "a", "oooo");
    Put(m, "a", "xx", 4);
    Put(m, "a", "yyyy", 6);
  };
  EXPECT_EQ(After(story, 100), (States{"oooo|-", "ooooxx|-", "ooooxxyy|-", "ooooxxyyyy|-"}));
}

TEST(ProgramDisk, OverwritesTearAndOvertakeEachOther) {
  const auto tear = [](FileMachine& m) {
    Save(m, "a", "oo");
    Put(m, "a", "nn");
  };
  EXPECT_EQ(After(tear, 200), (States{"oo|-", "no|-", "nn|-"}));
  const auto two_pages = [](FileMachine& m) {
    Save(m, "a", "ooooooooo");
    Put(m, "a", "x");
    Put(m, "a", "y", 8);
  };
  EXPECT_EQ(After(two_pages, 150), (States{"ooooooooo|-", "xoooooooo|-", "ooooooooy|-", "xoooooooy|-"}));
}

TEST(ProgramDisk, WritesToOnePageSurviveInOrder) {
  const auto story = [](FileMachine& m) {
    Save(m, "a", "oo");
    Put(m, "a", "x");
    Put(m, "a", "y", 1);
  };
  EXPECT_EQ(After(story, 150), (States{"oo|-", "xo|-", "xy|-"}));
}

TEST(ProgramDisk, AReservedPageIsWrittenWhollyOrNotAtAll) {
  const auto story = [](FileMachine& m) {
    m.Do(SYS_fallocate, m.Open("a"), 0, 0, 1536);
    Put(m, "a", "nn");
  };
  EXPECT_EQ(After(story, 100), (States{"-|-", "|-", "...|-", "nn.|-"}));
}

TEST(ProgramDisk, ReservingSpaceInASynchronousFileIsDurable) {
  const auto story = [](FileMachine& m) {
    EXPECT_EQ(m.Do(SYS_fallocate, m.Open("a", O_RDWR | O_CREAT | O_DSYNC), 0, 0, 1024), 0);
  };
  EXPECT_EQ(After(story), States{"..|-"});
}

void OverwriteDirectly(FileMachine& m) {
  Save(m, "a", "o");
  Save(m, "b", "o");
  m.Do(SYS_write, m.Open("a", O_WRONLY | O_DIRECT), Sectors("n").data(), 512);
}

TEST(ProgramDisk, ADirectWriteNeedsTheSyncOfAnyFile) {
  EXPECT_EQ(After(OverwriteDirectly), (States{"o|o", "n|o"}));
  const auto with_sync = [](FileMachine& m) {
    OverwriteDirectly(m);
    m.Do(SYS_fdatasync, Put(m, "b", "n"));
  };
  EXPECT_EQ(After(with_sync), States{"n|n"});
}

void Replace(FileMachine& m) {
  Save(m, "a", "o");
  Save(m, "b", "n");
  m.Do(SYS_rename, "b", "a");
}

TEST(ProgramDisk, ARenameNeedsTheSyncOfItsFolder) {
  EXPECT_EQ(After(Replace), (States{"o|n", "n|-"}));
  const auto with_sync = [](FileMachine& m) {
    Replace(m);
    m.Do(SYS_fsync, m.Open(".", O_RDONLY));
  };
  EXPECT_EQ(After(with_sync), States{"n|-"});
  const auto with_data_sync = [](FileMachine& m) {
    Replace(m);
    m.Do(SYS_fdatasync, Put(m, "a", "x"));
  };
  EXPECT_EQ(After(with_data_sync), (States{"o|x", "x|-"}));
}

void ReplaceAndAppend(FileMachine& m) {
  Replace(m);
  Put(m, "a", "x", 1);
}

TEST(ProgramDisk, AnAppendSurvivesOnlyWithEarlierRenames) {
  EXPECT_EQ(After(ReplaceAndAppend), (States{"o|n", "n|-", "nx|-"}));
  const auto with_data_sync = [](FileMachine& m) {
    ReplaceAndAppend(m);
    m.Do(SYS_fdatasync, m.Open("a"));
  };
  EXPECT_EQ(After(with_data_sync), States{"nx|-"});
}

TEST(ProgramDisk, TheSyncOfARenamedFileSavesItsNewName) {
  const auto story = [](FileMachine& m) {
    Replace(m);
    m.Do(SYS_fsync, m.Open("a"));
  };
  EXPECT_EQ(After(story), States{"n|-"});
}

TEST(ProgramDisk, OnlyARenameOverAFileWaitsForTheData) {
  const auto over_a_file = [](FileMachine& m) {
    Save(m, "a", "o");
    Put(m, "b", "n");
    m.Do(SYS_rename, "b", "a");
  };
  EXPECT_EQ(After(over_a_file), (States{"o|-", "o|", "o|n", "n|-"}));
  const auto to_a_new_name = [](FileMachine& m) {
    Put(m, "b", "n");
    m.Do(SYS_rename, "b", "a");
  };
  EXPECT_EQ(After(to_a_new_name), (States{"-|-", "-|", "-|n", "|-", "n|-"}));
}

TEST(ProgramDisk, RewritingAFileMayEmptyItButNeverMixesVersions) {
  const auto story = [](FileMachine& m) {
    Save(m, "a", "ooo");
    m.Open("a", O_WRONLY | O_TRUNC);
    m.Do(SYS_close, Put(m, "a", "n"));
  };
  EXPECT_EQ(After(story), (States{"ooo|-", "|-", "n|-"}));
}

TEST(ProgramDisk, ARewrittenFileIsSavedByTheFirstCommitAfterItsClose) {
  const auto story = [](FileMachine& m) {
    Save(m, "a", "o");
    m.Open("a", O_WRONLY | O_TRUNC);
    m.Do(SYS_close, Put(m, "a", "n"));
    Save(m, "b", "n");
  };
  EXPECT_EQ(After(story), States{"n|n"});
}

TEST(ProgramDisk, ASingleWriteCanAskForItsSync) {
  for (const auto& [flags, left] : {std::pair{0, "none"}, {RWF_DSYNC, "text"}, {RWF_SYNC, "text"}}) {
    FileMachine m;
    std::string text = "text";
    const iovec part{text.data(), text.size()};
    EXPECT_EQ(m.Do(SYS_pwritev2, m.Open("a"), &part, 1, 0, 0, flags), 4);
    m.FailPower();
    EXPECT_EQ(m.Read("a"), left);
  }
}

TEST(ProgramDisk, NamesBecomeDurableAfterFiveSecondsAndDataAfterThirty) {
  for (const auto& [wait, left] : {std::pair{4s, "none"}, {5s, ""}, {29s, ""}, {30s, "text"}}) {
    FileMachine m;
    m.Write("a", "text");
    m.Pass(wait);
    EXPECT_EQ(m.kernel.files.Advance() == kNever, wait == 30s);
    EXPECT_EQ(m.kernel.files.state().disk_usage.dirty_bytes == 0, wait == 30s);
    m.FailPower();
    EXPECT_EQ(m.Read("a"), left);
  }
}

TEST(ProgramDisk, AKillKeepsWhatAPowerFailureReportsAsLost) {
  FileMachine m;
  Replace(m);
  Put(m, "a", "x", 1);
  Put(m, "a", "y", 2);
  m.Restart();
  EXPECT_EQ(Letters(m.Read("a")), "nxy");
  const PowerLoss loss = m.FailPower();
  EXPECT_THAT(loss.changes, ElementsAre(sim::programs::LostChange{"b", 0, 0, "rename", "a"},
                                        sim::programs::LostChange{"b", 512, 1536}));
  EXPECT_EQ(loss.lost, 3U);
  EXPECT_EQ(m.FailPower().unsynced, 0U);
}

TEST(ProgramDisk, AFileInALostFolderIsReportedWithItsPath) {
  FileMachine m;
  m.Do(SYS_mkdir, "d", 0700);
  m.Write("d/a", "new");
  EXPECT_THAT(m.FailPower().changes, testing::Contains(sim::programs::LostChange{"d/a", 0, 3}));
}

TEST(ProgramDisk, ASyncCoversOnlyEarlierWrites) {
  FileMachine m;
  Call sync(m.kernel, m.thread->process, *m.thread);
  sync.Begin(SYS_fsync, {FileMachine::Word(m.Write("a", "early"))});
  EXPECT_EQ(sync.Attempt(), kBlocks);
  m.Write("a", "late", 5);
  m.Pass(1ms);
  EXPECT_TRUE(sync.IsDue());
  EXPECT_EQ(sync.Attempt(), 0);
  sync.End();
  m.FailPower();
  EXPECT_EQ(m.Read("a"), "early");
}

TEST(ProgramDisk, ThePowerCanFailAtEitherEndOfASynchronousWrite) {
  for (const auto& [operation, left] : {std::pair{2, "none"}, {3, "none"}, {4, "text"}}) {
    FileMachine m;
    m.fatal_operation = operation;
    m.Do(SYS_write, m.Open("a", O_WRONLY | O_CREAT | O_DSYNC), "text", 4);
    EXPECT_TRUE(m.kernel.context.power_fails);
    m.FailPower();
    EXPECT_EQ(m.Read("a"), left);
  }
}

TEST(ProgramDisk, AFailedSyncReportsOnceAndItsPagesStayUnwrittenUntilTheyChange) {
  FileMachine m;
  Save(m, "a", "oooooooooo");
  const Result other = m.Open("a");
  const Result fd = Put(m, "a", "nn", 7);
  m.next_sync = SyncFate::Kind::kFails;
  EXPECT_EQ(m.Do(SYS_fsync, fd), -EIO);
  EXPECT_EQ(m.Do(SYS_fsync, fd), 0);
  EXPECT_EQ(m.Do(SYS_fsync, other), -EIO);
  EXPECT_EQ(m.Do(SYS_fsync, Put(m, "a", "x", 9)), 0);
  EXPECT_EQ(Letters(m.Read("a")), "ooooooonnx");
  m.Pass(1h);
  EXPECT_EQ(m.FailPower().lost, 1U);
  EXPECT_EQ(Letters(m.Read("a")), "oooooooonx");
}

TEST(ProgramDisk, StoringTheSameBytesInAMappingRepairsAFailedSync) {
  FileMachine m;
  const Result fd = m.Write("a", "old");
  m.Do(SYS_fsync, fd);
  const auto mapped = static_cast<int>(m.thread->process.Find(static_cast<int>(fd))->Backing(true));
  m.next_sync = SyncFate::Kind::kFails;
  for (const Result result : {-EIO, 0}) {
    ASSERT_EQ(pwrite(mapped, "new", 3, 0), 3);
    EXPECT_EQ(m.Do(SYS_fsync, fd), result);
  }
  m.FailPower();
  EXPECT_EQ(m.Read("a"), "new");
}

TEST(ProgramDisk, ASyncThatLiesSavesNothing) {
  FileMachine m;
  m.next_sync = SyncFate::Kind::kLies;
  EXPECT_EQ(m.Do(SYS_fsync, m.Write("a", "text")), 0);
  m.FailPower();
  EXPECT_EQ(m.Read("a"), "none");
}

TEST(ProgramDisk, AFullDiskRefusesOnlyNewBlocks) {
  FileMachine m;
  const Result fd = m.Open("a");
  EXPECT_EQ(m.Do(SYS_fallocate, fd, 0, 0, 8192), 0);
  m.full = true;
  EXPECT_EQ(m.Do(SYS_pwrite64, fd, "text", 4, 8190), 2);
  EXPECT_EQ(m.Do(SYS_pwrite64, fd, "xt", 2, 8192), -ENOSPC);
  EXPECT_EQ(m.Do(SYS_fallocate, fd, 0, 0, 8193), -ENOSPC);
  EXPECT_EQ(m.Do(SYS_mkdir, "folder", 0777), -ENOSPC);
  m.Write("/tmp/a", "in memory");
}

TEST(ProgramDisk, SpaceIsBoundedAndComesBack) {
  FileMachine m;
  const Result large = m.Open("a");
  const Result small = m.Open("b");
  EXPECT_EQ(m.Do(SYS_ftruncate, small, std::int64_t{1} << 40), 0);
  EXPECT_EQ(m.Do(SYS_fallocate, large, 0, 0, std::int64_t{4} << 30), 0);
  m.Do(SYS_unlink, "a");
  EXPECT_EQ(m.Do(SYS_write, small, "x", 1), -ENOSPC);
  m.Do(SYS_close, large);
  EXPECT_EQ(m.Do(SYS_write, small, "x", 1), 1);
}

TEST(ProgramDisk, RandomChangesAgreeWithAStringAndSurviveTheirSync) {
  FileMachine m;
  std::string expected;
  const auto draw = [&](int bound) { return static_cast<int>(m.Draw(Topic::kSchedule, bound)); };
  for (int step = 0; step < 1000; ++step) {
    const Result fd = m.Open("a");
    const int offset = draw(12) * 2048 + draw(2);
    const int size = (1 + draw(6)) * 2048 - draw(2);
    const int kind = draw(4);
    const std::string bytes(size, kind == 0 ? '\0' : static_cast<char>('a' + step % 26));
    expected.resize(kind == 1 ? offset : std::max<std::size_t>(expected.size(), offset + size));
    if (kind != 1) expected.replace(offset, size, bytes);
    if (kind == 0) m.Do(SYS_fallocate, fd, FALLOC_FL_ZERO_RANGE, offset, size);
    if (kind == 1) m.Do(SYS_ftruncate, fd, offset);
    if (kind > 1) m.Write("a", bytes, offset);
    m.Pass(std::chrono::seconds(draw(5)));
    if (draw(10) == 0) {
      const bool synced = draw(2) == 0 && m.Do(SYS_fdatasync, fd) == 0;
      m.FailPower(Unsynced::kDrawn);
      if (!synced && m.Open("a") >= 0) expected = m.Read("a");
    }
    ASSERT_TRUE(m.Read("a") == expected) << step;
  }
  m.Do(SYS_truncate, "a", 0);
  EXPECT_EQ(m.kernel.files.state().disk_usage.space, 0U);
}

TEST(ProgramDisk, WritesToAMappingNeedASyncOrTime) {
  LoneMachine m(PlanToRun({GUESTS "/mapped_counters"}));
  const auto run_after_power_failure = [&] {
    m.machine->FailPower(Unsynced::kLost);
    m.Start();
    return m.RunFor();
  };
  m.RunFor();
  EXPECT_EQ(run_after_power_failure(), "0 0\n1 0\n");
  m.exit.reset();
  m.RunFor(31s);
  EXPECT_EQ(run_after_power_failure(), "0 0\n1 0\n2 1\n");
}

}  // namespace sim::programs::disk_test
