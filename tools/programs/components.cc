#include "tools/programs/components.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <functional>
#include <map>
#include <mutex>
#include <utility>

#include "absl/strings/match.h"
#include "scenarios/format/programs/roots/cache.h"

namespace tools::programs {
namespace components {
namespace {

struct Mark {
  Component component;
  std::string_view text;
};

// Each is the name of an option that its component always parses, so it survives `strip`.
constexpr std::array kMarksInCode{
    Mark{Component::kGoTest, "test.blockprofilerate"},
    Mark{Component::kGoogleTest, "TEST_PREMATURE_EXIT_FILE"},
    Mark{Component::kRustTest, "RUST_TEST_NOCAPTURE"},
    Mark{Component::kAddressSanitizer, "max_malloc_fill_size"},
    Mark{Component::kLeakSanitizer, "use_ld_allocations"},
    Mark{Component::kMemorySanitizer, "poison_stack_with_zeroes"},
    Mark{Component::kThreadSanitizer, "report_atomic_races"},
    Mark{Component::kUndefinedBehaviorSanitizer, "report_error_type"},
};
constexpr std::size_t kLongestMark = 32;
static_assert(std::ranges::all_of(kMarksInCode, [](const Mark& mark) { return mark.text.size() <= kLongestMark; }));

// Python opens either the source of a module, or its cache.
constexpr std::array kMarksInPaths{
    Mark{Component::kPytest, "/_pytest/"},
    Mark{Component::kUnittest, "/unittest/runner."},
    Mark{Component::kUnittest, "/unittest/__pycache__/runner."},
};

constexpr std::string_view kBeginningOfElf = "\177ELF";

Components::Set InCode(std::string_view bytes) {
  Components::Set found;
  for (const auto& [component, text] : kMarksInCode) {
    const std::boyer_moore_horspool_searcher searcher(text.begin(), text.end());
    found[static_cast<std::size_t>(component)] = std::search(bytes.begin(), bytes.end(), searcher) != bytes.end();
  }
  return found;
}

Components::Set InFile(const std::string& path) {
  constexpr std::size_t kPieceBytes = 1 << 16;
  std::ifstream file(path, std::ios::binary);
  std::string piece(kBeginningOfElf.size(), '\0');
  if (!file.read(piece.data(), std::ssize(piece)) || piece != kBeginningOfElf) return {};
  Components::Set found;
  piece.resize(kLongestMark + kPieceBytes);  // it begins with the end of the last piece
  while (file) {
    file.read(&piece[kLongestMark], kPieceBytes);
    found |= InCode({piece.data(), kLongestMark + static_cast<std::size_t>(file.gcount())});
    std::copy(piece.end() - kLongestMark, piece.end(), piece.begin());
  }
  return found;
}

Components::Set InKnownFile(const std::string& path) {
  static std::mutex mutex;
  static std::map<std::string, Components::Set> by_stamp;
  const std::string stamp = scenarios::roots::StampOf(path);
  const std::scoped_lock lock(mutex);
  const auto [known, is_new] = by_stamp.try_emplace(stamp);
  if (is_new) known->second = InFile(path);
  return known->second;
}

}  // namespace
}  // namespace components

void Components::NoteFile(const std::string& path, const std::string& real_path) {
  for (const auto& [component, text] : components::kMarksInPaths) {
    if (absl::StrContains(path, std::string(text))) Add(component);
  }
  if (!real_path.empty()) unread_.push_back(real_path);
}

void Components::NoteCode(std::string_view bytes) {
  if (bytes.starts_with(components::kBeginningOfElf)) found_ |= components::InCode(bytes);
}

bool Components::Has(Component component) {
  for (const std::string& path : std::exchange(unread_, {})) found_ |= components::InKnownFile(path);
  return found_[static_cast<std::size_t>(component)];
}

}  // namespace tools::programs
