// Users' text, as it may be shown.
#pragma once

#include <string>
#include <string_view>

namespace scenarios {

// Replaces control characters, so that a hostile file cannot drive a terminal.
std::string Printable(std::string_view text);

// Whether it is UTF-8 without the control characters of ASCII.
bool IsPlainText(std::string_view text);

}  // namespace scenarios
