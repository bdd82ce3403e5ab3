// The operations on whole objects. Each takes effect at once, so the store is linearizable.
#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/escaping.h"
#include "tools/programs/s3/digests.h"
#include "tools/programs/s3/operations.h"
#include "tools/programs/s3/text.h"
#include "tools/programs/s3/xml.h"

namespace tools::programs::s3 {
namespace {

std::size_t StoredBytes(const std::string& key, const Object& object) {
  return kEntryBytes + key.size() + object.fields.size() + object.data->size();
}

void EraseObject(const std::string& key, Bucket& bucket, Contents& contents) {
  if (const auto entry = bucket.objects.extract(key)) contents.bytes -= StoredBytes(entry.key(), entry.mapped());
}

const Object* FindObject(const std::string& key, const Bucket& bucket) {
  const auto found = bucket.objects.find(key);
  return found == bucket.objects.end() ? nullptr : &found->second;
}

bool ListsETag(std::string_view list, const Object& object) {
  while (!list.empty()) {
    const std::string_view etag = Trim(Take(",", list), " \"");
    if (etag == "*" || etag == object.etag) return true;
  }
  return false;
}

// GetObject and RFC 9110 §13.2.2: a condition on the ETag overrides its counterpart on the date. The names of the
// fields begin with `prefix`.
int StatusOfConditions(const http::Message& message, const std::string& prefix, const Object& object) {
  const std::string_view match = message.Field(prefix + "if-match"), none = message.Field(prefix + "if-none-match");
  const auto until = ReadHttpDate(message.Field(prefix + "if-unmodified-since"));
  const auto since = ReadHttpDate(message.Field(prefix + "if-modified-since"));
  if (match.empty() ? until && object.modified > *until : !ListsETag(match, object)) return kPreconditionFailed.status;
  if (none.empty() ? since && object.modified <= *since : ListsETag(none, object)) return http::kNotModified;
  return http::kOk;
}

// RFC 9110 §14.1.2: the first byte, and the one after the last. Nothing: the whole object is sent, as for a malformed
// field or several ranges (§14.2).
std::optional<std::pair<std::uint64_t, std::uint64_t>> RangeOf(std::string_view field, std::uint64_t size) {
  if (Take("=", field) != "bytes" || field.find('-') == std::string_view::npos) return std::nullopt;
  const std::string_view start = Take("-", field);
  const std::optional<std::uint64_t> first = ReadNumber(start), last = ReadNumber(field);
  if (start.empty() && last && size > 0) return std::pair(size - std::min(*last, size), size);
  if (first && field.empty()) return std::pair(*first, size);
  if (first && last && *first <= *last) return std::pair(*first, *last < size ? *last + 1 : size);
  return std::nullopt;
}

}  // namespace

Outcome PutObject(Request& request, Contents& contents) {
  const std::optional<std::string> metadata = MetadataOf(request.message);
  if (!metadata) return Failure(kMetadataTooLarge);
  Object object{.fields = *metadata};
  const Answer answer = TakeBody(request, object);
  return Keep(request, object, contents).value_or(answer);
}

Outcome GetObject(Request& request, Contents& contents) {
  const Object* object = FindObject(request.key, contents.buckets.at(request.bucket));
  if (object == nullptr) return Failure(kNoSuchKey);
  Answer answer{StatusOfConditions(request.message, "", *object),
                FieldLine("ETag", QuotedETag(*object)) + FieldLine("Last-Modified", HttpDate(object->modified))};
  if (answer.status == kPreconditionFailed.status) return Failure(kPreconditionFailed);
  if (answer.status == http::kNotModified) return answer;

  const std::uint64_t size = object->data->size();
  const auto range = RangeOf(request.message.Field("range"), size);
  const auto [first, end] = range.value_or(std::pair(std::uint64_t{0}, size));
  if (range && first >= end) return Failure(kInvalidRange);
  if (range) {
    answer.status = kPartialContent;
    answer.fields += FieldLine(
        "Content-Range", "bytes " + std::to_string(first) + "-" + std::to_string(end - 1) + "/" + std::to_string(size));
  }
  answer.fields += FieldLine("Accept-Ranges", "bytes") + object->fields;
  answer.body = object->data->substr(first, end - first);
  return answer;
}

Outcome CopyObject(Request& request, Contents& contents) {
  const std::string_view field = request.message.Field("x-amz-copy-source");
  if (field.find('?') != std::string_view::npos) return Unsupported{"a version in x-amz-copy-source"};
  const std::string path = UrlDecode(field).value_or("");
  std::string_view key = std::string_view(path).substr(path.starts_with('/') ? 1 : 0);
  const auto bucket = contents.buckets.find(std::string(Take("/", key)));
  if (key.empty()) return InvalidArgument("x-amz-copy-source must name a bucket and a key.");
  if (bucket == contents.buckets.end()) return Failure(kNoSuchBucket);
  const Object* source = FindObject(std::string(key), bucket->second);
  if (source == nullptr) return Failure(kNoSuchKey);
  if (StatusOfConditions(request.message, "x-amz-copy-source-", *source) != http::kOk)
    return Failure(kPreconditionFailed);

  Object copy = *source;
  const std::string_view directive = request.message.Field("x-amz-metadata-directive");
  if (directive == "REPLACE") {
    const std::optional<std::string> metadata = MetadataOf(request.message);
    if (!metadata) return Failure(kMetadataTooLarge);
    copy.fields = *metadata;
  } else if (!directive.empty() && directive != "COPY") {
    return InvalidArgument("x-amz-metadata-directive must be COPY or REPLACE.");
  } else if (bucket->first == request.bucket && key == request.key) {
    return InvalidRequest("A copy of an object to itself must replace the metadata.");
  }
  copy.modified = request.wall;
  if (copy.etag.find('-') != std::string::npos) copy.etag = absl::BytesToHexString(Md5(*copy.data));  // it has no parts
  const std::string result = xml::Leaf("LastModified", IsoDate(copy.modified)) + xml::Leaf("ETag", QuotedETag(copy));
  return Keep(request, copy, contents).value_or(Document("CopyObjectResult", result));
}

Outcome DeleteObject(Request& request, Contents& contents) {
  EraseObject(request.key, contents.buckets.at(request.bucket), contents);
  return Answer{http::kNoContent};
}

// DeleteObjects: the request needs a digest, and has at most 1000 keys. A missing key counts as deleted.
Outcome DeleteObjects(Request& request, Contents& contents) {
  constexpr std::size_t kMostKeys = 1000;
  const auto& fields = request.message.fields;
  if (std::none_of(fields.begin(), fields.end(),
                   [](const auto& field) { return DigestFor(field.first, "").has_value(); }))
    return InvalidRequest("The request needs Content-MD5 or a checksum.");
  const std::optional<xml::Element> root = xml::Read(request.message.body);
  if (!root || root->name != "Delete") return Failure(kMalformedXml);
  std::vector<std::string> keys;
  for (const xml::Element& object : root->children) {
    if (object.name == "Quiet") continue;
    if (object.name != "Object" || object.TextOf("Key").empty()) return Failure(kMalformedXml);
    for (const xml::Element& child : object.children) {
      if (child.name != "Key" && !child.text.empty()) return Unsupported{"the element " + UrlEncode(child.name)};
    }
    keys.emplace_back(object.TextOf("Key"));
  }
  if (keys.empty() || keys.size() > kMostKeys) return Failure(kMalformedXml);
  std::string deleted;
  for (const std::string& key : keys) {
    EraseObject(key, contents.buckets.at(request.bucket), contents);
    deleted += xml::Wrap("Deleted", xml::Leaf("Key", key));
  }
  return Document("DeleteResult", Trim(root->TextOf("Quiet")) == "true" ? "" : deleted);
}

Answer TakeBody(Request& request, Object& object) {
  object.data = std::make_shared<const std::string>(std::move(request.message.body));
  object.etag = absl::BytesToHexString(Md5(*object.data));
  object.modified = request.wall;
  Answer answer{.fields = FieldLine("ETag", QuotedETag(object))};
  for (const auto& [name, value] : request.message.fields) {
    if (name.starts_with("x-amz-checksum-crc")) answer.fields += FieldLine(name, value);
  }
  return answer;
}

// PutObject, If-Match and If-None-Match. The latter is "*" or absent.
std::optional<Answer> Keep(const Request& request, const Object& object, Contents& contents) {
  Bucket& bucket = contents.buckets.at(request.bucket);
  const Object* old = FindObject(request.key, bucket);
  const std::string_view match = request.message.Field("if-match");
  if (old == nullptr && !match.empty()) return Failure(kNoSuchKey);
  if (old != nullptr && (request.message.Field("if-none-match") == "*" || (!match.empty() && !ListsETag(match, *old))))
    return Failure(kPreconditionFailed);
  EraseObject(request.key, bucket, contents);
  bucket.objects[request.key] = object;
  contents.bytes += StoredBytes(request.key, object);
  return std::nullopt;
}

}  // namespace tools::programs::s3
