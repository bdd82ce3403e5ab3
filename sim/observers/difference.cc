#include "sim/observers/difference.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <vector>

namespace sim {
namespace difference {
namespace {

using Parts = std::vector<std::string_view>;

constexpr std::size_t kShortValue = 60;  // bytes
constexpr int kDeepest = 16;             // levels of nesting that are compared
constexpr std::size_t kNowhere = std::string_view::npos;

// How each byte changes the depth. Scanning large values is most of the work, and a table needs no branches.
constexpr std::array<int, 256> kNesting = [] {
  std::array<int, 256> nesting{};
  nesting['['] = nesting['{'] = nesting['('] = 1;
  nesting[']'] = nesting['}'] = nesting[')'] = -1;
  return nesting;
}();

// The position of the first `wanted` outside all brackets.
std::size_t FindOutside(std::string_view text, char wanted) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if (depth == 0 && letter == wanted) return at;
    depth += kNesting[static_cast<unsigned char>(letter)];
  }
  return kNowhere;
}

// "k1:" of "k1:5", and "n0:7:" of "n0:7:Data{}". Empty if the part is no entry of a map.
std::string_view KeyOf(std::string_view part) {
  std::size_t size = 0;
  for (std::size_t colon = FindOutside(part, ':'); colon != kNowhere; colon = FindOutside(part.substr(size), ':'))
    size += colon + 1;
  return part.substr(0, size);
}

bool IsPlain(std::string_view value) { return value.size() <= kShortValue && value.find(':') == kNowhere; }

// A list, a map or a struct.
struct Compound {
  std::string_view opening;  // "[", "Vote{", "votes=["
  Parts parts{};
  bool is_map = false;
};

std::optional<Compound> Divide(std::string_view value) {
  const std::size_t open = value.find_first_of("[{");
  if (open == kNowhere) return std::nullopt;
  const bool is_range = value[open] == '[';
  Compound compound{value.substr(0, open + 1)};
  value.remove_prefix(open + 1);
  if (value.empty() || FindOutside(value, is_range ? ']' : '}') != value.size() - 1) return std::nullopt;
  value.remove_suffix(1);
  while (!value.empty()) {
    const std::string_view part = value.substr(0, FindOutside(value, ' '));
    value.remove_prefix(std::min(value.size(), part.size() + 1));
    if (compound.parts.empty()) compound.is_map = is_range && !KeyOf(part).empty();
    if (compound.is_map && KeyOf(part).empty()) {  // the next word of the previous entry's value
      std::string_view& entry = compound.parts.back();
      entry = {entry.data(), entry.size() + 1 + part.size()};
    } else {
      compound.parts.push_back(part);
    }
  }
  return compound;
}

// Removes the parts with which both begin or end. Returns the number removed from the beginning.
std::size_t Trim(Parts& before, Parts& after) {
  const auto same = std::mismatch(before.begin(), before.end(), after.begin(), after.end()).first - before.begin();
  before.erase(before.begin(), before.begin() + same);
  after.erase(after.begin(), after.begin() + same);
  while (!before.empty() && !after.empty() && before.back() == after.back()) {
    before.pop_back();
    after.pop_back();
  }
  return static_cast<std::size_t>(same);
}

// Each of `others` cancels one equal part.
Parts Without(const Parts& parts, const Parts& others) {
  std::map<std::string_view, std::size_t> counts;
  for (const std::string_view other : others) ++counts[other];
  Parts rest;
  for (const std::string_view part : parts) {
    if (std::size_t& count = counts[part]; count > 0) {
      --count;
    } else {
      rest.push_back(part);
    }
  }
  return rest;
}

void AddEdit(std::string& edits, std::string_view verb, std::string_view key, std::string_view value = {}) {
  edits.append(edits.empty() ? "" : ", ").append(verb).append(" ").append(key).append(value);
}

std::string OfValue(std::string_view before, std::string_view after, int depth);

std::string OfMap(Parts& before, Parts& after, int depth) {
  Trim(before, after);
  Parts gone = Without(before, after);
  std::map<std::string_view, std::size_t> places;  // in `gone`, by key
  for (std::size_t i = 0; i < gone.size(); ++i) places[KeyOf(gone[i])] = i;
  std::string edits;
  for (const std::string_view entry : Without(after, before)) {
    const std::string_view key = KeyOf(entry);
    if (const auto place = places.extract(key)) {
      std::string_view& old = gone[place.mapped()];
      AddEdit(edits, "changed", key, OfValue(old.substr(key.size()), entry.substr(key.size()), depth));
      old = {};
    } else {
      AddEdit(edits, "added", entry);
    }
  }
  for (const std::string_view entry : gone) {
    if (!entry.empty()) AddEdit(edits, "removed", entry.substr(0, KeyOf(entry).size() - 1));
  }
  return edits;
}

// An array changes in place, whereas the elements of a queue or a set move. The reading with fewer edits wins.
std::string OfList(Parts& before, Parts& after, int depth) {
  const std::size_t first = Trim(before, after);
  const Parts added = Without(after, before), removed = Without(before, after);
  std::vector<std::size_t> changed;
  for (std::size_t i = 0; before.size() == after.size() && i < after.size(); ++i) {
    if (before[i] != after[i]) changed.push_back(i);
  }
  std::string edits;
  if (!changed.empty() && (added.empty() || changed.size() < added.size() + removed.size())) {
    for (const std::size_t i : changed)
      AddEdit(edits, "changed", "#" + std::to_string(first + i) + ":", OfValue(before[i], after[i], depth));
    return edits;
  }
  for (const std::string_view element : added) AddEdit(edits, "added", element);
  for (const std::string_view element : removed) AddEdit(edits, "removed", element);
  return edits;
}

// A flag is printed only while it is set, so the fields with brackets are paired by their order among themselves.
std::string OfStruct(Parts& before, const Parts& after, int depth) {
  const auto is_word = [](std::string_view field) { return field.find_first_of("[{") == kNowhere; };
  const Parts all_before = before;
  if (before.size() != after.size()) std::erase_if(before, is_word);
  const bool by_position = before.size() == after.size();
  const auto words = static_cast<std::size_t>(std::ranges::count_if(after, is_word));
  if (!by_position && before.size() + words != after.size()) return "";
  std::string fields;
  auto old = before.begin();
  for (const std::string_view field : after) {
    const std::string_view was = by_position || !is_word(field) ? *old++ : field;
    // A field with a name needs no neighbours to be recognised.
    const bool is_named = FindOutside(field, '=') != kNowhere;
    const bool is_left_out = is_named ? std::ranges::count(all_before, field) > 0 : was == field && !IsPlain(field);
    if (is_named && is_left_out && fields.ends_with("…")) continue;
    if (!fields.empty()) fields += ' ';
    fields += is_left_out ? "…" : OfValue(was, field, depth);
  }
  return fields;
}

std::string OfValue(std::string_view before, std::string_view after, int depth) {
  if (depth == kDeepest || (IsPlain(after) && before.find(':') == kNowhere)) return std::string(after);
  std::optional<Compound> old = Divide(before), now = Divide(after);
  if (!old || !now || old->opening != now->opening) return std::string(after);
  std::string inside;
  if (after.back() == '}') {
    inside = OfStruct(old->parts, now->parts, depth + 1);
  } else if (old->is_map || now->is_map) {
    inside = OfMap(old->parts, now->parts, depth + 1);
  } else {
    inside = OfList(old->parts, now->parts, depth + 1);
  }
  return inside.empty() ? std::string(after) : std::string(now->opening) + inside + after.back();
}

}  // namespace
}  // namespace difference

std::string Difference(std::string_view before, std::string_view after) {
  return difference::OfValue(before, after, 0);
}

}  // namespace sim
