// Clock slew: between restarts, the time that a node reports never goes backwards. Its rate differs from that of the
// underlying clock by at most the node's declared slew. Even a large error is corrected in small steps, because callers
// measure durations with this time.
#include <chrono>
#include <optional>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/clock_facts.h"
#include "protocols/core/text.h"

namespace invariants::clock_slew {
namespace {

struct ClockSlew {
  struct Life {
    std::uint32_t slew{};
    std::optional<facts::ClockRead> last;
  };
  ByNode<Life> lives;

  Ruling On(core::NodeId node, const facts::ClockStarted& f) {
    lives[node] = {f.slew, std::nullopt};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ClockRead& f) {
    Life& life = lives[node];
    const std::optional<facts::ClockRead> last = std::exchange(life.last, f);
    if (!last) return Ruling::Noted();
    const core::Duration passed = f.at - last->at, gained = (f.reading - last->reading) - passed;
    const bool back = f.reading < last->reading;
    if (!back && std::chrono::abs(gained) <= MostSlew(passed, life.slew)) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " read " + core::Text(last->reading) + " and then " +
                          core::Text(f.reading) + " when " + core::Text(passed) + " had passed, which is " +
                          (back ? "a step backwards" : "more than it may slew"));
  }

 private:
  // Rounded up.
  static core::Duration MostSlew(core::Duration passed, std::uint32_t slew) {
    const std::int64_t whole = passed.count() / 1'000'000, rest = passed.count() % 1'000'000;
    return core::Duration{whole * slew + (rest * slew + 999'999) / 1'000'000};
  }
};

using namespace std::chrono_literals;
void TellReadings(Story& story, core::Duration gained) {
  story(1, facts::ClockStarted{3, 1'000, 500});
  story(1, facts::ClockRead{core::LocalTime{1s}, core::WallTime{100s}});
  story(1, facts::ClockRead{core::LocalTime{3s}, core::WallTime{102s + gained}});
}
void Accepted(Story& story) {
  TellReadings(story, 1ms);
  TellReadings(story, -1ms);
}
void Rejected(Story& story) { TellReadings(story, -1001us); }
REGISTER_INVARIANT("clock-slew", ClockSlew,
                   "the time that a node reports never goes backwards, and is slewed no faster than the declared rate",
                   "RFC 5905, §11.3 and appendix A.1.1 (MAXFREQ)", facts::ClockStarted, facts::ClockRead);

}  // namespace
}  // namespace invariants::clock_slew
