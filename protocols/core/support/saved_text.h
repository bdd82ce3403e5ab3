// Saved text: normalises the encoding and line ends of files saved by editors, shells and spreadsheets.
//
// Notepad writes a byte-order mark, and PowerShell's `>` writes UTF-16. Windows ends lines with CR LF, and old programs
// with CR. The parsers of our formats should not have to know that. Everything else, including invalid UTF-8, is left
// to the parser.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace core {

// Takes a file in pieces that may be cut anywhere. Returns UTF-8 with LF line ends and no byte-order mark. An unpaired
// surrogate becomes U+FFFD, as in the Unicode Standard, section 3.9.
class SavedText {
 public:
  // Returns the complete characters of this piece. Unchanged text is not copied, so the result is valid only until the
  // next call and while `piece` lives.
  std::string_view Read(std::string_view piece);
  // Returns the incomplete input that was still buffered at the end of the file.
  std::string_view Finish();

 private:
  enum class Form : std::uint8_t { kUnknown, kUtf8, kLittleEndian, kBigEndian };

  std::size_t Recognise(std::string_view head);
  std::string_view Unix(std::string_view utf8);
  std::string_view FromUtf16(std::string_view piece);

  Form form_ = Form::kUnknown;
  std::string begun_;      // too few bytes to detect the encoding, or a part of a character of UTF-16
  bool after_cr_ = false;  // the last piece ended in CR, and an LF was already emitted for it
  std::string utf8_;
  std::string unix_;
};

// The same for a whole file.
std::string ReadSavedText(std::string bytes);

}  // namespace core
