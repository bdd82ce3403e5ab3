#include "tools/programs/s3/request.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "tools/programs/s3/digests.h"
#include "tools/programs/s3/text.h"

namespace tools::programs::s3 {

std::string Request::Parameter(const std::string& name) const {
  const auto found = parameters.find(name);
  return found == parameters.end() ? "" : found->second;
}

std::optional<Answer> DecodeTarget(const std::string& host, Request& request) {
  std::string_view target = request.message.target, authority = request.message.Field("host");
  const std::optional<std::string> path = UrlDecode(Take("?", target));
  if (!path || !path->starts_with('/')) return Failure(kInvalidUri);
  std::string_view key = std::string_view(*path).substr(1);
  const std::string name = absl::AsciiStrToLower(std::string(Take(":", authority)));
  request.bucket =
      name.ends_with("." + host) ? name.substr(0, name.size() - host.size() - 1) : std::string(Take("/", key));
  request.key = key;
  if (key.size() > kMostKeyBytes) return Failure(kKeyTooLong);

  std::string query(target);
  std::replace(query.begin(), query.end(), '+', ' ');
  for (std::string_view rest = query; !rest.empty();) {
    std::string_view pair = Take("&", rest);
    const std::optional<std::string> parameter = UrlDecode(Take("=", pair)), value = UrlDecode(pair);
    if (!parameter || !value) return Failure(kInvalidUri);
    if (!parameter->empty()) request.parameters[*parameter] = *value;
  }
  return std::nullopt;
}

// "Signature Calculations for the Authorization Header: Transferring Payload in Multiple Chunks". A chunk is
// SIZE[;chunk-signature=…] CRLF DATA CRLF. Trailers follow the line of the empty one.
std::optional<Answer> DecodeBody(http::Message& message) {
  if (!message.Field("x-amz-content-sha256").starts_with("STREAMING-")) return std::nullopt;
  const std::optional<std::uint64_t> length = ReadNumber(message.Field("x-amz-decoded-content-length"));
  if (!length && message.fields.contains("x-amz-decoded-content-length")) return Failure(kMissingContentLength);
  std::string data;
  std::string_view rest = message.body;
  while (true) {
    std::string_view line = Take("\r\n", rest);
    const std::optional<std::uint64_t> size = ReadNumber(Take(";", line), 16);
    if (!size || *size > rest.size()) return Failure(kIncompleteBody);
    if (*size == 0) break;
    data += rest.substr(0, *size);
    rest.remove_prefix(*size);
    if (!Take("\r\n", rest).empty()) return Failure(kIncompleteBody);
  }
  if ((length && data.size() != *length) || rest.size() > http::Reader::kMaxHead) return Failure(kIncompleteBody);
  while (!rest.empty()) {
    std::string_view line = Trim(Take("\n", rest));  // minio-go ends a trailer without CR
    const std::string name = absl::AsciiStrToLower(std::string(Take(":", line)));
    if (name.starts_with("x-amz-checksum-")) message.fields[name] = Trim(line);
  }
  message.body = std::move(data);
  return std::nullopt;
}

// PutObject, Content-MD5 and x-amz-checksum-*.
std::optional<Answer> CheckDigests(const http::Message& message) {
  for (const auto& [name, value] : message.fields) {
    const std::optional<std::string> digest = DigestFor(name, message.body);
    if (!digest) continue;
    std::string stated;
    if (!absl::Base64Unescape(value, &stated) || stated.size() != digest->size()) return Failure(kInvalidDigest);
    if (stated != *digest) return Failure(kBadDigest);
  }
  return std::nullopt;
}

std::optional<std::string> MetadataOf(const http::Message& message) {
  constexpr std::string_view kOwn = "x-amz-meta-";
  constexpr std::size_t kMostOwnBytes = 2048;  // "Working with object metadata", in the User Guide
  const std::string_view type = message.Field("content-type");
  std::string lines = FieldLine("Content-Type", type.empty() ? "binary/octet-stream" : type), codings;
  for (std::string_view list = message.Field("content-encoding"); !list.empty();) {
    const std::string_view coding = Trim(Take(",", list));
    if (coding != "aws-chunked") codings.append(codings.empty() ? "" : ",").append(coding);
  }
  if (!codings.empty()) lines += FieldLine("Content-Encoding", codings);
  std::size_t own_bytes = 0;
  for (const auto& [name, value] : message.fields) {
    if (name.starts_with(kOwn)) own_bytes += name.size() - kOwn.size() + value.size();
    if (name.starts_with(kOwn) || name == "cache-control" || name == "content-disposition" ||
        name == "content-language" || name == "expires")
      lines += FieldLine(name, value);
  }
  return own_bytes > kMostOwnBytes ? std::nullopt : std::optional(lines);
}

}  // namespace tools::programs::s3
