#include "scenarios/format/programs/input_lines.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "protocols/core/fingerprint.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/roots/pack.h"

namespace scenarios {
namespace {

std::string ShortHashOf(const std::string& text) {
  constexpr std::size_t kDigits = 12;
  return core::ToHex(core::FingerprintOf(text)).substr(0, kDigits);
}

std::string AnswerToStat(const sim::programs::RootFile& file) {
  using Kind = sim::programs::RootFile::Kind;
  if (file.kind == Kind::kRegular)
    return absl::StrCat(file.is_executable ? "executable," : "file,", file.size, ",", file.modified);
  if (file.kind == Kind::kLink) return "link," + ShortHashOf(file.target);
  return file.kind == Kind::kFolder ? "folder" : InputLine::kAbsent;
}

std::string AnswerToList(const sim::programs::RootFile::Listing& listing) {
  std::string names;
  for (const auto& [name, kind] : listing) absl::StrAppend(&names, static_cast<int>(kind), name, "/");
  return ShortHashOf(names);
}

}  // namespace

InputLine InputLine::Parse(const std::string& text) {
  constexpr int kWords = 4, kBase = 16;
  std::vector<std::string> words = absl::StrSplit(text, absl::MaxSplits(' ', kWords - 1));
  words.resize(kWords);
  InputLine line{.question = words[1], .answer = words[2], .path = words[3]};
  std::from_chars(words[0].data(), words[0].data() + words[0].size(), line.use.mark, kBase);
  return line;
}

std::string InputLine::Text() const {
  return absl::StrCat(absl::Hex(use.mark, absl::kZeroPad4), " ", question, " ", answer, " ",
                      Printable(PathInRoot(root, path)));
}

std::vector<InputLine> InputLinesOf(const sim::programs::Inputs& inputs) {
  std::vector<InputLine> lines;
  for (const auto& [place, input] : inputs) {
    const auto& [root, path] = place;
    const sim::programs::RootFile& file = input.file;
    if (file.kind == sim::programs::RootFile::Kind::kUnknown) continue;
    lines.push_back({input.found, InputLine::kStat, AnswerToStat(file), root, path});
    if (!input.read) continue;
    if (file.listing) lines.push_back({*input.read, InputLine::kList, AnswerToList(*file.listing), root, path});
    if (file.is_forbidden || !file.contents.empty())
      lines.push_back(
          {*input.read, InputLine::kRead, HashOfFile(file.contents), root, path, input.is_code && !file.is_forbidden});
  }
  std::ranges::stable_sort(lines, {}, &InputLine::use);
  return lines;
}

}  // namespace scenarios
