// Inode: a file, folder, link or device. It lives while a folder, an open file or the disk's journal refers to it.
#pragma once

#include <sys/stat.h>

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/programs/files/pages.h"
#include "sim/programs/kernel/call.h"
#include "sim/programs/kernel/pipes.h"

namespace sim::programs::files {

inline constexpr Duration kInstalledAt = std::chrono::seconds(1'577'836'800);  // 2020, for files without a real time
inline constexpr std::uint64_t kMostInodes = 65'536;

// The values of both enums are minor device numbers.
enum class Store : std::uint8_t { kHost = 32, kGenerated, kDisk, kMemory };
enum class Device : std::uint8_t { kNone = 0, kNull = 3, kZero = 5, kFull = 7, kRandom = 8, kUrandom = 9 };

struct Usage {
  std::uint64_t space = 0;
  std::uint64_t inodes = 0;
  std::uint64_t of_checkout = 0;  // inodes that a test has only looked up, which use up none of kMostInodes
  std::uint64_t dirty_bytes = 0;

  [[nodiscard]] std::uint64_t own_inodes() const { return inodes - std::min(inodes, of_checkout); }
};

class RealDescriptor {
 public:
  explicit RealDescriptor(int fd = -1) : fd_(fd) {}
  RealDescriptor(RealDescriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  RealDescriptor& operator=(RealDescriptor&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~RealDescriptor();

  explicit operator bool() const { return fd_ >= 0; }
  [[nodiscard]] int fd() const { return fd_; }
  // Fewer bytes at the end of the file.
  [[nodiscard]] std::string Read(Range range) const;

 private:
  int fd_;
};

// Throws CannotRun, with the text of errno. A failure of the real machine must not look like a simulated fault.
[[noreturn]] void RealFailure(std::string_view action);

struct Inode;
using InodeRef = std::shared_ptr<Inode>;
using Entries = std::map<std::string, InodeRef, std::less<>>;
using Attributes = std::map<std::string, std::string>;  // xattr(7)
struct ProcListing;

// One name of a file, like Linux's dentry. An open file keeps it through renames and after its removal.
struct HardLink {
  std::weak_ptr<Inode> folder;
  std::string name;
  std::string removed_path{};  // empty while the name exists
};

// The disk's view of an inode (disk.h). The numbers are sequence numbers of changes.
struct Stored {
  Pages pages;
  std::vector<Change> pending;
  std::uint64_t dirty_bytes = 0;
  Duration write_back_at = kNever;
  std::uint64_t created = 0;
  std::uint64_t touched = 0;
  std::uint64_t syncing = 0;             // syncs that will succeed cover the changes up to here
  std::set<std::uint64_t> failed_pages;  // marked clean, but never written
  std::uint64_t errors = 0;              // the count of failed syncs
  std::uint64_t errors_reported = 0;
  bool flush_at_close = false;
  bool has_delayed_blocks = false;  // some pending writes have no blocks yet
  std::uint64_t committed = 0;      // ahead of the rest of the journal
  std::uint64_t of_task = 0;        // the last change of its data by an operator's command
};

struct Inode : std::enable_shared_from_this<Inode> {
  Inode(Store in_store, mode_t with_mode, std::uint64_t with_number, Usage* of_store);
  ~Inode();

  [[nodiscard]] bool is_folder() const { return S_ISDIR(mode); }
  [[nodiscard]] bool is_regular() const { return S_ISREG(mode); }
  [[nodiscard]] bool is_link() const { return S_ISLNK(mode); }
  [[nodiscard]] bool writable() const { return usage != nullptr; }
  // Whether `cache` tells its blocks and holes. A real file has no holes.
  [[nodiscard]] bool has_pages() const { return writable() && !is_folder() && !(is_of_checkout && !host_path.empty()); }
  [[nodiscard]] std::uint64_t size() const;
  // 0, or the error for these bits of access(2).
  [[nodiscard]] int Denies(int access) const;
  [[nodiscard]] struct stat Status() const;
  [[nodiscard]] std::string Path() const;
  [[nodiscard]] std::string PathOfEntry(const std::string& entry) const;
  // The link with this name in that folder. Null: there is none, or the inode tracks no links.
  [[nodiscard]] std::shared_ptr<HardLink> LinkAt(const InodeRef& folder, const std::string& entry) const;

  // A null inode removes the entry. Returns the inode that had the name.
  InodeRef SetEntry(const std::string& entry, const InodeRef& inode);
  // Brings the store's usage up to date with `cache`.
  void Charge();

  Store store;
  mode_t mode;
  std::uint64_t number;
  Usage* usage;  // null in a read-only store
  std::uint64_t charged = 0;
  std::uint32_t links = 0;  // entries that name it
  bool linkable = false;    // O_TMPFILE
  Duration accessed = kInstalledAt;
  Duration modified = kInstalledAt;
  Duration changed = kInstalledAt;
  Attributes attributes;
  std::weak_ptr<Inode> parent;  // of several hard links, the one that was used last
  std::string name;
  bool tracks_links = false;  // then `parent` and `name` denote an existing link while there is one
  std::map<std::pair<std::uint64_t, std::string>, std::shared_ptr<HardLink>> hard_links;  // by folder's number and name

  Entries entries;
  std::uint32_t subfolders = 0;
  std::string text;  // of a link, or of a generated file that never changes
  Device device = Device::kNone;
  std::weak_ptr<Pipe> pipe;       // of a named pipe, while that is open
  bool takes_assertions = false;  // see kAssertionsFile

  // page_cache.h
  Pages cache;
  RealDescriptor mirror;
  std::uint64_t mirror_inode = 0;
  bool written_through = false;
  bool written_by_task = false;  // an operator's command made its last writable mapping
  int seals;
  Stored stored;

  // host.h
  std::string host_path;      // in its root, without links
  std::string host_contents;  // the real file
  std::uint64_t host_size = 0;
  std::set<std::string> copied_names;  // of a test's folder: `entries` alone decides whether these exist
  bool is_of_checkout = false;         // see overlay.h
  bool installed = false;              // it shows its real time

  // proc.h
  int task = 0;
  void (*list)(ProcListing&) = nullptr;
  std::string (*generate)(Call&, Thread&) = nullptr;
  InodeRef generated_by;
  std::weak_ptr<File> leads_to;
};

// Read-only inodes are numbered by their place, so the numbers do not depend on the real machine's other files.
std::uint64_t NumberAt(const Inode& folder, std::string_view name);
InodeRef MakeReadOnly(Store store, mode_t mode, const Inode& folder, std::string_view name);

// The parts between separators, without the empty ones.
std::vector<std::string> Split(std::string_view text, std::string_view separators);
bool LiesIn(std::string_view path, std::string_view folder);

// Relative, if the path lies in the node's folder.
std::string FromNodeFolder(const std::string& path);

}  // namespace sim::programs::files
