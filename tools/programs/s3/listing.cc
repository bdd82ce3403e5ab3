// Lists of objects, in the order of their keys' bytes. A page begins after a name, so writes between two pages do not
// shift it.
#include <algorithm>

#include "tools/programs/s3/operations.h"
#include "tools/programs/s3/text.h"
#include "tools/programs/s3/xml.h"

namespace tools::programs::s3 {
namespace {

constexpr std::uint64_t kMostOnPage = 1000;

struct Page {
  std::string elements{};  // those that both versions of the operation have
  std::string last{};      // key or common prefix
  std::uint64_t count = 0;
  bool is_truncated = false;
};

std::string NameLeaf(const Request& request, std::string_view element, const std::string& name) {
  return xml::Leaf(element, request.Parameter("encoding-type") == "url" ? UrlEncode(name) : name);
}

std::optional<std::uint64_t> MaxKeysOf(const Request& request) {
  return request.parameters.contains("max-keys") ? ReadNumber(request.Parameter("max-keys")) : kMostOnPage;
}

std::optional<Answer> CheckListing(const Request& request) {
  const std::string encoding = request.Parameter("encoding-type");
  if (!encoding.empty() && encoding != "url") return InvalidArgument("encoding-type must be url.");
  if (!MaxKeysOf(request)) return InvalidArgument("max-keys must be a number.");
  return std::nullopt;
}

// ListObjectsV2, CommonPrefixes: keys with the delimiter after the prefix roll up into one entry, which counts once. It
// is left out unless it is greater than the name after which the page begins.
Page PageAfter(const std::string& after, const Request& request, const Bucket& bucket, std::string_view owner) {
  const std::string prefix = request.Parameter("prefix"), delimiter = request.Parameter("delimiter");
  const std::uint64_t most = std::min(*MaxKeysOf(request), kMostOnPage);
  Page page;
  std::string objects, prefixes;
  auto next = after < prefix ? bucket.objects.lower_bound(prefix) : bucket.objects.upper_bound(after);
  while (most > 0 && next != bucket.objects.end() && next->first.starts_with(prefix)) {
    const auto& [key, object] = *next;
    const std::size_t cut = delimiter.empty() ? std::string::npos : key.find(delimiter, prefix.size());
    const bool is_rolled_up = cut != std::string::npos;
    const std::string name = is_rolled_up ? key.substr(0, cut + delimiter.size()) : key;
    next = is_rolled_up ? bucket.objects.upper_bound(name + std::string(kMostKeyBytes, '\xff')) : std::next(next);
    if (name <= after) continue;
    page.is_truncated = page.count == most;
    if (page.is_truncated) break;
    ++page.count;
    page.last = name;
    if (is_rolled_up) {
      prefixes += xml::Wrap("CommonPrefixes", NameLeaf(request, "Prefix", name));
    } else {
      objects +=
          xml::Wrap("Contents", NameLeaf(request, "Key", key) + xml::Leaf("LastModified", IsoDate(object.modified)) +
                                    xml::Leaf("ETag", QuotedETag(object)) +
                                    xml::Leaf("Size", std::to_string(object.data->size())) + std::string(owner) +
                                    xml::Leaf("StorageClass", "STANDARD"));
    }
  }
  page.elements = xml::Leaf("Name", request.bucket) + NameLeaf(request, "Prefix", prefix) +
                  xml::Leaf("MaxKeys", std::to_string(*MaxKeysOf(request)));
  if (!delimiter.empty()) page.elements += NameLeaf(request, "Delimiter", delimiter);
  if (request.Parameter("encoding-type") == "url") page.elements += xml::Leaf("EncodingType", "url");
  page.elements += xml::Leaf("IsTruncated", page.is_truncated ? "true" : "false") + objects + prefixes;
  return page;
}

}  // namespace

Outcome ListObjects(Request& request, Contents& contents) {
  if (const std::optional<Answer> error = CheckListing(request)) return *error;
  const std::string marker = request.Parameter("marker");
  const Page page = PageAfter(marker, request, contents.buckets.at(request.bucket), kOwnerElement);
  std::string head = NameLeaf(request, "Marker", marker);
  // ListObjects, NextMarker: it comes only with a delimiter.
  if (page.is_truncated && !request.Parameter("delimiter").empty()) head += NameLeaf(request, "NextMarker", page.last);
  return Document("ListBucketResult", head + page.elements);
}

Outcome ListObjectsV2(Request& request, Contents& contents) {
  constexpr std::string_view kTokenMark = "after-";  // so that a key is not mistaken for a token
  if (request.Parameter("list-type") != "2") return InvalidArgument("list-type must be 2.");
  if (const std::optional<Answer> error = CheckListing(request)) return *error;
  const std::string token = request.Parameter("continuation-token"), start = request.Parameter("start-after");
  std::optional<std::string> after = start;
  if (!token.empty()) after = token.starts_with(kTokenMark) ? UrlDecode(token.substr(kTokenMark.size())) : std::nullopt;
  if (!after) return InvalidArgument("The continuation token is not valid.");
  const std::string_view owner = request.Parameter("fetch-owner") == "true" ? kOwnerElement : "";
  const Page page = PageAfter(*after, request, contents.buckets.at(request.bucket), owner);
  std::string head = xml::Leaf("KeyCount", std::to_string(page.count));
  if (!start.empty()) head += NameLeaf(request, "StartAfter", start);
  if (!token.empty()) head += xml::Leaf("ContinuationToken", token);
  if (page.is_truncated) head += xml::Leaf("NextContinuationToken", std::string(kTokenMark) + UrlEncode(page.last));
  return Document("ListBucketResult", head + page.elements);
}

}  // namespace tools::programs::s3
