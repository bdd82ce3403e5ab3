// An object store in memory, which answers as the Amazon S3 API Reference says
// (https://docs.aws.amazon.com/AmazonS3/latest/API/). Comments in this folder cite its pages by their titles.
//
// The store does no I/O and checks no signature. It never guesses: an operation, parameter or x-amz- header that it
// does not know makes the request unsupported.
#pragma once

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "protocols/core/types.h"
#include "tools/programs/s3/buckets.h"
#include "tools/programs/wire/http.h"

namespace tools::programs::s3 {

inline constexpr std::size_t kMostBodyBytes = std::size_t{256} << 20;  // of one request
inline constexpr std::size_t kMostStoredBytes = std::size_t{1} << 30;

// The run ends as unsupported.
struct Unsupported {
  std::string operation;  // such as "PUT /BUCKET?versioning"
};

class Store {
 public:
  // `host` is the store's host name: a request for BUCKET.host is virtual-hosted, any other is path-style.
  Store(std::string host, const std::vector<std::string>& buckets);

  // The whole HTTP/1.1 response. `wall` is the time since 1970.
  std::variant<std::string, Unsupported> Serve(const http::Message& request, core::Duration wall);

 private:
  std::string host_;
  Contents contents_;
};

// The response of a store that refuses the request: 503 SlowDown, or if `is_permanent` 403 AccessDenied.
std::string Refuse(const http::Message& request, bool is_permanent);
// The response to bytes that are no request. It announces the end of the connection.
std::string Reject(const http::Error& error);

}  // namespace tools::programs::s3
