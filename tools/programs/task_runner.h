// TaskRunner: runs an operator's command on a node, again and again until it succeeds.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/programs/plan.h"
#include "tools/programs/behaviour.h"
#include "tools/programs/console.h"

namespace tools::programs {

class TaskRunner {
 public:
  explicit TaskRunner(Host& host) : host_(host) {}

  // Call it with the same command until it returns true. An attempt that takes longer than `patience` is killed.
  bool Run(sim::programs::Machine& machine, const sim::programs::Command& command, core::Duration patience);
  // The next Run has another command.
  void GiveUp(sim::programs::Machine& machine);
  // The processes were killed, so the next Run tries again.
  void Interrupt() { began_.reset(); }

  void Print(std::string_view bytes);
  void Ended(sim::programs::Exit exit) { exit_ = exit; }

  [[nodiscard]] std::uint64_t attempts() const { return attempts_; }
  [[nodiscard]] bool is_running() const { return began_.has_value(); }
  // "`initdb` exits with status 1; its output ends with: …". Empty: no command is in progress.
  [[nodiscard]] std::string Trouble() const;
  [[nodiscard]] std::string TroubleInOneLine() const;

 private:
  void Fail(std::string how);
  void LogLine(const std::string& line);

  Host& host_;
  std::uint64_t attempts_ = 0;  // of all commands
  std::string command_;
  std::optional<core::TrueTime> began_;  // of the running attempt
  std::optional<sim::programs::Exit> exit_;
  core::TrueTime retry_at_{};
  core::Duration pause_{};
  std::string failure_;  // of the last attempt
  Console output_;
};

}  // namespace tools::programs
