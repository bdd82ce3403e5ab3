// Decoder: finds the length of an x86-64 instruction, with Capstone.
#pragma once

#include <cstddef>
#include <string_view>

struct cs_insn;

namespace sim::programs {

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

 private:
  [[maybe_unused]] std::size_t handle_ = 0;
  cs_insn* instruction_ = nullptr;
};

}  // namespace sim::programs
