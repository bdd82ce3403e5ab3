// `list` with the name of one entry.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace tools::list_test {
namespace {

using harness::Faultline;
using testing::HasSubstr;

TEST(ListByName, DescribesOneEntry) {
  EXPECT_THAT(Faultline("list raft").out,
              testing::AllOf(HasSubstr("election_timeout"), testing::Not(HasSubstr("multi_paxos"))));
  EXPECT_THAT(Faultline("list partition").out, HasSubstr("shape"));
  EXPECT_THAT(Faultline("list vote-once --format json").out, HasSubstr(R"({"invariants":[{"name":"vote-once")"));
  EXPECT_THAT(Faultline("list gosip").out, HasSubstr(R"(did you mean "gossip")"));
}

TEST(ListByName, PrintsAVariantThatRunsAsTheVariantDoes) {
  const harness::TemporaryFolder folder;
  const std::string file = folder.Path("backpressure-status_500.txtpb");
  ASSERT_EQ(Faultline("list backpressure:status_500 >" + file).code, 0);
  EXPECT_EQ(Faultline("run --format json " + file).out, Faultline("run --format json backpressure:status_500").out);
  EXPECT_EQ(Faultline("list backpressure:none").code, 3);
}

}  // namespace
}  // namespace tools::list_test
