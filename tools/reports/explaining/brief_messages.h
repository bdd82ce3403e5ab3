// Shortens the printed messages of a story.
//
// Nobody knows which field a bug depends on, so a story's text keeps them all. A picture has less room.
// The fields that repeat a value of the violation's sentence are *decisive*, and stay. If that sentence names i176,
//   AppendReply{term=t1 success prev=i175 index=i176 hint_term=t0}
// becomes, with room for 45 characters,
//   AppendReply{term=t1 success index=i176 …}
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace tools::story {

// The terms, log positions, requests and long numbers that the sentence names: "t2", "i176", "c4#36", "2000000056".
std::vector<std::string> DecisiveValuesOf(std::string_view sentence);

// The length of the decisive value that begins at this place of the text, as a whole word. 0: there is none.
std::size_t DecisiveValueAt(std::string_view text, std::size_t at, const std::vector<std::string>& decisive);

// The fields of the first struct in the text, as they print. Empty: it has none.
std::vector<std::string> FieldsIn(std::string_view text);

// Puts "…" in place of the middle of each long list. Its elements with a decisive value stay.
std::string WithShortLists(std::string_view text, const std::vector<std::string>& decisive);

// Leaves out fields of the first struct in the text until the text has at most `room` characters, or only decisive
// fields remain. Empty fields go first, then the contents of nested values, then zeros, then the last fields.
std::string WithFewerFields(std::string_view text, const std::vector<std::string>& decisive, std::size_t room);

}  // namespace tools::story
