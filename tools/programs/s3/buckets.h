// The contents of the object store: buckets, with their objects and their unfinished uploads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "protocols/core/types.h"

namespace tools::programs::s3 {

// Each bucket, object, upload and part counts this much besides its bytes, so that empty ones are bounded too.
inline constexpr std::size_t kEntryBytes = 256;

struct Object {
  std::shared_ptr<const std::string> data{};  // copies share it
  std::string etag{};                         // without quotes
  std::string fields{};                       // Content-Type and other metadata, as lines of a response
  core::Duration modified{};                  // since 1970, in whole seconds
};

struct Upload {
  std::string key{}, fields{};
  core::Duration begun{};                   // the object will have this as its time of modification
  std::map<std::uint64_t, Object> parts{};  // by number
};

struct Bucket {
  core::Duration created{};
  std::string region{};                     // empty for us-east-1
  std::map<std::string, Object> objects{};  // by key
  std::map<std::string, Upload> uploads{};  // by ID
};

struct Contents {
  std::map<std::string, Bucket> buckets{};
  std::size_t bytes = 0;
  std::uint64_t uploads_begun = 0;
};

}  // namespace tools::programs::s3
