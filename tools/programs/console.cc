#include "tools/programs/console.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "protocols/core/text.h"
#include "scenarios/format/printable.h"

namespace tools::programs {
namespace {

constexpr std::size_t kLongestCopiedLine = std::size_t{1} << 20;
constexpr std::size_t kCopiedPartBytes = std::size_t{32} << 20;
constexpr core::Duration kHeadlineLasts = std::chrono::seconds(1);

void IgnoreLine(const std::string& /*line*/) {}

}  // namespace

std::string Excerpt(std::string_view bytes, std::size_t most) {
  std::string text;
  core::AppendEscaped(text, bytes.substr(0, most));
  if (bytes.size() > most) text += "...";
  return scenarios::Printable(absl::StrReplaceAll(text, {{"\n", "\\n"}, {"\t", " "}}));
}

void Console::Print(int stream, std::string_view bytes, core::Duration now, OnLine on_line) {
  if (long_copy_) long_copy_->Print(stream, bytes, now, IgnoreLine);
  printed_at_ = now;
  std::string& line = unfinished_[stream == 1 ? 0 : 1];
  while (true) {
    const std::size_t end = bytes.find('\n');
    line += bytes.substr(0, std::min(end, longest_line_ + 1 - line.size()));
    if (end == std::string_view::npos) return;
    EndLine(line, now, on_line);
    bytes.remove_prefix(end + 1);
  }
}

void Console::Flush(core::Duration now, OnLine on_line) {
  if (long_copy_) long_copy_->Flush(now, IgnoreLine);
  for (std::string& line : unfinished_) {
    if (!line.empty()) EndLine(line, now, on_line);
  }
}

void Console::Remark(std::string_view event, core::Duration now) {
  if (long_copy_) long_copy_->Remark(event, now);
  Add("-- ", event, now);
}

LogExcerpt Console::LastLines(std::size_t count) const {
  LogExcerpt excerpt;
  const std::size_t first = lines_ - std::min(lines_, count);
  const bool is_headline = headline_.rank != Severity::kNone && cause_.line == headline_.line;
  if (cause_.line < first && !is_headline) excerpt.cause = cause_.text;
  excerpt.cause_is_best = !excerpt.cause.empty() && cause_.rank >= Cause::kCrash && headline_.rank <= Severity::kError;
  if (headline_.line < first && !excerpt.cause_is_best) excerpt.headline = headline_.text;
  for (std::size_t line = first; line < lines_; ++line) excerpt.lines.push_back(last_[line % kLastLines]);
  return excerpt;
}

std::string_view Console::last_line() const {
  if (lines_ == 0) return {};
  return last_[(lines_ - 1) % kLastLines];
}

std::string Console::Text() const {
  return cut_ == 0 ? head_ + tail_ : absl::StrCat(head_, "-- ", cut_, " lines are left out\n", tail_);
}

std::string_view Console::WithoutTime(std::string_view line) {
  const std::size_t gap = line.find("  ");
  return gap == std::string_view::npos || line.substr(gap + 2).starts_with("-- ") ? "" : line.substr(gap + 2);
}

void Console::BeginLongCopy() {
  long_copy_ = std::make_unique<Console>();
  long_copy_->longest_line_ = kLongestCopiedLine;
  long_copy_->part_bytes_ = kCopiedPartBytes;
}

std::string Console::TakeLongCopy() {
  const std::unique_ptr<Console> copy = std::move(long_copy_);
  if (!copy) return "";
  copy->Flush(printed_at_, IgnoreLine);
  return copy->Text();
}

bool Console::HasPanicked(core::Duration now) const {
  return headline_.rank == Severity::kPanic && now - headline_.time <= kHeadlineLasts;
}

void Console::EndLine(std::string& line, core::Duration now, OnLine on_line) {
  std::string& printable = last_[lines_++ % kLastLines];
  printable = Excerpt(line, longest_line_);
  const Severity severity = SeverityOf(line);
  if (now - headline_.time > kHeadlineLasts) headline_ = {};
  if (severity != Severity::kNone && severity >= headline_.rank) headline_ = {severity, printable, lines_ - 1, now};
  // The first report of a crash is the cause of the others. Of complaints and of nested exceptions, the last one is.
  const Cause cause = CauseOf(line);
  if (now - cause_.time > kHeadlineLasts) cause_ = {};
  if (cause > cause_.rank || (cause == cause_.rank && cause != Cause::kNone && cause != Cause::kCrash))
    cause_ = {cause, printable, lines_ - 1, now};
  line.clear();
  Add("", printable, now);
  on_line(printable);
}

void Console::Add(std::string_view mark, std::string_view line, core::Duration now) {
  std::string& part = head_.size() < part_bytes_ ? head_ : tail_;
  core::AppendDuration(part, now);
  part.append("  ").append(mark).append(line).append("\n");
  if (tail_.size() < 2 * part_bytes_) return;
  const std::string_view old(tail_.data(), tail_.find('\n', part_bytes_) + 1);
  cut_ += static_cast<std::uint64_t>(std::ranges::count(old, '\n'));
  tail_.erase(0, old.size());
}

}  // namespace tools::programs
