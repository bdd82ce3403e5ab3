// Locks: the advisory locks of flock(2) and fcntl(2). The two families do not see each other.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/programs/files/inode.h"

namespace sim::programs::files {

class OpenFile;

struct Lock {
  static constexpr std::uint64_t kEnd = std::uint64_t{1} << 63;

  std::uint64_t inode = 0;
  const File* file = nullptr;  // the owner is either an open file or a process
  int process = -1;
  bool is_flock = false;
  int type = 0;  // F_RDLCK, F_WRLCK or F_UNLCK
  Range range{0, kEnd};
};

class Locks {
 public:
  explicit Locks(Context& context) : context_(context) {}

  Result Flock(Call& call, OpenFile& file, int operation);
  Result Fcntl(Call& call, OpenFile& file, int command, Address argument);
  // Replaces the owner's locks in the range.
  void Set(Lock lock);

 private:
  [[nodiscard]] const Lock* Conflict(const Lock& wanted) const;
  [[nodiscard]] bool WouldDeadlock(const Lock& wanted) const;
  Result Try(const Lock& wanted);
  Result Wait(Call& call, const Lock& wanted);

  Context& context_;
  std::vector<Lock> held_;
  std::vector<std::weak_ptr<Lock>> awaited_;  // the blocked calls own them
};

}  // namespace sim::programs::files
