#include "tools/runtime/file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "protocols/core/check.h"

namespace tools::runtime {

absl::StatusOr<File> File::Open(const std::filesystem::path& path, int flags) {
  File file;
  file.path_ = path;
  file.descriptor_ = ::open(path.c_str(), flags | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (file.descriptor_ < 0) return file.Failure("open");
  return file;
}

File& File::operator=(File&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  path_.swap(other.path_);
  return *this;
}

File::~File() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

absl::StatusOr<std::string> File::ReadAll() const {
  struct stat about {};
  if (::fstat(descriptor_, &about) != 0) return Failure("read");
  std::string bytes(static_cast<std::size_t>(about.st_size), '\0');
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t count = ::pread(descriptor_, &bytes[done], bytes.size() - done, static_cast<off_t>(done));
    if (count < 0 && errno != EINTR) return Failure("read");
    if (count == 0) bytes.resize(done);
    if (count > 0) done += static_cast<std::size_t>(count);
  }
  return bytes;
}

absl::Status File::Write(std::uint64_t offset, std::string_view bytes) const {
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t count = ::pwrite(descriptor_, &bytes[done], bytes.size() - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno != EINTR) return Failure("write");
    if (count > 0) done += static_cast<std::size_t>(count);
  }
  return absl::OkStatus();
}

absl::Status File::Truncate(std::uint64_t size) const {
  return ::ftruncate(descriptor_, static_cast<off_t>(size)) == 0 ? absl::OkStatus() : Failure("truncate");
}

// A failed sync must never be retried. Linux marks the pages clean, so the retry would succeed without writing them
// (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020, §3).
absl::Status File::Sync() const {
  return ::fsync(descriptor_) == 0 ? absl::OkStatus() : absl::DataLossError(Failure("sync").message());
}

absl::Status File::Lock() const {
  if (::flock(descriptor_, LOCK_EX | LOCK_NB) == 0) return absl::OkStatus();
  if (errno != EWOULDBLOCK) return Failure("lock");
  return absl::FailedPreconditionError(path_.parent_path().string() + " is in use by another process");
}

absl::Status File::Rename(const std::filesystem::path& to) {
  if (::rename(path_.c_str(), to.c_str()) != 0) return Failure("rename");
  path_ = to;
  return SyncName(to);
}

absl::Status File::Failure(std::string_view action) const {
  const int error = errno;
  const bool lacks_space = error == ENOSPC || error == EDQUOT || error == EFBIG;
  return {lacks_space ? absl::StatusCode::kResourceExhausted : absl::StatusCode::kUnavailable,
          "cannot " + std::string(action) + " " + path_.string() + ": " + std::generic_category().message(error)};
}

absl::Status SyncName(const std::filesystem::path& path) {
  const absl::StatusOr<File> folder = File::Open(path.parent_path() / ".", O_RDONLY | O_DIRECTORY);
  return folder.ok() ? folder->Sync() : folder.status();
}

std::uint64_t RandomId() {
  std::uint64_t id = 0;
  while (id == 0) CHECK(::getentropy(&id, sizeof id) == 0);
  return id;
}

}  // namespace tools::runtime
