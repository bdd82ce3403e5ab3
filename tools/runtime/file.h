// An open file or folder. Errors name its path, and are ResourceExhausted only if more space would let a retry succeed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"

namespace tools::runtime {

class File {
 public:
  // `flags` are those of open(2).
  static absl::StatusOr<File> Open(const std::filesystem::path& path, int flags);

  File() = default;
  File(File&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)), path_(std::move(other.path_)) {}
  File& operator=(File&& other) noexcept;
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  ~File();

  [[nodiscard]] absl::StatusOr<std::string> ReadAll() const;
  [[nodiscard]] absl::Status Write(std::uint64_t offset, std::string_view bytes) const;
  [[nodiscard]] absl::Status Truncate(std::uint64_t size) const;
  [[nodiscard]] absl::Status Sync() const;
  // Fails if another process has the lock. It lasts until the file is closed.
  [[nodiscard]] absl::Status Lock() const;
  // Returns once the new name is durable.
  [[nodiscard]] absl::Status Rename(const std::filesystem::path& to);

 private:
  [[nodiscard]] absl::Status Failure(std::string_view action) const;

  int descriptor_ = -1;
  std::filesystem::path path_;
};

// Makes the name of this file or folder durable, which syncing its contents does not do (fsync(2)).
absl::Status SyncName(const std::filesystem::path& path);

// From the kernel's generator. Never 0.
std::uint64_t RandomId();

}  // namespace tools::runtime
