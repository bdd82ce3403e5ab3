// Needs: what a configuration asks of what is around it, so that the protocol can keep its promises. Swarms draw
// clocks, clients and faults that meet it, and a verdict names it where it was not met.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "protocols/core/types.h"

namespace core {

struct Needs {
  // Monotonic clocks are off by at most so many parts per million. None: no promise rests on clocks.
  std::optional<std::uint32_t> drift;
  // At most so many clients ask at the same time. None: any number.
  std::optional<std::uint32_t> clients;
  // So many requests can be under way at once; others wait for them, and their clients must have the patience.
  std::uint64_t room = std::numeric_limits<std::uint32_t>::max();
  // An answer arrives within this, its sync included, or timeouts end what would have succeeded. None: any time.
  std::optional<Duration> answer{};
  std::string_view timeout{};  // the parameter that allows so much
  // A request may take so long without any fault, since it has many rounds or waits for others. 0: one round.
  Duration request{};
};

}  // namespace core
