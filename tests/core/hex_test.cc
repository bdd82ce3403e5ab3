#include "protocols/core/support/hex.h"

#include <gtest/gtest.h>

namespace core::hex_test {
namespace {

TEST(DecodeHex, ReadsPairsOfDigitsInEitherCase) {
  EXPECT_EQ(DecodeHex(""), "");
  EXPECT_EQ(DecodeHex("4a4B"), "JK");
  EXPECT_EQ(DecodeHex("00ff"), std::string("\0\xff", 2));
}

TEST(DecodeHex, RefusesAnythingElse) {
  for (const char* text : {"4", "4g", "g4", "-1", "+1", " 1", "0x41"}) EXPECT_EQ(DecodeHex(text), std::nullopt) << text;
}

}  // namespace
}  // namespace core::hex_test
