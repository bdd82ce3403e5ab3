// Pieces: removes ever smaller pieces of a list (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing
// Input", 2002). It goes from the end, so a removal does not move the pieces that are still to be tried.
#pragma once

#include <algorithm>
#include <cstddef>

#include "absl/functional/function_ref.h"
#include "protocols/core/check.h"

namespace tools::pieces {

// Tries the list without [begin, end). The list may then be shorter by more than that, or unchanged.
using TryWithout = absl::FunctionRef<void(std::size_t begin, std::size_t end)>;
using CurrentLength = absl::FunctionRef<std::size_t()>;

// Tries each piece of this size once. True: the list is shorter now.
inline bool RemovePieces(std::size_t piece, CurrentLength length, TryWithout try_without) {
  CHECK(piece > 0);
  const std::size_t before = length();
  for (std::size_t end = before; end > 0;) {
    const std::size_t begin = end - std::min(end, piece);
    try_without(begin, end);
    end = std::min(begin, length());
  }
  return length() < before;
}

// Tries the whole list, then its halves, and so on, until a size is not worth its trials. True: it has removed single
// elements, so that earlier ones may have become needless.
inline bool RemoveHalves(CurrentLength length, absl::FunctionRef<bool(std::size_t piece)> is_worth_trying,
                         TryWithout try_without) {
  for (std::size_t piece = length(); piece > 0 && is_worth_trying(piece); piece = (std::min(piece, length()) + 1) / 2) {
    const bool is_shorter = RemovePieces(piece, length, try_without);
    if (piece == 1) return is_shorter;
  }
  return false;
}

}  // namespace tools::pieces
