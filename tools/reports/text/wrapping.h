// Wrapping: breaks the lines of a report at words, for a terminal of a given width.
//
// A command goes on after a backslash, so that it can still be pasted. Any line goes on below its last column:
//
//   outage      no export was accepted for
//               9.4 s
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace tools {

// A long word stays whole, and is indented less. With a width of 0, nothing changes.
std::string Wrapped(std::string_view text, std::size_t width,
                    absl::FunctionRef<bool(std::string_view line)> has_command);

// Breaks the text between words. The first line already has `begun` characters, and the others begin with `indent`.
std::string WrappedText(const std::string& text, std::size_t width, std::size_t begun, const std::string& indent);

// At most this many rows, broken at spaces where possible.
std::vector<std::string> WrappedRows(std::string text, std::size_t width, std::size_t most);

}  // namespace tools
