// The operations on buckets. One account owns them all.
#include "tools/programs/s3/buckets.h"

#include "tools/programs/s3/operations.h"
#include "tools/programs/s3/text.h"
#include "tools/programs/s3/xml.h"

namespace tools::programs::s3 {
namespace {

// "General purpose bucket naming rules", in the User Guide, without the reserved names.
bool IsBucketName(std::string_view name) {
  return name.size() >= 3 && name.size() <= 63 && Trim(name, ".-") == name &&
         name.find("..") == std::string_view::npos &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") == std::string_view::npos;
}

}  // namespace

Outcome ListBuckets(Request& /*request*/, Contents& contents) {
  std::string list;
  for (const auto& [name, bucket] : contents.buckets)
    list += xml::Wrap("Bucket", xml::Leaf("Name", name) + xml::Leaf("CreationDate", IsoDate(bucket.created)));
  return Document("ListAllMyBucketsResult", std::string(kOwnerElement) + xml::Wrap("Buckets", list));
}

Outcome CreateBucket(Request& request, Contents& contents) {
  if (!IsBucketName(request.bucket)) return Failure(kInvalidBucketName);
  std::string region;
  if (!request.message.body.empty()) {
    const std::optional<xml::Element> root = xml::Read(request.message.body);
    if (!root || root->name != "CreateBucketConfiguration") return Failure(kMalformedXml);
    for (const xml::Element& child : root->children) {
      if (child.name != "LocationConstraint") return Unsupported{"the element " + UrlEncode(child.name)};
      region = UrlEncode(child.text);
    }
  }
  const auto [entry, is_new] = contents.buckets.try_emplace(request.bucket, Bucket{request.wall, region});
  if (is_new) contents.bytes += kEntryBytes + region.size();
  // CreateBucket, Errors: in us-east-1, creating one's own bucket again succeeds.
  if (!is_new && !(region.empty() && entry->second.region.empty())) return Failure(kBucketAlreadyOwnedByYou);
  return Answer{.fields = FieldLine("Location", "/" + request.bucket)};
}

Outcome HeadBucket(Request& request, Contents& contents) {
  const std::string& region = contents.buckets.at(request.bucket).region;
  return Answer{.fields = FieldLine("x-amz-bucket-region", region.empty() ? "us-east-1" : region)};
}

Outcome GetBucketLocation(Request& request, Contents& contents) {
  return Document("LocationConstraint", contents.buckets.at(request.bucket).region);
}

Outcome DeleteBucket(Request& request, Contents& contents) {
  Bucket& bucket = contents.buckets.at(request.bucket);
  if (!bucket.objects.empty()) return Failure(kBucketNotEmpty);
  while (!bucket.uploads.empty()) DropUpload(bucket.uploads.begin()->first, bucket, contents);
  contents.bytes -= kEntryBytes + bucket.region.size();
  contents.buckets.erase(request.bucket);
  return Answer{http::kNoContent};
}

}  // namespace tools::programs::s3
