// Programs see the same processor and the same addresses on every machine.
#include <cstdlib>
#include <random>
#include <string>

#include "gmock/gmock.h"
#include "sim/programs/tracer/fixed_processor.h"
#include "sim/programs/tracer/sites.h"
#include "tests/programs/guests.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs {
namespace {

std::string Survey(std::uint64_t seed) { return LoneMachine(PlanToRun({GUESTS "/surveyor"}), seed).RunFor(); }

TEST(Portability, TheProcessorIsTheSameWithAndWithoutTrapping) {
  const std::string usual = Survey(1);
  EXPECT_THAT(usual, testing::StartsWith("simulated proces, 7, a20f, 1000\ngaps 0 0\n"));
  ::setenv("FAULTLINE_NO_CPUID_FAULT", "1", 1);
  EXPECT_EQ(Survey(1), usual);
  EXPECT_NE(Survey(2), usual);
  EXPECT_THAT(GapsInPortability(), testing::Contains(testing::HasSubstr("cannot trap cpuid")));
  ::unsetenv("FAULTLINE_NO_CPUID_FAULT");
}

TEST(Portability, AnEarlierEditionKeepsTheRealProcessor) {
  MachinePlan plan = PlanToRun({GUESTS "/surveyor"});
  plan.kernel.quirks = {.edition = 3};
  EXPECT_THAT(LoneMachine(plan).RunFor(),
              testing::AllOf(testing::HasSubstr("a20f"), testing::Not(testing::HasSubstr("simulated"))));
}

TEST(Portability, NoFeatureIsPromisedThatTheRealProcessorLacks) {
  EXPECT_EQ(PossibleFeatures(7, {}), CpuidAnswer{});
  EXPECT_EQ(PossibleFeatures(1, {0, 0, ~0U, ~0U}), FixedCpuid(1, 0));
}

TEST(Sites, OnlyWholeInstructionsCount) {
  const std::string nops(1000, '\x90');
  EXPECT_THAT(FindEmulated(nops + "\xB8\x0F\xA2\x01\x01\x0F\xA2\x0F\x01\xD0" + nops), testing::ElementsAre(1005, 1007));
}

TEST(Sites, ATableBetweenFunctionsHasNone) {
  std::mt19937 random(1);  // NOLINT(cert-msc51-cpp,cert-msc32-c,bugprone-random-generator-seed): the test must repeat
  std::string table;
  for (int i = 1; i < 500'000; ++i) table += i % 500 == 0 ? "\x0F\xA2" : std::string(1, static_cast<char>(random()));
  EXPECT_THAT(FindEmulated(table), testing::IsEmpty());
}

}  // namespace
}  // namespace sim::programs
