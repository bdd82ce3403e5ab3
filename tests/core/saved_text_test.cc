#include "protocols/core/support/saved_text.h"

#include <string>
#include <string_view>

#include "gtest/gtest.h"

namespace core::saved_text_test {
namespace {

using namespace std::string_literals;

constexpr std::string_view kText = "{\"a\":1}\n\n\"\xC3\xA9\xF0\x9F\x98\x80\"\n";  // é and a character outside the BMP

std::string Utf16(std::u16string_view text, bool little_endian) {
  std::string bytes;
  for (const char16_t unit : text) {
    const char low = static_cast<char>(unit & 0xFF), high = static_cast<char>(unit >> 8);
    bytes += little_endian ? low : high;
    bytes += little_endian ? high : low;
  }
  return bytes;
}

// The same file, read in pieces of every size.
void ExpectRead(const std::string& bytes, std::string_view wanted) {
  EXPECT_EQ(ReadSavedText(bytes), wanted);
  for (std::size_t size = 1; size <= 7; ++size) {
    SavedText text;
    std::string read;
    for (std::size_t at = 0; at < bytes.size(); at += size) read += text.Read(std::string_view(bytes).substr(at, size));
    read += text.Finish();
    EXPECT_EQ(read, wanted) << "in pieces of " << size;
  }
}

TEST(SavedText, DropsTheByteOrderMarkAndNormalisesLineEndings) {
  const std::string text(kText);
  ExpectRead(text, text);
  ExpectRead("\xEF\xBB\xBF" + text, text);
  ExpectRead("{\"a\":1}\r\n\r\n\"\xC3\xA9\xF0\x9F\x98\x80\"\r\n", text);
  ExpectRead("{\"a\":1}\r\r\"\xC3\xA9\xF0\x9F\x98\x80\"\r", text);
}

TEST(SavedText, ConvertsUtf16ToUtf8) {
  for (const bool little_endian : {true, false}) {
    const std::string bytes = Utf16(u"{\"a\":1}\r\n\r\n\"\u00E9\U0001F600\"\r\n", little_endian);
    ExpectRead(bytes, kText);
    ExpectRead(Utf16(u"\uFEFF", little_endian) + bytes, kText);
  }
}

TEST(SavedText, ReplacesIncompleteUtf16Characters) {
  ExpectRead(Utf16(u"{a", true) + Utf16(std::u16string{0xD83D}, true) + Utf16(u"b", true),
             "{a\xEF\xBF\xBD"
             "b");
  ExpectRead(Utf16(u"{a", true) + Utf16(std::u16string{0xDE00}, true), "{a\xEF\xBF\xBD");
  ExpectRead(Utf16(u"{a", true) + Utf16(std::u16string{0xD83D}, true), "{a\xEF\xBF\xBD");
  ExpectRead(Utf16(u"{a", true) + "b", "{a\xEF\xBF\xBD");
}

TEST(SavedText, ReadsEmptyAndVeryShortFiles) {
  ExpectRead("", "");
  ExpectRead("{", "{");
  ExpectRead("{}", "{}");
  ExpectRead("\xEF\xBB\xBF", "");
  ExpectRead("\xFF\xFE"s, "");
  ExpectRead("1\0"s, "1");
}

}  // namespace
}  // namespace core::saved_text_test
