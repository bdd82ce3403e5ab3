// FileSystem: all that a machine's programs can reach by a path.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "sim/programs/kernel/call.h"
#include "sim/programs/machine.h"

namespace sim::programs {

class FileSystem {
 public:
  FileSystem(Context& context, const MachinePlan& plan);
  ~FileSystem();

  // Does the background work that is due, and returns the time of the next. It is called after every system call.
  Duration Advance();
  // No file is open any more. The monotonic clock starts again afterwards.
  PowerLoss FailPower(Unsynced unsynced);
  void Wipe();
  void SyncAll();
  // Syncs the changes by tasks, and installs those of these files that differ from the plan's.
  void Update(const std::map<std::string, std::string>& files);
  // The plan has another command or environment, which may name real files below /tmp.
  void ShowNamedFiles();
  // The plan has another root. As in a new container, the folders in memory are empty afterwards.
  void ChangeRoot();
  std::optional<DamagedFile> DamageFile(Damage damage, std::string_view pattern);
  // The shared mappings between these addresses have become writable.
  void AllowStores(Call& call, Address begin, Address end);
  [[nodiscard]] const Inputs& inputs() const;
  void VisitDisk(DiskVisitor& visitor) const;
  void VisitWrittenFiles(DiskVisitor& visitor) const;

  // The first working directory.
  FileRef OpenNodeFolder();
  FileRef OpenFolder(const std::string& path);
  // A file of zeros in memory, without a name.
  FileRef OpenMemory(std::uint64_t size);
  // For execveat: an executable regular file whose Name is its full path. Throws Errno. It reads no memory of `call`.
  FileRef OpenExecutable(Call& call, int folder, std::string_view path, int flags);
  // For Unix sockets. These return the inode number, which is never used twice, or the error of bind or connect.
  Result MakeSocket(Call& call, std::string_view path);
  Result FindSocket(Call& call, std::string_view path);

  struct State;
  State& state() { return *state_; }

 private:
  std::unique_ptr<State> state_;
};

void AddFileCalls(CallTable& table);

}  // namespace sim::programs
