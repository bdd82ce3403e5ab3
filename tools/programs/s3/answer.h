// The answers of the store, and the errors among them ("Error responses").
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "tools/programs/s3/store.h"
#include "tools/programs/wire/http.h"

namespace tools::programs::s3 {

inline constexpr int kPartialContent = 206;

struct Answer {
  int status = http::kOk;
  std::string fields{};  // lines, without Content-Length
  std::string body{};
};

// An operation's `Unsupported` names only the missing feature. The store adds the method and the path.
using Outcome = std::variant<Answer, Unsupported>;

struct Code {
  int status;
  std::string_view name, message;
};
inline constexpr Code kAccessDenied{403, "AccessDenied", "Access Denied"};
inline constexpr Code kBadDigest{400, "BadDigest", "The digest does not match the body."};
inline constexpr Code kBucketAlreadyOwnedByYou{409, "BucketAlreadyOwnedByYou", "You own this bucket already."};
inline constexpr Code kBucketNotEmpty{409, "BucketNotEmpty", "The bucket is not empty."};
inline constexpr Code kEntityTooSmall{400, "EntityTooSmall", "A part before the last is smaller than 5 MiB."};
inline constexpr Code kIncompleteBody{400, "IncompleteBody", "The body does not have the stated length."};
inline constexpr Code kInvalidBucketName{400, "InvalidBucketName", "The specified bucket is not valid."};
inline constexpr Code kInvalidDigest{400, "InvalidDigest", "The digest is not valid."};
inline constexpr Code kInvalidPart{400, "InvalidPart", "A part was not uploaded, or has another ETag."};
inline constexpr Code kInvalidPartOrder{400, "InvalidPartOrder", "The parts are not in ascending order."};
inline constexpr Code kInvalidRange{416, "InvalidRange", "The requested range is not satisfiable."};
inline constexpr Code kInvalidUri{400, "InvalidURI", "The URI is malformed."};
inline constexpr Code kKeyTooLong{400, "KeyTooLongError", "The key is longer than 1024 bytes."};
inline constexpr Code kMalformedXml{400, "MalformedXML", "The XML is malformed, or does not fit the schema."};
inline constexpr Code kMetadataTooLarge{400, "MetadataTooLarge", "The metadata is larger than 2 KiB."};
inline constexpr Code kMissingContentLength{411, "MissingContentLength", "The request needs Content-Length."};
inline constexpr Code kNoSuchBucket{404, "NoSuchBucket", "The specified bucket does not exist."};
inline constexpr Code kNoSuchKey{404, "NoSuchKey", "The specified key does not exist."};
inline constexpr Code kNoSuchUpload{404, "NoSuchUpload", "The specified multipart upload does not exist."};
inline constexpr Code kPreconditionFailed{412, "PreconditionFailed", "A precondition does not hold."};
inline constexpr Code kSlowDown{503, "SlowDown", "Please reduce your request rate."};

Answer Failure(const Code& code);
Answer InvalidArgument(std::string_view message);
Answer InvalidRequest(std::string_view message);
// A success whose body is XML.
Answer Document(std::string_view root, std::string_view elements);

std::string FieldLine(std::string_view name, std::string_view value);
std::string QuotedETag(const Object& object);
// The bytes of the response.
std::string Write(const http::Message& request, const Answer& answer);

}  // namespace tools::programs::s3
