// Lifecycle: the steps of a node that no message or timer causes.
#pragma once

#include <cstdint>

namespace sim {

enum class Lifecycle : std::uint8_t {
  kStart,
  kDrain,
  kStopDrained,     // the node has declared that it has nothing left to do
  kStopAtDeadline,  // it has not
};

}  // namespace sim
