// Zstandard (RFC 8878) decompression. The OpenTelemetry Collector's file exporter uses the format with `compression:
// zstd`, and so do some log rotation tools.
//
// libzstd is optional. In a program linked without it, ReadsZstd() is false, and callers tell the user how to unpack
// the file. faultline links it if Debian's libzstd-dev is installed at build time (tools/cmake/program.cmake).
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "google/protobuf/io/zero_copy_stream.h"
#include "google/protobuf/io/zero_copy_stream_impl_lite.h"

namespace tracing::inline shipped {

inline constexpr std::string_view kZstd = "\x28\xB5\x2F\xFD";  // the magic number

bool ReadsZstd();

// For use with a CopyingInputStreamAdaptor. Requires ReadsZstd().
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

// Returns nothing if the input is damaged, or unpacks to more than `most` bytes.
std::optional<std::string> UnpackZstd(std::string_view packed, std::size_t most);

}  // namespace tracing::inline shipped
