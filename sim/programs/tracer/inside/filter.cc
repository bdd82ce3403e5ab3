#include "sim/programs/tracer/inside/filter.h"

#include <array>
#include <bit>

#include "protocols/core/check.h"

namespace sim::programs::inside {

Filter::Filter(std::string_view instructions) : instructions_(instructions.size() / sizeof(sock_filter)) {
  instructions.copy(reinterpret_cast<char*>(instructions_.data()), instructions.size());
}

// Linux's Documentation/networking/filter.rst. libseccomp needs only these instructions.
std::uint32_t Filter::ActionFor(const seccomp_data& call) const {
  const auto words = std::bit_cast<std::array<std::uint32_t, sizeof call / sizeof(std::uint32_t)>>(call);
  std::uint32_t value = 0;
  for (std::size_t next = 0;;) {
    CHECK(next < instructions_.size());
    const auto [code, if_true, if_false, constant] = instructions_[next++];
    switch (code) {
      case BPF_LD | BPF_W | BPF_ABS:
        value = words.at(constant / sizeof(std::uint32_t));
        break;
      case BPF_ALU | BPF_AND | BPF_K:
        value &= constant;
        break;
      case BPF_JMP | BPF_JA:
        next += constant;
        break;
      case BPF_JMP | BPF_JEQ | BPF_K:
        next += value == constant ? if_true : if_false;
        break;
      case BPF_JMP | BPF_JGT | BPF_K:
        next += value > constant ? if_true : if_false;
        break;
      case BPF_JMP | BPF_JGE | BPF_K:
        next += value >= constant ? if_true : if_false;
        break;
      default:
        CHECK(code == (BPF_RET | BPF_K));
        return constant & SECCOMP_RET_ACTION_FULL;
    }
  }
}

}  // namespace sim::programs::inside
