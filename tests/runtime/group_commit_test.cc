// Group commit has the runtime's only second thread, so CI also runs this under ThreadSanitizer.
#include "tools/runtime/group_commit.h"

#include <cstdint>
#include <string>
#include <utility>

#include "gtest/gtest.h"
#include "tests/harness/temporary_folder.h"

namespace tools::runtime::group_commit_test {

TEST(GroupCommit, RecordsThatAreAddedDuringASyncFollowInOrder) {
  constexpr std::uint64_t kRecords = 200;
  const harness::TemporaryFolder folder;
  Journal journal(folder.Path("journal"));
  ASSERT_TRUE(journal.Replace("").ok());
  asio::io_context io;
  auto running = asio::make_work_guard(io);
  std::uint64_t durable = 0;
  std::string added, read;
  {
    GroupCommit commit(io, std::move(journal), [&](std::uint64_t records) { durable += records; });
    for (std::uint64_t record = 0; record < kRecords; ++record) {
      added += std::to_string(record) + " ";
      commit.Add() += std::to_string(record) + " ";
      commit.Flush();
      commit.Tick();
      if (record % 10 == 9) io.run_one();
    }
    for (commit.Flush(); !commit.idle(); commit.Flush()) io.run_one();
  }
  EXPECT_EQ(durable, kRecords);
  const auto take = [&read](std::string_view block) {
    read += block;
    return true;
  };
  ASSERT_TRUE(Journal(folder.Path("journal")).Recover(take).ok());
  EXPECT_EQ(read, added);
}

}  // namespace tools::runtime::group_commit_test
