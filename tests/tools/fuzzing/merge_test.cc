// `merge` loses no results that its output folder has.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace tools::merge_test {
namespace {

using harness::Faultline;
using testing::HasSubstr;

TEST(MergeIntoACorpus, ReplacesOnlyResultsThatGoLessFar) {
  const harness::TemporaryFolder folder;
  const std::string more = folder.Path("more");
  const std::string fewer = folder.Path("fewer");
  const std::string fuzz = "fuzz --protocol redlock --keep-going --shrink-events 5000 --corpus ";
  Faultline(fuzz + more + " --runs 60");
  Faultline(fuzz + fewer + " --runs 1");
  const harness::Result before = Faultline("merge " + more);
  ASSERT_EQ(before.code, 1);
  const harness::Result refused = Faultline("merge " + more + " " + fewer);
  EXPECT_EQ(refused.code, 3);
  EXPECT_THAT(refused.out, HasSubstr("would lose (60 runs"));
  EXPECT_EQ(Faultline("merge " + more).out, before.out);
  EXPECT_EQ(Faultline("merge " + fewer + " " + more).code, 1);
  EXPECT_EQ(Faultline("merge " + fewer).out, before.out);
}

}  // namespace
}  // namespace tools::merge_test
