// A core file of a traced process, as Linux writes it (core(5), fs/binfmt_elf.c).
#include <elf.h>
#include <sys/procfs.h>

#include <cstring>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/programs/kernel/elf_file.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

template <class T>
std::string RawBytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

std::string CoreNote(Elf64_Word type, std::string contents) {
  const Elf64_Nhdr header{sizeof "CORE", static_cast<Elf64_Word>(contents.size()), type};
  contents.resize((contents.size() + 3) / 4 * 4);
  return RawBytes(header) + std::string("CORE\0\0\0", 8) + contents;
}

bool IsRealFile(const Mapping& mapping) {
  return mapping.path.starts_with('/') && !mapping.path.ends_with(" (deleted)");
}

std::string NoteOfFiles(const std::vector<Mapping>& mappings) {
  std::string ranges, names;
  std::uint64_t count = 0;
  for (const Mapping& mapping : mappings) {
    if (!IsRealFile(mapping)) continue;
    ++count;
    ranges += RawBytes(std::array{mapping.begin, mapping.end, mapping.offset / kPageBytes});
    names.append(mapping.path).push_back('\0');
  }
  return CoreNote(NT_FILE, RawBytes(std::array{count, kPageBytes}) + ranges + names);
}

// Pages of zeros, and those that cannot be read, stay holes.
void CopyPages(Memory& memory, const Elf64_Phdr& segment, std::ofstream& file) {
  std::string page(kPageBytes, '\0');
  for (std::uint64_t at = 0; at < segment.p_filesz; at += kPageBytes) {
    try {
      memory.Read(segment.p_vaddr + at, page);
    } catch (const Errno&) {
      return;
    }
    if (page.find_first_not_of('\0') != std::string::npos)
      file.seekp(static_cast<std::streamoff>(segment.p_offset + at)) << page;
  }
}

}  // namespace

bool TracedThread::WriteCore(const std::string& path, const std::map<int, const Cpu*>& threads, int signal) {
  constexpr std::uint64_t kLargestSegment = std::uint64_t{16} << 30;
  std::string notes;
  for (const auto& [id, cpu] : threads) {
    elf_prstatus status{};
    status.pr_pid = id;
    status.pr_cursig = static_cast<decltype(status.pr_cursig)>(signal);
    std::memcpy(status.pr_reg, &static_cast<const TracedThread*>(cpu)->registers_, sizeof status.pr_reg);
    notes.insert(cpu == this ? 0 : notes.size(), CoreNote(NT_PRSTATUS, RawBytes(status)));
  }
  std::ifstream vector(absl::StrCat("/proc/", real_->identity().thread, "/auxv"));
  std::vector<Mapping> mappings = Mappings();
  const std::string real_vector(std::istreambuf_iterator<char>(vector), {});
  notes +=
      CoreNote(NT_AUXV, process_->has_fixed_layout ? process_->auxiliary_vector : real_vector) + NoteOfFiles(mappings);
  std::erase_if(mappings, [](const Mapping& one) {
    return one.permissions[0] != 'r' || (one.permissions[2] == 'x' && IsRealFile(one)) ||
           one.end - one.begin > kLargestSegment;
  });
  mappings.resize(std::min<std::size_t>(mappings.size(), PN_XNUM - 2));

  std::uint64_t offset = sizeof(Elf64_Ehdr) + (mappings.size() + 1) * sizeof(Elf64_Phdr);
  std::vector<Elf64_Phdr> segments{{PT_NOTE, 0, offset, 0, 0, notes.size(), 0, 4}};
  offset = (offset + notes.size()) / kPageBytes * kPageBytes + kPageBytes;
  for (const Mapping& mapping : mappings) {
    const std::uint64_t size = mapping.end - mapping.begin;
    segments.push_back({PT_LOAD, PF_R | PF_W, offset, mapping.begin, 0, size, size, kPageBytes});
    offset += size;
  }
  std::ofstream file(path, std::ios::binary);
  file << RawBytes(ElfHeader(ET_CORE, segments.size()));
  for (const Elf64_Phdr& segment : segments) file << RawBytes(segment);
  file << notes;
  for (std::size_t i = 1; i < segments.size(); ++i) CopyPages(*this, segments[i], file);
  file.seekp(static_cast<std::streamoff>(offset)).put('\0');
  file.close();
  return !file.fail();
}

}  // namespace sim::programs
