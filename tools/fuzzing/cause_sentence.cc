#include "tools/fuzzing/cause_sentence.h"

#include <algorithm>
#include <vector>

#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "scenarios/format/text.h"

namespace tools {
namespace {

std::string CircumstancesOf(const scenarios::SeedFile& file) {
  constexpr std::size_t kMostKinds = 3;
  std::vector<std::string> kinds;
  for (const auto& window : file.windows()) {
    if (std::ranges::count(kinds, window.kind()) == 0) kinds.push_back(window.kind());
    if (kinds.size() > kMostKinds) return "After " + std::to_string(file.windows_size()) + " faults";
  }
  if (kinds.empty()) return "Without any fault";
  std::string words = "After " + kinds.front();
  for (std::size_t i = 1; i < kinds.size(); ++i) words += (i + 1 == kinds.size() ? " and " : ", ") + kinds[i];
  return words;
}

}  // namespace

// The file is only parsed, since this machine may lack its protocol or its programs.
std::string CauseSentence(const std::string& seed_file) {
  constexpr std::size_t kLongest = 300;
  const absl::StatusOr<std::string> text = scenarios::ReadTextFile(seed_file, scenarios::kMostSeedFileBytes);
  scenarios::SeedFile file;
  scenarios::Locations where;
  if (!text.ok() || !scenarios::ParseText(*text, seed_file, file, where).ok()) return "";
  if (file.expected().explanation().empty()) return "";
  const std::string sentence = scenarios::Printable(CircumstancesOf(file) + ", " + file.expected().explanation());
  return sentence.size() > kLongest ? sentence.substr(0, sentence.rfind(' ', kLongest)) + " …" : sentence + ".";
}

}  // namespace tools
