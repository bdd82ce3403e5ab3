// Inputs: all that a run has learnt from real files. A pack stores them, and a seed file stores their hashes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/programs/root.h"

namespace sim::programs {

// The first call that asked for an input.
struct InputUse {
  std::uint64_t event = 0;
  std::uint32_t node = 0;
  std::uint64_t call = 0;  // counted on its node; 0: the start of the first command
  std::string call_name{};
  std::uint16_t mark = 0;  // of the node's digest before the call

  auto operator<=>(const InputUse&) const = default;
};

struct Input {
  RootFile file{};
  InputUse found{};
  std::optional<InputUse> read{};  // a file was opened, or a folder was listed
  bool is_code = false;            // a program, library or script, or any file beside the scenario
};

// By the name of the root, and the path there. The scenario's folder belongs to the root without a name.
using Inputs = std::map<std::pair<std::string, std::string>, Input>;

inline void AddInputs(const Inputs& from, Inputs& to) {
  for (const auto& [place, input] : from) {
    Input& known = to.try_emplace(place, input).first->second;
    known.found = std::min(known.found, input.found);
    known.is_code = known.is_code || input.is_code;
    if (!input.read || (known.read && *known.read <= *input.read)) continue;
    known.read = input.read;
    known.file = input.file;
  }
}

}  // namespace sim::programs
