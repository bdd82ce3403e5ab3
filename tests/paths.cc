#include "tests/paths.h"

#include <mutex>
#include <set>
#include <string>

#include "absl/strings/str_replace.h"

const char* operator""_with_paths(const char* text, std::size_t size) {
  static std::mutex mutex;
  static std::set<std::string> kept;  // the result must last as long as a literal
  const std::scoped_lock lock(mutex);
  const std::string filled = absl::StrReplaceAll(
      {text, size}, {{"@source@", SOURCE_PATH}, {"@build@", BUILD_PATH}, {"@program@", PROGRAM_PATH}});
  return kept.insert(filled).first->c_str();
}
