#include "tools/findings/shrinking/protocols/fewer_faults.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/check.h"
#include "tools/findings/shrinking/protocols/trials.h"
#include "tools/findings/shrinking/reduce.h"

namespace tools::trials {

void SearchForFewerFaults(const ShrinkOptions& options, ShrinkOutcome& outcome,
                          const std::function<void(const ShrinkOutcome&)>& progress) {
  Runner runner(options, outcome);
  const auto windows = [&] { return scenarios::CountParts(outcome.last.file, scenarios::Part::kWindow); };
  std::size_t size = windows();
  while (size > 0 && !runner.spent()) {
    const auto without = [&](std::size_t piece) {
      return scenarios::WithoutParts(outcome.last.file, scenarios::Part::kWindow, piece * size, (piece + 1) * size);
    };
    // With fewer faults, the clients get more done. So the events have no limit of their own.
    auto found = runner.First((windows() + size - 1) / size, without, UINT64_MAX, [](const Shrunk&) { return true; });
    if (found) {
      CHECK(scenarios::CountParts(found->second.file, scenarios::Part::kWindow) < windows());
      outcome.last = std::move(found->second);
    }
    size = found ? std::min(size, windows()) : size / 2;
    progress(outcome);
  }
  outcome.finished = !runner.spent();
}

}  // namespace tools::trials
