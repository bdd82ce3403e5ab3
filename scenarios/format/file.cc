#include "scenarios/format/file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "protocols/core/support/saved_text.h"

namespace scenarios {
namespace {

constexpr std::string_view kTemporaryPrefix = ".faultline-partial-", kTemporaryPattern = "XXXXXX";

// Reading the umask changes it for a moment, so that happens before any thread starts.
const mode_t kUmask = [] {
  const mode_t mask = ::umask(077);
  ::umask(mask);
  return mask;
}();

// Closes the file descriptor on destruction.
class OpenFile {
 public:
  explicit OpenFile(int number) : number_(number) {}
  ~OpenFile() { Close(); }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  int number() const { return number_; }
  bool Close() {
    const int number = std::exchange(number_, -1);
    return number < 0 || ::close(number) == 0;
  }

 private:
  int number_;
};

absl::Status Failed(const std::string& path, const char* what) {
  return absl::InvalidArgumentError(path + ": cannot " + what + ": " + std::strerror(errno));
}

bool WriteAll(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

// If `whole` is set, a file longer than `most_bytes` is an error.
absl::StatusOr<std::string> ReadRegularFile(const std::string& path, std::size_t most_bytes, bool whole) {
  OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.number() < 0) return Failed(path, "open");
  struct stat facts {};
  if (::fstat(file.number(), &facts) != 0) return Failed(path, "read");
  if (!S_ISREG(facts.st_mode)) return absl::InvalidArgumentError(path + ": want a regular file");
  const std::string too_large = path + ": larger than " + std::to_string(most_bytes >> 20) + " MiB";
  if (whole && static_cast<std::size_t>(facts.st_size) > most_bytes) return absl::InvalidArgumentError(too_large);
  std::string bytes(std::min(static_cast<std::size_t>(facts.st_size), most_bytes), '\0');
  std::size_t at = 0;
  while (at < bytes.size()) {
    const ssize_t got = ::read(file.number(), bytes.data() + at, bytes.size() - at);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return Failed(path, "read");
    if (got == 0) break;
    at += static_cast<std::size_t>(got);
  }
  bytes.resize(at);
  return bytes;
}

}  // namespace

absl::StatusOr<std::string> ReadFile(const std::string& path, std::size_t most_bytes) {
  return ReadRegularFile(path, most_bytes, true);
}

absl::StatusOr<std::string> ReadTextFile(const std::string& path, std::size_t most_bytes) {
  absl::StatusOr<std::string> bytes = ReadFile(path, most_bytes);
  if (!bytes.ok()) return bytes;
  return core::ReadSavedText(*std::move(bytes));
}

std::string ReadBeginning(const std::string& path, std::size_t most_bytes) {
  return ReadRegularFile(path, most_bytes, false).value_or("");
}

bool HasEnding(std::string_view path, std::string_view ending) {
  const auto small = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return path.size() > ending.size() &&
         std::equal(ending.begin(), ending.end(), path.end() - static_cast<std::ptrdiff_t>(ending.size()),
                    [&](char a, char b) { return a == small(b); });
}

absl::Status WriteFile(const std::string& path, std::string_view bytes) {
  constexpr mode_t kEveryone = 0666, kPermissions = 0777;
  struct stat facts {};
  const bool exists = ::stat(path.c_str(), &facts) == 0;
  // Renaming over a device would remove the device.
  if (exists && !S_ISREG(facts.st_mode))
    return absl::InvalidArgumentError(path + ": cannot write: want a regular file");
  const mode_t mode = exists ? facts.st_mode & kPermissions : kEveryone & ~kUmask;
  std::string temporary = std::filesystem::path(path).replace_filename(kTemporaryPrefix).concat(kTemporaryPattern);
  OpenFile file(::mkostemp(temporary.data(), O_CLOEXEC));
  if (file.number() < 0) return Failed(path, "write");
  const bool complete = WriteAll(file.number(), bytes) && ::fchmod(file.number(), mode) == 0 &&
                        ::fsync(file.number()) == 0 && file.Close() && ::rename(temporary.c_str(), path.c_str()) == 0;
  if (complete) return absl::OkStatus();
  const absl::Status failed = Failed(path, "write");
  ::unlink(temporary.c_str());
  return failed;
}

bool IsTemporaryName(std::string_view name) {
  return name.starts_with(kTemporaryPrefix) && name.size() == kTemporaryPrefix.size() + kTemporaryPattern.size();
}

}  // namespace scenarios
