// The HTTP requests and responses that a server's API handles.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace tools::runtime {

inline constexpr std::string_view kJson = "application/json", kProtobuf = "application/x-protobuf";

struct HttpRequest {
  std::string method;
  std::string path;  // without the query
  std::string type;  // of the body, in lower case and without parameters
  std::string body;  // decompressed
  bool accepts_protobuf = false;
  std::uint64_t seen = 0;      // the header Faultline-Seen: the latest state that the client has seen
  std::size_t body_limit = 0;  // the server's, in bytes
};

struct HttpResponse {
  unsigned status = 200;
  std::string body;  // from status 400 on, a sentence that the server encodes
  std::string_view type = kJson;
  std::uint64_t seen = 0;
  std::string_view allowed{};  // with status 405, the methods
};

inline HttpResponse WrongMethod(std::string_view allowed) {
  return {.status = 405, .body = "this path takes " + std::string(allowed), .allowed = allowed};
}

// Must be called once for each request.
using Respond = std::function<void(HttpResponse)>;

}  // namespace tools::runtime
