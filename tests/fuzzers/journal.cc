// A server's journal is either refused and left unchanged, or recovered. A second recovery then finds the same blocks.
#include "tools/runtime/journal.h"

#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

namespace {

std::optional<std::vector<std::string>> BlocksOf(const std::string& file) {
  std::vector<std::string> blocks;
  const absl::Status status = tools::runtime::Journal(file).Recover([&blocks](std::string_view block) {
    blocks.emplace_back(block);
    return true;
  });
  return status.ok() ? std::optional(blocks) : std::nullopt;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::string file = "fuzzed-" + std::to_string(::getpid()) + ".journal";
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  std::ofstream(file, std::ios::binary) << bytes;
  const auto blocks = BlocksOf(file);
  std::ifstream after(file, std::ios::binary);
  if (blocks ? BlocksOf(file) != blocks : std::string(std::istreambuf_iterator<char>(after), {}) != bytes) std::abort();
  ::unlink(file.c_str());
  return 0;
}
