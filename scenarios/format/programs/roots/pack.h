// Pack: one archive with a seed file and all that its run has read. docs/servers/packs.md describes the format.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/programs/inputs.h"

namespace scenarios {

inline constexpr const char* kPackEnding = ".pack";
inline constexpr std::size_t kMostPackBytes = (std::uint64_t{4} << 30) - 1;  // of its files together

struct Pack {
  // A root that the run never used knows no file.
  [[nodiscard]] std::shared_ptr<const sim::programs::Root> RootNamed(const std::string& name) const;

  std::string path{};
  std::string seed_file{};  // its text
  std::map<std::string, std::shared_ptr<const sim::programs::Root>> roots{};
  std::vector<std::string> replaced{};  // paths
};

// "/usr/bin/etcd", or in a root with a name "etcd.tar:/usr/bin/etcd".
inline std::string PathInRoot(const std::string& root, const std::string& path) {
  return root.empty() ? path : root + ":" + path;
}

// The files stay where they are until the pack is written. `settings` is by the names of the roots.
Pack PackOf(const sim::programs::Inputs& inputs, const std::map<std::string, sim::programs::ImageSettings>& settings);

// Writes the file atomically.
absl::Status WritePack(const Pack& pack);

// It needs the permission of --allow-programs.
absl::StatusOr<std::shared_ptr<const Pack>> OpenPack(const std::string& path);

}  // namespace scenarios
