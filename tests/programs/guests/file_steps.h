// The small language of tests/programs/kernel/power_cuts.txt, for the real kernel and for the simulated one.
#pragma once

#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <utility>

class FileSteps {
 public:
  using Arguments = std::array<std::uint64_t, 6>;
  // Returns a negative number for an error.
  using Kernel = std::function<std::int64_t(std::uint64_t, const Arguments&)>;

  explicit FileSteps(Kernel kernel) : kernel_(std::move(kernel)) {}

  void Perform(const std::string& steps) {
    std::istringstream all(steps);
    for (std::string step; std::getline(all, step, ';');) {
      if (PerformStep(step) < 0) throw std::runtime_error("cannot" + step);
    }
  }

  void CloseAll() {
    for (const auto& [name, fd] : std::exchange(open_, {})) Call(SYS_close, fd);
  }

  // Such as "a=o2.2 d/a=".
  std::string Look() {
    std::string seen;
    for (const char* name : {"a", "b", "t", "d/a", "d/t", "e/b"}) {
      const std::int64_t fd = Call(SYS_open, name, O_RDONLY);
      if (fd < 0) continue;
      std::string bytes(Call(SYS_lseek, fd, 0, SEEK_END), '\0');
      Call(SYS_pread64, fd, bytes.data(), bytes.size(), 0);
      Call(SYS_close, fd);
      seen += (seen.empty() ? "" : " ") + std::string(name) + "=" + RunsOf(bytes);
    }
    return seen.empty() ? "nothing" : seen;
  }

 private:
  static constexpr std::size_t kSector = 512, kLargeFile = 64 * kSector;

  // A large file can end in too many ways, so only its kinds of sectors count.
  static std::string RunsOf(std::string bytes) {
    std::ranges::replace(bytes, '\0', '.');
    std::string runs;
    for (std::size_t at = 0, end = 0; at < bytes.size(); at = end) {
      end = std::min(bytes.find_first_not_of(bytes[at], at), bytes.size());
      runs += bytes[at] + std::to_string((end - at) / kSector);
    }
    if (bytes.size() < kLargeFile) return runs;
    return bytes.find_first_not_of(bytes[0]) == std::string::npos ? bytes.substr(0, 1) + "*" : "mixed";
  }

  static std::uint64_t Word(const void* pointer) { return reinterpret_cast<std::uint64_t>(pointer); }
  static std::uint64_t Word(std::integral auto number) { return static_cast<std::uint64_t>(number); }
  std::int64_t Call(std::uint64_t number, auto... values) { return kernel_(number, {Word(values)...}); }

  std::int64_t Descriptor(const std::string& name, int flags = 0) {
    if (open_.contains(name)) return open_[name];
    const bool is_folder = name == "." || name == "d" || name == "e";
    return open_[name] = Call(SYS_open, name.c_str(), is_folder ? O_RDONLY : O_RDWR | O_CREAT | flags, 0644);
  }

  std::int64_t Write(const std::string& verb, const std::string& name, std::size_t offset, std::size_t size) {
    alignas(4096) static std::array<char, std::size_t{4} << 20> bytes;
    std::fill_n(bytes.begin(), size, verb == "old" ? 'o' : 'n');
    const iovec part{bytes.data(), size};
    const std::int64_t fd = Descriptor(name, verb == "direct" ? O_DIRECT : verb == "rewrite" ? O_TRUNC : 0);
    return Call(SYS_pwritev2, fd, &part, 1, offset, 0, verb == "dsync" ? RWF_DSYNC : 0);
  }

  std::int64_t PerformStep(const std::string& step) {
    std::istringstream words(step);
    std::string verb, name, other;
    std::size_t first = 0, count = 0;
    words >> verb >> name;
    if (verb == "rename" && words >> other) return Call(SYS_rename, name.c_str(), other.c_str());
    words >> first >> count;
    first *= kSector;
    count *= kSector;
    if (verb.empty()) return 0;
    if (verb == "mkdir") return Call(SYS_mkdir, name.c_str(), 0755);
    if (verb == "unlink") return Call(SYS_unlink, name.c_str());
    if (verb == "close") return Call(SYS_close, open_.extract(name).mapped());
    if (verb == "fsync") return Call(SYS_fsync, Descriptor(name));
    if (verb == "fdatasync") return Call(SYS_fdatasync, Descriptor(name));
    if (verb == "truncate") return Call(SYS_ftruncate, Descriptor(name), first);
    if (verb == "fallocate") return Call(SYS_fallocate, Descriptor(name), 0, first, count);
    if (verb != "sync_range") return Write(verb, name, first, count);
    constexpr int kWriteAndWait = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    return Call(SYS_sync_file_range, Descriptor(name), first, count, kWriteAndWait);
  }

  Kernel kernel_;
  std::map<std::string, std::int64_t> open_;
};
