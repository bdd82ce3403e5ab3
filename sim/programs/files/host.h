// Host: the real files that programs may read, which are those of a root and of the scenario's folder. No other model
// opens a real path, and this one never writes. It notes each answer as an input of the run.
//
// It shows regular files, folders and links, but nothing of the real kernel. Owners, numbers and the times of folders
// are replaced. Installed files keep their time, because Python and the JVM check their caches against it.
//
// A question that a pack cannot answer throws Unsupported.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <string>

#include "sim/programs/files/inode.h"
#include "sim/programs/files/real_files.h"
#include "sim/programs/machine.h"

namespace sim::programs::files {

class Host {
 public:
  Host(const Context& context, const MachinePlan& plan);

  // Enters the real file of that name into the folder. Null if there is none.
  InodeRef Find(Inode& folder, const std::string& name);
  // Enters a real file into any folder, under any name.
  InodeRef Show(Inode& folder, const std::string& name, const std::string& path);
  // The names and types in a folder.
  std::map<std::string, mode_t> List(const Inode& folder);
  // Without links. Empty if no such file is known.
  std::string Resolve(const std::string& path);
  bool IsFolder(const std::string& path);

  // A read-only descriptor, or -EACCES. Only the last few stay open.
  int Open(const Inode& file);
  bool MayRead(const Inode& file) { return real_->BytesOf(file) != nullptr || Open(file) >= 0; }
  std::string Read(const Inode& file, Range range);

  // These mark the input if it holds code. Other files count too if a fix may change them: those beside the scenario,
  // those that the command names, and those of a root outside the system's folders.
  void NoteOpened(const Inode& file);
  void NoteMapped(const Inode& file);
  void NoteExecuted(const Inode& file) { InputAt(file.host_path).is_code = true; }

  // The name under which programs know the real file of a mapping.
  [[nodiscard]] std::string NameOf(const std::string& real_path) const;
  // Whether this is a link beside the scenario that leads to a file on the real machine.
  [[nodiscard]] bool HasRealTarget(const Inode& link) const;
  [[nodiscard]] const Inputs& inputs() const { return inputs_; }

 private:
  struct Opened {
    std::string path;
    RealDescriptor descriptor;
  };

  [[nodiscard]] bool IsOfScenario(const std::string& path) const;
  [[nodiscard]] bool IsLeftByRuns(const Inode& folder, const std::string& name) const;
  // The root that has the path, and its form there.
  [[nodiscard]] std::pair<const Root&, std::string> Locate(const std::string& path) const;
  Input& InputAt(const std::string& path);
  [[nodiscard]] InputUse Use() const;

  const Context& context_;
  const MachinePlan& plan_;
  Root machine_, scenario_;
  std::shared_ptr<RealFiles> real_ = RealFiles::OfThisThread();
  std::array<Opened, 8> opened_;  // the most recently used comes first
  Inputs inputs_;
  std::size_t absent_ = 0;  // of the inputs
  Input unnoted_;           // stands for the absent names beyond the limit
  std::map<std::string, std::string> mapped_names_;
};

inline constexpr std::string_view kElfMagic = "\177ELF";

}  // namespace sim::programs::files
