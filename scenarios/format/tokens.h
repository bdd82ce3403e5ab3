// A lenient tokenizer for Protobuf text. `30s`, `10.5%` and `“raft”` are single words here, so that an error message
// can quote them and suggest a correction. Protobuf's own tokenizer rejects each of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace scenarios {

struct Token {
  enum class Kind : std::uint8_t {
    kEnd,
    kWord,
    kText,    // includes its quotes; ends at the end of the line at the latest
    kSymbol,  // one of { } < > [ ] , ; : =
  };
  Kind kind = Kind::kEnd;
  std::string_view text;
  std::size_t line = 1, column = 1;

  bool Is(char symbol) const { return kind == Kind::kSymbol && text[0] == symbol; }
};

// Copy it to look ahead.
class Tokens {
 public:
  explicit Tokens(std::string_view text) : text_(text) { Advance(); }

  const Token& next() const { return next_; }
  Token Take() {
    const Token taken = next_;
    Advance();
    return taken;
  }

 private:
  void Advance();
  void SkipSpace();
  std::size_t EndOfText() const;

  std::string_view text_;
  std::size_t at_ = 0, line_ = 1, line_begins_ = 0;
  Token next_;
};

}  // namespace scenarios
