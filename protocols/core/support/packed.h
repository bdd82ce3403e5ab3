// Recognises a compressed file by its first bytes, and names the command that unpacks it.
#pragma once

#include <string_view>

namespace core {

// The command leaves only the unpacked file. Empty: the file is not compressed, or its format is unknown.
constexpr std::string_view UnpackingCommand(std::string_view beginning) {
  struct Packer {
    std::string_view magic;
    std::string_view command;
  };
  constexpr Packer kPackers[] = {{"\x1F\x8B", "gzip -d"},
                                 {"\x28\xB5\x2F\xFD", "zstd -d --rm"},
                                 {std::string_view("\xFD\x37zXZ\0", 6), "xz -d"},
                                 {"BZh", "bzip2 -d"},
                                 {"PK\x03\x04", "unzip"}};
  for (const Packer& packer : kPackers) {
    if (beginning.starts_with(packer.magic)) return packer.command;
  }
  return {};
}

}  // namespace core
