#include "protocols/tracing/files/zstd.h"

#include <cstdint>

namespace tracing::inline shipped {

// The parts of libzstd that this file uses, as the library's zstd.h declares them ("Streaming decompression"). The weak
// symbols are null in a program that was linked without the library.
namespace zstd {
struct Stream;
struct Input {
  const void* data;
  std::size_t size;
  std::size_t at;
};
struct Output {
  void* data;
  std::size_t size;
  std::size_t at;
};
extern "C" {
[[gnu::weak]] Stream* ZSTD_createDStream();
[[gnu::weak]] std::size_t ZSTD_freeDStream(Stream* stream);
[[gnu::weak]] std::size_t ZSTD_decompressStream(Stream* stream, Output* output, Input* input);
[[gnu::weak]] unsigned ZSTD_isError(std::size_t code);
}
}  // namespace zstd

struct ZstdReader::State {
  struct Free {
    void operator()(zstd::Stream* stream) const { zstd::ZSTD_freeDStream(stream); }
  };
  google::protobuf::io::ZeroCopyInputStream* file;
  std::unique_ptr<zstd::Stream, Free> stream{zstd::ZSTD_createDStream()};
  zstd::Input input{nullptr, 0, 0};
  bool waits = false;    // the output buffer was full, and more output may be pending
  bool complete = true;  // not inside a frame
  bool damaged = false;
};

bool ReadsZstd() {
  return zstd::ZSTD_createDStream != nullptr && zstd::ZSTD_freeDStream != nullptr &&
         zstd::ZSTD_decompressStream != nullptr && zstd::ZSTD_isError != nullptr;
}

ZstdReader::ZstdReader(google::protobuf::io::ZeroCopyInputStream* file) : state_(new State{file}) {}
ZstdReader::~ZstdReader() = default;

// A file may have several frames.
int ZstdReader::Read(void* buffer, int size) {
  State& state = *state_;
  zstd::Output output{buffer, static_cast<std::size_t>(size), 0};
  while (output.at == 0 && !state.damaged) {
    if (state.input.at == state.input.size && !state.waits) {
      const void* data = nullptr;
      int bytes = 0;
      if (!state.file->Next(&data, &bytes)) return 0;
      state.input = {data, static_cast<std::size_t>(bytes), 0};
      if (bytes == 0) continue;
    }
    const std::size_t left = zstd::ZSTD_decompressStream(state.stream.get(), &output, &state.input);
    state.damaged = zstd::ZSTD_isError(left) != 0;
    state.complete = left == 0;
    state.waits = left != 0 && output.at == output.size;
  }
  return state.damaged ? -1 : static_cast<int>(output.at);
}

bool ZstdReader::complete() const { return state_->complete && !state_->damaged; }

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
