// A node's data folder, locked for this process. It holds `lock`, `identity`, `journal`, and `file.0` and so on for a
// node with extra files. All but the first have the format of journal.h.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "protocols/core/params.h"
#include "tools/runtime/file.h"
#include "tools/runtime/identity.h"
#include "tools/runtime/journal.h"

namespace tools::runtime {

class DataFolder {
 public:
  explicit DataFolder(const std::filesystem::path& path) : path_(path), identity_file_(path / "identity") {}

  // Creates the folder, or checks that it belongs to this node. `records` has the shape of each type of record.
  absl::Status Open(const Identity& identity, const std::vector<std::string>& records, std::uint32_t journals);
  // Fails if a parameter had another value at the last start. Replay may then reach another state: with a new limit on
  // sessions, for example, it ignores the acknowledged writes that had none.
  [[nodiscard]] absl::Status CheckParameters(const std::vector<core::Parameter>& parameters) const;
  // Call it once the node has recovered, and before it acts.
  absl::Status CountStart(const std::vector<core::Parameter>& parameters);

  // Journal 0 is the node's journal, and the others are its extra files.
  [[nodiscard]] std::filesystem::path JournalPath(std::uint32_t journal) const;
  [[nodiscard]] const std::vector<core::Parameter>& parameters() const { return stored_.parameters; }
  [[nodiscard]] std::uint64_t starts() const { return stored_.starts; }
  // The random id of that node's folder; 0: this node has never met it.
  [[nodiscard]] std::uint64_t IdOf(std::uint32_t node) const { return stored_.folders[node]; }
  absl::Status Remember(std::uint32_t node, std::uint64_t id);

 private:
  struct Stored {
    Identity identity;
    std::vector<std::string> records;
    std::uint64_t starts{};
    std::vector<std::uint64_t> folders;
    std::vector<core::Parameter> parameters;
  };

  absl::Status Create(const Identity& identity, std::uint32_t journals);
  absl::Status Load(const Identity& identity, const std::vector<std::string>& records);

  std::filesystem::path path_;
  File lock_;
  Journal identity_file_;
  Stored stored_;
};

}  // namespace tools::runtime
