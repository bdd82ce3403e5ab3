#include "tools/inputs/histories/history_records.h"

#include <algorithm>
#include <array>

namespace tools {
namespace {

// The characters that are significant inside a record.
constexpr std::array<bool, 256> kMarks = [] {
  std::array<bool, 256> marks{};
  for (const char c : std::string_view("{}[]()\"\\;\n")) marks[static_cast<unsigned char>(c)] = true;
  return marks;
}();

bool IsMark(char c) { return kMarks[static_cast<unsigned char>(c)]; }

}  // namespace

absl::Status Records::Add(std::string_view piece, Take take) {
  std::size_t from = 0;  // where the record begins in this piece
  for (std::size_t at = 0; at < piece.size();) {
    switch (place_) {
      case Place::kBetween:
        at = Between(piece, at);
        from = at;
        continue;
      case Place::kComment:
        at = ToEndOfLine(piece, at);
        if (at < piece.size()) place_ = Place::kBetween;
        continue;
      case Place::kRemark:
        at = ToEndOfLine(piece, at);
        if (at < piece.size()) place_ = Place::kInside;
        continue;
      case Place::kInside:
        at = Inside(piece, at);
        break;
      case Place::kText:
        at = InText(piece, at);
        break;
      case Place::kAfter:
        at = After(piece, at);
        break;
      case Place::kRest:
        at = ToEndOfLine(piece, at);
        ended_ = at < piece.size();
        break;
    }
    if (!ended_) continue;
    if (absl::Status given = Give(piece.substr(from, at - from), take); !given.ok()) return given;
    from = at;
  }
  read_ += piece.size();
  if (place_ == Place::kBetween || place_ == Place::kComment) return absl::OkStatus();
  begun_ += piece.substr(from);
  return begun_.size() > most_bytes_ ? Give({}, take) : absl::OkStatus();
}

absl::Status Records::Finish(Take take) {
  const bool begun = place_ != Place::kBetween && place_ != Place::kComment;
  if (begun) {
    const bool open = place_ == Place::kText || place_ == Place::kRemark || (place_ == Place::kInside && depth_ > 0);
    absl::Status last = Give({}, take);
    if (!last.ok() && open)
      return absl::InvalidArgumentError(std::string(last.message()) + "; the file ends in the middle of this line");
    if (!last.ok()) return last;
  }
  if (array_ends_ == '\0') return absl::OkStatus();
  return absl::InvalidArgumentError(name_ + ":" + std::to_string(line_) + ": the file ends before its \"" +
                                    array_ends_ + "\"; want all of it");
}

std::size_t Records::Between(std::string_view piece, std::size_t at) {
  const char c = piece[at];
  if (c == '\n') {
    NextLine(at);
  } else if (c == ';') {
    place_ = Place::kComment;
  } else if (array_ends_ == '\0' && (c == '[' || c == '(')) {
    array_ends_ = c == '[' ? ']' : ')';
  } else if (array_ends_ != '\0' && c == array_ends_) {
    array_ends_ = '\0';
  } else if (c != ' ' && c != '\t' && c != ',') {
    Begin(at);
    return at;
  }
  return at + 1;
}

void Records::Begin(std::size_t at) {
  place_ = Place::kInside;
  ended_ = escaped_ = line_begins_ = false;
  depth_ = 0;
  record_.line = line_;
  record_.column = static_cast<std::size_t>(read_ + at - line_from_) + 1;
  record_.number = static_cast<std::uint32_t>(std::max<std::uint64_t>(line_, record_.number + std::uint64_t{1}));
}

void Records::NextLine(std::size_t at) {
  ++line_;
  line_from_ = read_ + at + 1;
}

// Advances past the next significant character, or to the end of the record.
std::size_t Records::Inside(std::string_view piece, std::size_t at) {
  if (line_begins_ && piece[at] == '{') {
    ended_ = true;
    return at;
  }
  line_begins_ = false;
  if (escaped_) {
    escaped_ = false;
    if (piece[at] != '\n') return at + 1;
  }
  while (at < piece.size() && !IsMark(piece[at])) ++at;
  if (at == piece.size()) return at;
  switch (piece[at]) {
    case '"':
      place_ = Place::kText;
      break;
    case '\\':  // an EDN character literal
      escaped_ = true;
      break;
    case ';':
      place_ = Place::kRemark;
      break;
    case '\n':
      if (depth_ == 0) {
        ended_ = true;
        return at;
      }
      NextLine(at);
      line_begins_ = true;
      break;
    case '{':
    case '[':
    case '(':
      ++depth_;
      break;
    default:
      if (depth_ > 1) {
        --depth_;
      } else if (array_ends_ != '\0') {
        ended_ = true;
      } else {
        place_ = Place::kAfter;
      }
  }
  return at + 1;
}

std::size_t Records::InText(std::string_view piece, std::size_t at) {
  if (escaped_) {
    escaped_ = piece[at] == '\n';  // a newline ends the string even if escaped
    if (!escaped_) return at + 1;
  }
  escaped_ = false;
  while (at < piece.size() && piece[at] != '"' && piece[at] != '\\' && piece[at] != '\n') ++at;
  if (at == piece.size()) return at;
  if (piece[at] == '\n') {
    ended_ = true;
    return at;
  }
  if (piece[at] == '"') place_ = Place::kInside;
  escaped_ = piece[at] == '\\';
  return at + 1;
}

// Without an enclosing array, a record must be alone on its line. Trailing text is passed on with the record, whose
// parser will reject it.
std::size_t Records::After(std::string_view piece, std::size_t at) {
  const char c = piece[at];
  if (c == ' ' || c == '\t') return at + 1;
  ended_ = c == '\n' || c == ',' || c == ';';
  if (!ended_) place_ = Place::kRest;
  return at;
}

std::size_t Records::ToEndOfLine(std::string_view piece, std::size_t at) {
  return std::min(piece.find('\n', at), piece.size());
}

absl::Status Records::Give(std::string_view rest, Take take) {
  place_ = Place::kBetween;
  ended_ = false;
  if (begun_.size() + rest.size() > most_bytes_)
    return absl::InvalidArgumentError(name_ + ":" + std::to_string(record_.line) + ": longer than " +
                                      std::to_string(most_bytes_) + " bytes; want one operation a line");
  record_.text = rest;
  if (!begun_.empty()) record_.text = begun_ += rest;
  record_.text = record_.text.substr(0, record_.text.find_last_not_of(" \t\n") + 1);
  absl::Status taken = take(record_);
  begun_.clear();
  return taken;
}

}  // namespace tools
