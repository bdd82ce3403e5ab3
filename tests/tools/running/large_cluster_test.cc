// Counting the votes of 1000 nodes must not dominate a run.
#include <sys/resource.h>

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"

namespace large_cluster_test {
namespace {

using testing::HasSubstr;

long ChildMilliseconds() {
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  return usage.ru_utime.tv_sec * 1000 + usage.ru_utime.tv_usec / 1000;
}

long MillisecondsOf(const std::string& more) {
  const long before = ChildMilliseconds();
  EXPECT_THAT(harness::Faultline("run " FAULTLINE_SOURCE_DIR "/tests/testdata/field/thousand.txtpb " + more).out,
              HasSubstr("2,000,000 events"));
  return ChildMilliseconds() - before;
}

TEST(LargeCluster, AnEventOfAnElectionCostsAboutAsMuchAsAnyOther) {
  EXPECT_LT(MillisecondsOf(""), 8 * MillisecondsOf("--set cluster.nodes=100 --set run.duration=10m"));
}

}  // namespace
}  // namespace large_cluster_test
