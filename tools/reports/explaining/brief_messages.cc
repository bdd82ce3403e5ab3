#include "tools/reports/explaining/brief_messages.h"

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace tools::story {
namespace brief_messages {
namespace {

constexpr std::size_t kDigitsOfAValue = 4;  // a shorter number is a count or a key, and occurs everywhere

bool IsPartOfValue(char c) { return absl::ascii_isalnum(c) || c == '#' || c == '_' || c == '.'; }
bool IsNumber(std::string_view text) { return !text.empty() && std::ranges::all_of(text, absl::ascii_isdigit); }

// Splits the contents of the struct or list that opens at `open`. Sets `end` to its closing bracket, if it has one.
std::vector<std::string> FieldsAt(std::string_view text, std::size_t open, std::size_t& end) {
  std::vector<std::string> fields(1);
  int depth = 0;
  for (end = open + 1; end < text.size() && (depth > 0 || (text[end] != '}' && text[end] != ']')); ++end) {
    if (text[end] == '{' || text[end] == '[') ++depth;
    if (text[end] == '}' || text[end] == ']') --depth;
    if (text[end] == ' ' && depth == 0) {
      fields.emplace_back();
    } else {
      fields.back() += text[end];
    }
  }
  return fields;
}

bool IsDecisive(const std::string& field, const std::vector<std::string>& decisive) {
  for (std::size_t at = 0; at < field.size(); ++at) {
    if (DecisiveValueAt(field, at, decisive) > 0) return true;
  }
  return false;
}

// Each step returns the shorter field, which is empty if it is left out.
std::string UnlessEmpty(const std::string& field) {
  return field.ends_with("=-") || field.ends_with("=[]") ? "" : field;
}
std::string WithoutContents(const std::string& field) {
  constexpr std::size_t kShortContents = 8;
  const std::size_t open = field.find_first_of("{[");
  if (open == std::string::npos || field.size() - open <= kShortContents) return field;
  return absl::StrCat(field.substr(0, open + 1), "…", field.substr(field.size() - 1));
}
std::string UnlessZero(const std::string& field) {
  return field.ends_with("=0") || field.ends_with("=i0") || field.ends_with("=t0") ? "" : field;
}
// A word alone is a flag that is set, such as `granted`.
std::string UnlessValue(const std::string& field) {
  return std::ranges::all_of(field, absl::ascii_isalpha) ? field : "";
}

}  // namespace
}  // namespace brief_messages

std::vector<std::string> DecisiveValuesOf(std::string_view sentence) {
  using brief_messages::IsNumber;
  std::vector<std::string> values = absl::StrSplit(std::string(sentence), absl::ByAnyChar(" ,:;()'{}[]="));
  std::erase_if(values, [](std::string_view word) {
    if (word.size() < 2) return true;
    const bool is_ordinal = (word[0] == 'i' || word[0] == 't') && IsNumber(word.substr(1)) && word.substr(1) != "0";
    const bool is_request = word[0] == 'c' && word.find('#') != std::string_view::npos;
    return !is_ordinal && !is_request && !(IsNumber(word) && word.size() >= brief_messages::kDigitsOfAValue);
  });
  return values;
}

std::size_t DecisiveValueAt(std::string_view text, std::size_t at, const std::vector<std::string>& decisive) {
  if (at > 0 && brief_messages::IsPartOfValue(text[at - 1])) return 0;
  std::size_t end = at;
  while (end < text.size() && brief_messages::IsPartOfValue(text[end])) ++end;
  return std::ranges::count(decisive, text.substr(at, end - at)) > 0 ? end - at : 0;
}

std::vector<std::string> FieldsIn(std::string_view text) {
  const std::size_t open = text.find('{');
  std::size_t end = 0;
  return open == std::string_view::npos ? std::vector<std::string>{} : brief_messages::FieldsAt(text, open, end);
}

std::string WithShortLists(std::string_view text, const std::vector<std::string>& decisive) {
  constexpr std::size_t kShortList = 80;  // bytes
  std::string shorter;
  for (std::size_t open = text.find('['); open != std::string_view::npos; open = text.find('[')) {
    std::size_t end = 0;
    const std::vector<std::string> elements = brief_messages::FieldsAt(text, open, end);
    if (end == text.size()) break;
    std::vector<std::string> kept;
    for (std::size_t i = 0; i < elements.size(); ++i) {
      const bool stays = i == 0 || i + 1 == elements.size() || end - open <= kShortList;
      if (stays || brief_messages::IsDecisive(elements[i], decisive)) {
        kept.push_back(elements[i]);
      } else if (kept.back() != "…") {
        kept.emplace_back("…");
      }
    }
    shorter.append(text.substr(0, open + 1)).append(absl::StrJoin(kept, " "));
    text.remove_prefix(end);
  }
  return shorter.append(text);
}

std::string WithFewerFields(std::string_view text, const std::vector<std::string>& decisive, std::size_t room) {
  namespace own = brief_messages;
  const std::size_t open = text.find('{');
  if (text.size() <= room || open == std::string_view::npos) return std::string(text);
  std::size_t end = 0;
  std::vector<std::string> fields = own::FieldsAt(text, open, end);
  if (end == text.size()) return std::string(text);
  std::string brief(text);
  for (const auto step : std::array{own::UnlessEmpty, own::WithoutContents, own::UnlessZero, own::UnlessValue}) {
    for (std::size_t i = fields.size(); i-- > 0 && brief.size() > room;) {
      if (own::IsDecisive(fields[i], decisive)) continue;
      fields[i] = step(fields[i]);
      std::vector<std::string> kept = fields;
      if (std::erase(kept, "") > 0) kept.emplace_back("…");
      brief =
          absl::StrCat(std::string(text.substr(0, open + 1)), absl::StrJoin(kept, " "), std::string(text.substr(end)));
    }
  }
  return brief;
}

}  // namespace tools::story
