#include "tools/programs/maelstrom/envelope.h"

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/support/json.h"

namespace tools::programs::maelstrom {
namespace {

using tracing::JsonReader;

JsonReader ReaderOf(std::string_view text) {
  constexpr std::size_t kDeepest = 256;
  return {text, "JSON", 1, kDeepest};
}

Json ReadValue(JsonReader& in);

Body ReadFields(JsonReader& in) {
  Body fields;
  in.BeginObject();
  while (const auto key = in.NextKey()) fields[std::string(*key)] = ReadValue(in);
  return fields;
}

Json ReadValue(JsonReader& in) {
  const JsonReader::Kind kind = in.Peek();
  if (kind == JsonReader::Kind::kBool) return in.ReadBool() ? "true" : "false";
  if (kind == JsonReader::Kind::kNumber) return Json(in.ReadNumber());
  if (kind == JsonReader::Kind::kString) return JsonString(in.ReadString());
  if (kind == JsonReader::Kind::kObject) return JsonObject(ReadFields(in));
  if (kind == JsonReader::Kind::kArray) {
    std::vector<Json> elements;
    for (in.BeginArray(); in.NextElement();) elements.push_back(ReadValue(in));
    return JsonArray(elements);
  }
  in.ReadNull();
  return "null";
}

// ReadInt64 alone would accept "7" in quotes.
std::int64_t ReadInteger(JsonReader& in) {
  if (in.Peek() != JsonReader::Kind::kNumber) in.Fail("want a number");
  return in.ReadInt64();
}

}  // namespace

bool IsDefinite(std::int64_t code) {
  constexpr std::array<std::int64_t, 9> kDefinite{1, 10, 11, 12, 14, 20, 21, 22, 30};  // "Protocol", "Errors"
  return std::ranges::count(kDefinite, code) > 0;
}

Envelope ReadEnvelope(std::string_view line) {
  constexpr std::size_t kLongestError = 200;
  Envelope envelope;
  JsonReader in = ReaderOf(line);
  if (in.Peek() != JsonReader::Kind::kObject) throw Malformed("want a JSON object; logs belong on standard error");
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "src") {
      envelope.source = in.ReadString();
    } else if (*key == "dest") {
      envelope.destination = in.ReadString();
    } else if (*key == "body" && in.Peek() == JsonReader::Kind::kObject) {
      envelope.body = in.Rest();
      in.Skip();
      envelope.body.remove_suffix(in.Rest().size());
    } else {
      in.Skip();
    }
  }
  in.Finish();
  if (!in.ok()) throw Malformed(std::string(in.status().message().substr(0, kLongestError)));
  if (envelope.source.empty() || envelope.destination.empty() || envelope.body.empty())
    throw Malformed(R"(want the strings "src" and "dest", and the object "body")");
  return envelope;
}

Body ReadBody(const Envelope& envelope) {
  JsonReader in = ReaderOf(envelope.body);
  return ReadFields(in);
}

std::string LineOf(std::string_view source, std::string_view destination, const Body& body) {
  return absl::StrCat(R"({"src":)", JsonString(source), R"(,"dest":)", JsonString(destination), R"(,"body":)",
                      JsonObject(body), "}");
}

Json FieldOf(const Body& body, const std::string& name) {
  const auto field = body.find(name);
  return field == body.end() ? "null" : field->second;
}

std::int64_t IntegerOf(const Body& body, const std::string& name) {
  const Json field = FieldOf(body, name);
  JsonReader in = ReaderOf(field);
  const std::int64_t integer = ReadInteger(in);
  if (!in.ok()) throw Malformed("want an integer in body." + name);
  return integer;
}

std::vector<std::int64_t> IntegersOf(const Body& body, const std::string& name) {
  const Json field = FieldOf(body, name);
  if (body.contains(name) && field == "null") return {};
  JsonReader in = ReaderOf(field);
  std::vector<std::int64_t> integers;
  for (in.BeginArray(); in.NextElement();) integers.push_back(ReadInteger(in));
  if (!in.ok()) throw Malformed("want an array of integers in body." + name);
  return integers;
}

Json JsonString(std::string_view text) {
  tracing::JsonWriter out;
  out.String(text);
  return out.Take();
}

Json JsonArray(const std::vector<Json>& elements) { return absl::StrCat("[", absl::StrJoin(elements, ","), "]"); }

Json JsonObject(const Body& fields) {
  Json text = "{";
  for (const auto& [name, value] : fields) absl::StrAppend(&text, text == "{" ? "" : ",", JsonString(name), ":", value);
  return text + "}";
}

std::string Abridged(const Json& value) {
  constexpr std::size_t kLongest = 64;
  std::string shown = value.substr(0, kLongest);
  shown.erase(std::find_if_not(shown.begin(), shown.end(), absl::ascii_isprint), shown.end());
  if (shown == value) return shown;
  const auto [first, second] = core::FingerprintOf(value);
  return absl::StrCat(shown, "... (hash ", absl::Hex(first, absl::kZeroPad16), absl::Hex(second, absl::kZeroPad16),
                      ")");
}

std::optional<std::uint32_t> NumberOf(std::string_view id, char letter, std::uint32_t count) {
  std::uint32_t number = 0;
  if (id.empty() || !absl::SimpleAtoi(std::string(id.substr(1)), &number)) return std::nullopt;
  return number < count && id == letter + std::to_string(number) ? std::optional(number) : std::nullopt;
}

}  // namespace tools::programs::maelstrom
