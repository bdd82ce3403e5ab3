#include "tools/inputs/traces/trace_content.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "protocols/core/support/packed.h"
#include "protocols/core/support/saved_text.h"
#include "protocols/tracing/span.h"
#include "protocols/tracing/unpacking.h"

namespace tracing::inline shipped {
namespace {

using google::protobuf::io::ZeroCopyInputStream;

constexpr std::size_t kHeadBytes = 4096;  // enough to detect the format
constexpr std::size_t kLengthBytes = 4;
constexpr std::string_view kGzip = "\x1F\x8B";

absl::Status Refused(std::string_view name, const std::string& problem) {
  return absl::InvalidArgumentError(std::string(name).append(": ").append(problem));
}

// Big-endian.
std::size_t LengthAt(std::string_view bytes) {
  std::size_t length = 0;
  for (const char c : bytes.substr(0, kLengthBytes)) length = length << 8 | static_cast<unsigned char>(c);
  return length;
}

// No text or request starts with the first byte of a valid length, except UTF-16 text. The byte after the length rules
// that out.
bool IsLengthPrefixed(std::string_view head) {
  while (head.size() > kLengthBytes && LengthAt(head) == 0) head.remove_prefix(kLengthBytes);
  if (head.size() <= kLengthBytes || LengthAt(head) > Batch::kMaxBytes) return false;
  head.remove_prefix(kLengthBytes);
  return head.starts_with('\n') || head.starts_with('{') || head.starts_with(kZstd);
}

// Consumes a length prefix. Returns nothing if the bytes end inside it.
std::optional<std::size_t> TakeFourBytes(std::string_view& bytes) {
  if (bytes.size() < kLengthBytes) return std::nullopt;
  return LengthAt(std::exchange(bytes, bytes.substr(kLengthBytes)));
}
std::optional<std::size_t> TakeVarint(std::string_view& bytes) {
  std::size_t length = 0;
  for (int shift = 0; !bytes.empty(); shift += 7) {
    if (shift > 28) return kMaxTraceFileBytes;  // more than any message has
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    length |= std::size_t{byte & 0x7FU} << shift;
    if (byte < 0x80) return length;
  }
  return std::nullopt;
}

// A length, then a request whose first ResourceSpans fits into that length. A bare request never passes: its tag reads
// as the length 10, and the next tag as a longer field. Text lacks the byte 0x12, which is the tag of spans.
bool IsDelimited(std::string_view head) {
  while (head.starts_with('\0')) head.remove_prefix(1);
  const std::optional<std::size_t> length = TakeVarint(head);
  if (!length || *length > Batch::kMaxBytes || !head.starts_with('\n')) return false;
  head.remove_prefix(1);
  const std::optional<std::size_t> inner = TakeVarint(head);
  if (!inner || *inner + 2 > *length || head.find('\x12') == head.npos) return false;
  return *inner == 0 || head.find_first_of("\n\x12\x1A") == 0;
}

// Binary data can look like UTF-16 without a byte order mark, so such input counts as text only if it starts like JSON.
bool IsText(std::string_view head) {
  const std::string text = core::ReadSavedText(std::string(head));
  const std::size_t first = text.find_first_not_of(" \t\n");
  const bool is_json = first != text.npos && (text[first] == '{' || text[first] == '[');
  const bool is_marked = head.starts_with("\xFF\xFE") || head.starts_with("\xFE\xFF");
  if (head.find('\0') != head.npos && !is_marked && !is_json) return false;
  return std::none_of(text.begin(), text.end(), [](char c) {
    return static_cast<unsigned char>(c) < 0x20 && std::string_view("\t\n\v\f\x1B").find(c) == std::string_view::npos;
  });
}

TraceContent::Kind KindOf(std::string_view head) {
  if (IsLengthPrefixed(head)) return TraceContent::Kind::kMessages;
  if (IsDelimited(head)) return TraceContent::Kind::kDelimited;
  if (IsText(head)) return TraceContent::Kind::kText;
  return head.starts_with('\n') ? TraceContent::Kind::kRequest : TraceContent::Kind::kOther;
}

std::optional<std::string_view> NextPiece(ZeroCopyInputStream& in) {
  const void* data = nullptr;
  int size = 0;
  if (!in.Next(&data, &size)) return std::nullopt;
  return std::string_view(static_cast<const char*>(data), static_cast<std::size_t>(size));
}

// Stops after the first bytes if they show an unsupported format.
absl::StatusOr<TraceContent> ReadAll(ZeroCopyInputStream& in, std::string_view name) {
  std::string head;
  while (head.size() < kHeadBytes) {
    const std::optional<std::string_view> piece = NextPiece(in);
    if (!piece) break;
    head += *piece;
  }
  if (const std::string_view command = core::UnpackingCommand(head); !command.empty())
    return Refused(name, std::string("is compressed; unpack it with `").append(command).append("`"));

  TraceContent content{KindOf(head), {}};
  if (content.kind == TraceContent::Kind::kOther) return content;
  core::SavedText text;
  for (std::optional<std::string_view> piece = head; piece; piece = NextPiece(in)) {
    content.bytes += content.kind == TraceContent::Kind::kText ? text.Read(*piece) : *piece;
    if (content.bytes.size() <= kMaxTraceFileBytes) continue;
    return Refused(name, "is larger than " + std::to_string(kMaxTraceFileBytes) + " bytes; split it");
  }
  if (content.kind == TraceContent::Kind::kText) content.bytes += text.Finish();
  return content;
}

absl::StatusOr<TraceContent> ReadPacked(ZeroCopyInputStream& unpacked, std::string_view name, const std::string& packer,
                                        const std::function<bool()>& complete) {
  absl::StatusOr<TraceContent> content = ReadAll(unpacked, name);
  const bool read_all = content.ok() && content->kind != TraceContent::Kind::kOther;
  if (!read_all || complete()) return content;
  return Refused(name, "is cut short or damaged: " + packer + " cannot unpack all of it; copy it again");
}

// With `compression: zstd`, the Collector compresses each message separately.
absl::Status UnpackMessage(std::string_view message, std::size_t most, std::string& unpacked) {
  std::optional<std::string> all = UnpackZstd(message, most);
  if (!all) {
    return absl::InvalidArgumentError(" is damaged, or the messages unpack to more than " +
                                      std::to_string(kMaxTraceFileBytes) + " bytes; copy the file again, or split it");
  }
  unpacked = *std::move(all);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<TraceContent> ReadTraceContent(ZeroCopyInputStream& file, std::string_view name) {
  const std::optional<std::string_view> first = NextPiece(file);
  if (!first) return TraceContent{};
  const bool is_gzip = first->starts_with(kGzip);
  const bool is_zstd = first->starts_with(kZstd);
  file.BackUp(static_cast<int>(first->size()));
  if (is_gzip) {
    CheckedGzip unpacked(&file);
    return ReadPacked(unpacked, name, "gzip", [&] { return unpacked.complete(); });
  }
  if (is_zstd) {
    ZstdReader reader(&file);
    google::protobuf::io::CopyingInputStreamAdaptor unpacked(&reader);
    return ReadPacked(unpacked, name, "zstd", [&] { return reader.complete(); });
  }
  return ReadAll(file, name);
}

absl::Status ForEachMessage(std::string_view bytes, std::string_view name,
                            const std::function<absl::Status(std::string_view message, std::size_t number)>& take,
                            TraceContent::Kind kind) {
  const std::size_t size = bytes.size();
  std::size_t room = kMaxTraceFileBytes;  // remaining budget for unpacked bytes
  for (std::size_t number = 1; !bytes.empty(); ++number) {
    const std::size_t at = size - bytes.size();
    const auto length = kind == TraceContent::Kind::kDelimited ? TakeVarint(bytes) : TakeFourBytes(bytes);
    if (!length || *length > bytes.size()) {
      absl::Status cut = Refused(name, "message " + std::to_string(number) + " is cut short; `head -c " +
                                           std::to_string(at) + "` gives the messages before it");
      return length > Batch::kMaxBytes ? cut : absl::OutOfRangeError(cut.message());
    }
    std::string_view message = bytes.substr(0, *length);
    std::string unpacked;
    if (message.starts_with(kZstd)) {
      absl::Status read = UnpackMessage(message, room, unpacked);
      if (!read.ok()) return Refused(name, "message " + std::to_string(number) + std::string(read.message()));
      room -= unpacked.size();
      message = unpacked;
    }
    if (absl::Status taken = take(message, number); !taken.ok()) return taken;
    bytes.remove_prefix(*length);
  }
  return absl::OkStatus();
}

}  // namespace tracing::inline shipped
