// Fingerprint: the same with every compiler, and different for different values.
#include "protocols/core/fingerprint.h"

#include <bit>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "protocols/core/product.h"
#include "protocols/core/types.h"
#include "rapidcheck/gtest.h"

namespace core::fingerprint_test {
namespace {

RC_GTEST_PROP(Multiply, GivesBothHalvesOfTheProduct, (std::uint64_t a, std::uint64_t b)) {
  const unsigned __int128 whole = static_cast<unsigned __int128>(a) * b;
  const Product product = Multiply(a, b);
  RC_ASSERT(product.high == static_cast<std::uint64_t>(whole >> 64));
  RC_ASSERT(product.low == static_cast<std::uint64_t>(whole));
}

TEST(Fingerprint, MixesBytesAsLittleEndianWordsAndThenTheirCount) {
  for (std::string bytes; bytes.size() < 20; bytes += static_cast<char>(0xF0 - 9 * bytes.size())) {
    std::vector<std::uint64_t> words((bytes.size() + 7) / 8);
    for (std::size_t at = 0; at < bytes.size(); ++at)
      words[at / 8] |= std::uint64_t{static_cast<unsigned char>(bytes[at])} << 8 * (at % 8);
    Fingerprint mixed, expected;
    mixed.MixBytes(bytes);
    for (const std::uint64_t word : words) expected.Mix(word);
    expected.Mix(bytes.size());
    EXPECT_EQ(mixed, expected) << bytes.size();
  }
}

struct Pair {
  int a{};
  int b{};
};
struct Rich {
  std::uint8_t small{};
  std::int64_t negative{};
  std::string text;
  std::optional<NodeId> node;
  std::variant<int, std::string> variant;
  std::map<int, std::vector<bool>> map;
  Duration duration{};
  LocalTime time{};
};

// Golden values. A change here changes the digest of every run ever recorded.
TEST(Fingerprint, MatchesGoldenValues) {
  EXPECT_EQ(ToHex(FingerprintOf(0)), "04d2a1abe7edd15937bc4adfff0d2047");
  EXPECT_EQ(ToHex(FingerprintOf(-1)), "4fe5e28e09b32cad07e783bacd0f875f");
  EXPECT_EQ(ToHex(FingerprintOf(std::string("faultline"))), "08323cb044ec257bf41cf5b1d4983d4f");
  const Rich rich{200,
                  -5,
                  "a text of more than eight bytes",
                  NodeId{3},
                  std::string("second"),
                  {{-1, {true, false}}, {4, {}}},
                  Duration{-7},
                  LocalTime{Duration{9}}};
  EXPECT_EQ(ToHex(FingerprintOf(rich)), "3ff15a2f3dd1bb5a39ee4a8f5fa1eae9");
}

TEST(Fingerprint, IsHexadecimalWithTheHighHalfFirst) {
  EXPECT_EQ(ToHex(Fingerprint{0x0123456789ABCDEF, 0xFEDCBA9876543210}), "0123456789abcdeffedcba9876543210");
}

TEST(Fingerprint, DependsOnTheOrder) {
  EXPECT_NE(FingerprintOf(Pair{1, 2}), FingerprintOf(Pair{2, 1}));
  EXPECT_NE(FingerprintOf(std::vector<int>{1, 2}), FingerprintOf(std::vector<int>{2, 1}));
}

TEST(Fingerprint, DependsOnFieldBoundariesAndAlternatives) {
  using Lists = std::pair<std::vector<int>, std::vector<int>>;
  EXPECT_NE(FingerprintOf(Lists{{1}, {2, 3}}), FingerprintOf(Lists{{1, 2}, {3}}));
  using Texts = std::pair<std::string, std::string>;
  EXPECT_NE(FingerprintOf(Texts{"ab", "c"}), FingerprintOf(Texts{"a", "bc"}));
  static constexpr std::optional<int> kNone;  // GCC 12 takes a temporary for uninitialised
  EXPECT_NE(FingerprintOf(kNone), FingerprintOf(std::optional<int>{0}));
  using Either = std::variant<int, unsigned>;
  EXPECT_NE(FingerprintOf(Either(std::in_place_index<0>, 1)), FingerprintOf(Either(std::in_place_index<1>, 1u)));
}

TEST(Fingerprint, DependsOnStringLengthAndTheSignBit) {
  std::set<std::string> seen;
  for (std::size_t size = 0; size < 40; ++size) seen.insert(ToHex(FingerprintOf(std::string(size, '\0'))));
  EXPECT_EQ(seen.size(), 40u) << "trailing zero bytes change the fingerprint";
  EXPECT_NE(FingerprintOf(std::string("\x80")), FingerprintOf(std::string("\x7F")));
  EXPECT_NE(FingerprintOf(std::string("\xFF")), FingerprintOf(std::string("\xFF\xFF")));
}

// Flipping one input bit flips about half of the output bits. Each of the 64 x 128 pairs of bits is counted over 40
// values. A count of 40 fair coins has a standard deviation of about 3.2, so it is practically never near 0 or 40.
TEST(Fingerprint, OneInputBitFlipsHalfOfTheOutputBits) {
  constexpr int kValues = 40;
  Seeded seeded(1);
  std::vector<std::uint64_t> values;
  for (std::uint64_t i = 0; i < kValues; ++i) {
    values.push_back(seeded.Choose({Purpose::kNode, 0, 0, i}, std::uint64_t{1} << 63));
  }
  std::uint64_t flips = 0;
  for (int in = 0; in < 64; ++in) {
    std::vector<int> flipped(128);
    for (const std::uint64_t value : values) {
      const Fingerprint a = FingerprintOf(value);
      const Fingerprint b = FingerprintOf(value ^ (std::uint64_t{1} << in));
      for (int out = 0; out < 64; ++out) {
        flipped[static_cast<std::size_t>(out)] += static_cast<int>((a.high ^ b.high) >> out & 1);
        flipped[static_cast<std::size_t>(64 + out)] += static_cast<int>((a.low ^ b.low) >> out & 1);
      }
    }
    for (const int count : flipped) {
      EXPECT_GT(count, 1) << "bit " << in;
      EXPECT_LT(count, kValues - 1) << "bit " << in;
      flips += static_cast<std::uint64_t>(count);
    }
  }
  const std::uint64_t coins = std::uint64_t{kValues} * 64 * 128;
  EXPECT_GT(flips * 1000, coins * 497);
  EXPECT_LT(flips * 1000, coins * 503);
}

RC_GTEST_PROP(Fingerprint, ChangesWhenOneWordChanges, ()) {
  const auto words = *rc::gen::nonEmpty<std::vector<std::uint64_t>>();
  auto other = words;
  const auto at = *rc::gen::inRange<std::size_t>(0, words.size());
  other[at] = *rc::gen::distinctFrom(words[at]);
  RC_ASSERT(FingerprintOf(words) != FingerprintOf(other));
}

RC_GTEST_PROP(Fingerprint, IsTheSameForAStringAndItsView, (const std::string& text)) {
  RC_ASSERT(FingerprintOf(text) == FingerprintOf(std::string_view(text)));
}

TEST(Fingerprint, IsConstexpr) { static_assert(FingerprintOf(Pair{1, 2}) != FingerprintOf(Pair{1, 3})); }

}  // namespace
}  // namespace core::fingerprint_test
