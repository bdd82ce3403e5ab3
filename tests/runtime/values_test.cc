// The JSON forms and shapes that the runtime derives from types.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "protocols/tracing/span.h"
#include "tools/runtime/shape.h"
#include "tools/runtime/value_json.h"

namespace tools::runtime::values_test {

enum class Colour : std::uint8_t { kRed, kGreen };
struct Empty {};
struct Tree {
  std::vector<Tree> children;
};
struct Point {
  std::int8_t x = 1;
  std::uint64_t y{};
};
struct Everything {
  bool flag{};
  Colour colour{};
  core::NodeId node{};
  std::optional<std::string> text;
  std::variant<Empty, Point> choice;
  std::map<int, std::set<int>> map;
  core::WallTime at;
  tracing::Batch batch;
};

// Returns the value as it is written again, or the error.
template <class T>
std::string Reread(const std::string& text) {
  T value{};
  tracing::JsonReader in(text, "text");
  ReadJson(in, value);
  tracing::JsonWriter out;
  WriteJson(out, value);
  return in.ok() ? out.Take() : std::string(in.status().message());
}

TEST(ValueJson, EveryKindOfValueReadsBack) {
  const std::string text = R"({"flag":true,"colour":"green","node":70,"text":"é\n",)"
                           R"("choice":{"Point":{"x":-128,"y":18446744073709551615}},)"
                           R"("map":[[1,[2,3]]],"at":-5,"batch":"AgoA"})";
  EXPECT_EQ(Reread<Everything>(text), text);
  EXPECT_EQ(Reread<std::optional<int>>("null"), "null");
}

TEST(ValueJson, AMissingFieldKeepsItsDefault) { EXPECT_EQ(Reread<Point>(R"({"y":2})"), R"({"x":1,"y":2})"); }

TEST(ValueJson, MistakesAreNamed) {
  const std::map<std::string, std::string> mistakes = {{R"({"flog":true})", "the fields are: flag colour"},
                                                       {R"({"colour":"blue"})", "green"},
                                                       {R"({"node":4294967296})", "want 0 to 4294967295"},
                                                       {R"({"choice":{"Point":{"x":128}}})", "want -128 to 127"},
                                                       {R"({"choice":{}})", "want one key of: Empty Point"},
                                                       {R"({"choice":{"Empty":{},"Point":{}}})", "want one key of"},
                                                       {R"({"map":[[1]]})", "want two elements"},
                                                       {R"({"map":[[1,[]],[1,[2]]]})", "this key is listed twice"},
                                                       {R"({"batch":"!"})", "base64"}};
  for (const auto& [text, error] : mistakes) EXPECT_THAT(Reread<Everything>(text), testing::HasSubstr(error));
}

TEST(ValueJson, RecursionIsBounded) {
  std::string text;
  for (int depth = 0; depth < 100'000; ++depth) text += R"({"children":[)";
  EXPECT_THAT(Reread<Tree>(text), testing::HasSubstr("nested"));
}

// Data folders store these texts.
TEST(Shape, NeverChanges) {
  EXPECT_EQ(ShapeOf<Everything>(), "{uuu?s<{}{iu}>#{i#i}i*}");
  EXPECT_EQ(ShapeOf<Tree>(), "{#{#{#{#{#{#*}}}}}}");
}

TEST(Shape, IgnoresNamesAndWidths) { EXPECT_EQ(ShapeOf<Point>(), (ShapeOf<std::pair<int, unsigned>>())); }

}  // namespace tools::runtime::values_test
