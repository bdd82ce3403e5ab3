// Faults name a file by a hard link that it still has.
#include <gtest/gtest.h>

#include "tests/programs/kernel/file_machine.h"

namespace sim::programs::hard_links_test {
namespace {

// Returns the descriptor of `table`.
Result MakeBackup(FileMachine& machine) {
  const Result fd = machine.Write("table", "data");
  EXPECT_EQ(machine.Do(SYS_mkdir, "backup", 0700), 0);
  EXPECT_EQ(machine.Do(SYS_link, "table", "backup/table"), 0);
  return fd;
}

std::string RemoveByFault(FileMachine& machine, std::string_view pattern) {
  return machine.kernel.files.DamageFile(Damage::kRemove, pattern).value_or(DamagedFile{}).path;
}

TEST(HardLinks, DamageFindsAFileAfterTheFolderOfItsLastLinkIsGone) {
  for (const std::uint32_t edition : {2U, kKernelEdition}) {
    MachinePlan plan = OnOrderedDisk();
    plan.kernel.quirks = {.edition = edition};
    FileMachine machine(plan);
    MakeBackup(machine);
    machine.Do(SYS_unlink, "backup/table");
    machine.Do(SYS_rmdir, "backup");
    EXPECT_EQ(RemoveByFault(machine, "*"), "table");
    EXPECT_EQ(machine.Read("table"), "none");
  }
}

TEST(HardLinks, DamageMatchesEachExistingNameAndNoOther) {
  FileMachine machine;
  MakeBackup(machine);
  machine.Do(SYS_link, "table", "old");
  machine.Do(SYS_unlink, "old");
  EXPECT_EQ(RemoveByFault(machine, "old"), "");
  EXPECT_EQ(RemoveByFault(machine, "backup/*"), "backup/table");
  EXPECT_EQ(machine.Read("table"), "data");
}

TEST(HardLinks, APowerFailureNamesTheRemainingLink) {
  FileMachine machine;
  const Result fd = MakeBackup(machine);
  machine.Do(SYS_unlink, "backup/table");
  machine.Do(SYS_sync);
  machine.Do(SYS_write, fd, "more", 4);
  const PowerLoss loss = machine.FailPower();
  ASSERT_EQ(loss.changes.size(), 1U);
  EXPECT_EQ(loss.changes.front().path, "table");
}

}  // namespace
}  // namespace sim::programs::hard_links_test
