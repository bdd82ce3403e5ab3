// The parts of one machine's file system, and the functions that its subjects share.
#pragma once

#include <optional>
#include <string>

#include "sim/programs/files/file_system.h"
#include "sim/programs/files/host.h"
#include "sim/programs/files/inotify.h"
#include "sim/programs/files/locks.h"
#include "sim/programs/files/page_cache.h"

namespace sim::programs {

struct FileSystem::State {
  State(Context& of_kernel, const MachinePlan& of_machine) : context(of_kernel), plan(of_machine) {}

  // In a writable store. Throws Errno{ENOSPC}.
  files::InodeRef MakeInode(files::Store store, mode_t mode);
  // Call this after each write or directory operation, and at both ends of a sync. The power may fail there.
  void CountOperation(const files::Inode& inode);
  // Shows the action to the hardware, and counts it.
  void Report(const files::Inode& inode, const FileAction& action);

  Context& context;
  const MachinePlan& plan;
  files::Usage disk_usage;  // these two outlive all inodes
  files::Usage memory_usage;
  std::uint64_t last_inode = 1;
  files::Disk disk{context};
  files::PageCache cache{context, disk};
  files::Host host{context, plan};
  files::Locks locks{context};
  files::Watchers watchers;
  files::Entries volumes;  // the folders and single files of the disk, by the path where they are mounted
  files::InodeRef root;
  std::string broken_link;                 // the text of Context::limit
  std::string boot_id;                     // drawn at its first use
  std::optional<std::uint64_t> hash_seed;  // likewise; it orders listings
};

namespace files {

using State = FileSystem::State;
State& StateOf(Call& call);

// layout.cc
inline constexpr std::array<const char*, 4> kMemoryFolders = {"/tmp", "/var/tmp", "/run", "/dev/shm"};
// Builds the name space. If there are no volumes, it makes a new disk.
void Boot(State& state);
// Puts a file of the plan on the disk, as if it were synced.
void InstallPlannedFile(State& state, const std::string& name, const std::string& bytes);
// Puts a new inode at an absolute path, over any file that is there, and makes the folders above it.
Inode& Install(State& state, std::string_view path, Store store, mode_t mode);

// system_files.cc
void InstallSystemFiles(State& state);

void AddOpenCalls(CallTable& table);
void AddNameCalls(CallTable& table);
void AddStatusCalls(CallTable& table);
void AddAttributeCalls(CallTable& table);
void AddDataCalls(CallTable& table);
void AddSyncCalls(CallTable& table);
void AddAsyncCalls(CallTable& table);
void AddInotifyCalls(CallTable& table);

}  // namespace files
}  // namespace sim::programs
