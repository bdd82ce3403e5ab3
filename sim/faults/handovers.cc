#include "sim/faults/handovers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocols/core/fingerprint.h"
#include "protocols/core/quorum.h"
#include "sim/liveness/time_bounds.h"
#include "sim/model/distribution.h"

namespace sim {
namespace {

enum Parameters { kPace };

// The chances are in per cent. They are estimates: no measurement of a single value is on record.
// tests/programs/servers/finds.py measures the search as a whole.
struct HandoverChances {
  std::uint64_t delayed_step = 30;   // the step waits a little, so that the messages of its moment may arrive
  std::uint64_t ends_absence = 70;   // otherwise the step only restarts one node
  std::uint64_t nobody_leaves = 15;  // no new absence follows, so that lagging nodes catch up
  std::uint64_t pivots_restart = 70;
  std::uint64_t leader_leaves = 75;  // otherwise the leader is as likely to leave as any other node
  // One draw chooses between these two and a crash, which has the remaining chance.
  std::uint64_t absent_by_pause = 45;      // the nodes keep their outdated state
  std::uint64_t absent_by_partition = 30;  // the nodes also act on their outdated state
};
constexpr HandoverChances kHandoverChances;

constexpr std::size_t kKindCounts = 2048;  // kinds with the same hash share a count
constexpr std::int64_t kLongestWait = 3;   // a step waits at most this many paces for a moment
constexpr std::int64_t kMostSlowdown = 8;  // the pace grows by at most this factor

bool Contains(const core::List<core::NodeId>& nodes, core::NodeId node) { return std::ranges::count(nodes, node) > 0; }

std::uint64_t RoleOf(std::uint32_t node, const Roles& roles) {
  if (roles.leader == node) return 2;
  return node < roles.candidate.size() ? roles.candidate[node] : 0;
}

}  // namespace

class Handovers::Draws {
 public:
  Draws(Handovers& chain, core::Chooser& chooser) : chain_(chain), chooser_(chooser) {}

  std::uint64_t operator()(std::uint64_t bound) {
    constexpr auto kAct = static_cast<std::uint32_t>(FaultScope::Act::kTick);
    return chooser_.Choose({core::Purpose::kFault, chain_.period().fault, kAct, chain_.draws_++}, bound);
  }
  bool Chance(std::uint64_t percent) { return (*this)(100) < percent; }
  core::Duration UpTo(core::Duration most) { return core::Duration{(*this)(CountOf(most) + 1)}; }
  core::Duration Magnitude(core::Duration least, core::Duration most) {
    return core::Duration{LogUniform(CountOf(least), CountOf(most), *this)};
  }
  // A crash may be a kill or a power failure.
  core::Parameter Keeps() { return {"keeps", std::array{"random", "synced", "all"}[(*this)(3)]}; }
  const char* KindOfAbsence() {
    const std::uint64_t drawn = (*this)(100);
    if (drawn < kHandoverChances.absent_by_pause) return "pause";
    return drawn < kHandoverChances.absent_by_pause + kHandoverChances.absent_by_partition ? "partition" : "crash";
  }

  static std::uint64_t CountOf(core::Duration length) { return static_cast<std::uint64_t>(length.count()); }

 private:
  Handovers& chain_;
  core::Chooser& chooser_;
};

void Handovers::TakePeriods(std::vector<ActiveFault>& windows) {
  const auto is_period = [](const ActiveFault& active) {
    return FaultKinds()[active.kind]->traits.is_chain && !active.window.when;
  };
  std::copy_if(windows.rbegin(), windows.rend(), std::back_inserter(periods_), is_period);
  if (periods_.empty()) return;
  std::erase_if(windows, is_period);
  due_ = core::TrueTime{period().begin};
}

// Each kind of moment should trigger equally many steps. So a moment's chance is inversely proportional to its kind's
// count. The same event counts as another kind at a leader, a candidate and a follower.
//
// Suppose that the pace calls for 10 steps by now, and that one group has two kinds. Each kind should get 5 steps:
//
//   kind        occurrences   chance
//   heartbeat   1,000         5 in 1,000
//   vote        50            5 in 50
//
// No chance exceeds 1 in 4. Otherwise the first vote of an election would take the step, and never a later vote.
bool Handovers::Observe(const Moment& moment, const Physics& physics, core::Chooser& chooser) {
  constexpr std::uint64_t kScale = 1000;
  if (physics.now == stepped_at_ || !Contains(period().nodes, core::NodeId{moment.node})) return false;
  const std::array kind{std::uint64_t{moment.group}, moment.kind, RoleOf(moment.node, physics.roles)};
  std::uint32_t& occurrences = occurrences_[core::FingerprintOf(kind).high % kKindCounts];
  std::uint32_t& kinds = kinds_[moment.group];
  if (kinds == 0) ++groups_;
  if (occurrences++ == 0 || kinds == 0) ++kinds;

  const std::uint64_t steps = kScale * Draws::CountOf(physics.now - began_ + pace_) / Draws::CountOf(pace_);
  const std::uint64_t odds = kScale * groups_ * kinds * occurrences;
  Draws draw(*this, chooser);
  if (draw(odds) >= std::min(steps, odds / 4)) return false;
  const core::Duration delay = draw.Chance(kHandoverChances.delayed_step) ? draw.UpTo(answer_) : core::Duration{};
  due_ = std::min(physics.now + delay, last_due());
  actor_ = core::NodeId{moment.node};
  awaits_moment_ = false;
  return true;
}

Handovers::Step Handovers::Advance(const Plan& plan, std::optional<std::uint64_t> served, Physics& physics,
                                   core::Chooser& chooser) {
  if (!periods_.back().begun) BeginPeriod(plan, physics, chooser);
  if (physics.now >= last_due() || period().nodes.empty()) {
    EndPeriod(physics.now);
    return {.ends_absence = true};
  }
  if (served) AdaptPace(*served, physics.now);
  Draws draw(*this, chooser);
  Step step = DrawStep(physics, draw);
  stepped_at_ = physics.now;
  due_ = std::min(physics.now + kLongestWait * pace_, last_due());
  awaits_moment_ = true;
  return step;
}

void Handovers::BeginPeriod(const Plan& plan, Physics& physics, core::Chooser& chooser) {
  ActiveFault& active = periods_.back();
  AimFault(plan, active, physics, chooser);
  active.begun = true;
  pace_ = first_pace_ = FaultScope(physics, active, FaultScope::Act::kBegin, chooser).Duration(kPace);
  answer_ = AnswerOf(plan).typical;
  began_ = served_at_ = physics.now;
  occurrences_.assign(kKindCounts, 0);
  kinds_ = {};
  groups_ = 0;
}

void Handovers::EndPeriod(core::TrueTime now) {
  periods_.pop_back();
  absent_.clear();
  actor_.reset();
  awaits_moment_ = false;
  due_.reset();
  if (!periods_.empty()) due_ = std::max(core::TrueTime{period().begin}, now + kLead);
}

// A cluster that cannot recover between the steps acknowledges nothing, so it can lose nothing. The pace therefore
// grows while no request is served: a pace of 1 s becomes 1.5 s after 3 s without service.
void Handovers::AdaptPace(std::uint64_t served, core::TrueTime now) {
  if (std::exchange(served_, served) == served) {
    if (now - served_at_ < kLongestWait * pace_) return;
    pace_ = std::min(pace_ * 3 / 2, kMostSlowdown * first_pace_);
  }
  served_at_ = now;
}

// If one minority replaces another, the pivots are the nodes in neither. In any other step, the node of the moment
// takes their place, or a random node if no moment came.
Handovers::Step Handovers::DrawStep(const Physics& physics, Draws& draw) {
  Step step{.ends_absence = draw.Chance(kHandoverChances.ends_absence), .place = periods_.back().place};
  const Nodes& members = period().nodes;
  Nodes pivots{actor_ ? *actor_ : members[draw(members.size())]};
  actor_.reset();
  if (step.ends_absence) {
    Nodes leaving = draw.Chance(kHandoverChances.nobody_leaves) ? Nodes{} : DrawMinority(physics.roles.leader, draw);
    if (!absent_.empty() && !leaving.empty()) {
      pivots = members;
      std::erase_if(pivots, [&](core::NodeId node) { return Contains(absent_, node) || Contains(leaving, node); });
    }
    if (!draw.Chance(kHandoverChances.pivots_restart)) pivots.clear();
    absent_ = std::move(leaving);
    if (!absent_.empty()) {
      step.absence = WindowOf(draw.KindOfAbsence(), absent_, physics.now, period().end);
      if (step.absence->kind == "crash") step.absence->params = {draw.Keeps()};
    }
  }
  if (!pivots.empty()) {
    // The restart should end before the other nodes detect a failure.
    const core::Duration down = draw.Magnitude(pace_ / 1000, pace_ / 6);
    const core::Duration end = std::min(physics.now.time_since_epoch() + down, period().end);
    step.restart = WindowOf("crash", std::move(pivots), physics.now, end);
    step.restart->params = {draw.Keeps()};
  }
  return step;
}

// Draws a largest minority, such as two of five members, from the nodes that are present.
Handovers::Nodes Handovers::DrawMinority(std::optional<std::uint32_t> leader, Draws& draw) const {
  const auto members = static_cast<std::uint32_t>(period().nodes.size());
  Nodes present = period().nodes, minority;
  std::erase_if(present, [this](core::NodeId node) { return Contains(absent_, node); });
  while (minority.size() < members - core::Majority(members)) {
    auto chosen = leader && minority.empty() && draw.Chance(kHandoverChances.leader_leaves)
                      ? std::ranges::find(present, core::NodeId{*leader})
                      : present.end();
    if (chosen == present.end()) chosen = present.begin() + static_cast<std::ptrdiff_t>(draw(present.size()));
    minority.push_back(*chosen);
    present.erase(chosen);
  }
  return minority;
}

// The windows of each kind count as one fault.
FaultWindow Handovers::WindowOf(const char* kind, Nodes nodes, core::TrueTime now, core::Duration end) {
  const auto fault = static_cast<std::uint32_t>(period().fault + core::FingerprintOf(std::string_view(kind)).high);
  return {kind, fault, windows_++, now.time_since_epoch() + kLead, end, std::move(nodes), {}};
}

}  // namespace sim
