#include "tools/binding/fact_types.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <vector>

namespace tools::fact_types_test {
namespace {

struct Flags {
  std::uint32_t low : 4;
  std::uint32_t high : 4;
};
struct Rich {
  std::map<std::string, std::vector<Flags>> flags;
  std::optional<core::Duration> wait;
  std::variant<core::Index, std::set<int>> either;
  std::array<std::int8_t, 2> ends{};
  std::vector<bool> bits;
};
struct Declared {
  static constexpr bool kPlainFields = true;
  int number{};
  void AppendTo(std::string& text) const { text += std::to_string(number); }
};

// The simulator accepts all of these.
struct Derived : Flags {
  double share{};
  void AppendTo(std::string& text) const { text += std::to_string(share); }
};
struct Overloaded : Flags {
  double share{};
};
[[maybe_unused]] void AppendText(std::string& text, const Overloaded& fact) { text += std::to_string(fact.share); }
struct Viewing {
  std::string_view name;
  const char* label{};
};
struct Nested {
  std::vector<std::optional<Derived>> all;
};
struct Tree {
  std::vector<Tree> children;
};

// The wire form of the fact that was read.
template <class F>
std::optional<std::string> Reread(const std::string& bytes) {
  std::optional<std::string> again;
  const auto take = [&](const void* fact) { again = core::ToWire(*static_cast<const F*>(fact)); };
  const bool is_read = kFactTypes<std::variant<F>>[0].read(bytes, take);
  EXPECT_EQ(is_read, again.has_value());
  return again;
}

TEST(FactTypes, ReadExactlyTheWireForm) {
  const std::string bytes =
      core::ToWire(Rich{{{"a", {{1, 2}, {3, 4}}}}, core::Duration(-5), std::set{6, 7}, {-8, 9}, {true, false}});
  EXPECT_EQ(Reread<Rich>(bytes), bytes);
  EXPECT_EQ(Reread<Rich>(bytes + "x"), std::nullopt);
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_EQ(Reread<Rich>(bytes.substr(0, size)), std::nullopt);
  EXPECT_EQ(Reread<Declared>("\2"), "\2");
}

TEST(FactTypes, AFactThatCannotBeReadStillCompiles) {
  for (const FactType& type : kFactTypes<std::variant<Derived, Overloaded, Viewing, Nested, Tree>>)
    EXPECT_EQ(type.read, nullptr) << type.name;
}

}  // namespace
}  // namespace tools::fact_types_test
