#include "tools/programs/facts/fact_rules.h"

#include <algorithm>
#include <array>
#include <span>
#include <variant>

#include "absl/strings/str_join.h"
#include "protocols/core/text.h"
#include "sim/faults/pattern.h"
#include "sim/programs/report.h"

namespace tools::programs {
namespace fact_rules {
namespace {

// Of the invariants that need memberships, only this one checks anything while the members stay the same.
constexpr std::string_view kOfVotes = "elected-by-majority";

// An adapter that falls silent on one node violates these, since that node then seems to lag.
constexpr std::array<std::string_view, 3> kOfLaggards{"committed-by-majority", "core-convergence", "match-soundness"};

bool JudgesAnnouncements(const invariants::Monitor& monitor) {
  const std::span<const invariants::FactTag> announced = invariants::internal::kTagsOf<AnnouncedFact>;
  const std::vector<invariants::FactTag> needed = monitor.Facts();
  return std::ranges::find_first_of(needed, announced) != needed.end();
}

core::Membership MembershipOf(const sim::programs::FactsPlan& plan) {
  const std::uint64_t voters = core::Membership::Of(plan.nodes, plan.nodes).old_voters << plan.first;
  return {voters, voters};
}

}  // namespace
}  // namespace fact_rules

void SelectFactRules(Setup& setup) {
  using enum FactKind;
  const sim::programs::FactKinds& kinds = setup.plan.programs->facts->all;
  if (kinds.Has(kTerm)) setup.Announces<facts::EpochEntered>();
  if (kinds.Has(kVote)) setup.Announces<facts::VoteCast>();
  if (kinds.Has(kLeader)) setup.Announces<facts::LeaderElected>();
  if (kinds.Has(kAppend)) {
    setup.Announces<facts::EntryAppended, facts::LogTruncated, facts::LogRecovered, facts::SnapshotTaken,
                    facts::SnapshotRestored, facts::LogComplete, facts::PromisesRecovered, facts::FactImpossible>();
  }
  if (kinds.Has(kCommit) || kinds.Has(kApply)) setup.Announces<facts::Committed, facts::CommittedUnsaved>();
  if (kinds.Has(kApply)) setup.Announces<facts::EntryApplied>();
  if (kinds.Has(kMatch)) setup.Announces<facts::MatchAdvanced>();
  if (setup.plan.programs->facts->next_above_match) setup.Announces<facts::NoResendsPromised>();
  if (kinds.Has(kMember)) setup.Announces<facts::ViewRecovered, facts::IncarnationTaken, facts::MemberSeen>();
  if (kinds.Has(kDeclare)) setup.Announces<facts::MemberAccused, facts::MemberDeclaredDead>();
  if (kinds.Has(kAnswered)) setup.Announces<facts::MemberAnswered>();
}

FactRules::FactRules(const Setup& setup, const Announcements& announcements, invariants::Panel& panel)
    : plan_(*setup.plan.programs->facts),
      announcements_(announcements),
      panel_(panel),
      members_(plan_.first + plan_.nodes) {
  // It reports only at the end, so an observer can bring it its facts. Logged votes are too incomplete for it.
  if (plan_.written.Has(FactKind::kVote) && plan_.written.Has(FactKind::kLeader)) {
    panel.seats().push_back({std::string(fact_rules::kOfVotes), invariants::Find(fact_rules::kOfVotes)->make()});
    panel.AddObserver(*panel.seats().back().monitor);
  }
  for (const auto& seat : panel.seats()) {
    if (fact_rules::JudgesAnnouncements(*seat.monitor))
      rules_.push_back({seat.name, seat.monitor.get(), invariants::HasTraits(seat.name, invariants::kOfHealedCore)});
  }
  const facts::MembershipAdopted adopted{{}, fact_rules::MembershipOf(plan_)};
  for (std::uint32_t node = plan_.first; plan_.Covers(node); ++node)
    panel.OnFact(core::NodeId{node}, core::kPlaceIn<facts::MembershipAdopted, Fact>, &adopted);
  if (!sim::programs::QuirksOf(setup.plan).forbids_resends) Tell(facts::kNobody, facts::ResendsAllowed{});
}

template <class F>
void FactRules::Tell(core::NodeId node, const F& fact, bool only_of_healed_core) {
  for (const Rule& rule : rules_) {
    const invariants::Monitor::Handler handler = rule.monitor->HandlerOf(invariants::TagOf<F>());
    if (handler != nullptr && (rule.is_of_healed_core || !only_of_healed_core))
      handler(*rule.monitor, node, &fact, panel_.logs(), panel_.now());
  }
}

void FactRules::OnFact(core::NodeId node, const Fact& fact) {
  if (!plan_.Covers(core::Number(node))) return;
  Member& member = members_[core::Number(node)];
  if (std::holds_alternative<facts::LibraryStarted>(fact)) OnStart(node);
  if (const auto* restored = std::get_if<facts::SnapshotRestored>(&fact)) member.applied = restored->index.value;
  if (const auto* applied = std::get_if<facts::EntryApplied>(&fact)) {
    member.applied = applied->index.value;
    if (member.applied > furthest_ && std::exchange(awaits_new_entry_, false)) BeginClosing();
    furthest_ = std::max(furthest_, member.applied);
  }
}

// The engine sees no crash if an operation restarts the process. A member of SWIM need not keep its incarnation on
// disk, since it refutes any claim about an earlier one.
void FactRules::OnStart(core::NodeId node) {
  if (!std::exchange(members_[core::Number(node)], {.has_started = true}).has_started) return;
  Tell(node, facts::Crashed{});
  if (plan_.all.Has(FactKind::kMember)) Tell(node, facts::DiskReplaced{});
}

void FactRules::OnEngineFact(core::NodeId node, const facts::Engine& fact) {
  const bool is_member = plan_.Covers(core::Number(node));
  if (is_member && std::holds_alternative<facts::Crashed>(fact)) members_[core::Number(node)].applied = 0;
  if (is_member && std::holds_alternative<facts::InCore>(fact)) {
    healed_.push_back(core::Number(node));
    healed_at_ = panel_.now();
    awaits_new_entry_ = true;
    BeginClosing();
  }
  if (std::holds_alternative<facts::Closing>(fact)) BeginClosing();
  if (!healed_.empty()) OnOperation(fact);
}

void FactRules::OnOperation(const facts::Engine& fact) {
  if (const auto* invoked = std::get_if<facts::Invoked>(&fact)) {
    open_writes_.erase(invoked->request.client);
    if (invoked->function == facts::Operation::kWrite) open_writes_[invoked->request.client] = invoked->at;
  }
  const auto* const returned = std::get_if<facts::Returned>(&fact);
  if (returned == nullptr || !open_writes_.contains(returned->request.client)) return;
  last_write_ = std::max(last_write_.value_or(healed_at_), open_writes_[returned->request.client]);
  BeginClosing();
}

// For a log, it begins with the healing, and again with the first new entry and each later write.
// SWIM waits for the engine's.
void FactRules::BeginClosing() {
  if (!plan_.all.Has(FactKind::kApply) || plan_.all.Has(FactKind::kMember)) return;
  for (const std::uint32_t node : healed_) owed_ = std::max(owed_, members_[node].applied);
  owed_since_ = last_write_.value_or(healed_at_);
  Tell(facts::kNobody, facts::Closing{}, true);
}

bool FactRules::Has(std::string_view invariant) const { return std::ranges::count(rules_, invariant, &Rule::name) > 0; }

bool FactRules::Waits() const {
  if (announcements_.has_stopped()) return false;
  return plan_.all.Has(FactKind::kMember) || (last_write_ && announcements_.MissingSince(*last_write_)) ||
         std::ranges::any_of(healed_, [&](std::uint32_t node) {
           return Lags(node) || !announcements_.HasSpoken(node) || announcements_.HasUnsavedCommit(node);
         });
}

std::string FactRules::SilentLaggard() const {
  if (announcements_.has_stopped()) return "";
  const bool probes = plan_.all.Has(FactKind::kAnswered) && healed_.size() > 1;
  for (const std::uint32_t node : healed_) {
    if ((!probes && !Lags(node)) || announcements_.LastHeardOf(node) >= std::max(healed_at_, owed_since_)) continue;
    return core::Texts(core::NodeId{node}, " has announced nothing since ", announcements_.LastHeardOf(node),
                       ": either its adapter has stopped, or the node is stuck");
  }
  return "";
}

void FactRules::AtEnd() {
  const std::string shortfall = announcements_.Shortfall(healed_, last_write_), laggard = SilentLaggard();
  for (const Rule& rule : rules_) {
    if (rule.is_of_healed_core && announcements_.has_stopped()) rule.monitor->excuse = "its facts have stopped";
    if (rule.is_of_healed_core && !laggard.empty()) rule.monitor->excuse = rule.monitor->undecided = laggard;
    if (!shortfall.empty()) rule.monitor->excuse = rule.monitor->undecided = shortfall;
    rule.monitor->details.is_hopeless |= announcements_.is_misused();
  }
  if (!plan_.all.Has(FactKind::kMember)) return;
  // The invariants assume that a node begins with a list of all members. One that never heard of a member that stays
  // down has nothing to detect.
  for (const std::uint32_t node : healed_) {
    for (std::uint32_t other = 0; other < plan_.nodes; ++other) {
      if (announcements_.Knows(node, core::NodeId{other}) || other == node) continue;
      Tell(core::NodeId{node}, facts::MemberSeen{core::NodeId{other}, {}, facts::MemberStatus::kDead}, true);
    }
  }
}

std::string FactRules::LastFacts() const {
  std::string text;
  for (std::uint32_t node = plan_.first; plan_.Covers(node); ++node)
    text += core::Texts(text.empty() ? "" : ", ", core::NodeId{node}, " at ", announcements_.LastHeardOf(node));
  return "the last facts came from " + text + "; if a node's log shows later work, its adapter is to blame";
}

// Without a log, the rules have nothing to check in a run without an election.
void FactRules::NoteAbsentElections(sim::Report& report) const {
  std::vector<std::string> absent;
  for (const auto& [name, times] : report.programs->occasional_facts = announcements_.OccasionalFacts()) {
    if (times == 0) absent.push_back("`" + name + "`");
  }
  if (absent.empty() || report.violation || !report.cut_short.empty()) return;
  const std::string why = "no node has announced " + absl::StrJoin(absent, " or ");
  for (sim::MonitorReport& monitor : report.monitors) {
    if (!Has(monitor.name) || monitor.judged > 0 || monitor.undecided) continue;
    monitor.no_occasion = true;
    monitor.explanation = why;
  }
  report.notes.push_back({"cluster.programs", why + ", so this run has checked no whole election"});
}

// After a betrayal by a disk, the rules keep only their earlier results.
void FactRules::Finish(sim::Report& report) const {
  if (report.violation && std::ranges::count(fact_rules::kOfLaggards, report.violation->monitor) > 0)
    report.notes.push_back({"cluster.programs", LastFacts()});
  // A library may have several bugs under one invariant. Each check of safety is a failure of its own.
  if (report.violation && invariants::HasTraits(report.violation->monitor, invariants::kInCausalOrder))
    report.violation->details.signature = sim::ShapeOf(report.violation->explanation);
  NoteAbsentElections(report);
  std::ranges::sort(report.monitors, {}, &sim::MonitorReport::name);
  // A correct run may well have no snapshot or suspicion, and Shortfall has asked for the other facts.
  std::erase_if(report.announced, [](const auto& fact) {
    return fact.second == 0 && std::ranges::count(core::kTypeNames<AnnouncedFact>, fact.first) > 0;
  });
  if (announcements_.suspended().empty()) return;
  report.notes.push_back({"cluster.programs", "facts were judged only until " + announcements_.suspended()});
  std::erase_if(report.monitors, [&](const sim::MonitorReport& monitor) {
    const auto rule = std::ranges::find(rules_, monitor.name, &Rule::name);
    return rule != rules_.end() && monitor.outcome != sim::Outcome::kViolated &&
           (rule->is_of_healed_core || monitor.judged == 0);
  });
}

}  // namespace tools::programs
