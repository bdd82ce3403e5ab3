// Decodes an HTTP request into S3's terms: a bucket, a key, parameters, and a body without its framing.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "protocols/core/types.h"
#include "tools/programs/s3/answer.h"
#include "tools/programs/wire/http.h"

namespace tools::programs::s3 {

inline constexpr std::size_t kMostKeyBytes = 1024;

struct Request {
  http::Message message{};  // its fields include the trailers of an aws-chunked body
  core::Duration wall{};    // in whole seconds
  std::string bucket{}, key{};
  std::map<std::string, std::string> parameters{};

  // Empty if the parameter is absent.
  [[nodiscard]] std::string Parameter(const std::string& name) const;
};

// Each of these returns the error, if there is one.
std::optional<Answer> DecodeTarget(const std::string& host, Request& request);
std::optional<Answer> DecodeBody(http::Message& message);
std::optional<Answer> CheckDigests(const http::Message& message);

// The lines that a later GetObject repeats. Nothing: they are too large.
std::optional<std::string> MetadataOf(const http::Message& message);

}  // namespace tools::programs::s3
