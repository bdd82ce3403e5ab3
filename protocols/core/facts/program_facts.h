// Facts of whole programs (tools/programs). Each `what` is printable, and follows the node's name in a sentence.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocols/core/types.h"

namespace facts {

// A client has read this key through a healed server. A stale result that may yet be corrected is not announced.
struct FinalValue {
  core::NodeId server{};
  std::uint64_t key = 0;
  std::optional<std::uint64_t> value{};
  core::TrueTime asked{};
};
// The node was healed, but the clients have given up reading through it.
struct FinalReadsMissed {
  std::string what;
};
// A fault has destroyed data that the program had synced.
struct DiskBetrayed {
  std::string cause;  // "a wiped disk"
};

// A process that began with its predecessor's files has kept running.
struct RestartSucceeded {};
struct RestartFailed {
  std::string what;
};

// An assertion that must always hold has held for the first time in the run.
struct AssertionHeld {};
struct AssertionFailed {
  std::string who;  // "n1", "c0"
  std::string what;
};

}  // namespace facts
