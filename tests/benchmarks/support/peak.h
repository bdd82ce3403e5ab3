// Measures peak memory.
#pragma once

#include <malloc.h>

#include <cstdio>
#include <fstream>
#include <string>

namespace benchmarks {

// The process's peak memory during this object's lifetime, minus its memory at construction (Linux).
class Peak {
 public:
  Peak() {
    malloc_trim(0);  // freed memory must not count as resident
    if (std::FILE* file = std::fopen("/proc/self/clear_refs", "w")) {
      std::fputs("5", file);  // resets the high water mark to the current resident set
      std::fclose(file);
    }
    before_ = Bytes("VmRSS:");
  }
  double Grown() const { return Bytes("VmHWM:") - before_; }

 private:
  static double Bytes(const std::string& name) {
    std::ifstream status("/proc/self/status");
    for (std::string word; status >> word;) {
      double kilobytes = 0;
      if (word == name && status >> kilobytes) return kilobytes * 1024;
    }
    return 0;
  }
  double before_;
};

}  // namespace benchmarks
