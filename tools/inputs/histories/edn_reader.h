// A tokenizer for the subset of EDN (github.com/edn-format/edn) that histories need. It builds no tree, and the caller
// can skip values. It also reads JSON, whose colons and commas it ignores.
//
//   {:type :ok, :f :read, :value [1 nil]}   and   {"type": "ok", "f": "read", "value": [1, null]}
//
// are both { type ok f read value [ 1 null ] }.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace tools {

class EdnReader {
 public:
  enum class Kind : std::uint8_t {
    kEnd,
    kBroken,  // an unterminated string
    kNull,
    kBool,
    kNumber,
    kText,   // a string without its quotes, not unescaped
    kName,   // a keyword without its colon, a symbol, a character
    kOpen,   // "{", "[", "(" or "#{"
    kClose,  // "}", "]" or ")"
  };
  struct Piece {
    Kind kind{};
    std::string_view text;
    bool Is(std::string_view bracket) const { return (kind == Kind::kOpen || kind == Kind::kClose) && text == bracket; }
  };

  // `text` must outlive the reader.
  explicit EdnReader(std::string_view text) : text_(text) {}

  // Skips tags, and values that `#_` discards.
  Piece Next();
  // Skips the rest of the value that begins with `first`. False: the value is unterminated or a bracket does not match.
  bool Skip(Piece first);

  // The read position, so that the caller can return to a value.
  std::size_t at() const { return at_; }
  void GoTo(std::size_t at) { at_ = at; }

 private:
  void SkipBlanks();
  std::string_view Word();
  Piece Text();

  std::string_view text_;
  std::size_t at_ = 0;
};

// For messages: "a map", "a list", "\"abc\"".
std::string InWords(const EdnReader::Piece& piece);

}  // namespace tools
