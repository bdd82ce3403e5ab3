// Group commit: a thread writes and syncs one block of a journal, while the node's next records collect for the next.
// The node keeps running meanwhile, as it does in the simulator.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "tools/runtime/asio.h"
#include "tools/runtime/journal.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {

class GroupCommit {
 public:
  // `synced(n)` runs on `io` when n more records are durable. A failure other than a full disk ends the process.
  GroupCommit(asio::io_context& io, Journal journal, std::function<void(std::uint64_t)> synced);

  // The caller appends one record to the result at once.
  std::string& Add();
  // The next record is a checkpoint.
  void DropEarlier();
  // Begins the next block, unless one is being written.
  void Flush();
  void Tick() { writing_.ticks += writing_.records > 0 ? 1 : 0; }

  [[nodiscard]] bool idle() const { return next_.records + writing_.records == 0; }
  [[nodiscard]] bool disk_is_full() const { return disk_is_full_; }
  // Whether clients have given up on the block that is being written.
  [[nodiscard]] bool is_late() const { return writing_.ticks * limits::kTick >= limits::kReply; }
  [[nodiscard]] std::size_t waiting_bytes() const { return next_.bytes.size(); }
  [[nodiscard]] std::uint64_t file_bytes() const { return file_bytes_; }

 private:
  struct Group {
    std::string bytes;
    std::uint64_t records = 0;
    bool replaces = false;
    int ticks = 0;
  };

  void Write();
  void Written(const absl::Status& status);

  asio::io_context& io_;
  Journal journal_;  // belongs to the thread between Write and Written
  std::function<void(std::uint64_t)> synced_;
  Group next_, writing_;
  std::uint64_t file_bytes_;
  bool disk_is_full_ = false;
  asio::steady_timer retry_;
  asio::thread_pool thread_{1};
};

}  // namespace tools::runtime
