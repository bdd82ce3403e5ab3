#include "tools/programs/go_traceback.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "absl/strings/match.h"

namespace tools::programs {
namespace go_traceback {
namespace {

constexpr std::size_t kMostFrames = 16;
constexpr core::Duration kLasts = std::chrono::seconds(1);

// With GOTRACEBACK=crash, each other thread then reports a SIGQUIT.
bool BeginsCrash(std::string_view line) {
  const auto has = [&](const char* part) { return absl::StrContains({line.data(), line.size()}, part); };
  return has("panic: ") || has("fatal error: ") ||
         (line.starts_with("SIG") && has(": ") && !line.starts_with("SIGQUIT"));
}

// Goroutine 0 is the scheduler's.
bool BeginsGoroutine(std::string_view line) {
  return line.starts_with("goroutine ") && line.ends_with("]:") && !line.starts_with("goroutine 0 ");
}

bool IsOfRuntime(std::string_view function) {
  constexpr std::array kPackages{"runtime.", "runtime/", "internal/", "testing."};
  return function == "panic" || std::ranges::any_of(kPackages, [&](auto name) { return function.starts_with(name); });
}

std::string WithoutFolders(std::string_view path) { return std::string(path.substr(path.rfind('/') + 1)); }

}  // namespace
}  // namespace go_traceback

void GoTraceback::Read(std::string_view line, core::Duration now) {
  if (go_traceback::BeginsCrash(line)) {
    awaited_ = Awaited::kGoroutine;
    began_ = now;
    frames_.clear();
  } else if (awaited_ == Awaited::kGoroutine && go_traceback::BeginsGoroutine(line)) {
    awaited_ = Awaited::kFrames;
  } else if (awaited_ == Awaited::kFrames) {
    ReadFrame(line);
  }
}

// A frame has two lines: "example.org/bank.(*Bank).Transfer(0x0, {0x1, 0x2})" and " /src/bank.go:12 +0x1d".
void GoTraceback::ReadFrame(std::string_view line) {
  using go_traceback::WithoutFolders;
  const std::string function = std::exchange(function_, "");
  if (line.empty() || frames_.size() == go_traceback::kMostFrames) {
    awaited_ = Awaited::kCrash;
  } else if (!line.starts_with(' ')) {
    if (line.ends_with(')')) function_ = line.substr(0, line.rfind('('));
  } else if (!function.empty() && !go_traceback::IsOfRuntime(function)) {
    const std::string place = WithoutFolders(line.substr(1, line.find(' ', line.rfind(':')) - 1));
    std::string frame = WithoutFolders(function) + " (" + place + ")";
    if (frames_.empty() || frames_.back() != frame) frames_.push_back(std::move(frame));
  }
}

std::vector<std::string> GoTraceback::Take(core::Duration now) {
  GoTraceback last = std::exchange(*this, {});
  if (now - last.began_ > go_traceback::kLasts) return {};
  return std::move(last.frames_);
}

}  // namespace tools::programs
