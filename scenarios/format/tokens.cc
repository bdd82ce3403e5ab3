#include "scenarios/format/tokens.h"

#include <algorithm>

namespace scenarios {
namespace {

constexpr std::string_view kSymbols = "{}<>[],;:=";
constexpr std::string_view kSpaces = " \t\r\v\f\n";
constexpr std::string_view kEndOfWord = "{}<>[],;:= \t\r\v\f\n#\"'";
constexpr std::string_view kNoBreakSpace = "\xC2\xA0";  // common in text copied from a web page

}  // namespace

void Tokens::SkipSpace() {
  for (; at_ < text_.size(); ++at_) {
    if (text_[at_] == '#') at_ = std::min(text_.find('\n', at_), text_.size());
    if (text_.substr(at_).starts_with(kNoBreakSpace)) {
      ++at_;
      continue;
    }
    if (at_ == text_.size() || kSpaces.find(text_[at_]) == kSpaces.npos) return;
    if (text_[at_] != '\n') continue;
    ++line_;
    line_begins_ = at_ + 1;
  }
}

// The offset after the closing quote, or the end of the line if the quote is missing.
std::size_t Tokens::EndOfText() const {
  const char quote = text_[at_];
  for (std::size_t end = at_ + 1; end < text_.size() && text_[end] != '\n'; ++end) {
    if (text_[end] == quote) return end + 1;
    if (text_[end] == '\\' && end + 1 < text_.size() && text_[end + 1] != '\n') ++end;
  }
  return std::min(text_.find('\n', at_), text_.size());
}

void Tokens::Advance() {
  SkipSpace();
  next_ = {Token::Kind::kEnd, {}, line_, at_ - line_begins_ + 1};
  if (at_ == text_.size()) return;
  std::size_t end = at_ + 1;
  if (kSymbols.find(text_[at_]) != kSymbols.npos) {
    next_.kind = Token::Kind::kSymbol;
  } else if (text_[at_] == '"' || text_[at_] == '\'') {
    next_.kind = Token::Kind::kText;
    end = EndOfText();
  } else {
    next_.kind = Token::Kind::kWord;
    end = std::min(text_.find_first_of(kEndOfWord, at_), text_.size());
    end = std::min(text_.substr(at_, end - at_).find(kNoBreakSpace), end - at_) + at_;
  }
  next_.text = text_.substr(at_, end - at_);
  at_ = end;
}

}  // namespace scenarios
