// Envelope: one line of Maelstrom's protocol (github.com/jepsen-io/maelstrom, "Protocol").
//
// Keys, values and ids may be any JSON value. They are kept as canonical text: without blanks, with sorted keys and
// with one spelling of each string. Numbers keep their spelling, so 1 and 1.0 differ, as in Maelstrom.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace tools::programs::maelstrom {

// A node's line breaks the protocol. The text says how.
struct Malformed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Canonical text.
using Json = std::string;
using Body = std::map<std::string, Json>;

inline constexpr std::int64_t kNotSupported = 10;
inline constexpr std::int64_t kKeyDoesNotExist = 20;
inline constexpr std::int64_t kPreconditionFailed = 22;
// Whether this error code promises that the operation will never take effect.
bool IsDefinite(std::int64_t code);

struct Envelope {
  std::string source;
  std::string destination;
  std::string_view body;  // an object; a part of the line
};
// Throws Malformed.
Envelope ReadEnvelope(std::string_view line);
Body ReadBody(const Envelope& envelope);
std::string LineOf(std::string_view source, std::string_view destination, const Body& body);

// A missing field is null.
Json FieldOf(const Body& body, const std::string& name);
// These throw Malformed. Null is an empty list, which is how Go writes one.
std::int64_t IntegerOf(const Body& body, const std::string& name);
std::vector<std::int64_t> IntegersOf(const Body& body, const std::string& name);

Json JsonString(std::string_view text);
Json JsonArray(const std::vector<Json>& elements);
Json JsonObject(const Body& fields);
// Printable and short. A hash stands for anything that is left out, so different values stay different.
std::string Abridged(const Json& value);

// The 3 of "n3", if `id` has this letter and its number is below `count`.
std::optional<std::uint32_t> NumberOf(std::string_view id, char letter, std::uint32_t count);

}  // namespace tools::programs::maelstrom
