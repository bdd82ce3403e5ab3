// Components: the test runners and sanitizers that the programs of a node have.
//
// Any program may print a line that looks like theirs. So they are recognised by the code that processes load. A module
// of Python is known by its path. Anything else is known by the name of an option in the executable or library.
#pragma once

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace tools::programs {

enum class Component : std::uint8_t {
  kGoTest,
  kGoogleTest,
  kRustTest,
  kPytest,
  kUnittest,
  kAddressSanitizer,
  kLeakSanitizer,
  kMemorySanitizer,
  kThreadSanitizer,  // also the race detector of Go
  kUndefinedBehaviorSanitizer,
};

class Components {
 public:
  using Set = std::bitset<static_cast<std::size_t>(Component::kUndefinedBehaviorSanitizer) + 1>;

  // The real file is read only when `Has` is called, and once in the life of faultline unless it changes.
  void NoteFile(const std::string& path, const std::string& real_path);
  void NoteCode(std::string_view bytes);
  void Add(Component component) { found_.set(static_cast<std::size_t>(component)); }

  bool Has(Component component);

 private:
  Set found_;
  std::vector<std::string> unread_;  // real paths
};

}  // namespace tools::programs
