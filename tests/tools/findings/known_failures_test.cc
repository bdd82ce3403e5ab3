// The other bugs of a seed file's corpus.
#include "tools/findings/known_failures.h"

#include <string>

#include "gmock/gmock.h"
#include "tests/harness/workspace.h"

namespace tools::known_failures_test {
namespace {

TEST(KnownFailures, AreThoseOfTheOtherCausesOfTheCorpus) {
  const harness::Workspace folder;
  const auto seed_of = [](const std::string& invariant) { return "expected { monitor: \"" + invariant + "\" }"; };
  folder.Write("found/violations/votes/1.seed", seed_of("vote-once"));
  folder.Write("found/violations/terms/1.seed", seed_of("epoch-monotone"));
  folder.Write("found/violations/terms/2.seed", "not a seed file");
  folder.Write("tests/seeds/votes/1.seed", seed_of("vote-once"));
  folder.Write("tests/seeds/terms/1.seed", seed_of("epoch-monotone"));
  const auto others_of = [&](const std::string& file) {
    Rate rate;
    AddFailuresOfCorpus(folder.Path(file), rate);
    return rate.others();
  };
  EXPECT_THAT(others_of("found/violations/votes/1.seed"), testing::ElementsAre(testing::HasSubstr("epoch-monotone")));
  EXPECT_THAT(others_of("tests/seeds/votes/1.seed"), testing::IsEmpty());
}

}  // namespace
}  // namespace tools::known_failures_test
