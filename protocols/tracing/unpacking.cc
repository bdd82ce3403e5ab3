#include "protocols/tracing/unpacking.h"

#include <zlib.h>
#include <zstd.h>

namespace tracing::inline shipped {

struct ZstdReader::State {
  struct Free {
    void operator()(ZSTD_DStream* stream) const { ZSTD_freeDStream(stream); }
  };
  google::protobuf::io::ZeroCopyInputStream* file;
  std::unique_ptr<ZSTD_DStream, Free> stream{ZSTD_createDStream()};
  ZSTD_inBuffer input{nullptr, 0, 0};
  bool waits = false;    // the output buffer was full, and more output may be pending
  bool complete = true;  // not inside a frame
  bool damaged = false;
};

ZstdReader::ZstdReader(google::protobuf::io::ZeroCopyInputStream* file) : state_(new State{file}) {}
ZstdReader::~ZstdReader() = default;

// A file may have several frames.
int ZstdReader::Read(void* buffer, int size) {
  State& state = *state_;
  ZSTD_outBuffer output{buffer, static_cast<std::size_t>(size), 0};
  while (output.pos == 0 && !state.damaged) {
    if (state.input.pos == state.input.size && !state.waits) {
      const void* data = nullptr;
      int bytes = 0;
      if (!state.file->Next(&data, &bytes)) return 0;
      state.input = {data, static_cast<std::size_t>(bytes), 0};
      if (bytes == 0) continue;
    }
    const std::size_t left = ZSTD_decompressStream(state.stream.get(), &output, &state.input);
    state.damaged = ZSTD_isError(left) != 0;
    state.complete = left == 0;
    state.waits = left != 0 && output.pos == output.size;
  }
  return state.damaged ? -1 : static_cast<int>(output.pos);
}

bool ZstdReader::complete() const { return state_->complete && !state_->damaged; }

bool CheckedGzip::Next(const void** data, int* size) {
  if (ended_) return false;
  complete_ = unpacked_.ZlibErrorCode() == Z_STREAM_END;
  ended_ = !unpacked_.Next(data, size);
  return !ended_;
}

bool CheckedGzip::complete() const { return complete_ && unpacked_.ZlibErrorCode() >= Z_OK; }

absl::StatusOr<std::string> UnpackGzip(std::string_view packed, std::size_t most) {
  google::protobuf::io::ArrayInputStream bytes(packed.data(), static_cast<int>(packed.size()));
  CheckedGzip in(&bytes);
  std::string unpacked;
  const void* data = nullptr;
  for (int size = 0; in.Next(&data, &size);) {
    const std::string_view piece(static_cast<const char*>(data), static_cast<std::size_t>(size));
    if (piece.size() > most - unpacked.size()) return absl::OutOfRangeError("too large");
    unpacked += piece;
  }
  if (!in.complete()) return absl::InvalidArgumentError("damaged gzip");
  return unpacked;
}

std::optional<std::string> UnpackZstd(std::string_view packed, std::size_t most) {
  google::protobuf::io::ArrayInputStream bytes(packed.data(), static_cast<int>(packed.size()));
  ZstdReader reader(&bytes);
  std::string unpacked;
  std::string piece(std::size_t{1} << 16, '\0');
  while (true) {
    const int size = reader.Read(piece.data(), static_cast<int>(piece.size()));
    if (size <= 0) break;
    unpacked.append(piece, 0, static_cast<std::size_t>(size));
    if (unpacked.size() > most) return std::nullopt;
  }
  if (!reader.complete()) return std::nullopt;
  return unpacked;
}

}  // namespace tracing::inline shipped
