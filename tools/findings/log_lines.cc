#include "tools/findings/log_lines.h"

#include <algorithm>
#include <functional>
#include <initializer_list>

#include "absl/strings/ascii.h"

namespace tools::programs {
namespace {

constexpr std::initializer_list<const char*> kFatalWords{"panic", "fatal", "exception"};  // the most telling first

std::string LowerCase(std::string_view line) { return absl::AsciiStrToLower(std::string(line)); }

bool HasAny(const std::string& text, std::initializer_list<const char*> parts) {
  return std::ranges::any_of(parts, [&text](const char* part) { return text.find(part) != std::string::npos; });
}

// The position after "12:34:56" and the rest of its word, or 0.
std::size_t EndOfTime(std::string_view line) {
  constexpr std::string_view kTime = "00:00:00";
  constexpr std::size_t kLongestPrefix = 48;
  const std::string_view prefix = line.substr(0, kLongestPrefix);
  const auto fits = [](char letter, char form) { return form == '0' ? absl::ascii_isdigit(letter) : letter == form; };
  const auto time = std::search(prefix.begin(), prefix.end(), kTime.begin(), kTime.end(), fits);
  const std::size_t end = line.find(' ', time - prefix.begin());
  return time == prefix.end() || end == std::string_view::npos ? 0 : end;
}

}  // namespace

std::string_view MessageOf(std::string_view line) {
  if (!line.starts_with('{')) {
    line.remove_prefix(EndOfTime(line));
    return line.substr(std::min(line.find_first_not_of(' '), line.size()));
  }
  for (const std::string_view key : {R"("msg":)", R"("message":)"}) {
    if (const std::size_t at = line.find(key); at != std::string_view::npos) return line.substr(at + key.size());
  }
  return line;
}

std::string GistOf(std::string_view line) {
  line = MessageOf(line);
  const std::size_t fields = line.find(R"( {")");
  if (fields == std::string_view::npos) return std::string(line);
  const std::size_t error = line.find(R"("error":)", fields);
  return std::string(line.substr(0, fields)) +
         (error == std::string_view::npos ? "" : " " + std::string(line.substr(error)));
}

std::vector<std::string_view> FixedWordsOf(std::string_view line) {
  line = MessageOf(line);
  std::vector<std::string_view> words;
  for (auto end = line.begin(); end != line.end();) {
    const auto begin = std::find_if(end, line.end(), absl::ascii_isalnum);
    end = std::find_if_not(begin, line.end(), absl::ascii_isalnum);
    if (end - begin > 1 && std::all_of(begin, end, absl::ascii_isalpha)) words.emplace_back(begin, end);
  }
  return words;
}

bool IsIndented(std::string_view line) { return line.empty() || line.front() == ' ' || line.front() == '\t'; }

// The panics are those of Go, Python, Java and Rust.
Severity SeverityOf(std::string_view line) {
  const std::string lower = LowerCase(line);
  for (const char* start : {"panic: ", "fatal error: ", "traceback (most recent", "exception in thread "}) {
    if (lower.starts_with(start)) return Severity::kPanic;
  }
  if (lower.starts_with("thread '") && HasAny(lower, {" panicked at "})) return Severity::kPanic;
  if (IsIndented(line)) return Severity::kNone;
  if (HasAny(lower, kFatalWords)) return Severity::kFatal;
  return HasAny(lower, {"error"}) ? Severity::kError : Severity::kNone;
}

Alarm AlarmOf(std::string_view line) {
  std::string words = " " + LowerCase(line);
  std::ranges::replace_if(words, std::not_fn(absl::ascii_isalpha), ' ');
  if (HasAny(words, {" panic", " fatal", " ftl ", " crit", " assert"})) return Alarm::kFatal;
  if (HasAny(words, {" corrupt", " checksum", " crc", " truncat", " repair", " torn ", " inconsisten"}))
    return Alarm::kDamage;
  if (HasAny(words, {" warn", " wrn ", " err ", "error", "exception", " failed", " cannot", " unable", " unexpected",
                     " bad "}))
    return Alarm::kWarning;
  return Alarm::kNone;
}

Cause CauseOf(std::string_view line) {
  const std::string lower = LowerCase(line);
  if (lower.starts_with("caused by")) return Cause::kRootOfException;
  if (IsIndented(line) || HasAny(lower, {"==="})) return Cause::kNone;  // a frame, or a banner
  if (HasAny(lower, {"by signal", "got signal", "is not true", "assertion", "check failed", "segmentation fault",
                     "what():", "reason:"}))
    return Cause::kCrash;
  return AlarmOf(line) >= Alarm::kDamage || HasAny(lower, {"bad ", "cannot ", "can't ", "unable to "})
             ? Cause::kComplaint
             : Cause::kNone;
}

// Python indents the lines before a syntax error.
bool IsErrorMessage(std::string_view line) {
  if (line.starts_with("  File \"")) return true;
  if (HasAny(" " + LowerCase(line),
             {" 0 fail", " 0 error", " no error", "failed=0", "failed: 0", "errors=0", "errors: 0"}))
    return false;
  return SeverityOf(line) != Severity::kNone ||
         HasAny(LowerCase(line), {"not found", "no such ", "no module ", "denied", "not permitted", "usage:", "cannot ",
                                  "can't ", "could not ", "unable to ", "failed", "refused", "invalid ", "illegal ",
                                  "unknown option", "unrecognized ", "is a directory"});
}

std::string LogExcerpt::Text(std::string_view mark) const {
  std::string text;
  for (const std::string* earlier : {&cause, &headline}) {
    if (!earlier->empty()) text.append(mark).append(*earlier).append(mark).append("...");
  }
  for (const std::string& line : lines) text.append(mark).append(line);
  return text;
}

std::string LogExcerpt::FatalLine() const {
  if (cause_is_best) return cause;
  if (lines.empty()) return headline;
  // Python ends a traceback with the message, whereas other languages begin with it.
  if (!headline.empty()) return headline.starts_with("Traceback") ? lines.back() : headline;
  for (const char* word : kFatalWords) {
    for (const std::string& line : lines) {
      if (!IsIndented(line) && HasAny(LowerCase(line), {word})) return line;
    }
  }
  // A program may take its leave after the error, or flush another stream.
  const auto complains = [](const std::string& line) {
    return CauseOf(line) != Cause::kNone || HasAny(LowerCase(line), {"error"});
  };
  const auto complaint = std::find_if(lines.rbegin(), lines.rend(), complains);
  return complaint == lines.rend() ? lines.back() : *complaint;
}

}  // namespace tools::programs
