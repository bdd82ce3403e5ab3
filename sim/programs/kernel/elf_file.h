// ElfFile: the headers of a real x86-64 program or library (elf(5)). A damaged file gives empty results.
#pragma once

#include <elf.h>

#include <cstdint>
#include <cstring>
#include <string>
#include <vector>

namespace sim::programs {

// For a new file, in which the headers of the segments follow it.
Elf64_Ehdr ElfHeader(Elf64_Half type, std::size_t segments);

struct ElfSymbol {
  std::string name;
  std::uint64_t address = 0;  // 0: another file defines it
  std::uint64_t size = 0;
};

class ElfFile {
 public:
  // The descriptor stays the caller's.
  explicit ElfFile(int descriptor);

  [[nodiscard]] const Elf64_Ehdr& header() const { return header_; }
  [[nodiscard]] const std::vector<Elf64_Phdr>& segments() const { return segments_; }
  [[nodiscard]] std::vector<Elf64_Shdr> Sections() const;
  // The entries of a section of symbols. Of a long name, only the beginning.
  [[nodiscard]] std::vector<ElfSymbol> Symbols(const Elf64_Shdr& table) const;
  // The path of its dynamic loader. Empty: it is static.
  [[nodiscard]] std::string Interpreter() const;

  [[nodiscard]] bool Has(std::uint64_t offset, std::uint64_t size) const {
    return offset <= size_ && size <= size_ - offset;
  }
  [[nodiscard]] std::string Bytes(std::uint64_t offset, std::uint64_t size) const;
  template <class T>
  [[nodiscard]] std::vector<T> Table(std::uint64_t offset, std::uint64_t count) const {
    const std::string bytes = Bytes(offset, count * sizeof(T));
    std::vector<T> table(bytes.size() / sizeof(T));
    if (!table.empty()) std::memcpy(table.data(), bytes.data(), table.size() * sizeof(T));
    return table;
  }

 private:
  int descriptor_;
  std::uint64_t size_ = 0;
  Elf64_Ehdr header_{};
  std::vector<Elf64_Phdr> segments_;
};

}  // namespace sim::programs
