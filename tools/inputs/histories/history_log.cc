#include "tools/inputs/histories/history_log.h"

#include <algorithm>

namespace tools {
namespace history_log {
namespace {

constexpr std::string_view kSpace = " \t";

// The text from its second word on.
std::string_view AfterWord(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kSpace, text.find_first_of(kSpace)), text.size()));
}
std::string_view FirstWord(std::string_view text) { return text.substr(0, text.find_first_of(kSpace)); }

bool IsNumber(std::string_view word) {
  if (word.starts_with('-')) word.remove_prefix(1);
  return !word.empty() && word.find_first_not_of("0123456789") == word.npos;
}

bool IsType(std::string_view word) { return word == ":invoke" || word == ":ok" || word == ":fail" || word == ":info"; }

// "0 :invoke :read"
bool IsEvent(std::string_view text) {
  if (!IsNumber(FirstWord(text)) && FirstWord(text) != ":nemesis") return false;
  return IsType(FirstWord(AfterWord(text))) && !AfterWord(AfterWord(text)).empty();
}

// A number, followed by a tab and a keyword, by a type, or by a word and a keyword.
bool ResemblesEvent(std::string_view text) {
  const std::string_view process = FirstWord(text), rest = AfterWord(text);
  return IsNumber(process) && (text.substr(process.size()).starts_with("\t:") || IsType(FirstWord(rest)) ||
                               AfterWord(rest).starts_with(':'));
}

// The message of Jepsen's logger of operations; empty for any other line.
std::string_view LoggedText(std::string_view line) {
  const std::size_t logger = std::min(line.find("jepsen.util"), line.find("jepsen.print"));
  if (logger == line.npos) return {};
  const std::string_view text = AfterWord(line.substr(logger));
  return FirstWord(text) == "-" ? AfterWord(text) : text;
}

}  // namespace
}  // namespace history_log

absl::Status HistoryLog::Add(std::string_view piece, Records::Take take) {
  while (true) {
    const std::size_t end = piece.find('\n');
    line_ += piece.substr(0, std::min<std::uint64_t>(end, most_bytes_ + 1 - line_.size()));
    if (end == piece.npos) return absl::OkStatus();
    if (absl::Status ended = EndLine(take); !ended.ok()) return ended;
    piece.remove_prefix(end + 1);
  }
}

absl::Status HistoryLog::Finish(Records::Take take) {
  const absl::Status ended = EndLine(take);
  return ended.ok() ? Give(take) : ended;
}

// The position of the event's process, or npos.
std::size_t HistoryLog::FindEvent(std::string_view line) {
  using history_log::AfterWord;
  const auto begins = [&](std::string_view text, Prefix prefix) {
    if (prefix_ == prefix && prefix != Prefix::kOther && history_log::ResemblesEvent(text)) return true;
    if (!history_log::IsEvent(text)) return false;
    if (!prefix_) prefix_ = prefix;
    return true;
  };
  std::string_view text = line.substr(std::min(line.find_first_not_of(history_log::kSpace), line.size()));
  // An analysis at the end of a log may print events again, without the logger's name.
  if (prefix_ != Prefix::kLogger && begins(text, Prefix::kNone)) return line.size() - text.size();
  if (const std::string_view logged = history_log::LoggedText(line); begins(logged, Prefix::kLogger))
    return line.size() - logged.size();
  if (prefix_.value_or(Prefix::kOther) != Prefix::kOther) return line.npos;
  for (; !text.empty(); text = AfterWord(text)) {
    if (AfterWord(AfterWord(text)).starts_with(':') && begins(text, Prefix::kOther)) return line.size() - text.size();
  }
  return line.npos;
}

absl::Status HistoryLog::EndLine(Records::Take take) {
  ++lines_;
  if (const std::size_t at = FindEvent(line_); at != line_.npos) {
    if (absl::Status given = Give(take); !given.ok()) return given;
    if (line_.size() > most_bytes_) {
      return absl::InvalidArgumentError(name_ + ":" + std::to_string(lines_) + ": longer than " +
                                        std::to_string(most_bytes_) + " bytes; want one operation a line");
    }
    event_.assign(line_, at);
    event_line_ = lines_;
  } else if (!event_.empty() && event_.size() < most_bytes_ && !line_.empty()) {
    event_.append("\n").append(line_);
  }
  line_.clear();
  return absl::OkStatus();
}

absl::Status HistoryLog::Give(Records::Take take) {
  if (event_.empty()) return absl::OkStatus();
  return take({event_, event_line_, 1, static_cast<std::uint32_t>(event_line_)});
}

}  // namespace tools
