#include "tools/programs/assertions.h"

#include <algorithm>
#include <array>
#include <optional>

#include "absl/strings/str_cat.h"
#include "protocols/core/support/json.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

constexpr std::size_t kLongestAssertionLine = std::size_t{1} << 20;
constexpr std::size_t kLongestAssertionText = 300;
constexpr std::array<std::string_view, 5> kAssertionKinds{"always", "always_or_unreachable", "sometimes", "reachable",
                                                          "unreachable"};

std::string_view ReadRawValue(tracing::JsonReader& in) {
  in.Peek();  // skips blanks
  const std::string_view rest = in.Rest();
  in.Skip();
  return rest.substr(0, rest.size() - in.Rest().size());
}

// Python's json.dumps writes NaN, Infinity and -Infinity, which JSON lacks. They become strings.
std::string WithQuotedNonNumbers(std::string_view line) {
  constexpr std::array<std::string_view, 3> kWords{"NaN", "Infinity", "-Infinity"};
  std::string json;
  for (bool in_string = false; !line.empty();) {
    const auto word = std::ranges::find_if(kWords, [&](std::string_view one) { return line.starts_with(one); });
    const bool is_word = !in_string && word != kWords.end();
    const std::string_view piece = line.substr(0, is_word ? word->size() : line[0] == '\\' ? 2 : 1);
    in_string = in_string != (piece == "\"");
    json += is_word ? '"' + std::string(piece) + '"' : std::string(piece);
    line.remove_prefix(piece.size());
  }
  return json;
}

std::string ReadSourceLocation(tracing::JsonReader& in) {
  std::string file, line;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "file" && in.Peek() == tracing::JsonReader::Kind::kString) {
      file = in.ReadString();
    } else if (*key == "begin_line") {
      line = ":" + std::string(ReadRawValue(in));
    } else {
      in.Skip();
    }
  }
  return file.empty() ? file : file + line;
}

}  // namespace

struct AssertionReader::Assertion {
  std::string kind;  // empty: the object is another event
  std::string name;
  std::string_view condition, hit, details;  // as JSON, since other events may use these keys differently
  std::string location;
  bool is_fact = false;

  void Read(tracing::JsonReader& in) {
    in.BeginObject();
    while (const auto key = in.NextKey()) {
      is_fact = is_fact || *key == "fact";
      if (*key == "antithesis_assert") {
        ReadSdkForm(in);
      } else if (std::ranges::count(kAssertionKinds, *key) > 0 && in.Peek() == tracing::JsonReader::Kind::kString) {
        kind = *key;
        name = in.ReadString();
      } else {
        ReadSharedField(*key, in);
      }
    }
    if (!kind.empty() && is_hit() && has_condition() && condition != "true" && condition != "false")
      in.Fail(R"(want "condition": true or false)");
  }

  void ReadSdkForm(tracing::JsonReader& in) {
    std::string type;
    bool must_hit = true;
    in.BeginObject();
    while (const auto key = in.NextKey()) {
      if (*key == "assert_type") {
        type = in.ReadString();
      } else if (*key == "must_hit") {
        must_hit = in.ReadBool();
      } else if (*key == "message" || (*key == "id" && name.empty())) {
        name = in.ReadString();
      } else if (*key == "location" && in.Peek() == tracing::JsonReader::Kind::kObject) {
        location = ReadSourceLocation(in);
      } else {
        ReadSharedField(*key, in);
      }
    }
    if (type == "always") kind = must_hit ? "always" : "always_or_unreachable";
    if (type == "sometimes") kind = type;
    if (type == "reachability") kind = must_hit ? "reachable" : "unreachable";
    if (kind.empty()) in.Fail(R"(want "assert_type": "always", "sometimes" or "reachability")");
  }

  void ReadSharedField(std::string_view key, tracing::JsonReader& in) {
    const std::string_view value = ReadRawValue(in);
    if (key == "condition") condition = value;
    if (key == "hit") hit = value;
    if (key == "details" && value != "null" && value != "{}") details = value;
  }

  [[nodiscard]] bool is_hit() const { return hit != "false"; }
  [[nodiscard]] bool has_condition() const { return kind != "reachable" && kind != "unreachable"; }
  [[nodiscard]] bool holds() const { return has_condition() ? condition == "true" : kind == "reachable"; }

  // Stored causes are named after it, so its words never change.
  [[nodiscard]] std::string Signature() const {
    return absl::StrCat(has_condition() ? "fails its assertion \"" : "reaches the unreachable \"",
                        Excerpt(name, kLongestAssertionText), "\"", location.empty() ? "" : " in ",
                        Excerpt(location, kLongestAssertionText));
  }
  [[nodiscard]] std::string FailureText() const {
    return absl::StrCat(Signature(), details.empty() ? "" : "; details: ", Excerpt(details, kLongestAssertionText));
  }
};

void AssertionReader::Read(std::string_view bytes) {
  while (error_.empty()) {
    const std::size_t end = bytes.find('\n');
    line_ += bytes.substr(0, end);
    if (line_.size() > kLongestAssertionLine) error_ = "the line is longer than 1 MiB";
    if (end == std::string_view::npos || !error_.empty()) return;
    ReadLine();
    bytes.remove_prefix(end + 1);
  }
}

// Threads that write their line feeds separately may leave two objects in one line.
void AssertionReader::ReadLine() {
  if (line_.find("NaN") != std::string::npos || line_.find("Infinity") != std::string::npos)
    line_ = WithQuotedNonNumbers(line_);
  tracing::JsonReader in(line_, "assertion");
  in.ReplaceHalfSurrogates();
  while (in.ok() && in.NextValue()) {
    Assertion assertion;
    const std::string_view rest = in.Rest();
    assertion.Read(in);
    if (in.ok() && assertion.is_fact && hear_) hear_(rest.substr(0, rest.size() - in.Rest().size()));
    if (in.ok() && !assertion.kind.empty()) Count(assertion);
    if (counts_.size() > sim::kMostAssertions) in.Fail(absl::StrCat("want at most ", sim::kMostAssertions, " names"));
  }
  error_ = std::string(in.status().message());
  if (error_.empty()) line_.clear();
}

void AssertionReader::Count(const Assertion& assertion) {
  sim::AssertionCount& count = counts_[{assertion.kind, Excerpt(assertion.name, kLongestAssertionText)}];
  if (!assertion.is_hit()) return;
  if (assertion.holds()) {
    count.runs = 1;
    if (++count.held == 1 && assertion.kind.starts_with("always")) host_.Announce(facts::AssertionHeld{});
  } else if (++count.failed == 1 && assertion.kind != "sometimes") {
    host_.Log(acts::Other{assertion.FailureText()});
    host_.Fail(facts::AssertionFailed{node_, assertion.FailureText()},
               {.signature = assertion.Signature(), .assertion = Excerpt(assertion.name, kLongestAssertionText)});
  }
}

void AssertionReader::ThrowIfInvalid() const {
  if (error_.empty()) return;
  const std::string what = hear_ ? "fact or assertion" : "assertion";
  throw Misconfigured("writes an invalid " + what + ": " + Excerpt(error_, kLongestAssertionText) + "\n    " +
                      Excerpt(line_, kLongestAssertionText));
}

}  // namespace tools::programs
