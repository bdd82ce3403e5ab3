// A stream of HTTP gives the same messages whether it arrives at once or byte by byte. Each is then read as OTLP.
#include "tools/programs/wire/http.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "tools/programs/wire/otlp_http.h"

namespace {

using tools::programs::http::Reader;

std::vector<std::string> BodiesOf(Reader::Of kind, std::string_view stream, std::size_t piece) {
  constexpr std::size_t kMaxBody = 1 << 16;
  Reader reader(kind, kMaxBody);
  std::vector<std::string> bodies;
  std::string input;
  for (std::size_t at = 0; at < stream.size() && !reader.error(); at += piece) {
    input += stream.substr(at, piece);
    while (const auto message = reader.Read(input)) {
      bodies.push_back(message->body);
      if (kind == Reader::Of::kRequests) static_cast<void>(tools::programs::otlp::ReadExport(*message));
      if (kind == Reader::Of::kResponses) static_cast<void>(tools::programs::otlp::ReadAnswer(*message, {}));
    }
  }
  return bodies;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view stream(reinterpret_cast<const char*>(data), size);
  for (const Reader::Of kind : {Reader::Of::kRequests, Reader::Of::kResponses}) {
    if (BodiesOf(kind, stream, size) != BodiesOf(kind, stream, 1)) std::abort();
  }
  return 0;
}
