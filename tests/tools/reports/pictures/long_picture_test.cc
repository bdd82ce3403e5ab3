// Pictures that take long: large fields, and progress.
#include <map>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/paths.h"
#include "tools/reports/pictures/picture.h"

namespace tools::long_picture_test {
namespace {

TEST(LongPicture, FollowsLargeFieldsOnlyNearTheEnd) {
  const auto loaded = Load(FAULTLINE_SOURCE_DIR "/tests/testdata/field/five-minutes.txtpb", {});
  const Picture picture = Depict(Prepare(loaded.value(), "").value(), 1, {}).value();
  const sim::Timeline& timeline = picture.runs.front().timeline;
  std::map<std::uint32_t, std::string> last;  // of n0, by field
  int large = 0;
  for (const sim::Timeline::Change& change : timeline.changes) {
    if (change.value.starts_with("(large")) ++large;
    if (change.node == 0) last[change.field] = change.value;
  }
  EXPECT_GT(large, 0);
  for (const auto& [field, value] : last) EXPECT_FALSE(value.starts_with("(large")) << timeline.fields[field];
}

TEST(LongPicture, ReportsTheProgressOfTheOdds) {
  const auto seed = scenarios::LoadSeedFile(FAULTLINE_SOURCE_DIR "/tests/pictures/causes/raft_votes.seed").value();
  std::vector<std::string> lines;
  const auto show = [&lines](const std::string& line) { lines.push_back(line); };
  ASSERT_TRUE(Depict(Prepare(seed).value(), seed.seed, {.odds = 3, .progress = show}).ok());
  EXPECT_THAT(lines, testing::Contains(testing::ContainsRegex("odds  sample 2 of .*  2 of 3 runs")));
}

}  // namespace
}  // namespace tools::long_picture_test
