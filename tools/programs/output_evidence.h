// OutputEvidence: whether a node's output or files show that its program did some work.
//
// Without a workload, output may be the only evidence. An error message such as "sh: 1: ./missing: not found" is none.
// Neither is the advice that follows it, or the standard error of a command that ends at once. A shell may redirect
// the message into one file, and create an empty one beside it.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/types.h"
#include "sim/programs/hardware.h"
#include "tools/findings/log_lines.h"

namespace tools::programs {

class OutputEvidence {
 public:
  void OnStart(core::Duration now) {
    is_certain_ = is_certain_ || has_printed_;
    started_at_ = now;
    error_at_.reset();
  }

  // `stream` is 1 or 2.
  void OnLine(int stream, std::string_view line, core::Duration now) {
    if (is_certain_ || line.empty()) return;
    if (IsErrorMessage(line)) {
      has_complained_ = true;
      error_at_ = now;
      error_stream_ = stream;
    } else if (!error_at_ || stream != error_stream_ || now - *error_at_ >= kMessageLasts) {
      has_printed_ = true;
      is_certain_ = stream == 1 || now - started_at_ >= kAtOnce;
    }
  }

  void OnChange(const sim::programs::FileAction& file) {
    using Action = sim::programs::Action;
    if (is_certain_) return;
    if (file.action == Action::kCreated || file.action == Action::kTruncated) return void(has_created_ = true);
    const std::size_t begin = std::min(file.head.find_first_not_of('\n'), file.head.size());
    const std::size_t end = file.head.find('\n', begin);
    if (!file.head.empty()) begins_with_error_[file.path] = IsErrorMessage(file.head.substr(begin, end - begin));
    const auto written = begins_with_error_.find(file.path);
    const bool is_line_open = !file.head.empty() && end == std::string::npos;
    is_certain_ = written == begins_with_error_.end() || (!written->second && !is_line_open);
  }

  void OnExit(core::Duration now) {
    if (now - started_at_ < kAtOnce) has_printed_ = false;
  }

  [[nodiscard]] bool shows_work() const {
    const bool has_data = std::ranges::any_of(begins_with_error_, [](const auto& file) { return !file.second; });
    return is_certain_ || has_printed_ || has_data || (has_created_ && !has_complained_ && begins_with_error_.empty());
  }

 private:
  static constexpr core::Duration kMessageLasts = std::chrono::milliseconds(10);
  static constexpr core::Duration kAtOnce = std::chrono::milliseconds(100);

  core::Duration started_at_{};
  std::optional<core::Duration> error_at_;
  int error_stream_ = 0;
  std::map<std::string, bool> begins_with_error_;  // by written file
  bool has_printed_ = false, has_complained_ = false, has_created_ = false;
  bool is_certain_ = false;  // no exit takes it back
};

}  // namespace tools::programs
