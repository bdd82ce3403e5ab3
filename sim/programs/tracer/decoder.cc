#include "sim/programs/tracer/decoder.h"

#ifdef FAULTLINE_WITHOUT_CAPSTONE

namespace sim::programs {

Decoder::Decoder() = default;
Decoder::~Decoder() = default;
std::size_t Decoder::UsualLength(std::string_view /*code*/) { return 0; }

}  // namespace sim::programs

#else

#include <capstone/capstone.h>

#include <cstdint>

namespace sim::programs {
namespace {

// These opcodes use ports, segments, absolute addresses, far returns, interrupts or the instructions of the 8086 that
// compilers avoid (Intel's Software Developer's Manual, volume 2D, table A-2). Two zeros are padding.
bool IsUnusual(std::string_view code) {
  constexpr std::string_view kOpcodes =
      "\x6C\x6D\x6E\x6F\x8C\x8E\xA0\xA1\xA2\xA3\xC8\xCA\xCB\xCF\xD7\xE0\xE1\xE4\xE5\xE6\xE7\xEC\xED\xEE\xEF\xF1\xFA"
      "\xFB";
  return kOpcodes.find(code.front()) != std::string_view::npos || code.starts_with(std::string_view("\0\0", 2));
}

}  // namespace

// Capstone fills global tables at their first use, without a lock. The callers hold one (sites.cc).
Decoder::Decoder() {
  if (cs_open(CS_ARCH_X86, CS_MODE_64, &handle_) == CS_ERR_OK) instruction_ = cs_malloc(handle_);
}

Decoder::~Decoder() {
  if (instruction_ != nullptr) cs_free(instruction_, 1);
  cs_close(&handle_);
}

std::size_t Decoder::UsualLength(std::string_view code) {
  if (!works() || code.empty() || IsUnusual(code)) return 0;
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(code.data());
  std::size_t size = code.size();
  std::uint64_t address = 0;
  return cs_disasm_iter(handle_, &bytes, &size, &address, instruction_) ? instruction_->size : 0;
}

}  // namespace sim::programs

#endif
