#include "sim/programs/kernel/elf_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

namespace sim::programs {

Elf64_Ehdr ElfHeader(Elf64_Half type, std::size_t segments) {
  Elf64_Ehdr header{};
  std::memcpy(header.e_ident, ELFMAG, SELFMAG);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_ident[EI_DATA] = ELFDATA2LSB;
  header.e_ident[EI_VERSION] = header.e_version = EV_CURRENT;
  header.e_type = type;
  header.e_machine = EM_X86_64;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = segments;
  return header;
}

ElfFile::ElfFile(int descriptor) : descriptor_(descriptor) {
  if (struct stat status{}; fstat(descriptor, &status) == 0) size_ = static_cast<std::uint64_t>(status.st_size);
  for (const Elf64_Ehdr& header : Table<Elf64_Ehdr>(0, 1)) {
    if (std::memcmp(header.e_ident, ELFMAG, SELFMAG) == 0 && header.e_ident[EI_CLASS] == ELFCLASS64 &&
        header.e_machine == EM_X86_64 && header.e_phentsize == sizeof(Elf64_Phdr))
      header_ = header;
  }
  segments_ = Table<Elf64_Phdr>(header_.e_phoff, header_.e_phnum);
}

std::vector<Elf64_Shdr> ElfFile::Sections() const { return Table<Elf64_Shdr>(header_.e_shoff, header_.e_shnum); }

std::vector<ElfSymbol> ElfFile::Symbols(const Elf64_Shdr& table) const {
  constexpr std::size_t kLongestName = 64;
  const std::vector<Elf64_Shdr> sections = Sections();
  std::vector<ElfSymbol> symbols;
  if ((table.sh_type != SHT_SYMTAB && table.sh_type != SHT_DYNSYM) || table.sh_link >= sections.size()) return symbols;
  const std::string names = Bytes(sections[table.sh_link].sh_offset, sections[table.sh_link].sh_size);
  for (const Elf64_Sym& symbol : Table<Elf64_Sym>(table.sh_offset, table.sh_size / sizeof(Elf64_Sym))) {
    const std::string_view name =
        std::string_view(names).substr(std::min<std::size_t>(symbol.st_name, names.size()), kLongestName);
    symbols.push_back({std::string(name.substr(0, name.find('\0'))), symbol.st_shndx == SHN_UNDEF ? 0 : symbol.st_value,
                       symbol.st_size});
  }
  return symbols;
}

std::string ElfFile::Interpreter() const {
  const auto segment = std::ranges::find(segments_, Elf64_Word{PT_INTERP}, &Elf64_Phdr::p_type);
  if (segment == segments_.end() || segment->p_filesz > PATH_MAX) return "";
  const std::string bytes = Bytes(segment->p_offset, segment->p_filesz);
  return bytes.substr(0, bytes.find('\0'));
}

std::string ElfFile::Bytes(std::uint64_t offset, std::uint64_t size) const {
  if (size > INT_MAX || !Has(offset, size)) return "";
  std::string bytes(size, '\0');
  if (pread(descriptor_, bytes.data(), size, static_cast<off_t>(offset)) != std::ssize(bytes)) bytes.clear();
  return bytes;
}

}  // namespace sim::programs
