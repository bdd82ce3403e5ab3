#include "sim/programs/tracer/sites.h"

#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <tuple>

#include "protocols/core/check.h"
#include "sim/programs/kernel/elf_file.h"
#include "sim/programs/tracer/decoder.h"
#include "sim/programs/tracer/lock_sites.h"

namespace sim::programs {
namespace {

constexpr std::size_t kLeadBytes = 256;
// About one in five instructions that random bytes give is unusual. So they pass for code once in a million times.
constexpr std::size_t kShortestRun = 64;

// Decodes forwards, and skips the code that is far from any candidate.
class Sweep {
 public:
  explicit Sweep(std::string_view code) : code_(code) {}

  // The candidates must rise.
  bool IsInstruction(std::size_t candidate) {
    CHECK(candidate < code_.size());
    if (candidate > at_ + kLeadBytes) {
      at_ = candidate - kLeadBytes;
      run_ = 0;
    }
    while (at_ < candidate) {
      const std::size_t length = decoder_.UsualLength(code_.substr(at_));
      run_ = length == 0 ? 0 : run_ + 1;
      at_ += std::max<std::size_t>(length, 1);
    }
    if (at_ != candidate) return false;
    for (std::size_t next = at_, run = run_; next == at_ || run < kShortestRun; ++run) {
      const std::size_t length = decoder_.UsualLength(code_.substr(next));
      if (length == 0) return false;
      next += length;
    }
    return true;
  }

 private:
  std::string_view code_;
  Decoder decoder_;
  std::size_t at_ = 0;
  std::size_t run_ = kShortestRun;  // of usual instructions before `at_`; code begins with a true one
};

// Offsets and sizes. An executable segment may also hold constants, so the sections count if the file has any.
std::map<std::uint64_t, std::uint64_t> CodeIn(const ElfFile& file) {
  std::map<std::uint64_t, std::uint64_t> parts;
  for (const Elf64_Shdr& section : file.Sections()) {
    if (section.sh_type == SHT_PROGBITS && (section.sh_flags & SHF_EXECINSTR) != 0 && section.sh_size > 0)
      parts[section.sh_offset] = section.sh_size;
  }
  if (!parts.empty()) return parts;
  for (const Elf64_Phdr& segment : file.segments()) {
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0) parts[segment.p_offset] = segment.p_filesz;
  }
  return parts;
}

}  // namespace

Sites InstructionsAmong(Sites candidates, std::string_view code) {
  std::ranges::sort(candidates);
  Sweep sweep(code);
  Sites sites;
  for (const std::uint64_t candidate : candidates) {
    if (candidate < code.size() && (sites.empty() || sites.back() != candidate) && sweep.IsInstruction(candidate))
      sites.push_back(candidate);
  }
  return sites;
}

Sites FindEmulated(std::string_view code) {
  Sites candidates;
  for (const std::string_view bytes : {"\x0F\xA2", "\x0F\x01\xD0", "\xF3\x90"}) {
    const std::size_t before = bytes.size() - 1;  // the last byte is the rarest
    for (std::size_t at = code.find(bytes.back(), before); at != code.npos; at = code.find(bytes.back(), at + 1)) {
      if (code.substr(at - before).starts_with(bytes)) candidates.push_back(at - before);
    }
  }
  return InstructionsAmong(std::move(candidates), code);
}

std::shared_ptr<const Sites> SitesOf(int descriptor, SiteKind kind) {
  constexpr std::size_t kMostFiles = 4096;
  static std::mutex mutex;
  static std::map<std::tuple<SiteKind, dev_t, ino_t, off_t, time_t, std::int64_t>, std::shared_ptr<const Sites>> known;
  struct stat status {};
  fstat(descriptor, &status);
  const std::scoped_lock lock(mutex);
  if (known.size() == kMostFiles) known.clear();
  auto& sites =
      known[{kind, status.st_dev, status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec}];
  // A node's own file has no name here, and may change within one tick of the real clock.
  if (sites && status.st_nlink > 0) return sites;
  const ElfFile file(descriptor);
  if (kind == SiteKind::kLock) return sites = std::make_shared<const Sites>(FindLocks(file));
  Sites found;
  std::uint64_t searched = 0;
  for (const auto& [offset, size] : CodeIn(file)) {
    if (offset < searched || !file.Has(offset, size)) continue;
    for (const std::uint64_t site : FindEmulated(file.Bytes(offset, size))) found.push_back(offset + site);
    searched = offset + size;
  }
  return sites = std::make_shared<const Sites>(std::move(found));
}

}  // namespace sim::programs
