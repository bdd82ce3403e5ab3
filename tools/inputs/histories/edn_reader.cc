#include "tools/inputs/histories/edn_reader.h"

#include <algorithm>
#include <array>

#include "protocols/core/support/json.h"

namespace tools {
namespace {

// The characters that end a word.
constexpr std::array<bool, 256> kEndsWord = [] {
  std::array<bool, 256> ends{};
  for (int c = 0; c <= ' '; ++c) ends[static_cast<std::size_t>(c)] = true;
  for (const char c : std::string_view("{}[]()\",;")) ends[static_cast<unsigned char>(c)] = true;
  return ends;
}();

bool EndsWord(char c) { return kEndsWord[static_cast<unsigned char>(c)]; }

bool StartsNumber(std::string_view word) {
  const std::size_t sign = word[0] == '-' || word[0] == '+' ? 1 : 0;
  return word.size() > sign && word[sign] >= '0' && word[sign] <= '9';
}

char ClosingOf(std::string_view open) { return open.back() == '{' ? '}' : open.back() == '[' ? ']' : ')'; }

}  // namespace

void EdnReader::SkipBlanks() {
  for (; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    if (c == ';') at_ = std::min(text_.find('\n', at_), text_.size() - 1);
    if (c != ';' && c != ',' && static_cast<unsigned char>(c) > ' ') return;
  }
}

std::string_view EdnReader::Word() {
  const std::size_t from = at_;
  while (at_ < text_.size() && !EndsWord(text_[at_])) ++at_;
  return text_.substr(from, at_ - from);
}

// Also consumes the colon after a JSON key.
EdnReader::Piece EdnReader::Text() {
  const std::size_t from = ++at_;
  while (at_ < text_.size() && text_[at_] != '"') at_ += text_[at_] == '\\' ? 2 : 1;
  if (at_ >= text_.size()) return {Kind::kBroken, text_.substr(from)};
  const std::string_view text = text_.substr(from, at_++ - from);
  const std::size_t next = text_.find_first_not_of(" \t\n", at_);
  if (next != text_.npos && text_[next] == ':') at_ = next + 1;
  return {Kind::kText, text};
}

EdnReader::Piece EdnReader::Next() {
  while (true) {
    SkipBlanks();
    if (at_ >= text_.size()) return {Kind::kEnd, {}};
    const char c = text_[at_];
    if (c == '"') return Text();
    if (c == '{' || c == '[' || c == '(') return {Kind::kOpen, text_.substr(at_++, 1)};
    if (c == '}' || c == ']' || c == ')') return {Kind::kClose, text_.substr(at_++, 1)};
    if (c == '\\') {  // a character, which may be a bracket
      const std::size_t from = ++at_;
      if (at_ < text_.size()) ++at_;
      Word();
      return {Kind::kName, text_.substr(from, at_ - from)};
    }
    if (text_.substr(at_).starts_with("#{")) {
      at_ += 2;
      return {Kind::kOpen, text_.substr(at_ - 2, 2)};
    }
    const std::string_view word = Word();
    if (word == "#_") {
      if (!Skip(Next())) return {Kind::kEnd, {}};
      continue;
    }
    if (word[0] == '#') continue;
    if (word[0] == ':') return {Kind::kName, word.substr(1)};
    if (word == "nil" || word == "null") return {Kind::kNull, word};
    if (word == "true" || word == "false") return {Kind::kBool, word};
    return {StartsNumber(word) ? Kind::kNumber : Kind::kName, word};
  }
}

bool EdnReader::Skip(Piece first) {
  std::string open;  // the closing brackets still expected
  for (Piece piece = first;; piece = Next()) {
    if (piece.kind == Kind::kEnd || piece.kind == Kind::kBroken) return false;
    if (piece.kind == Kind::kOpen) open += ClosingOf(piece.text);
    if (piece.kind == Kind::kClose) {
      if (open.empty() || open.back() != piece.text[0]) return false;
      open.pop_back();
    }
    if (open.empty()) return true;
  }
}

std::string InWords(const EdnReader::Piece& piece) {
  using Kind = EdnReader::Kind;
  if (piece.kind == Kind::kEnd) return "the end of it";
  if (piece.kind == Kind::kOpen) return piece.text == "{" ? "a map" : "a list";
  return tracing::Quoted(piece.text);
}

}  // namespace tools
