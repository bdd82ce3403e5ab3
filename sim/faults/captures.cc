#include "sim/faults/captures.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sim/faults/pattern.h"

namespace sim {
namespace captures {
namespace {

constexpr std::size_t kLongestCapture = 64;
constexpr std::string_view kHexadecimal = ":hex";

// The name in the braces at the beginning of `text`, with its suffix. Empty: there is none.
std::string_view NameInBraces(std::string_view text) {
  const std::size_t end = text.find('}');
  if (!text.starts_with('{') || end == std::string_view::npos) return {};
  const std::string_view whole = text.substr(1, end - 1);
  const std::string_view name =
      whole.substr(0, whole.size() - (whole.ends_with(kHexadecimal) ? kHexadecimal.size() : 0));
  const auto is_of_name = [](char letter) { return absl::ascii_islower(letter) || letter == '_'; };
  return !name.empty() && std::ranges::all_of(name, is_of_name) ? whole : std::string_view();
}

bool Fits(Capture::Form form, char letter) {
  if (form == Capture::Form::kDecimal) return absl::ascii_isdigit(letter);
  if (form == Capture::Form::kHexadecimal) return absl::ascii_isxdigit(letter);
  return absl::ascii_isalnum(letter) || std::string_view(".:_-").find(letter) != std::string_view::npos;
}

}  // namespace
}  // namespace captures

CapturePattern::CapturePattern(std::string_view pattern) {
  while (!pattern.empty()) {
    const std::string_view name = captures::NameInBraces(pattern);
    if (!name.empty()) {
      const bool is_hexadecimal = name.ends_with(captures::kHexadecimal);
      captures_.push_back({std::string(name.substr(0, name.find(':'))),
                           is_hexadecimal ? Capture::Form::kHexadecimal : Capture::Form::kWord});
      pieces_.push_back({Piece::Kind::kCapture});
    } else if (pattern.front() == '*') {
      pieces_.push_back({Piece::Kind::kStar});
    } else if (pattern.front() == '?') {
      pieces_.push_back({Piece::Kind::kAnyLetter});
    } else {
      if (pieces_.empty() || pieces_.back().kind != Piece::Kind::kText) pieces_.push_back({Piece::Kind::kText});
      pieces_.back().text += pattern.front();
    }
    plain_ += pieces_.back().kind == Piece::Kind::kText ? pattern.front() : '*';
    pattern.remove_prefix(name.empty() ? 1 : name.size() + 2);
  }
}

// As in MatchesPattern, each part between two stars takes its first place.
std::optional<std::vector<std::string_view>> CapturePattern::Match(std::string_view line) const {
  if (!MatchesPattern(plain_, line)) return std::nullopt;
  std::vector<std::string_view> texts;
  for (std::size_t piece = 0; piece < pieces_.size(); ++piece) {
    std::optional<std::string_view> rest;
    for (std::size_t at = 0; !rest && at <= line.size(); ++at) rest = MatchHere(piece, line.substr(at), texts);
    if (!rest) return std::nullopt;
    line = *rest;
    while (piece < pieces_.size() && pieces_[piece].kind != Piece::Kind::kStar) ++piece;
  }
  return texts;
}

std::optional<std::string_view> CapturePattern::MatchHere(std::size_t piece, std::string_view line,
                                                          std::vector<std::string_view>& texts) const {
  if (piece == pieces_.size() || pieces_[piece].kind == Piece::Kind::kStar) return line;
  if (pieces_[piece].kind == Piece::Kind::kAnyLetter)
    return line.empty() ? std::nullopt : MatchHere(piece + 1, line.substr(1), texts);
  if (const std::string& text = pieces_[piece].text; !text.empty())
    return line.starts_with(text) ? MatchHere(piece + 1, line.substr(text.size()), texts) : std::nullopt;
  const Capture::Form form = captures_[texts.size()].form;
  std::size_t length = 0;
  while (length < std::min(line.size(), captures::kLongestCapture) && captures::Fits(form, line[length])) ++length;
  for (; length > 0; --length) {
    texts.push_back(line.substr(0, length));
    if (const auto rest = MatchHere(piece + 1, line.substr(length), texts)) return rest;
    texts.pop_back();
  }
  return std::nullopt;
}

}  // namespace sim
