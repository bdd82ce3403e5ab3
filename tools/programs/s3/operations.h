// The operations of the store, under their names in the reference. The caller has checked that the request's bucket
// exists, except for the first two.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tools/programs/s3/answer.h"
#include "tools/programs/s3/buckets.h"
#include "tools/programs/s3/request.h"

namespace tools::programs::s3 {

inline constexpr std::string_view kOwnerElement = "<Owner><ID>faultline</ID></Owner>";

// buckets.cc
Outcome ListBuckets(Request& request, Contents& contents);
Outcome CreateBucket(Request& request, Contents& contents);
Outcome HeadBucket(Request& request, Contents& contents);
Outcome GetBucketLocation(Request& request, Contents& contents);
Outcome DeleteBucket(Request& request, Contents& contents);

// objects.cc
Outcome PutObject(Request& request, Contents& contents);
Outcome GetObject(Request& request, Contents& contents);  // also HeadObject
Outcome CopyObject(Request& request, Contents& contents);
Outcome DeleteObject(Request& request, Contents& contents);
Outcome DeleteObjects(Request& request, Contents& contents);

// listing.cc
Outcome ListObjects(Request& request, Contents& contents);
Outcome ListObjectsV2(Request& request, Contents& contents);

// multipart.cc
Outcome CreateMultipartUpload(Request& request, Contents& contents);
Outcome UploadPart(Request& request, Contents& contents);
Outcome CompleteMultipartUpload(Request& request, Contents& contents);
Outcome AbortMultipartUpload(Request& request, Contents& contents);

// Moves the body of a PutObject or UploadPart into the object, and returns the answer.
Answer TakeBody(Request& request, Object& object);
// Stores the object under the request's key, or returns the error of a condition that does not hold.
std::optional<Answer> Keep(const Request& request, const Object& object, Contents& contents);
// Removes an upload that exists.
void DropUpload(const std::string& id, Bucket& bucket, Contents& contents);

}  // namespace tools::programs::s3
