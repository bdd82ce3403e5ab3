// Decoder: finds the length and the operands of an x86-64 instruction, with Capstone.
#pragma once

#include <sys/user.h>

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

struct cs_insn;  // NOLINT(readability-identifier-naming): Capstone's name

namespace sim::programs {

// Whether a single step executes the first instruction just as a run would. That excludes system calls, the
// instructions that the tracer replaces, those that show the trap flag, and repeated ones.
bool MayBeStepped(std::string_view code);

// Capstone fills global tables at their first use. So only one decoder exists at a time.
class Decoder {
 public:
  Decoder();
  Decoder(const Decoder&) = delete;
  Decoder& operator=(const Decoder&) = delete;
  ~Decoder();

  // False: this build lacks the library, and knows no instruction.
  [[nodiscard]] bool works() const { return instruction_ != nullptr; }
  // The length of the first instruction. 0: it is invalid, or none that ordinary programs contain.
  std::size_t UsualLength(std::string_view code);

  // The addresses that the first instruction may read or write, with at most 32 bytes at each. Nothing: they are
  // unknown.
  std::optional<std::vector<std::uint64_t>> MemoryOperands(std::string_view code, const user_regs_struct& registers);

 private:
  static inline std::mutex mutex_;
  std::scoped_lock<std::mutex> lock_{mutex_};
  [[maybe_unused]] std::size_t handle_ = 0;
  cs_insn* instruction_ = nullptr;
};

}  // namespace sim::programs
