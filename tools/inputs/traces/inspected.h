// Translates objects printed by Node.js (util.inspect, console.dir, console.log) into JSON.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace tracing::inline shipped {

struct Translated {
  std::string json;
  std::size_t length{};  // bytes of input consumed
};

// Whether `text` begins with an object in this notation: its first key has no double quotes.
bool BeginsInspected(std::string_view text);

// Translates the object at the start of `text`, preserving line numbers. A placeholder such as [Object] becomes null.
// Truncated input gives truncated JSON.
Translated ReadInspected(std::string_view text);

}  // namespace tracing::inline shipped
