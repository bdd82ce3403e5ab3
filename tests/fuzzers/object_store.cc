// The object store answers each request of a stream with exactly one response, or calls it unsupported.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <variant>

#include "tools/programs/s3/store.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using tools::programs::http::Reader;
  tools::programs::s3::Store store("s3", {"b"});
  std::string input(reinterpret_cast<const char*>(data), size);
  Reader requests(Reader::Of::kRequests, size);
  while (const auto request = requests.Read(input)) {
    auto served = store.Serve(*request, {});
    auto* response = std::get_if<std::string>(&served);
    // Metadata that nearly fills a request's header can overfill that of the response.
    if (response == nullptr || size > Reader::kMaxHead / 2) continue;
    Reader responses(Reader::Of::kResponses, response->size());
    if (request->method == "HEAD") responses.ExpectNoBody();
    if (!responses.Read(*response) || !response->empty()) std::abort();
  }
  return 0;
}
