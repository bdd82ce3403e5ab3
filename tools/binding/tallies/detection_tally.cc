#include "tools/binding/tallies/detection_tally.h"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "protocols/core/check.h"
#include "sim/faults/fault.h"

namespace tools {
namespace {

bool SilencesVictims(const sim::FaultKind& kind) {
  return kind.traits.pauses || (kind.traits.stop != sim::FaultTraits::Stop::kNone && !kind.traits.stops_in_window);
}

// The members that a window sets apart from the healthy ones.
std::vector<core::NodeId> SingledOutBy(const sim::FaultWindow& window, const sim::FaultKind& kind,
                                       std::uint32_t members) {
  const bool rolls = kind.traits.stops_in_window && kind.traits.stop == sim::FaultTraits::Stop::kShutdown;
  if (kind.traits.moves_clocks || (kind.traits.stops_in_window && !rolls) || kind.order) return {};
  std::vector<core::NodeId> victims, others;
  for (std::uint32_t number = 0; number < members; ++number)
    (std::ranges::count(window.nodes, core::NodeId{number}) > 0 ? victims : others).push_back(core::NodeId{number});
  if (kind.cuts_links && others.size() < victims.size()) return others;
  if (others.empty() && !SilencesVictims(kind) && !rolls) return {};
  return victims;
}

}  // namespace

void DetectionTally::On(core::NodeId /*node*/, const facts::ViewRecovered& fact, core::TrueTime /*now*/) {
  least_suspicion_ = fact.least_suspicion;
}

void DetectionTally::On(core::NodeId /*node*/, const facts::MemberAccused& fact, core::TrueTime now) {
  first_accused_.try_emplace({fact.member, fact.incarnation.value}, now.time_since_epoch());
}

// The unanswered probe precedes the accusation. No fact tells its start, so it is taken to last as long as a suspicion.
void DetectionTally::On(core::NodeId node, const facts::MemberDeclaredDead& fact, core::TrueTime now) {
  const Life life{fact.member, fact.incarnation.value};
  const core::Duration at = now.time_since_epoch();
  const auto accused = first_accused_.find(life);
  const core::Duration since =
      accused == first_accused_.end() ? at - plan_.patience : accused->second - least_suspicion_;
  deaths_.push_back({life, node, {since, at}});
}

void DetectionTally::On(core::NodeId node, const facts::ViewInstalled& fact, core::TrueTime now) {
  if (fact.view <= view_.view) return;
  const core::Duration at = now.time_since_epoch();
  for (const core::NodeId member : view_.members) {
    if (std::ranges::count(fact.members, member) > 0) continue;
    const core::NodeId declared_by = node == member && !fact.members.empty() ? fact.members.front() : node;
    deaths_.push_back({{member, fact.view.value}, declared_by, {at - plan_.patience, at}});
  }
  view_ = fact;
}

void DetectionTally::On(core::NodeId node, const facts::Crashed& /*fact*/, core::TrueTime now) {
  std::vector<Period>& periods = down_[node];
  if (periods.empty() || periods.back().end != core::Duration::max()) periods.push_back({now.time_since_epoch()});
}

void DetectionTally::On(core::NodeId node, const facts::Restarted& /*fact*/, core::TrueTime now) {
  std::vector<Period>& periods = down_[node];
  if (!periods.empty()) periods.back().end = std::min(periods.back().end, now.time_since_epoch());
}

void DetectionTally::On(core::NodeId node, const facts::InCore& /*fact*/, core::TrueTime /*now*/) {
  core_.insert(node);
}

void DetectionTally::On(core::NodeId node, const facts::MemberSeen& fact, core::TrueTime /*now*/) {
  if (fact.status == facts::MemberStatus::kLeft) leaves_[{fact.member, fact.incarnation.value}].insert(node);
}

sim::Measures DetectionTally::Counts(const std::vector<sim::FaultWindow>& windows) const {
  Troubles troubles = TroublesOf(windows);
  sim::Measures measures;
  for (const auto& [member, failures] : troubles.failed) measures.undetected += failures.size();
  std::set<Life> falsely_dead;
  std::set<std::pair<core::NodeId, core::Duration>> detected;  // by the beginning of the trouble
  for (const Death& death : deaths_) {
    const core::NodeId member = death.life.first;
    const core::Duration at = death.evidence.end;
    const Period* const failure = Overlapping(troubles.failed[member], death.evidence);
    const Period* const cause = failure != nullptr ? failure : Overlapping(troubles.impaired[member], death.evidence);
    if (cause == nullptr) {
      falsely_dead.insert(death.life);
      continue;
    }
    // A node that is cut off declares everybody dead, and is right only by accident.
    const bool is_credible = Overlapping(troubles.failed[death.declared_by], {at, at}) == nullptr;
    if (!is_credible || !detected.emplace(member, cause->begin).second) continue;
    CHECK(cause->begin <= at);
    measures.times_to_detect.push_back(at - cause->begin);
    if (failure != nullptr) --measures.undetected;
  }
  measures.false_deaths = falsely_dead.size();
  for (const auto& [life, informed] : leaves_) {
    const std::uint64_t missed = plan_.nodes - std::min<std::uint64_t>(informed.size(), plan_.nodes);
    measures.missed_leaves = measures.missed_leaves.value_or(0) + missed;
  }
  return measures;
}

DetectionTally::Troubles DetectionTally::TroublesOf(const std::vector<sim::FaultWindow>& windows) const {
  Troubles troubles;
  Periods crashes = down_;
  for (const sim::FaultWindow& window : windows) {
    const sim::FaultKind& kind = *sim::FaultKinds().at(static_cast<std::size_t>(sim::FindFaultKind(window.kind)));
    const bool is_graceful = kind.traits.stop == sim::FaultTraits::Stop::kShutdown;
    const bool fails = !is_graceful && (kind.cuts_links || SilencesVictims(kind));
    for (const core::NodeId member : SingledOutBy(window, kind, plan_.nodes)) {
      const Period period{window.begin, std::min(window.end, plan_.storm)};
      (fails ? troubles.failed : troubles.impaired)[member].push_back(period);
      // A member that announces its leave gives the others nothing to detect.
      if (is_graceful)
        std::erase_if(crashes[member],
                      [&](Period down) { return period.begin <= down.begin && down.begin <= period.end; });
    }
  }
  for (std::uint32_t number = 0; number < plan_.nodes; ++number) {
    const core::NodeId member{number};
    const bool stays_cut_off = plan_.core == sim::Core::kQuorum && !core_.empty() && !core_.contains(member);
    if (stays_cut_off) troubles.failed[member].push_back({plan_.storm});
    std::ranges::copy(crashes[member], std::back_inserter(troubles.failed[member]));
    Merge(troubles.failed[member]);
    Merge(troubles.impaired[member]);
  }
  return troubles;
}

void DetectionTally::Merge(std::vector<Period>& periods) {
  std::ranges::sort(periods, {}, &Period::begin);
  std::vector<Period> merged;
  for (const Period& period : periods) {
    if (merged.empty() || merged.back().end < period.begin) merged.push_back(period);
    merged.back().end = std::max(merged.back().end, period.end);
  }
  periods = std::move(merged);
}

const DetectionTally::Period* DetectionTally::Overlapping(const std::vector<Period>& periods, Period other) {
  const auto later = std::ranges::upper_bound(periods, other.end, {}, &Period::begin);
  return later == periods.begin() || std::prev(later)->end < other.begin ? nullptr : &*std::prev(later);
}

}  // namespace tools
