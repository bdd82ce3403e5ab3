// Parsing and printing of protocol parameters.
#include "tools/bind.h"

#include <map>
#include <string>
#include <string_view>

#include "gtest/gtest.h"
#include "protocols/consensus/raft.h"
#include "tests/harness/golden.h"

namespace tools::internal::bind_test {
namespace {

enum class Colour : std::uint8_t { kRed, kDarkGreen, kBlue };

TEST(Parameters, AnEnumerationPrintsAndParsesByName) {
  for (const Colour colour : {Colour::kRed, Colour::kDarkGreen, Colour::kBlue}) {
    Colour read{};
    EXPECT_TRUE(ParseInto(Format(colour), read).ok()) << Format(colour);
    EXPECT_EQ(read, colour);
  }
  EXPECT_EQ(Format(Colour::kDarkGreen), "dark_green");
}

// A value without a name prints as its number. A user's protocol may have such a default.
TEST(Parameters, AValueWithoutANamePrintsAsItsNumber) {
  // NOLINTNEXTLINE(readability-identifier-naming): enumerators without a k have no name in texts
  enum class Level : std::uint8_t { low = 1, high = 2 };
  EXPECT_EQ(Format(Level::high), "2");
  EXPECT_EQ(Format(static_cast<Colour>(9)), "9");
}

TEST(Parameters, AnUnknownNameIsRefusedWithTheValidChoices) {
  Colour colour = Colour::kBlue;
  EXPECT_GOLDEN("bind/enumeration", [&](const std::string& word) { return harness::Refusal(ParseInto(word, colour)); });
  EXPECT_EQ(colour, Colour::kBlue) << "a failed parse leaves the value unchanged";
}

// Every kind of read is drawn, the strong kinds most often: an invariant is checked only if the configuration promises
// it.
TEST(Parameters, EveryKindOfReadIsDrawn) {
  std::map<std::string, int> reads;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    std::uint64_t draws = seed;
    const auto drawn = DrawParameters<raft::Config>(std::chrono::milliseconds(10), [&](std::uint64_t bound) {
      draws = draws * 6364136223846793005 + 1442695040888963407;
      return (draws >> 33) % bound;
    });
    for (const core::Parameter& parameter : drawn) {
      if (parameter.key == "reads") ++reads[parameter.value];
    }
  }
  EXPECT_EQ(reads.size(), 5u);
  EXPECT_GT(reads["strong"] + reads["index"], 500);
  for (const auto& [kind, times] : reads) EXPECT_GT(times, 50) << kind;
}

}  // namespace
}  // namespace tools::internal::bind_test
