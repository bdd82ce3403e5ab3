// Unpacks gzip (RFC 1952) and Zstandard (RFC 8878), which exporters, the Collector's file exporter and tools for log
// rotation use.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "google/protobuf/io/gzip_stream.h"
#include "google/protobuf/io/zero_copy_stream.h"
#include "google/protobuf/io/zero_copy_stream_impl_lite.h"

namespace tracing::inline shipped {

inline constexpr std::string_view kZstd = "\x28\xB5\x2F\xFD";  // the magic number

// For use with a CopyingInputStreamAdaptor.
class ZstdReader : public google::protobuf::io::CopyingInputStream {
 public:
  // `file` must outlive the reader.
  explicit ZstdReader(google::protobuf::io::ZeroCopyInputStream* file);
  ~ZstdReader() override;

  int Read(void* buffer, int size) override;
  // Whether the input so far is undamaged and ends with a complete frame.
  bool complete() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Reports whether the last member of a gzip file is complete, which GzipInputStream does not expose.
class CheckedGzip : public google::protobuf::io::ZeroCopyInputStream {
 public:
  explicit CheckedGzip(google::protobuf::io::ZeroCopyInputStream* file)
      : unpacked_(file, google::protobuf::io::GzipInputStream::GZIP) {}
  bool Next(const void** data, int* size) override;
  void BackUp(int count) override { unpacked_.BackUp(count); }
  bool Skip(int count) override { return unpacked_.Skip(count); }
  [[nodiscard]] std::int64_t ByteCount() const override { return unpacked_.ByteCount(); }

  [[nodiscard]] bool complete() const;

 private:
  google::protobuf::io::GzipInputStream unpacked_;
  bool complete_ = false;
  bool ended_ = false;
};

// OutOfRange: it unpacks to more than `most` bytes. InvalidArgument: it is damaged.
// `packed` must be below 2 GiB.
absl::StatusOr<std::string> UnpackGzip(std::string_view packed, std::size_t most);

// Returns nothing if the input is damaged, or unpacks to more than `most` bytes.
std::optional<std::string> UnpackZstd(std::string_view packed, std::size_t most);

}  // namespace tracing::inline shipped
