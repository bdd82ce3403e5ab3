#include "tools/programs/program.h"

#include <cstddef>

#include "tools/programs/console.h"

namespace tools::programs {
namespace {

constexpr std::size_t kLongestLine = std::size_t{1} << 20;
constexpr std::size_t kMostUnreadOutput = 64 * kLongestLine;

}  // namespace

void Program::Start() {
  machine_->Start();
  host_.Announce(facts::LibraryStarted{});
}

void Program::Terminate() {
  if (machine_->running()) machine_->Terminate();
}

void Program::Kill() {
  if (machine_->running()) machine_->Kill();
}

void LineProgram::Start() {
  output_.clear();
  Program::Start();
}

std::optional<core::Duration> LineProgram::Run() {
  const std::optional<core::Duration> next = Program::Run();
  if (overflowed_) Reject(output_, "over 64 MiB of output at once");
  wrote_ = false;
  std::string_view rest = output_;
  while (true) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    if (line.size() > kLongestLine) Reject(line, "the line is longer than 1 MiB");
    if (line.size() == rest.size()) break;
    rest.remove_prefix(line.size() + 1);
    // The Antithesis SDK for Python announces its file on standard output.
    if (!line.starts_with("Assertion output will be sent to")) OnLine(line);
  }
  output_.erase(0, output_.size() - rest.size());
  return wrote_ ? core::Duration{} : next;
}

bool LineProgram::TakeOutput(std::string_view bytes) {
  const std::size_t room = kMostUnreadOutput - output_.size();
  overflowed_ = overflowed_ || bytes.size() > room;
  output_ += bytes.substr(0, room);
  return true;
}

void LineProgram::WriteLine(std::string_view line) {
  if (!machine()->running()) return;
  machine()->Input(line);
  machine()->Input("\n");
  wrote_ = true;
}

void LineProgram::Reject(std::string_view line, std::string_view why) {
  constexpr std::size_t kShownBytes = 200;
  throw Misconfigured("prints an invalid line on standard output: " + Excerpt(why, 2 * kShownBytes) + "\n    " +
                      Excerpt(line, kShownBytes));
}

}  // namespace tools::programs
