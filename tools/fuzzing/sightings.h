// Sightings: the causes that a series of campaigns found, with dates and versions.
//
// They are a file of their own, because a corpus must not depend on the clock. The file has one entry for each campaign
// and version. So merging a campaign again counts nothing twice.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "tools/fuzzing/fuzz_results.h"

namespace tools {

// Times are in seconds since 1970.
struct CauseRecord {
  std::uint64_t first_time = 0, last_time = 0;
  std::string first_version, last_version;
  std::uint64_t campaigns = 0, runs = 0;
};

class Sightings {
 public:
  // A file that does not exist yet has no sightings.
  static absl::StatusOr<Sightings> Read(const std::string& path);
  [[nodiscard]] absl::Status Write(const std::string& path) const;

  // `ran`: when the campaign ran. If that is unknown, a new entry gets the time `now`.
  void Record(const std::string& campaign, const FuzzResults& results, std::optional<std::uint64_t> ran,
              std::uint64_t now);

  [[nodiscard]] std::map<std::string, CauseRecord> ByCause() const;
  [[nodiscard]] std::uint64_t campaigns() const { return entries_.size(); }

 private:
  struct Entry {
    std::uint64_t first_time = 0, last_time = 0;
    std::map<std::string, std::uint64_t> causes{};  // shrunk runs
  };

  // The earlier sightings of a cause continue under its new name.
  void Rename(const std::string& former, const std::string& cause);

  std::map<std::pair<std::string, std::string>, Entry> entries_;  // by campaign and version
};

}  // namespace tools
