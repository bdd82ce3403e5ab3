// The text parser: it reads valid input as Protobuf does, and reports every mistake once.
#include "scenarios/format/text.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "google/protobuf/io/tokenizer.h"
#include "google/protobuf/text_format.h"
#include "gtest/gtest.h"
#include "scenarios/format/load.h"
#include "scenarios/format/seed_file.h"
#include "scenarios/scenario.pb.h"
#include "tests/harness/golden.h"
#include "tests/harness/mutator.h"

namespace scenarios::text_test {
namespace {

using google::protobuf::TextFormat;
using testing::HasSubstr;

Scenario Read(const std::string& text) {
  Scenario message;
  Locations where;
  const absl::Status parsed = ParseText(text, "x.txtpb", message, where);
  EXPECT_TRUE(parsed.ok()) << parsed.message();
  return message;
}

harness::Output MistakesIn(const std::string& text) {
  Scenario message;
  Locations where;
  return harness::Refusal(ParseText(text, "x.txtpb", message, where));
}

TEST(Text, IsReadAsProtobufReadsIt) {
  std::vector<std::string> texts = {
      "summary: 'it''s' \" one \" 'text'; cluster: < protocol: \"a\\tb\\x41\\101\\u00e9\" nodes: 0x1F, >  # a comment",
      "faults { targets: [\"n1\", \"n2\"] targets: \"n3\" } faults: [{ kind: \"a\" }, { kind: \"b\" }] run { "
      "keep_quorum: t }",
      "faults: [] expect { pooled: True }",
  };
  for (const std::string& name : ShippedScenarios()) texts.push_back(*ShippedText(name));
  for (const std::string& text : texts) {
    Scenario expected;
    ASSERT_TRUE(TextFormat::ParseFromString(text, &expected)) << text;
    // Control characters are refused, and read as question marks.
    Scenario message;
    Locations where;
    ParseText(text, "x.txtpb", message, where).IgnoreError();
    std::string summary = expected.cluster().protocol();
    if (summary.find('\t') != summary.npos) expected.mutable_cluster()->set_protocol(Printable(summary));
    EXPECT_EQ(message.SerializeAsString(), expected.SerializeAsString()) << text;
  }
}

// The intended differences from Protobuf's parser, in both directions. Any other difference is our bug.
constexpr std::string_view kOnlyWeRefuse[] = {
    "want UTF-8 text without control characters",  // which would reach terminals and reports
    "without leading zeros",                       // 010 would be 8
    "is specified multiple times",                 // Protobuf misses this if the first value is the default
};
constexpr std::string_view kOnlyProtobufRefuses[] = {
    "Interpreting non ascii codepoint 194.",            // a no-break space
    "Expected identifier, got: ,",                      // a separator too many
    "Expected identifier, got: ;",                      // likewise
    "Invalid control characters encountered in text.",  // in a comment
};

class FirstError : public google::protobuf::io::ErrorCollector {
 public:
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  void RecordError(int /*line*/, google::protobuf::io::ColumnNumber /*column*/, absl::string_view message) override {
#else
  void AddError(int /*line*/, google::protobuf::io::ColumnNumber /*column*/, const std::string& message) override {
#endif
    if (text.empty()) text = message;
  }
  std::string text;
};

TEST(Text, AgreesWithProtobufOnMutatedScenarios) {
  constexpr std::string_view kWords[] = {
      "{",     "}",  "<",        ">",    "[",        "]",        ",",
      ";",     ":",  "\"",       "'",    "\n",       "#",        "010",
      "0x1F",  " 0", "-",        "true", "faults {", "nodes: 5", "targets: [\"n1\",\"n2\"]",
      "\\x41", "\\", "\xC2\xA0", "\xE9", "=",        "1.",       std::string_view("\0", 1)};
  const auto is_one_of = [](std::span<const std::string_view> known, std::string_view problem) {
    return std::any_of(known.begin(), known.end(), [&](auto one) { return problem.find(one) != problem.npos; });
  };
  harness::Mutator mutator(kWords);
  int both = 0;
  for (const std::string& name : ShippedScenarios()) {
    for (int i = harness::Mutations(300); i > 0; --i) {
      const std::string text = mutator.Mutate(*ShippedText(name));
      Scenario expected, message;
      FirstError error;
      TextFormat::Parser protobuf;
      protobuf.RecordErrorsTo(&error);
      const bool is_text = protobuf.ParseFromString(text, &expected);
      Locations where;
      const absl::Status parsed = ParseText(text, "x", message, where);
      if (!parsed.ok() && is_text) {
        for (const std::string& problem : std::vector<std::string>(absl::StrSplit(std::string(parsed.message()), '\n')))
          ASSERT_TRUE(is_one_of(kOnlyWeRefuse, problem)) << problem << "\n" << text;
      } else if (parsed.ok() && !is_text) {
        ASSERT_TRUE(is_one_of(kOnlyProtobufRefuses, error.text)) << error.text << "\n" << text;
      } else if (parsed.ok()) {
        ASSERT_EQ(message.SerializeAsString(), expected.SerializeAsString()) << text;
        ++both;
      }
    }
  }
  EXPECT_GT(both, 1000);
}

TEST(Text, ANulByteDoesNotEndAText) { EXPECT_GOLDEN("text/nul_byte", MistakesIn); }

TEST(Text, AColourCodeIsReportedAsAControlCharacter) { EXPECT_GOLDEN("text/colour_code", MistakesIn); }

TEST(Text, EveryByteValueSurvivesPrintingAndParsing) {
  SeedFile file;
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all += static_cast<char>(byte);
  file.add_input()->set_request(all + "\"'\\?" + all);
  file.set_name("é \"quoted\" \\ back");
  SeedFile read;
  Locations where;
  const absl::Status parsed = ParseText(PrintText(file), "x.seed", read, where);
  ASSERT_TRUE(parsed.ok()) << parsed.message();
  EXPECT_EQ(read.SerializeAsString(), file.SerializeAsString());
}

// Protobuf reads 010 as 8.
TEST(Text, LeadingZerosAreRefusedWithACorrection) {
  EXPECT_GOLDEN("text/leading_zeros", MistakesIn);
  EXPECT_EQ(Read("cluster { nodes: 0x10 }").cluster().nodes(), 16u);
  EXPECT_EQ(Read("cluster { nodes: 0 }").cluster().nodes(), 0u);
}

TEST(Text, SuggestsCorrectionsForCommonMistakes) { EXPECT_GOLDEN("text/common_mistakes", MistakesIn); }

TEST(Text, OneMistakeGivesOneError) {
  for (const std::string text :
       {"run { duration: 30s }", "cluster { protocol: “raft” nodes: 3 }", "summary: It is new", "cluster { nodes = 5 }",
        "fault { kind: \"crash\" }", "unheard { of { a: [1] } b: 'c' }", "run { duraton: \"3s\" }",
        "summary: \"open\ncluster { }", "cluster { nodes: [1, 2] }"}) {
    const std::string mistakes = MistakesIn(text).value_or("");
    EXPECT_FALSE(mistakes.empty()) << text;
    EXPECT_THAT(mistakes, testing::Not(testing::ContainsRegex("\n[^ ]"))) << text;  // its hints are indented
  }
}

TEST(Text, NoBreakSpacesAreSpaces) {
  const std::string space = "\xC2\xA0";
  EXPECT_EQ(Read("cluster" + space + "{" + space + "nodes:" + space + "7" + space + space + "}").cluster().nodes(), 7u);
}

TEST(Text, AStrayWordDoesNotAffectTheNextLine) { EXPECT_GOLDEN("text/stray_word", MistakesIn); }

TEST(Text, AMisspeltFieldIsAnErrorButParsesAsTheNearestField) {
  Scenario message;
  Locations where;
  EXPECT_FALSE(ParseText("fault { knd: \"crash\" }", "x.txtpb", message, where).ok());
  ASSERT_EQ(message.faults_size(), 1);
  EXPECT_EQ(message.faults(0).kind(), "crash");
}

// Protobuf's parser recurses once for each level of an unknown block.
TEST(Text, DeepNestingIsRefused) {
  std::string blocks, lists;
  for (int i = 0; i < 300'000; ++i) {
    blocks += "a {";
    lists += "a: [";
  }
  EXPECT_GOLDEN("text/deep_nesting", {{"blocks", MistakesIn(blocks)}, {"lists", MistakesIn(lists)}});
}

TEST(Text, EachListElementHasItsOwnPosition) {
  Scenario message;
  Locations where;
  ASSERT_TRUE(ParseText("faults {\n  targets: [\"n1\",\n    \"n2\"]\n}", "x.txtpb", message, where).ok());
  EXPECT_EQ(where.Of("faults[0].targets[0]"), "x.txtpb:2:13");
  EXPECT_EQ(where.Of("faults[0].targets[1]"), "x.txtpb:3:5");
}

TEST(Together, ReportsErrorsInFileOrderAndOncePerField) {
  Locations where;
  where.file = "a: b.txtpb";
  const auto status = [](const std::string& text) { return absl::InvalidArgumentError(text); };
  EXPECT_EQ(Together(where, {status("a: b.txtpb:10:1: x: late\na: b.txtpb:2:7: y: early"), absl::OkStatus(),
                             status("a: b.txtpb:2:7: y: echo\n--set z=1: z: wrong")})
                .message(),
            "a: b.txtpb:2:7: y: early\na: b.txtpb:10:1: x: late\n--set z=1: z: wrong");
  EXPECT_TRUE(Together(where, {absl::OkStatus()}).ok());
  std::string many;
  for (int i = 1; i <= 30; ++i) many += "a: b.txtpb:" + std::to_string(i) + ":1: x: wrong\n";
  const std::string told(Together(where, {status(many)}).message());
  EXPECT_THAT(told, HasSubstr(":20:1: x"));
  EXPECT_THAT(told, testing::Not(HasSubstr(":21:1: x")));
  EXPECT_THAT(told, HasSubstr("and more"));
}

}  // namespace
}  // namespace scenarios::text_test
