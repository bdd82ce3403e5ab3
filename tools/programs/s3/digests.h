// The digests by which S3 names and checks contents. Each is returned as bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace tools::programs::s3 {

// RFC 1321.
std::string Md5(std::string_view data);
// The digest that the header field of this name states. Nothing: the store does not compute it.
std::optional<std::string> DigestFor(std::string_view field, std::string_view data);

}  // namespace tools::programs::s3
