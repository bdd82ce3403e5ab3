// GoTraceback: reads the stack of a failing goroutine from a program's output.
//
// Go's runtime catches every crash, prints the goroutines, and exits with 2 or aborts. The thread's own stack then
// shows only the runtime. The printed one has functions and lines even if the program is stripped.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/types.h"

namespace tools::programs {

class GoTraceback {
 public:
  static constexpr int kExitStatus = 2;

  // A line as the console passes it on, with a space for each tab.
  void Read(std::string_view line, core::Duration now);
  // Returns a recent traceback once, from the innermost function: "main.(*Bank).Transfer (bank.go:12)".
  std::vector<std::string> Take(core::Duration now);

 private:
  enum class Awaited : std::uint8_t { kCrash, kGoroutine, kFrames };

  void ReadFrame(std::string_view line);

  Awaited awaited_ = Awaited::kCrash;
  core::Duration began_{};
  std::string function_;  // the next line has its file
  std::vector<std::string> frames_;
};

}  // namespace tools::programs
