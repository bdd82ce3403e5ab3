// Call stack: the functions that a thread is in. Everything but Names may be used in a signal handler.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace core::crashes {

class CallStack {
 public:
  // Up to the call that returns to `end`.
  void Capture(const void* end);
  void Clear() { depth_ = 0; }

  // From the innermost outward, as the symbol table has them: "raft::Node::On()", "logGet.constprop.0".
  [[nodiscard]] std::vector<std::string> Names() const;
  void PrintToStandardError() const;
  // Whether some function may hold a lock, or is rearranging a container or the memory pool.
  [[nodiscard]] bool IsDelicate() const;

 private:
  static constexpr std::size_t kMostFrames = 64;

  std::array<std::uintptr_t, kMostFrames> frames_{};  // an address within each function's current instruction
  std::size_t depth_ = 0;
  std::uintptr_t end_ = 0;
};

}  // namespace core::crashes
