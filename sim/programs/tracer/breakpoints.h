// Breakpoints: the lock sites of one address space. They stop its threads once it has a second one.
//
// A stop costs as much as a system call. So a site that is passed often rests, and resting sites return one by one.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>

#include "sim/programs/kernel/context.h"

namespace sim::programs {

struct Breakpoints {
  struct Site {
    std::array<char, 8> code{};  // as the program has it
    bool is_armed = false;
    std::uint32_t usual_passes = 0;  // since it was armed
  };

  std::map<Address, Site> sites;
  std::deque<Address> resting;  // before the second thread: all
  bool has_threads = false;
  std::uint64_t calls = 0;
  std::map<std::uint64_t, std::uint32_t> passes;  // by point
};

}  // namespace sim::programs
