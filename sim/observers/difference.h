// Difference: how a field's value changed, in a form for people.
//
// It compares printed values (protocols/core/text.h), so a protocol needs no code for it. A string that contains
// spaces or brackets may be divided in the wrong places. No verdict depends on the result.
#pragma once

#include <string>
#include <string_view>

namespace sim {

// A timeline has this and an event's number in place of a value that it does not follow yet.
inline constexpr std::string_view kNotRecorded = "(large: not recorded before event ";

// A short value without a map is returned whole. A map or a long list gives only its entries that differ, at any depth:
// "[added k1:5, changed k2:[removed x]]". "#3" is a position in a list, and "…" an unchanged part of a struct.
std::string Difference(std::string_view before, std::string_view after);

}  // namespace sim
