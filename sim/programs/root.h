// Root: a tree of read-only files that programs see. It is this machine's own, a folder, an image or a part of a pack.
//
// A path in a root is absolute, and has no link, "." or ".." before its last name. So the real kernel never follows a
// link, and no path leaves the root.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace sim::programs {

struct RootFile {
  // kUnknown: the packed run never asked for this name.
  enum class Kind : std::uint8_t { kAbsent, kRegular, kFolder, kLink, kUnknown };
  using Listing = std::map<std::string, Kind>;

  [[nodiscard]] bool exists() const { return kind != Kind::kAbsent && kind != Kind::kUnknown; }

  Kind kind = Kind::kAbsent;
  bool is_executable = false;
  bool is_forbidden = false;  // the user could not open it
  std::uint64_t size = 0;
  std::int64_t modified = 0;         // in seconds since 1970
  std::string target{};              // of a link
  std::string contents{};            // the real file with its bytes; empty: the packed run never opened it
  std::optional<Listing> listing{};  // of a folder that a run has listed
};

// The end of the reason why a run of a pack is unsupported.
inline constexpr const char* kLackedByPack = ", which the pack lacks";

// The defaults of an image (OCI Image Format Specification, "Image Configuration").
struct ImageSettings {
  std::vector<std::string> command{}, environment{}, volumes{};
  std::string working_folder{};
  int stop_signal = 0;  // 0: the image names none
};

struct Root {
  [[nodiscard]] RootFile Find(const std::string& path) const;
  // In a pack, only the known names. Throws CannotRun.
  [[nodiscard]] RootFile::Listing List(const std::string& path) const;
  // These two take any path, and follow its links. Resolve returns "" if there is no such file.
  [[nodiscard]] std::string Resolve(std::string_view path) const;
  [[nodiscard]] RootFile Follow(std::string_view path) const;

  std::string name{};                       // as the scenario has it; empty: it stands for the machine
  std::string folder{};                     // real, without links or a final slash
  std::map<std::string, RootFile> index{};  // unless it is empty, it takes the folder's place
  bool is_packed = false;                   // then the index has only the answers that one run has got
  ImageSettings settings{};
};

// Root::Resolve, for any source of files.
std::string ResolveLinks(std::string_view path, absl::FunctionRef<RootFile(const std::string&)> find);

inline std::string PathBelow(const std::string& folder, std::string_view name) {
  return (folder == "/" ? "" : folder) + "/" + std::string(name);
}
inline std::string FolderAbove(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  return slash == 0 ? "/" : path.substr(0, slash);
}

}  // namespace sim::programs
