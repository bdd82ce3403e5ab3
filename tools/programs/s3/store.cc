// Finds the operation of a request, and makes sure that the operation understands all of the request.
#include "tools/programs/s3/store.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "tools/programs/s3/operations.h"
#include "tools/programs/s3/text.h"

namespace tools::programs::s3 {
namespace {

// In these lists, spaces separate the entries. An entry is NAME, PREFIX* or NAME=VALUE.
constexpr std::string_view kHarmlessParameters =  // the SDKs' name for the operation, and signatures of URLs
    "x-id X-Amz-Algorithm X-Amz-Credential X-Amz-Date X-Amz-Expires X-Amz-SignedHeaders X-Amz-Signature "
    "X-Amz-Security-Token X-Amz-Content-Sha256 AWSAccessKeyId Expires Signature";
constexpr std::string_view kCommonFields =
    "x-amz-date x-amz-content-sha256 x-amz-security-token x-amz-user-agent x-amz-api-version x-amz-te x-amz-meta-* "
    "x-amz-decoded-content-length x-amz-trailer x-amz-sdk-checksum-algorithm x-amz-checksum-algorithm "
    "x-amz-checksum-type x-amz-checksum-mode x-amz-checksum-crc32 x-amz-checksum-crc32c x-amz-checksum-crc64nvme "
    "x-amz-acl=private x-amz-acl=bucket-owner-full-control x-amz-storage-class=STANDARD";
constexpr std::string_view kReadFields = "if-match if-none-match if-modified-since if-unmodified-since";
constexpr std::string_view kWriteFields = "if-match if-none-match=*";

struct Route {
  std::string_view line;
  std::string_view selector;  // the parameter or field that the request must have, if any
  Outcome (*operation)(Request&, Contents&);
  std::string_view parameters{}, fields{};  // that it understands besides
};

// The first that fits is taken.
constexpr Route kRoutes[] = {
    {"GET /", "", ListBuckets},
    {"PUT /BUCKET", "", CreateBucket, "", "x-amz-bucket-object-lock-enabled=false"},
    {"HEAD /BUCKET", "", HeadBucket},
    {"GET /BUCKET", "location", GetBucketLocation},
    {"GET /BUCKET", "list-type", ListObjectsV2,
     "prefix delimiter max-keys encoding-type start-after continuation-token fetch-owner"},
    {"GET /BUCKET", "", ListObjects, "prefix delimiter max-keys encoding-type marker"},
    {"POST /BUCKET", "delete", DeleteObjects},
    {"DELETE /BUCKET", "", DeleteBucket},
    {"POST /BUCKET/KEY", "uploads", CreateMultipartUpload},
    {"PUT /BUCKET/KEY", "uploadId", UploadPart, "partNumber"},
    {"POST /BUCKET/KEY", "uploadId", CompleteMultipartUpload, "", "if-match if-none-match=* x-amz-mp-object-size"},
    {"DELETE /BUCKET/KEY", "uploadId", AbortMultipartUpload},
    {"PUT /BUCKET/KEY", "x-amz-copy-source", CopyObject, "",
     "if-match if-none-match=* x-amz-copy-source x-amz-copy-source-if-* x-amz-metadata-directive"},
    {"PUT /BUCKET/KEY", "", PutObject, "", kWriteFields},
    {"GET /BUCKET/KEY", "", GetObject, "", kReadFields},
    {"HEAD /BUCKET/KEY", "", GetObject, "", kReadFields},
    {"DELETE /BUCKET/KEY", "", DeleteObject},
};

bool Admits(std::string_view list, std::string_view name, std::string_view value) {
  while (!list.empty()) {
    std::string_view entry = Take(" ", list);
    const std::string_view pattern = Take("=", entry);
    const bool fits = pattern.ends_with('*') ? name.starts_with(Trim(pattern, "*")) : name == pattern;
    if (fits && (entry.empty() || entry == value)) return true;
  }
  return false;
}

bool IsInQuery(const Route& route) { return !route.selector.empty() && !route.selector.starts_with("x-amz-"); }

const Route* RouteOf(const std::string& line, const Request& request) {
  for (const Route& route : kRoutes) {
    const auto& names = IsInQuery(route) ? request.parameters : request.message.fields;
    if (route.line == line && (route.selector.empty() || names.contains(std::string(route.selector)))) return &route;
  }
  return nullptr;
}

// The names of the parameters that the list does not admit, as a query.
std::string QueryBeyond(std::string_view list, const Request& request) {
  std::string query;
  for (const auto& [name, value] : request.parameters) {
    if (!Admits(kHarmlessParameters, name, value) && !Admits(list, name, value))
      query.append(query.empty() ? "?" : "&").append(UrlEncode(name));
  }
  return query;
}

Outcome Perform(const Route& route, Request& request, Contents& contents) {
  const http::Message& message = request.message;
  if (message.is_cut) return Unsupported{"a body of more than " + std::to_string(kMostBodyBytes >> 20) + " MiB"};
  if (const std::optional<Answer> error = DecodeBody(request.message)) return *error;
  for (const auto& [name, value] : message.fields) {
    const bool matters = name.starts_with("x-amz-") || name.starts_with("if-");
    if (matters && !Admits(kCommonFields, name, value) && !Admits(route.fields, name, value))
      return Unsupported{"the header " + UrlEncode(name)};
  }
  if (route.operation != ListBuckets && route.operation != CreateBucket && !contents.buckets.contains(request.bucket))
    return Failure(kNoSuchBucket);
  const bool has_length = message.fields.contains("content-length") || message.fields.contains("transfer-encoding");
  if ((route.operation == PutObject || route.operation == UploadPart) && !has_length)
    return Failure(kMissingContentLength);
  // The checksums of CompleteMultipartUpload describe the object, not the body.
  if (route.operation != CompleteMultipartUpload) {
    if (const std::optional<Answer> error = CheckDigests(message)) return *error;
  }
  // The request that passes the limit takes effect, and no later one does.
  Outcome outcome = contents.bytes > kMostStoredBytes ? Outcome() : route.operation(request, contents);
  if (contents.bytes > kMostStoredBytes)
    return Unsupported{"more than " + std::to_string(kMostStoredBytes >> 30) + " GiB in the store"};
  return outcome;
}

}  // namespace

Store::Store(std::string host, const std::vector<std::string>& buckets) : host_(std::move(host)) {
  for (const std::string& name : buckets) contents_.buckets.try_emplace(name);
  contents_.bytes = kEntryBytes * contents_.buckets.size();
}

std::variant<std::string, Unsupported> Store::Serve(const http::Message& request, core::Duration wall) {
  constexpr std::size_t kLongestOperation = 200;
  Request decoded{request, std::chrono::floor<std::chrono::seconds>(wall)};
  if (const std::optional<Answer> error = DecodeTarget(host_, decoded)) return Write(request, *error);
  const std::string line = UrlEncode(request.method) + (!decoded.key.empty()      ? " /BUCKET/KEY"
                                                        : !decoded.bucket.empty() ? " /BUCKET"
                                                                                  : " /");
  const std::string operation = (line + QueryBeyond("", decoded)).substr(0, kLongestOperation);
  const Route* route = RouteOf(line, decoded);
  if (route == nullptr) return Unsupported{operation};
  const std::string understood =
      std::string(IsInQuery(*route) ? route->selector : "").append(" ").append(route->parameters);
  if (!QueryBeyond(understood, decoded).empty()) return Unsupported{operation};

  Outcome outcome = Perform(*route, decoded, contents_);
  if (const auto* lack = std::get_if<Unsupported>(&outcome))
    return Unsupported{operation + " with " + lack->operation.substr(0, kLongestOperation)};
  auto& answer = std::get<Answer>(outcome);
  answer.fields += FieldLine("Date", HttpDate(wall));
  return Write(request, answer);
}

std::string Refuse(const http::Message& request, bool is_permanent) {
  return Write(request, Failure(is_permanent ? kAccessDenied : kSlowDown));
}

std::string Reject(const http::Error& error) {
  Code code{http::kBadRequest, "BadRequest", error.text};
  if (error.status == http::kContentTooLarge) code.name = "EntityTooLarge";
  if (error.status == http::kHeadTooLarge) code.name = "RequestHeaderSectionTooLarge";
  if (error.status == http::kNotImplemented) code = {error.status, "NotImplemented", error.text};
  return Write({.closes = true}, Failure(code));
}

}  // namespace tools::programs::s3
