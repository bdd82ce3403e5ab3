// Console: the log of one node, in bounded memory. It keeps the beginning and the end of a long log.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "protocols/core/types.h"
#include "tools/findings/log_lines.h"

namespace tools::programs {

// The first `most` bytes as one line that is safe in a terminal. "..." marks a cut.
std::string Excerpt(std::string_view bytes, std::size_t most);

// Of a program's text within a line that faultline writes.
inline constexpr std::size_t kLongestRemark = 500;

class Console {
 public:
  static constexpr std::size_t kLastLines = 12;
  using OnLine = absl::FunctionRef<void(const std::string&)>;

  // Output of the process on stream 1 or 2. `on_line` gets each line that these bytes complete.
  void Print(int stream, std::string_view bytes, core::Duration now, OnLine on_line);
  // The process has ended, perhaps in the middle of a line.
  void Flush(core::Duration now, OnLine on_line);
  // A line that faultline writes, such as "-- starts".
  void Remark(std::string_view event, core::Duration now);

  // `count` is at most kLastLines. The headline is the most telling line of the last second.
  [[nodiscard]] LogExcerpt LastLines(std::size_t count) const;
  void ForgetLastLines() {
    lines_ = 0;
    headline_ = {};
    cause_ = {};
  }
  // Whether a language's runtime has just reported a panic or an uncaught exception.
  [[nodiscard]] bool HasPanicked(core::Duration now) const;
  [[nodiscard]] std::string_view last_line() const;
  [[nodiscard]] std::string Text() const;
  // The program's part of a line of that text. Empty for a remark.
  static std::string_view WithoutTime(std::string_view line);

  // A copy with far higher limits, for export. The other functions keep their results.
  void BeginLongCopy();
  std::string TakeLongCopy();

 private:
  template <class Rank>
  struct Telling {
    Rank rank{};
    std::string text{};
    std::size_t line = 0;
    core::Duration time{};
  };

  void EndLine(std::string& line, core::Duration now, OnLine on_line);
  void Add(std::string_view mark, std::string_view line, core::Duration now);

  std::array<std::string, 2> unfinished_;     // by stream
  std::array<std::string, kLastLines> last_;  // a ring
  std::size_t lines_ = 0;                     // added to the ring
  Telling<Severity> headline_;
  Telling<Cause> cause_;
  std::string head_;
  std::string tail_;
  std::uint64_t cut_ = 0;  // lines between the two
  std::size_t longest_line_ = 2000;
  std::size_t part_bytes_ = std::size_t{128} << 10;
  core::Duration printed_at_{};
  std::unique_ptr<Console> long_copy_;
};

}  // namespace tools::programs
