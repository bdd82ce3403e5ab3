// CapturePattern: a pattern (pattern.h) that also takes words and numbers out of a line.
//
// "voted for {for} * term {term}" finds "8e9e" and "7" in "12:00 voted for 8e9e [index 3] at term 7". `?` is any one
// character, and a capture takes as much as it can. So "0x{term:hex}???????? " finds "10" in "zxid 0x1000000007 is
// new".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim {

struct Capture {
  // A word has letters, digits and ".:_-", as addresses and identifiers do.
  enum class Form : std::uint8_t { kWord, kDecimal, kHexadecimal };
  std::string name;
  Form form = Form::kWord;
};

class CapturePattern {
 public:
  // Braces around anything but a name in small letters are plain text.
  explicit CapturePattern(std::string_view pattern);

  // In the pattern's order. One without ":hex" takes a word, unless the caller changes its form.
  std::vector<Capture>& captures() { return captures_; }
  [[nodiscard]] const std::vector<Capture>& captures() const { return captures_; }

  // The text of each capture. Unset: the line does not match.
  [[nodiscard]] std::optional<std::vector<std::string_view>> Match(std::string_view line) const;

 private:
  struct Piece {
    enum class Kind : std::uint8_t { kText, kStar, kAnyLetter, kCapture };
    Kind kind{};
    std::string text{};
  };

  // Matches the pieces up to the next star at the beginning of `line`, and returns the rest of the line.
  std::optional<std::string_view> MatchHere(std::size_t piece, std::string_view line,
                                            std::vector<std::string_view>& texts) const;

  std::vector<Piece> pieces_;
  std::vector<Capture> captures_;
  std::string plain_;  // with a star for all but the text
};

}  // namespace sim
