// Round trip: printing a parsed value, parsing that and printing again gives the same text.
#pragma once

#include <cstdlib>
#include <string>
#include <string_view>

namespace fuzzers {

// `read` returns a value or an error. Both are acceptable.
template <class Read, class Print>
void RoundTrip(std::string_view text, Read&& read, Print&& print) {
  const auto value = read(text);
  if (!value.ok()) return;
  const std::string printed = print(*value);
  const auto again = read(printed);
  if (!again.ok() || print(*again) != printed) std::abort();
}

}  // namespace fuzzers
