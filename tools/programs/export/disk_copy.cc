#include "tools/programs/export/disk_copy.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <utility>

#include "protocols/core/check.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

// Without set-user-ID and set-group-ID, which would lend the rights of faultline's user.
constexpr mode_t kCopiedPermissions = S_IRWXU | S_IRWXG | S_IRWXO;

}  // namespace

DiskCopy::DiskCopy(std::string root) : root_(std::move(root)) {
  has_root_ = Check(::mkdir(root_.c_str(), kCopiedPermissions) == 0, "");
}

bool DiskCopy::Visit(const Entry& entry) {
  CHECK(entry.path.starts_with('/'));
  CHECK((entry.path + "/").find("/../") == std::string::npos);
  CloseFile();
  if (!has_root_ || !Check(Create(entry), entry.path)) return false;
  entries_.emplace(entry.path, entry);
  return S_ISDIR(entry.mode) || file_.has_value();
}

void DiskCopy::VisitData(std::uint64_t offset, std::string_view bytes) {
  while (file_ && bytes.find_first_not_of('\0') != std::string_view::npos) {
    const ssize_t written = ::pwrite(file_->descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (!Check(written > 0, file_->path)) return CloseFile();
    bytes.remove_prefix(static_cast<std::size_t>(written));
    offset += static_cast<std::uint64_t>(written);
  }
}

// A folder's mode may forbid changes, so its entries come first.
absl::Status DiskCopy::Finish() {
  CloseFile();
  for (auto at = entries_.end(); at != entries_.begin();) {
    const Entry& entry = (--at)->second;
    if (S_ISLNK(entry.mode)) {
      Check(::symlink(TargetOf(entry).c_str(), Real(entry).c_str()) == 0, entry.path);
    } else {
      SetTimeAndMode(entry);
    }
  }
  return status_;
}

bool DiskCopy::Create(const Entry& entry) {
  const std::filesystem::path real = Real(entry);
  std::error_code ignored;  // the entry itself then fails
  std::filesystem::create_directories(real.parent_path(), ignored);
  if (S_ISLNK(entry.mode)) return true;  // see Finish
  if (S_ISDIR(entry.mode)) return ::mkdir(real.c_str(), S_IRWXU) == 0;
  if (S_ISREG(entry.mode)) return CreateFile(entry);
  return ::mknod(real.c_str(), S_ISFIFO(entry.mode) ? S_IFIFO : S_IFSOCK, 0) == 0;
}

bool DiskCopy::CreateFile(const Entry& entry) {
  if (const auto first = first_names_.find(entry.inode); first != first_names_.end())
    return ::link(first->second.c_str(), Real(entry).c_str()) == 0;
  const int descriptor = ::open(Real(entry).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (descriptor < 0) return false;
  file_ = OpenFile{descriptor, entry.path};
  first_names_.emplace(entry.inode, Real(entry));
  return ::ftruncate(descriptor, static_cast<off_t>(entry.size)) == 0;
}

void DiskCopy::CloseFile() {
  if (file_) Check(::close(file_->descriptor) == 0, file_->path);
  file_.reset();
}

void DiskCopy::SetTimeAndMode(const Entry& entry) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(entry.modified);
  const timespec time{seconds.count(), (entry.modified - seconds).count()};
  const std::array<timespec, 2> accessed_and_modified{time, time};
  Check(::utimensat(AT_FDCWD, Real(entry).c_str(), accessed_and_modified.data(), 0) == 0, entry.path);
  Check(::chmod(Real(entry).c_str(), entry.mode & kCopiedPermissions) == 0, entry.path);
}

// An absolute link into the disk becomes relative, so that it leads into the copy.
std::string DiskCopy::TargetOf(const Entry& link) const {
  using Path = std::filesystem::path;
  for (Path above = Path(link.target).lexically_normal(); above.has_relative_path(); above = above.parent_path()) {
    if (entries_.contains(above.string()))
      return Path("/").lexically_relative(Path(link.path).parent_path()).string() + link.target;
  }
  return link.target;
}

bool DiskCopy::Check(bool done, const std::string& path) {
  constexpr std::size_t kLongestShown = 300;
  if (done) return true;
  const std::string reason = std::generic_category().message(errno);
  status_.Update(absl::InvalidArgumentError(Excerpt(root_ + path, kLongestShown) + ": cannot write: " + reason));
  return false;
}

}  // namespace tools::programs
