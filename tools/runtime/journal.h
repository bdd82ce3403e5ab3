// Journal: a file of blocks, each of which is durable as a whole or not at all. A block holds the records of one sync.
//
// Format 1. Numbers are little-endian, and checksums are CRC-32C.
//
//   file    "faultline journal\n", format (4 bytes), salt (8), checksum (4), then blocks
//   block   salt xor offset (8), durable size (8), length (8), checksum of the contents (4), checksum (4), contents
//
// A bad checksum alone cannot tell a torn write from damage to acknowledged data (Alagappan et al., "Protocol-Aware
// Recovery for Consensus-Based Storage", FAST 2018, §3.3.3). So each block states how much of the file was durable when
// it was written, and an empty block follows each sync. A bad block is damage if a later one calls it durable. The
// random salt keeps users' data and old disk contents from passing for a block.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "tools/runtime/file.h"

namespace tools::runtime {

class Journal {
 public:
  explicit Journal(std::filesystem::path path) : path_(std::move(path)) {}

  // Reads the existing file, and cuts off a torn tail. `take` gets each block, and returns whether it could read it.
  // A damaged file is left unchanged.
  absl::Status Recover(const std::function<bool(std::string_view)>& take);

  // These return once the block is durable. Only a call that fails with ResourceExhausted may be repeated.
  absl::Status Append(std::string_view block);
  // Atomically replaces or creates the file, with this as its only block.
  absl::Status Replace(std::string_view block);

  [[nodiscard]] std::uint64_t size() const { return size_; }

 private:
  absl::Status WriteBlock(std::string_view block);
  absl::Status SyncAndSeal();
  [[nodiscard]] absl::Status Damaged(std::uint64_t offset) const;

  std::filesystem::path path_;
  File file_;
  std::uint64_t salt_ = 0;
  std::uint64_t size_ = 0;
  std::uint64_t durable_ = 0;
};

}  // namespace tools::runtime
