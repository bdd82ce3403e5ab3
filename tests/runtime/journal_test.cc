// A journal keeps its durable blocks, removes a torn tail, and reports all other damage.
#include "tools/runtime/journal.h"

#include <fstream>
#include <iterator>
#include <string>

#include "gmock/gmock.h"
#include "protocols/core/frame.h"
#include "tests/harness/temporary_folder.h"
#include "tools/runtime/data_folder.h"

namespace tools::runtime::journal_test {

using testing::HasSubstr;

constexpr std::size_t kBlockHeader = 32;

struct JournalFile : testing::Test {
  void SetUp() override {
    ASSERT_TRUE(journal.Replace("one").ok());
    ASSERT_TRUE(journal.Append("two").ok());
    ASSERT_TRUE(journal.Append("three").ok());
    intact = Bytes();
  }

  std::string Bytes() const {
    std::ifstream in(path);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  // Returns the blocks of a file with these bytes, or the error.
  std::string Recover(const std::string& bytes) {
    std::ofstream(path) << bytes;
    journal = Journal(path);
    std::string blocks;
    const absl::Status status = journal.Recover([&](std::string_view block) {
      blocks.append(block).append(" ");
      return block != "unreadable";
    });
    return status.ok() ? blocks : std::string(status.message());
  }

  // Each block is followed by an empty one.
  static constexpr std::size_t kEndOfOne = 34 + kBlockHeader + 3;
  static constexpr std::size_t kEndOfTwo = kEndOfOne + 2 * kBlockHeader + 3;
  static constexpr std::size_t kEndOfThree = kEndOfTwo + 2 * kBlockHeader + 5;

  harness::TemporaryFolder folder;
  std::string path = folder.Path("journal"), intact;
  Journal journal{path};
};

TEST_F(JournalFile, EveryCutKeepsTheWholeBlocksAndCanBeContinued) {
  ASSERT_EQ(intact.size(), kEndOfThree + kBlockHeader);
  for (std::size_t size = 0; size < kEndOfOne; ++size)
    EXPECT_THAT(Recover(intact.substr(0, size)), HasSubstr("damaged"));
  for (std::size_t size = kEndOfOne; size <= intact.size(); ++size) {
    const std::string kept = size < kEndOfTwo ? "one " : size < kEndOfThree ? "one two " : "one two three ";
    ASSERT_EQ(Recover(intact.substr(0, size)), kept) << size;
    ASSERT_TRUE(journal.Append("four").ok());
    EXPECT_EQ(Recover(Bytes()), kept + "four ") << size;
  }
}

TEST_F(JournalFile, EveryFlippedByteIsReportedOrLosesNothing) {
  for (std::size_t at = 0; at < intact.size(); ++at) {
    std::string flipped = intact;
    flipped[at] ^= '\x10';
    if (at >= kEndOfThree) {
      EXPECT_EQ(Recover(flipped), "one two three ") << at;
    } else {
      EXPECT_THAT(Recover(flipped), HasSubstr("is damaged at byte")) << at;
      EXPECT_EQ(Bytes(), flipped) << at;
    }
  }
}

TEST_F(JournalFile, AnyByteSinceTheLastSyncMayBeTorn) {
  for (std::size_t at = kEndOfTwo; at < kEndOfThree; ++at) {
    std::string torn = intact.substr(0, kEndOfThree);
    torn[at] ^= '\x10';
    EXPECT_EQ(Recover(torn), "one two ") << at;
  }
}

TEST_F(JournalFile, BlocksOfAReplacedFileDoNotComeBack) {
  ASSERT_TRUE(journal.Replace("new").ok());
  EXPECT_EQ(Recover(Bytes() + intact.substr(journal.size())), "new ");
}

TEST_F(JournalFile, AnInterruptedReplacementIsRemoved) {
  std::ofstream(path + ".new") << "half";
  EXPECT_EQ(Recover(intact), "one two three ");
  EXPECT_EQ(folder.FileCount(), 1);
}

TEST_F(JournalFile, UnreadableRecordsAreDamage) {
  ASSERT_TRUE(journal.Append("unreadable").ok());
  EXPECT_THAT(Recover(Bytes()), HasSubstr("is damaged"));
}

TEST_F(JournalFile, ALaterFormatIsNamed) {
  std::string header = "faultline journal\n\x02" + std::string(11, '\0');
  core::AppendChecksum(header);
  EXPECT_THAT(Recover(header), HasSubstr("has format 2, and this program reads format 1"));
}

TEST(DataFolder, TypesOfRecordsMayOnlyBeAddedAtTheEnd) {
  const harness::TemporaryFolder folder;
  const auto start = [&](const std::vector<std::string>& records) {
    DataFolder data(folder.path());
    const absl::Status opened = data.Open({"cluster", "protocol", "", 1, 0}, records, 1);
    return (opened.ok() ? data.CountStart({}) : opened).ToString();
  };
  EXPECT_EQ(start({"{u}"}), "OK");
  EXPECT_THAT(start({"{s}", "{u}"}), HasSubstr("other types of records"));
  EXPECT_EQ(start({"{u}", "{s}"}), "OK");
  EXPECT_THAT(start({"{u}"}), HasSubstr("other types of records"));
}

}  // namespace tools::runtime::journal_test
