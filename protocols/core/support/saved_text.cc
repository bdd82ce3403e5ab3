#include "protocols/core/support/saved_text.h"

#include <utf8.h>

#include <iterator>
#include <utility>

#include "protocols/core/support/utf8.h"

namespace core {
namespace {

constexpr std::string_view kMark = "\xEF\xBB\xBF";
constexpr char16_t kReplacement = 0xFFFD;

constexpr bool IsLeading(std::uint32_t unit) { return unit >= 0xD800 && unit < 0xDC00; }
constexpr bool IsTrailing(std::uint32_t unit) { return unit >= 0xDC00 && unit < 0xE000; }

}  // namespace

// Detects the encoding from the byte-order mark, and returns the mark's length. Without a mark, a zero in the first two
// bytes means UTF-16, since all our formats begin in ASCII (RFC 4627, section 3).
std::size_t SavedText::Recognise(std::string_view head) {
  const auto byte = [head](std::size_t i) { return static_cast<unsigned char>(head[i]); };
  form_ = Form::kUtf8;
  if (head.starts_with(kMark)) return kMark.size();
  if (head.size() < 2) return 0;
  if ((byte(0) == 0xFF && byte(1) == 0xFE) || (byte(0) != 0 && byte(1) == 0)) form_ = Form::kLittleEndian;
  if ((byte(0) == 0xFE && byte(1) == 0xFF) || (byte(0) == 0 && byte(1) != 0)) form_ = Form::kBigEndian;
  return form_ != Form::kUtf8 && byte(0) >= 0xFE ? 2 : 0;
}

std::string_view SavedText::Read(std::string_view piece) {
  std::string head;
  if (form_ == Form::kUnknown) {
    if (begun_.size() + piece.size() < kMark.size()) {
      begun_ += piece;
      return {};
    }
    if (!begun_.empty()) {
      begun_ += piece;
      head = std::exchange(begun_, {});
      piece = head;
    }
    piece.remove_prefix(Recognise(piece));
  }
  if (form_ != Form::kUtf8) return Unix(FromUtf16(piece));
  if (head.empty()) return Unix(piece);
  utf8_ = piece;
  return Unix(utf8_);
}

std::string_view SavedText::Finish() {
  utf8_.clear();
  if (form_ == Form::kUnknown) {  // a file of one or two bytes
    const std::string whole = std::exchange(begun_, {});
    const std::string_view text = std::string_view(whole).substr(Recognise(whole));
    form_ == Form::kUtf8 ? utf8_ = text : FromUtf16(text);
  }
  if (!begun_.empty()) AppendUtf8(kReplacement, utf8_);
  begun_.clear();
  return Unix(utf8_);
}

// CR and CR LF become LF.
std::string_view SavedText::Unix(std::string_view utf8) {
  if (after_cr_ && !utf8.empty()) {
    if (utf8.front() == '\n') utf8.remove_prefix(1);
    after_cr_ = false;
  }
  std::size_t cr = utf8.find('\r');
  if (cr == utf8.npos) return utf8;
  unix_.clear();
  std::size_t copied = 0;
  for (; cr != utf8.npos; cr = utf8.find('\r', copied)) {
    unix_.append(utf8, copied, cr - copied);
    unix_ += '\n';
    copied = cr + 1;
    if (copied == utf8.size()) {
      after_cr_ = true;
    } else if (utf8[copied] == '\n') {
      ++copied;
    }
  }
  unix_.append(utf8, copied);
  return unix_;
}

std::string_view SavedText::FromUtf16(std::string_view piece) {
  begun_ += piece;
  const auto unit_at = [this](std::size_t at) {
    const auto first = static_cast<unsigned char>(begun_[at]), second = static_cast<unsigned char>(begun_[at + 1]);
    return static_cast<char16_t>(form_ == Form::kLittleEndian ? second << 8 | first : first << 8 | second);
  };
  std::u16string units;
  for (std::size_t at = 0; at + 1 < begun_.size(); at += 2) units += unit_at(at);
  if (!units.empty() && IsLeading(units.back())) units.pop_back();  // the next piece may complete it
  begun_.erase(0, 2 * units.size());
  for (std::size_t i = 0; i < units.size(); ++i) {  // the library would refuse an unpaired surrogate
    if (IsLeading(units[i]) && IsTrailing(units[i + 1])) {
      ++i;
    } else if (IsLeading(units[i]) || IsTrailing(units[i])) {
      units[i] = kReplacement;
    }
  }
  utf8_.clear();
  utf8::unchecked::utf16to8(units.begin(), units.end(), std::back_inserter(utf8_));
  return utf8_;
}

std::string ReadSavedText(std::string bytes) {
  SavedText text;
  const std::string_view read = text.Read(bytes);
  if (read.data() == bytes.data()) return bytes;  // the usual case
  std::string saved(read);
  return saved.append(text.Finish());
}

}  // namespace core
