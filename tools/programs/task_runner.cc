#include "tools/programs/task_runner.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace tools::programs {
namespace {

constexpr core::Between kPausesOfTask{std::chrono::milliseconds(200), std::chrono::seconds(2)};
constexpr std::size_t kLongestShownCommand = 100;

void AppendWord(std::string* text, const std::string& word) {
  *text += word.find(' ') == std::string::npos ? word : "'" + word + "'";
}

}  // namespace

bool TaskRunner::Run(sim::programs::Machine& machine, const sim::programs::Command& command, core::Duration patience) {
  if (began_ && exit_) {
    output_.Flush(host_.now().time_since_epoch(), [this](const std::string& line) { LogLine(line); });
    if (StatusOf(*exit_) == 0) {
      began_.reset();
      GiveUp(machine);
      return true;
    }
    Fail(WordsOf(acts::Exits{*exit_}));
  } else if (began_ && host_.now() - *began_ >= patience) {
    machine.KillTasks();
    Fail("does not end within " + core::FormatDuration(patience));
  } else if (!began_ && host_.now() >= retry_at_) {
    command_ = "`" + Excerpt(absl::StrJoin(command, " ", AppendWord), kLongestShownCommand) + "`";
    host_.Log(acts::Operates{"runs " + command_, /*is_step=*/true});
    output_.ForgetLastLines();
    exit_.reset();
    began_ = host_.now();
    ++attempts_;
    machine.StartTask(command);
  }
  return false;
}

void TaskRunner::GiveUp(sim::programs::Machine& machine) {
  if (std::exchange(began_, std::nullopt)) machine.KillTasks();
  command_.clear();
  failure_.clear();
  retry_at_ = {};
  pause_ = {};
}

void TaskRunner::Print(std::string_view bytes) {
  output_.Print(1, bytes, host_.now().time_since_epoch(), [this](const std::string& line) { LogLine(line); });
}

std::string TaskRunner::Trouble() const {
  if (command_.empty() || !failure_.empty()) return failure_;
  return command_ + " does not end" + output_.LastLines(Console::kLastLines).Text("\n    ");
}

std::string TaskRunner::TroubleInOneLine() const {
  return absl::StrReplaceAll(Trouble(), {{"with:\n    ", "with | "}, {"\n    ", " | "}});
}

void TaskRunner::Fail(std::string how) {
  how = command_ + " " + how;
  host_.Log(acts::Operates{"finds that " + how, /*is_step=*/true});
  const std::string lines = output_.LastLines(Console::kLastLines).Text("\n    ");
  failure_ = how + (lines.empty() ? "" : "; its output ends with:" + lines);
  began_.reset();
  pause_ = std::clamp(2 * pause_, kPausesOfTask.min, kPausesOfTask.max);
  retry_at_ = host_.now() + pause_;
}

void TaskRunner::LogLine(const std::string& line) { host_.Log(acts::Operates{"reads: " + line, /*is_step=*/true}); }

}  // namespace tools::programs
