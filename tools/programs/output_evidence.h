// OutputEvidence: whether a node's output shows that its program did some work.
//
// Without a workload, output may be the only evidence. An error message such as "sh: 1: ./missing: not found" is none.
// Neither is the advice that follows it, or the standard error of a command that ends at once.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "protocols/core/types.h"
#include "tools/programs/log_lines.h"

namespace tools::programs {

class OutputEvidence {
 public:
  void OnStart(core::Duration now) {
    is_certain_ = shows_work();
    started_at_ = now;
    error_at_.reset();
  }

  // `stream` is 1 or 2.
  void OnLine(int stream, std::string_view line, core::Duration now) {
    if (is_certain_ || line.empty()) return;
    if (IsErrorMessage(line)) {
      error_at_ = now;
      error_stream_ = stream;
    } else if (!error_at_ || stream != error_stream_ || now - *error_at_ >= kMessageLasts) {
      has_printed_ = true;
      is_certain_ = stream == 1 || now - started_at_ >= kAtOnce;
    }
  }

  void OnExit(core::Duration now) {
    if (now - started_at_ < kAtOnce) has_printed_ = false;
  }

  [[nodiscard]] bool shows_work() const { return is_certain_ || has_printed_; }

 private:
  static constexpr core::Duration kMessageLasts = std::chrono::milliseconds(10);
  static constexpr core::Duration kAtOnce = std::chrono::milliseconds(100);

  core::Duration started_at_{};
  std::optional<core::Duration> error_at_;
  int error_stream_ = 0;
  bool has_printed_ = false;
  bool is_certain_ = false;  // no exit takes it back
};

}  // namespace tools::programs
