// Multipart uploads. The object appears only when its upload completes.
#include <memory>
#include <utility>

#include "absl/strings/escaping.h"
#include "protocols/core/support/hex.h"
#include "tools/programs/s3/digests.h"
#include "tools/programs/s3/operations.h"
#include "tools/programs/s3/text.h"
#include "tools/programs/s3/xml.h"

namespace tools::programs::s3 {
namespace {

// "Amazon S3 multipart upload limits", in the User Guide.
constexpr std::uint64_t kMostParts = 10'000;
constexpr std::size_t kLeastPartBytes = 5 << 20;

Upload* FindUpload(const Request& request, Contents& contents) {
  auto& uploads = contents.buckets.at(request.bucket).uploads;
  const auto found = uploads.find(request.Parameter("uploadId"));
  return found == uploads.end() || found->second.key != request.key ? nullptr : &found->second;
}

std::string BucketAndKey(const Request& request) {
  return xml::Leaf("Bucket", request.bucket) + xml::Leaf("Key", request.key);
}

// The ETag is the MD5 of the parts' MD5s, and their count ("Checking object integrity", in the User Guide).
Object JoinParts(const std::vector<const Object*>& parts, const Upload& upload) {
  std::string data, digests;
  for (const Object* part : parts) {
    data += *part->data;
    digests += core::DecodeHex(part->etag).value();
  }
  return {std::make_shared<const std::string>(std::move(data)),
          absl::BytesToHexString(Md5(digests)) + "-" + std::to_string(parts.size()), upload.fields, upload.begun};
}

}  // namespace

Outcome CreateMultipartUpload(Request& request, Contents& contents) {
  const std::optional<std::string> metadata = MetadataOf(request.message);
  if (!metadata) return Failure(kMetadataTooLarge);
  const std::string id = "upload-" + std::to_string(++contents.uploads_begun);
  contents.buckets.at(request.bucket).uploads[id] = {request.key, *metadata, request.wall};
  contents.bytes += kEntryBytes + request.key.size() + metadata->size();
  return Document("InitiateMultipartUploadResult", BucketAndKey(request) + xml::Leaf("UploadId", id));
}

Outcome UploadPart(Request& request, Contents& contents) {
  const std::uint64_t number = ReadNumber(request.Parameter("partNumber")).value_or(0);
  if (number < 1 || number > kMostParts) return InvalidArgument("partNumber must be between 1 and 10000.");
  Upload* upload = FindUpload(request, contents);
  if (upload == nullptr) return Failure(kNoSuchUpload);
  Object& part = upload->parts[number];
  if (part.data) contents.bytes -= kEntryBytes + part.data->size();
  contents.bytes += kEntryBytes + request.message.body.size();
  return TakeBody(request, part);
}

// CompleteMultipartUpload, Special errors. After an error the upload goes on.
Outcome CompleteMultipartUpload(Request& request, Contents& contents) {
  const Upload* upload = FindUpload(request, contents);
  if (upload == nullptr) return Failure(kNoSuchUpload);
  const std::optional<xml::Element> root = xml::Read(request.message.body);
  if (!root || root->name != "CompleteMultipartUpload" || root->children.empty()) return Failure(kMalformedXml);
  std::vector<const Object*> parts;
  std::optional<std::uint64_t> previous;
  for (const xml::Element& listed : root->children) {
    const std::optional<std::uint64_t> number = ReadNumber(Trim(listed.TextOf("PartNumber")));
    if (listed.name != "Part" || !number) return Failure(kMalformedXml);
    if (std::exchange(previous, number) >= number) return Failure(kInvalidPartOrder);
    const auto part = upload->parts.find(*number);
    if (part == upload->parts.end() || part->second.etag != Trim(listed.TextOf("ETag"), " \t\r\n\""))
      return Failure(kInvalidPart);
    parts.push_back(&part->second);
  }
  for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
    if (parts[i]->data->size() < kLeastPartBytes) return Failure(kEntityTooSmall);
  }
  const Object object = JoinParts(parts, *upload);
  if (const std::optional<Answer> error = Keep(request, object, contents)) return *error;
  DropUpload(request.Parameter("uploadId"), contents.buckets.at(request.bucket), contents);
  std::string_view target = request.message.target;
  const std::string location = std::string("http://").append(request.message.Field("host")).append(Take("?", target));
  return Document("CompleteMultipartUploadResult",
                  xml::Leaf("Location", location) + BucketAndKey(request) + xml::Leaf("ETag", QuotedETag(object)));
}

Outcome AbortMultipartUpload(Request& request, Contents& contents) {
  if (FindUpload(request, contents) == nullptr) return Failure(kNoSuchUpload);
  DropUpload(request.Parameter("uploadId"), contents.buckets.at(request.bucket), contents);
  return Answer{http::kNoContent};
}

void DropUpload(const std::string& id, Bucket& bucket, Contents& contents) {
  const auto entry = bucket.uploads.extract(id);
  const Upload& upload = entry.mapped();
  contents.bytes -= kEntryBytes + upload.key.size() + upload.fields.size();
  for (const auto& [number, part] : upload.parts) contents.bytes -= kEntryBytes + part.data->size();
}

}  // namespace tools::programs::s3
