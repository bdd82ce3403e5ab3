// The headers and names of e9ab0c9 that have moved or been renamed since. Users' code must still compile with them.
#include <type_traits>
#include <variant>

#include "gtest/gtest.h"
#include "protocols/core/env.h"
#include "scenarios/reduce.h"
#include "scenarios/sketch.h"
#include "sim/agenda.h"
#include "sim/anchor.h"
#include "sim/line.h"
#include "sim/liveness.h"
#include "sim/meter.h"
#include "tools/commands/difference.h"
#include "tools/commands/surroundings.h"
#include "tools/experiments/corpus.h"
#include "tools/experiments/drawn_run.h"
#include "tools/experiments/elsewhere.h"
#include "tools/experiments/fuzz.h"
#include "tools/experiments/fuzz.pb.h"
#include "tools/experiments/fuzz_results.h"
#include "tools/experiments/shrinker.h"
#include "tools/options.h"
#include "tools/views/fuzz_report.h"

namespace released_names_test {
namespace {

template <class... Types>
constexpr bool kAreClasses = (std::is_class_v<Types> && ...);
template <auto... kFunctions>
constexpr bool kExist = true;

static_assert(kAreClasses<core::Surroundings, sim::Agenda, sim::Anchors::Happening, sim::Line>);
static_assert(kExist<&scenarios::Sketch, &scenarios::Variation, &sim::Agenda::Foresee, &sim::Liveness::Contented,
                     &sim::Meter::Contented, &tools::SeedElsewhere, &tools::Ways, &tools::Weigh>);
// Another alternative would break an exhaustive std::visit.
static_assert(std::variant_size_v<tools::Invocation> == 11);

TEST(ReleasedNames, AnAnchorIsParsedAndPrinted) {
  const absl::StatusOr<sim::Anchor> anchor = sim::ParseAnchor("LeaderElected n1 #2");
  ASSERT_TRUE(anchor.ok());
  EXPECT_EQ(sim::FormatAnchor(*anchor), "LeaderElected n1 #2");
}

TEST(ReleasedNames, ParseArgumentsReturnsTheOptionsOfTheCommand) {
  std::vector<std::string> words{"faultline", "run", "quiet", "--seeds", "3..5", "--format", "json"};
  std::vector<char*> argv;
  argv.reserve(words.size());
  for (std::string& word : words) argv.push_back(word.data());
  const tools::Invocation invocation = tools::ParseArguments(static_cast<int>(argv.size()), argv.data());
  const auto& options = std::get<tools::RunOptions>(invocation);
  EXPECT_EQ(options.scenario, "quiet");
  EXPECT_EQ(options.seeds.value_or(tools::SeedRange{}).last, 5U);
  EXPECT_TRUE(options.output.json);
}

}  // namespace
}  // namespace released_names_test
