// Spread time: a new element is soon at every node. Only reads show where it is, so they must be frequent enough.
#include <algorithm>
#include <chrono>

#include "invariants/invariant.h"
#include "protocols/core/facts/workload_facts.h"
#include "protocols/core/params.h"

namespace invariants::spread_time {
namespace {

struct SpreadTime {
  static Ruling On(core::NodeId /*nobody*/, const facts::SpreadMeasured& f) {
    if (f.elements == 0) return Ruling::Undecided("no element was read");
    if (f.allowed_median && f.median > *f.allowed_median)
      return Ruling::Broken("half of the elements took at least " + Text(f.median) +
                            " to reach every node; expect.max_median_spread allows " + Text(*f.allowed_median));
    if (f.allowed_longest && f.longest > *f.allowed_longest)
      return Ruling::Broken("an element took at least " + Text(f.longest) +
                            " to reach every node; expect.max_spread allows " + Text(*f.allowed_longest));
    const core::Duration limit =
        std::min(f.allowed_median.value_or(core::Duration::max()), f.allowed_longest.value_or(core::Duration::max()));
    if (f.between_reads <= limit) return Ruling::Fine(static_cast<std::uint32_t>(f.elements));
    return Ruling::Undecided("there was a read only every " + Text(f.between_reads) + ", too seldom for a limit of " +
                             Text(limit) + ": lower workload.think");
  }

 private:
  static std::string Text(core::Duration time) {
    return core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(time));
  }
};

void Tell(Story& story, std::chrono::seconds longest) {
  story(0, facts::SpreadMeasured{.elements = 1, .longest = longest, .allowed_longest = std::chrono::seconds(1)});
}
void Accepted(Story& story) { Tell(story, std::chrono::seconds(1)); }
void Rejected(Story& story) { Tell(story, std::chrono::seconds(2)); }
REGISTER_INVARIANT("spread-time", SpreadTime,
                   "a new element reaches every node within expect.max_spread and max_median_spread",
                   "Maelstrom, stable-latencies", facts::SpreadMeasured);

}  // namespace
}  // namespace invariants::spread_time
