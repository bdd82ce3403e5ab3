// Clock precision: if no server is wrong, a claimed interval is no wider than necessary.
//
// Each endpoint of a claim lies in the intervals of several servers, taking each server's best answer. Those intervals
// also contain true time. So the endpoint's distance from true time is at most the width of the widest interval in the
// narrowest majority. An interval extends on each side by half a round trip plus the possible drift since the answer
// (RFC 5905, appendix A.5.5.2: the root distance).
#include <algorithm>
#include <vector>

#include "invariants/clocks/clock_view.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/clock_facts.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"

namespace invariants::clock_precision {
namespace {

struct ClockPrecision {
  ClockViews views;

  template <class F>
  Ruling On(core::NodeId node, const F& f, core::TrueTime now) {
    views.Learn(node, f, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TimeClaimed& f, core::TrueTime now) {
    const ClockView& view = views[node];
    if (view.InReach() < view.Majority() || view.Right({now, f.at}) < view.InReach()) return Ruling::Noted();
    const core::Duration width = f.time.latest - f.time.earliest, most = Most(view, f.at);
    if (width <= most) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " claims a time interval of width " + core::FormatDuration(width) +
                          ", but the answers of its servers limit the width to " + core::FormatDuration(most));
  }

 private:
  // A point belongs to the claim if at most a minority of the responding servers excludes it. The claim can then extend
  // by one width on each side of true time. If no server may be wrong, the whole claim fits in one width.
  static core::Duration Most(const ClockView& view, core::LocalTime now) {
    std::vector<core::Duration> widths;
    for (const HeardServer& server : view.servers) {
      if (server.InReach()) widths.push_back(server.Width(now, view.drift));
    }
    std::sort(widths.begin(), widths.end());
    return (view.Minority() == 0 ? 1 : 2) * widths[view.Minority()];
  }
};

using namespace std::chrono_literals;
// Three servers state true time to within a millisecond, and the round trip takes a millisecond.
void TellClaim(Story& story, core::Duration error) {
  story(3, facts::ClockStarted{3, 1'000, 500});
  TellPoll(story, 3, 1s, 3, 0);
  story(3, facts::TimeClaimed{Shown(1s + 1ms), Around(1s + 1ms, error)});
}
void Accepted(Story& story) { TellClaim(story, 3ms); }
void Rejected(Story& story) { TellClaim(story, 3100us); }
REGISTER_INVARIANT(
    "clock-precision", ClockPrecision,
    "if no server is wrong, a claimed interval is no wider than a majority's best answers and drift allow",
    "RFC 5905, §10 (the clock filter) and appendix A.5.5.2 (root distance); Cristian, Probabilistic clock "
    "synchronization",
    facts::ClockStarted, facts::ServersPolled, facts::TimeStated, facts::TimeHeard, facts::TimeClaimed);

}  // namespace
}  // namespace invariants::clock_precision
