// DiskCopy: writes a node's disk into a new real folder, which stands for the node's root.
//
// Programs choose the names and links. So the copy only creates entries that do not exist, and makes symbolic links
// last: no write can pass through one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "sim/programs/capture.h"

namespace tools::programs {

class DiskCopy final : public sim::programs::DiskVisitor {
 public:
  using Entry = sim::programs::DiskEntry;

  explicit DiskCopy(std::string root);
  ~DiskCopy() { CloseFile(); }
  DiskCopy(const DiskCopy&) = delete;
  DiskCopy& operator=(const DiskCopy&) = delete;

  bool Visit(const Entry& entry) override;
  void VisitData(std::uint64_t offset, std::string_view bytes) override;
  // Returns the first error. The other entries are copied nevertheless.
  absl::Status Finish();

 private:
  struct OpenFile {
    int descriptor;
    std::string path;
  };

  // These two leave their error in errno.
  bool Create(const Entry& entry);
  bool CreateFile(const Entry& entry);
  void CloseFile();
  void SetTimeAndMode(const Entry& entry);
  [[nodiscard]] std::string TargetOf(const Entry& link) const;
  [[nodiscard]] std::string Real(const Entry& entry) const { return root_ + entry.path; }
  bool Check(bool done, const std::string& path);

  std::string root_;
  bool has_root_ = false;
  std::map<std::string, Entry> entries_;              // by path
  std::map<std::uint64_t, std::string> first_names_;  // real paths, by inode
  std::optional<OpenFile> file_;
  absl::Status status_;
};

}  // namespace tools::programs
