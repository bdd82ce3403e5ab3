// Text: values are printed as a person would write them.
#include "protocols/core/text.h"

#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/types.h"

namespace core::text_test {
namespace {

using namespace std::chrono_literals;

enum class Colour : std::uint8_t { kRed, kDarkBlue, kLast = 31 };
enum class Plain : std::int8_t { lower = 0, kBelow = -1 };

struct Empty {};
struct Vote {
  Index term;
  bool granted{};
};
template <class T>
struct Holder {
  struct Inner {
    T value{};
  };
};
struct Secret {
  int value{};
  void AppendTo(std::string& out) const { out += "secret"; }
};

TEST(Text, PrefixesIdsTermsAndIndexesWithALetter) {
  EXPECT_EQ(Text(NodeId{3}), "n3");
  EXPECT_EQ(Text(ClientId{1}), "c1");
  EXPECT_EQ(Text(RequestId{ClientId{1}, 12}), "c1#12");
  EXPECT_EQ(Text(Epoch{7}), "t7");
  EXPECT_EQ(Text(Index{std::numeric_limits<std::uint64_t>::max()}), "i18446744073709551615");
}

TEST(Text, NamesTypesAndFieldsInOrder) {
  EXPECT_EQ(Text(Vote{{3}, true}), "Vote{i3 granted}");
  EXPECT_EQ(Text(Empty{}), "Empty");
  EXPECT_EQ(Text(Holder<std::pair<int, Vote>>::Inner{{1, {{2}, false}}}), "Inner{1:Vote{i2}}");
}

struct Append {
  Epoch term;
  Index previous;
  bool heartbeat{};
  bool probe{};
  Index commit;
};

TEST(Text, NamesEveryFieldOfALargeStruct) {
  EXPECT_EQ(Text(Append{{3}, {7}, false, true, {5}}), "Append{term=t3 previous=i7 probe commit=i5}");
}

TEST(Text, OmitsFieldNamesInTheFormatOfTrails) {
  {
    const WithoutFieldNames as_in_trails;
    EXPECT_EQ(Text(Append{{3}, {7}, false, true, {5}}), "Append{t3 i7 no yes i5}");
  }
  EXPECT_EQ(Text(Vote{{3}, true}), "Vote{i3 granted}");
}

TEST(Text, NamesEnumeratorsWithoutTheirPrefix) {
  EXPECT_EQ(Text(Colour::kRed), "Red");
  EXPECT_EQ(Text(Colour::kDarkBlue), "DarkBlue");
  EXPECT_EQ(Text(Colour::kLast), "Last");
  EXPECT_EQ(Text(static_cast<Colour>(5)), "5") << "a value without a name is its number";
  EXPECT_EQ(Text(static_cast<Colour>(200)), "200");
  EXPECT_EQ(Text(Plain::lower), "0");
  EXPECT_EQ(Text(Plain::kBelow), "-1");
}

TEST(Text, ShowsContainersBriefly) {
  EXPECT_EQ(Text(std::vector<int>{}), "[]");
  EXPECT_EQ(Text(std::vector<NodeId>{NodeId{1}, NodeId{2}}), "[n1 n2]");
  EXPECT_EQ(Text(std::map<int, std::string>{{1, "a"}, {2, "b"}}), "[1:a 2:b]");
  EXPECT_EQ(Text(std::optional<int>{}), "-");
  EXPECT_EQ(Text(std::optional<int>{4}), "4");
  EXPECT_EQ(Text(std::variant<int, Vote>{Vote{}}), "Vote{i0}");
  EXPECT_EQ(Text(Secret{5}), "secret") << "a type with AppendTo prints itself";
}

TEST(Text, EscapesUnprintableBytes) {
  EXPECT_EQ(Text(std::string("a\0\x1b\xff\xc3\xa9", 6)), "a\\x00\\x1b\\xff\xc3\xa9");
}

TEST(Text, SmallIntegersAreNumbers) {
  EXPECT_EQ(Text(std::uint8_t{65}), "65");
  EXPECT_EQ(Text(std::int8_t{-1}), "-1");
}

TEST(Text, DurationsAreSecondsWithMicroseconds) {
  EXPECT_EQ(Text(Duration{4120ms}), "4.120000s");
  EXPECT_EQ(Text(Duration{0}), "0.000000s");
  EXPECT_EQ(Text(Duration{-1500us}), "-0.001500s");
  EXPECT_EQ(Text(TrueTime{Duration{2s}}), "2.000000s");
  EXPECT_EQ(Text(Duration::max()), "9223372036.854775s");
  EXPECT_EQ(Text(Duration::min()), "-9223372036.854775s");
}

TEST(Text, TypeNamesLeaveOutNamespacesAndArguments) {
  EXPECT_EQ(TypeName<Vote>(), "Vote");
  EXPECT_EQ(TypeName<Holder<int>>(), "Holder");
  EXPECT_EQ(TypeName<Holder<Holder<int>>::Inner>(), "Inner");
  EXPECT_EQ(TypeName<Colour>(), "Colour");
}

template <class Machine>
struct Waiter {
  enum class Timer : std::uint8_t { kElection };
};

// No expression may name the enumerator: that alone would make clang instantiate it.
TEST(Text, NamesAnEnumeratorOfAClassTemplateBeforeItsFirstUse) { EXPECT_EQ(Text(Waiter<int>::Timer{}), "Election"); }

}  // namespace
}  // namespace core::text_test
