// Random histories: small ones, of which about half are consistent.
//
// Purely random results are almost always wrong, and a correct execution never is, so neither tests a checker well.
// Instead, operations are executed on one to three replicas, whose lag makes results stale. Then a few results and
// times are corrupted. In some histories the results are guessed.
#pragma once

#include <cstdint>

#include "invariants/consistency/history.h"
#include "invariants/consistency/model.h"

namespace consistency {

struct Shape {
  std::uint32_t most_operations = 8;
  std::uint32_t most_keys = 3;
  std::uint32_t most_processes = 4;
  // Each value is written to a key once and is never null, as all consistencies except `linearizable` require. If
  // false, values come from a small set and may repeat.
  bool unique_values = false;
};

// Equal arguments give an equal history, on every platform and with every library version.
History RandomHistory(ModelKind model, std::uint64_t seed, const Shape& shape);

}  // namespace consistency
