// Tar: reads and writes archives with libarchive, and hashes files with Nettle. Errors throw BadInput.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/programs/root.h"

namespace scenarios::roots {

using sim::programs::Root;
using sim::programs::RootFile;

// The text follows the name of the user's file.
struct BadInput : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct TarMember {
  std::string name;
  RootFile file{};          // kAbsent: a device, a pipe or a socket
  std::string hard_link{};  // the name of an earlier member
  std::string text{};       // for writing: the bytes of a file that has no `contents`
};

// The folder that gets the contents of files, with the room that is left. Its files have numbers for names, so an
// archive has no say in where anything is written.
struct Store {
  static constexpr std::uint64_t kMostBytes = std::uint64_t{16} << 30;

  std::string folder;
  std::uint64_t bytes_left = kMostBytes;
  std::uint64_t files = 0;
};

// The archive may be compressed with gzip or zstd. Returns the SHA-256 of its uncompressed bytes.
std::string ReadTar(const std::string& path, Store& store, absl::FunctionRef<void(const TarMember&)> take);

// Returns an archive of regular files, compressed with gzip.
std::string WriteTar(const std::vector<TarMember>& members);

// In hexadecimal.
std::string Sha256Of(std::string_view bytes);
std::string Sha256OfFile(const std::string& path);

}  // namespace scenarios::roots
