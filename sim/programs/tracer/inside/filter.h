// Filter: a seccomp filter, evaluated here. So both tracers stop the same calls, by the same instructions.
#pragma once

#include <linux/filter.h>
#include <linux/seccomp.h>

#include <cstdint>
#include <string_view>
#include <vector>

namespace sim::programs::inside {

class Filter {
 public:
  // An array of struct sock_filter.
  explicit Filter(std::string_view instructions);

  // One of SECCOMP_RET_TRAP, SECCOMP_RET_TRACE and SECCOMP_RET_ALLOW. A lower one is stricter.
  [[nodiscard]] std::uint32_t ActionFor(const seccomp_data& call) const;

 private:
  std::vector<sock_filter> instructions_;
};

}  // namespace sim::programs::inside
