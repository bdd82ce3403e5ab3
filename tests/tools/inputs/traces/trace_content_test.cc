// A file's format is detected from its bytes, however it was compressed or saved.
#include "tools/inputs/traces/trace_content.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "google/protobuf/io/gzip_stream.h"
#include "google/protobuf/io/zero_copy_stream_impl_lite.h"
#include "protocols/tracing/unpacking.h"

namespace tracing::trace_content_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// "text: …", "request: …", "messages: …", "other: " or the error.
std::string Read(const std::string& bytes) {
  google::protobuf::io::ArrayInputStream file(bytes.data(), static_cast<int>(bytes.size()), 1 << 20);
  const absl::StatusOr<TraceContent> content = ReadTraceContent(file, "f");
  if (!content.ok()) return std::string(content.status().message());
  constexpr const char* kKinds[] = {"text: ", "request: ", "messages: ", "other: "};
  return kKinds[static_cast<int>(content->kind)] + content->bytes;
}

// Compresses `bytes`, repeated `count` times.
std::string Gzip(std::string_view bytes, int count = 1) {
  std::string packed;
  google::protobuf::io::StringOutputStream file(&packed);
  google::protobuf::io::GzipOutputStream gzip(&file);
  for (; count > 0; --count) {
    void* data = nullptr;
    int size = 0;
    std::size_t copied = 0;
    while (copied < bytes.size() && gzip.Next(&data, &size)) {
      const std::size_t part = std::min(bytes.size() - copied, static_cast<std::size_t>(size));
      bytes.copy(static_cast<char*>(data), part, copied);
      gzip.BackUp(size - static_cast<int>(part));
      copied += part;
    }
  }
  gzip.Close();
  return packed;
}

// Builds zstd frames from a raw block of at most 255 bytes, or from blocks that repeat one byte 2^17 times (RFC 8878,
// §3.1.1).
std::string Zstd(const std::string& bytes) {
  const auto header = static_cast<char>(bytes.size() << 3 | 1);
  return std::string(kZstd) + ' ' + static_cast<char>(bytes.size()) + header + static_cast<char>(bytes.size() >> 5) +
         '\0' + bytes;
}
std::string ZstdOfBlanks(int blocks) {
  std::string packed = std::string(kZstd) + std::string("\0\x58", 2);  // a window of 2 MB
  for (; blocks > 0; --blocks) packed += std::string(blocks > 1 ? "\x02\0\x10 " : "\x03\0\x10 ", 4);
  return packed;
}

std::string Prefixed(const std::string& message) {
  return std::string("\0\0\0", 3) + static_cast<char>(message.size()) + message;
}

const std::string kRequest = {0x0A, 0x02, 0x12, 0x00};

TEST(TraceContent, FormatIsDetectedFromTheBytes) {
  EXPECT_EQ(Read(""), "text: ");
  EXPECT_EQ(Read("{\"a\":1}"), "text: {\"a\":1}");
  EXPECT_EQ(Read("\n{\"a\":1}"), "text: \n{\"a\":1}") << "a binary request also begins with a newline byte";
  EXPECT_EQ(Read(kRequest), "request: " + kRequest);
  EXPECT_EQ(Read(Prefixed(kRequest)), "messages: " + Prefixed(kRequest));
  EXPECT_EQ(Read(Prefixed("") + Prefixed("{}")), "messages: " + Prefixed("") + Prefixed("{}"));
  EXPECT_EQ(Read("\x89PNG\r\n\x1A\n"), "other: ");
  EXPECT_EQ(Read(std::string(5000, '\0')), "other: ");
}

TEST(TraceContent, NormalisesTextEncodingsAndLineEndings) {
  EXPECT_EQ(Read("\xEF\xBB\xBF{}\r\n{}\r"), "text: {}\n{}\n");
  EXPECT_EQ(Read(std::string("\xFF\xFEh\0i\0\r\0\n\0", 10)), "text: hi\n");
  EXPECT_EQ(Read(std::string("\0{\0}", 4)), "text: {}");
  EXPECT_EQ(Read(std::string("h\0i\0", 4)), "other: ") << "without a byte order mark the encoding is unknown";
}

TEST(TraceContent, IsUnpackedFromGzip) {
  const std::string text = "{\"a\":1}\n";
  EXPECT_EQ(Read(Gzip(text)), "text: " + text);
  EXPECT_EQ(Read(Gzip(text) + Gzip(text)), "text: " + text + text) << "gzip files may be appended to one another";
  EXPECT_EQ(Read(Gzip(kRequest)), "request: " + kRequest);
  EXPECT_EQ(Read(Gzip("")), "text: ");
  const std::string packed = Gzip(text, 1000);
  for (const std::size_t size : {packed.size() - 1, packed.size() - 9, packed.size() / 2, std::size_t{12}}) {
    EXPECT_EQ(Read(packed.substr(0, size)), "f: is cut short or damaged: gzip cannot unpack all of it; copy it again")
        << size;
  }
  std::string damaged = packed;
  damaged[damaged.size() - 6] ^= 1;
  EXPECT_THAT(Read(damaged), HasSubstr("cut short or damaged"));
}

// A decompression bomb: 260 KB that would exhaust memory without a limit.
TEST(TraceContent, DecompressionStopsAtTheFileSizeLimit) {
  const std::string packed = Gzip(std::string(1 << 20, ' '), 257);
  EXPECT_LT(packed.size(), 300'000u);
  EXPECT_EQ(Read(packed), "f: is larger than 268435456 bytes; split it");
}

TEST(TraceContent, IsUnpackedFromZstd) {
  const std::string text = "{\"a\":1}\n";
  EXPECT_EQ(Read(Zstd(text)), "text: " + text);
  EXPECT_EQ(Read(Zstd(text) + Zstd(text)), "text: " + text + text);
  EXPECT_EQ(Read(Zstd(kRequest)), "request: " + kRequest);
  EXPECT_EQ(Read(Zstd("")), "text: ");
  EXPECT_EQ(Read(ZstdOfBlanks(20)), "text: " + std::string(20 << 17, ' '));
  EXPECT_EQ(Read(ZstdOfBlanks(2049)), "f: is larger than 268435456 bytes; split it");
  for (const std::string& damaged : {Zstd(text).substr(0, 12), Zstd(text) + "x", std::string(kZstd) + "..."})
    EXPECT_EQ(Read(damaged), "f: is cut short or damaged: zstd cannot unpack all of it; copy it again");
}

TEST(TraceContent, NamesTheCommandForUnsupportedCompression) {
  EXPECT_EQ(Read(std::string("\xFD\x37zXZ\0...", 9)), "f: is compressed; unpack it with `xz -d`");
  EXPECT_EQ(Read("PK\x03\x04..."), "f: is compressed; unpack it with `unzip`");
  EXPECT_EQ(Read(Gzip(Gzip("{}"))), "f: is compressed; unpack it with `gzip -d`") << "compressed twice";
}

TEST(TraceContent, ReadsLengthPrefixedMessages) {
  std::vector<std::string> messages;
  const auto read = [&](const std::string& bytes) {
    messages.clear();
    return std::string(ForEachMessage(bytes, "f", [&](std::string_view message, std::size_t number) {
                         messages.push_back(std::to_string(number) + std::string(message));
                         return absl::OkStatus();
                       }).message());
  };
  EXPECT_EQ(read(Prefixed("a") + Prefixed("") + Prefixed("bc")), "");
  EXPECT_THAT(messages, ElementsAre("1a", "2", "3bc"));
  EXPECT_EQ(read(Prefixed("a") + std::string("\0\0\0\x09x", 5)),
            "f: message 2 is cut short; `head -c 5` gives the messages before it");
  EXPECT_EQ(read(Prefixed("a") + std::string(2, '\0')),
            "f: message 2 is cut short; `head -c 5` gives the messages before it");
}

// The collector's file exporter with `compression: zstd`.
TEST(TraceContent, MessagesMayBeCompressedOneByOne) {
  std::string messages;
  const auto read = [&](const std::string& bytes) {
    messages.clear();
    return std::string(ForEachMessage(bytes, "f", [&](std::string_view message, std::size_t) {
                         messages += message;
                         return absl::OkStatus();
                       }).message());
  };
  EXPECT_EQ(read(Prefixed(Zstd("{}")) + Prefixed("[") + Prefixed(Zstd("]"))), "");
  EXPECT_EQ(messages, "{}[]");
  EXPECT_THAT(read(Prefixed("{}") + Prefixed(Zstd("{}").substr(0, 9))), HasSubstr("f: message 2 is damaged, or"));
}

}  // namespace
}  // namespace tracing::trace_content_test
