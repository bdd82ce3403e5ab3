// Reads, compares and rewrites golden files. golden.h describes the format.
#include "tests/harness/golden.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "protocols/core/support/utf8.h"
#include "scenarios/format/file.h"
#include "tests/paths.h"

namespace harness {
namespace {

constexpr char kEndOfInput[] = "----";
constexpr char kEndOfCase[] = "====";
constexpr std::size_t kMostBytes = std::size_t{1} << 24;

struct Case {
  std::string comments;  // the lines before the case, verbatim
  std::string input;
  std::string output;
  int line = 0;  // 0 if the case is not in the file yet
};

struct Contents {
  std::string heading;  // the comments before the first case
  std::vector<Case> cases;
  std::string ending;  // the comments after the last case
};

std::string EscapedByte(char c) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  const auto byte = static_cast<unsigned char>(c);
  return {'\\', 'x', kDigits[byte / 16], kDigits[byte % 16]};
}

std::string EscapedLine(std::string_view line) {
  const bool is_separator = line == kEndOfInput || line == kEndOfCase;
  std::string escaped;
  while (!line.empty()) {
    const auto byte = static_cast<unsigned char>(line[0]);
    const std::size_t length = core::Utf8Length(line);
    const bool is_trailing_space = line == " ";  // editors remove it
    if (length == 0 || byte < 0x20 || byte == 0x7F || is_trailing_space || (is_separator && escaped.empty())) {
      escaped += EscapedByte(line[0]);
    } else if (byte == '\\') {
      escaped += "\\\\";
    } else {
      escaped += line.substr(0, length);
    }
    line.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return escaped;
}

std::string EscapedLines(const std::string& text) {
  if (text.empty()) return "";
  std::istringstream lines(text + "\n");
  std::string escaped;
  for (std::string line; std::getline(lines, line);) absl::StrAppend(&escaped, EscapedLine(line), "\n");
  return escaped;
}

// The first line of an input must not look like a comment or a blank line.
std::string EscapedInput(const std::string& input) {
  std::string lines = EscapedLines(input);
  if (lines.starts_with('#') || lines.starts_with('\n')) lines.replace(0, 1, EscapedByte(lines[0]));
  return lines;
}

// Returns false if an escape is malformed.
bool AppendUnescaped(std::string_view line, std::string& text) {
  while (!line.empty()) {
    if (line[0] != '\\' || line.starts_with("\\\\")) {
      text += line[0];
      line.remove_prefix(line[0] == '\\' ? 2 : 1);
      continue;
    }
    if (!line.starts_with("\\x") || line.size() < 4) return false;
    unsigned char byte = 0;
    if (std::from_chars(line.data() + 2, line.data() + 4, byte, 16).ptr != line.data() + 4) return false;
    text += static_cast<char>(byte);
    line.remove_prefix(4);
  }
  return true;
}

absl::StatusOr<Contents> ReadContents(const std::string& path) {
  const absl::StatusOr<std::string> bytes = scenarios::ReadFile(path, kMostBytes);
  if (!bytes.ok()) return bytes.status();
  const auto error = [&](int line, const char* problem) {
    return absl::InvalidArgumentError(absl::StrCat(path, ":", line, ": ", problem));
  };
  Contents contents;
  Case next;
  bool in_output = false;
  int number = 0;
  std::istringstream lines(*bytes);
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (next.line == 0 && (line.empty() || line[0] == '#')) {
      absl::StrAppend(contents.cases.empty() ? &contents.heading : &next.comments, line, "\n");
      continue;
    }
    if (next.line == 0) next.line = number;
    std::string& text = in_output ? next.output : next.input;
    if (line != kEndOfInput && line != kEndOfCase) {
      if (!AppendUnescaped(line, text)) return error(number, R"(want \\ or \xNN after a backslash)");
      text += '\n';
      continue;
    }
    if (line != (in_output ? kEndOfCase : kEndOfInput)) return error(number, "want input, ----, output, ====");
    if (!text.empty()) text.pop_back();
    if (in_output) contents.cases.push_back(std::exchange(next, {}));
    in_output = !in_output;
  }
  if (next.line != 0) return error(next.line, "this case has no ====");
  if (contents.cases.empty()) return error(1, "want at least one case");
  contents.ending = next.comments;
  return contents;
}

std::string Printed(const Contents& contents) {
  std::string text = contents.heading;
  for (const Case& c : contents.cases) {
    absl::StrAppend(&text, c.comments, EscapedInput(c.input), kEndOfInput, "\n", EscapedLines(c.output), kEndOfCase,
                    "\n");
  }
  return text + contents.ending;
}

// Removes the paths that differ between machines. A temporary path begins after a space, a quote or an equals sign.
std::string Portable(const std::string& output) {
  constexpr std::string_view kFolder = "/faultline_";  // as in temporary_folder.h
  constexpr std::size_t kRandomLetters = 6;
  std::string text = absl::StrReplaceAll(output, {{FAULTLINE_SOURCE_DIR "/", ""}});
  for (std::size_t at = text.find(kFolder); at != std::string::npos; at = text.find(kFolder)) {
    const std::size_t begin = text.find_last_of(" \n\"'`=", at) + 1;  // npos + 1 is 0
    text.replace(begin, at + kFolder.size() + kRandomLetters - begin, "TMP");
  }
  return text;
}

// `outputs` has one element for each case of `contents`.
absl::Status CompareOrRewrite(const GoldenFile& file, Contents contents, const std::vector<Output>& outputs) {
  std::string failures;
  for (std::size_t i = 0; i < outputs.size(); ++i) {
    Case& c = contents.cases[i];
    const std::string where = absl::StrCat(file.path, ":", c.line, ":\n", EscapedInput(c.input));
    if (!outputs[i].ok()) {
      absl::StrAppend(&failures, where, "---- wrong behaviour\n", outputs[i].status().message(), "\n");
      continue;
    }
    const std::string actual = Portable(*outputs[i]);
    if (!file.rewrite && actual != c.output) {
      absl::StrAppend(&failures, where, "---- recorded\n", EscapedLines(c.output),
                      "---- actual (FAULTLINE_REWRITE_GOLDEN=1 records it)\n", EscapedLines(actual));
    }
    c.output = actual;
  }
  if (!failures.empty()) return absl::FailedPreconditionError(failures);
  return file.rewrite ? scenarios::WriteFile(file.path, Printed(contents)) : absl::OkStatus();
}

}  // namespace

GoldenFile MessageFile(std::string_view name) {
  const char* rewrite = std::getenv("FAULTLINE_REWRITE_GOLDEN");
  return {.path = absl::StrCat(FAULTLINE_SOURCE_DIR "/tests/testdata/messages/", std::string(name), ".txt"),
          .rewrite = rewrite != nullptr && std::string_view(rewrite) == "1"};
}

absl::Status CheckGolden(const GoldenFile& file, absl::FunctionRef<Output(const std::string&)> output_of) {
  absl::StatusOr<Contents> contents = ReadContents(file.path);
  if (!contents.ok()) return contents.status();
  std::vector<Output> outputs;
  for (const Case& c : contents->cases) outputs.push_back(output_of(c.input));
  return CompareOrRewrite(file, *std::move(contents), outputs);
}

absl::Status CheckGolden(const GoldenFile& file, const std::vector<LabelledOutput>& outputs) {
  absl::StatusOr<Contents> contents = ReadContents(file.path);
  if (!contents.ok()) return contents.status();
  if (outputs.empty()) return absl::InvalidArgumentError(file.path + ": the test has no case");
  const std::vector<Case> recorded = std::exchange(contents->cases, {});
  std::vector<Output> texts;
  std::string labels, recorded_labels;
  for (const Case& c : recorded) recorded_labels += EscapedInput(c.input);
  for (const LabelledOutput& output : outputs) {
    const auto has_label = [&](const Case& c) { return c.input == output.label; };
    if (std::any_of(contents->cases.begin(), contents->cases.end(), has_label))
      return absl::InvalidArgumentError(absl::StrCat(file.path, ": two cases have the label \"", output.label, "\""));
    const auto found = std::find_if(recorded.begin(), recorded.end(), has_label);
    contents->cases.push_back(found != recorded.end() ? *found : Case{"", output.label, "", 0});
    texts.push_back(output.output);
    labels += EscapedInput(output.label);
  }
  if (!file.rewrite && labels != recorded_labels) {
    return absl::FailedPreconditionError(absl::StrCat(file.path, ":\n---- recorded labels\n", recorded_labels,
                                                      "---- actual labels (FAULTLINE_REWRITE_GOLDEN=1 records them)\n",
                                                      labels));
  }
  return CompareOrRewrite(file, *std::move(contents), texts);
}

Output Refusal(const absl::Status& status) {
  if (status.ok()) return absl::FailedPreconditionError("want a refusal, but the input was accepted");
  return std::string(status.message());
}

}  // namespace harness
