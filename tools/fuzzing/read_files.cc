#include "tools/fuzzing/read_files.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/programs/platform.h"
#include "sim/programs/report.h"

namespace tools {
namespace {

constexpr std::string_view kSearchPath = "PATH";

}  // namespace

std::string ReadFiles::SearchPath() {
  const char* const path = std::getenv("PATH");
  return path == nullptr ? "" : path;
}

ReadFiles ReadFiles::Parse(std::string_view text) {
  ReadFiles files;
  for (const absl::string_view line : absl::StrSplit(std::string(text), '\n', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> words = absl::StrSplit(line, absl::MaxSplits(' ', 1));
    std::string path;
    if (!absl::CUnescape(words.second, &path)) path = words.second;  // no such file has this hash
    if (words.first == kSearchPath) {
      files.search_path_ = path;
    } else {
      files.hashes_[path] = words.first;
    }
  }
  return files;
}

bool ReadFiles::Add(const sim::Report& report) {
  const std::size_t known = hashes_.size();
  for (const auto& [place, input] : sim::programs::ReportOf(report).inputs) {
    const std::string& path = input.file.contents;
    if (input.read && !path.empty() && !hashes_.contains(path)) hashes_[path] = scenarios::HashOfFile(path);
  }
  return hashes_.size() > known;
}

std::string ReadFiles::Text() const {
  std::string text = absl::StrCat(std::string(kSearchPath), " ", absl::CEscape(search_path_), "\n");
  for (const auto& [path, hash] : hashes_) absl::StrAppend(&text, hash, " ", absl::CEscape(path), "\n");
  return text;
}

std::string ReadFiles::FirstChanged() const {
  if (!hashes_.empty() && search_path_ != SearchPath()) return std::string(kSearchPath);
  for (const auto& [path, hash] : hashes_) {
    if (scenarios::HashOfFile(path) != hash) return path;
  }
  return "";
}

SourceHashes ReadFiles::SourcesBelow(std::vector<std::string> folders) const {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::path here = fs::current_path(ignored);
  folders.push_back(here.string());
  for (std::string& folder : folders) folder = (fs::weakly_canonical(here / folder, ignored) / "").string();
  std::erase(folders, "/");  // the working folder of a container
  SourceHashes sources;
  for (const auto& [path, hash] : hashes_) {
    const auto holds_it = [&file = path](const std::string& folder) { return file.starts_with(folder); };
    // Two checkouts of one commit differ in these, which have the times of files.
    const bool has_times = absl::StrContains(path, "/.git/") || absl::StrContains(path, "/__pycache__/");
    if (has_times || std::ranges::none_of(folders, holds_it)) continue;
    sources[absl::CEscape(fs::path(path).lexically_proximate(here).string())] = hash;
  }
  while (sources.size() > kMostSources) sources.erase(std::prev(sources.end()));
  return sources;
}

bool ReadFiles::HasChanged(const SourceHashes& sources) {
  return std::ranges::any_of(sources, [](const auto& source) {
    std::string path;
    return !absl::CUnescape(source.first, &path) || scenarios::HashOfFile(path) != source.second;
  });
}

}  // namespace tools
