// Reduce: shrinks a failing input to a small subset that still fails (Zeller & Hildebrandt, "Simplifying and Isolating
// Failure-Inducing Input", 2002; the complement half of ddmin).
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

namespace consistency {

// `parts` must fail. The result fails too, and would pass without any single one of its parts. `fails` may give up at
// any time by returning false; the result then still fails but may not be minimal.
template <class Part, class Fails>
std::vector<Part> Reduce(std::vector<Part> parts, Fails&& fails) {
  std::size_t chunk = (parts.size() + 1) / 2;
  while (chunk > 0 && !parts.empty()) {
    bool less = false;
    for (std::size_t from = 0; from < parts.size();) {
      const std::size_t to = std::min(from + chunk, parts.size());
      std::vector<Part> rest(parts.begin(), parts.begin() + static_cast<std::ptrdiff_t>(from));
      rest.insert(rest.end(), parts.begin() + static_cast<std::ptrdiff_t>(to), parts.end());
      if (fails(std::as_const(rest))) {
        parts = std::move(rest);
        less = true;
      } else {
        from = to;
      }
    }
    if (!less || chunk > 1) chunk = chunk == 1 ? 0 : (chunk + 1) / 2;
  }
  return parts;
}

}  // namespace consistency
