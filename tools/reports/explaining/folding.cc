#include "tools/reports/explaining/folding.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "invariants/invariant.h"
#include "protocols/core/facts/election_facts.h"
#include "protocols/core/facts/log_facts.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace tools {
namespace folding {
namespace {

using Layer = sim::Timeline::InnerNode;
using Kind = sim::Timeline::Kind;

using ConsensusFact =
    std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::LeaderFollowed,
                 facts::EntryAppended, facts::LogTruncated, facts::LogRecovered, facts::MatchAdvanced, facts::Committed,
                 facts::EntryApplied, facts::RequestAcknowledged, facts::CommandExecuted, facts::SnapshotTaken,
                 facts::SnapshotRestored, facts::MembershipAdopted, facts::LeadershipTransferred, facts::ReadPermitted,
                 facts::BallotPromised, facts::VotesRecovered, facts::ValueRecovered, facts::ValueProposed,
                 facts::ValueAccepted, facts::ValueChosen, facts::CurrentEpochSet, facts::TransactionBroadcast,
                 facts::TransactionDelivered>;

bool Has(std::span<const std::string_view> names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

bool IsFactAmong(const sim::Entry& entry, std::span<const std::string_view> names) {
  return entry.kind == sim::Entry::Kind::kFact && Has(names, entry.type);
}

std::vector<std::string_view> FactsHeardBy(const std::string& name) {
  const invariants::Invariant* invariant = invariants::Find(name);
  if (invariant == nullptr) return {};
  const std::unique_ptr<invariants::Monitor> monitor = invariant->make();
  std::vector<std::string_view> heard;
  for (const invariants::FactTag tag : monitor->Facts()) heard.push_back(monitor->NameOf(tag));
  return heard;
}

bool Blames(const std::string& invariant, const Layer& layer, const Explanation& told) {
  const std::vector<std::string_view> heard = FactsHeardBy(invariant);
  for (const std::string_view fact : heard) {
    if (Has(core::kTypeNames<ConsensusFact>, fact)) return true;
  }
  for (const sim::Entry& entry : told.steps.back().entries) {
    if (IsFactAmong(entry, heard) && IsFactAmong(entry, layer.facts)) return true;
  }
  return std::ranges::none_of(told.report.announced, [&](const auto& counted) {
    return Has(heard, counted.first) && !Has(layer.facts, counted.first);
  });
}

bool MayFold(const Layer& layer, const Explanation& told) {
  return Has(layer.facts, core::TypeName<facts::LeaderElected>()) &&
         !Blames(told.report.violation->monitor, layer, told) &&
         std::ranges::none_of(told.report.monitors, [&](const sim::MonitorReport& monitor) {
           return monitor.outcome == sim::Outcome::kViolated && Blames(monitor.name, layer, told);
         });
}

// Decides about the steps of one explanation, in order.
class StepFolder {
 public:
  StepFolder(const Layer& layer, const sim::Report& report)
      : layer_(layer), timeline_(*report.timeline), heard_(FactsHeardBy(report.violation->monitor)) {
    for (const sim::Timeline::Change& change : timeline_.changes) {
      if (change.event > timeline_.changes_from && IsFieldOfLayer(timeline_.fields[change.field], layer.field))
        replicas_.insert(change.node);
    }
  }

  bool Folds(const Step& step) {
    const sim::Timeline::Event& event = timeline_.events[step.event];
    if (event.places.size() != 1 || !replicas_.contains(event.places.front())) return false;
    const auto is_inside = [&](const std::string& field) { return IsFieldOfLayer(field, layer_.field); };
    if (HasNews(event) || step.seen || !std::ranges::all_of(step.fields, is_inside)) return false;
    if (event.kind == Kind::kTimer || event.kind == Kind::kSync)
      return !step.changes.empty() || event.entries.size() > 1;
    const sim::Entry& first = event.entries.front();
    return first.kind == sim::Entry::Kind::kMessage && Has(layer_.messages, first.type);
  }

 private:
  // Every replica announces the effects of a command. Only the first is news, unless the invariant listens to them.
  bool HasNews(const sim::Timeline::Event& event) {
    const sim::Timeline::Endpoint node = event.places.front();
    bool has_effects = false, repeats = false;
    for (const sim::Entry& entry : std::span(event.entries).subspan(1)) {
      if (AnnouncesConsensus(entry)) continue;
      if (!IsFactAmong(entry, layer_.facts) || IsFactAmong(entry, heard_)) return true;
      has_effects = true;
      if (first_announcer_.try_emplace(entry.phrase != nullptr ? entry.type : entry.content, node).first->second !=
          node)
        repeats = true;
    }
    return has_effects && !repeats;
  }

  const Layer& layer_;
  const sim::Timeline& timeline_;
  const std::vector<std::string_view> heard_;
  std::set<sim::Timeline::Endpoint> replicas_;                           // the nodes that run the layer
  std::map<std::string_view, sim::Timeline::Endpoint> first_announcer_;  // by the fact's text
};

}  // namespace
}  // namespace folding

void FoldConsensus(Explanation& explanation) {
  if (explanation.steps.empty()) return;
  for (const sim::Timeline::InnerNode& layer : explanation.report.timeline->inner_nodes) {
    if (!folding::MayFold(layer, explanation)) continue;
    folding::StepFolder folder(layer, explanation.report);
    for (Step& step : explanation.steps) {
      step.folded = step.event < explanation.report.violation->event && folder.Folds(step);
      if (step.folded) explanation.folded_layer = layer.field;
    }
    if (!explanation.folded_layer.empty()) return;
  }
}

bool AnnouncesConsensus(const sim::Entry& entry) {
  return folding::IsFactAmong(entry, core::kTypeNames<folding::ConsensusFact>);
}

bool IsFieldOfLayer(std::string_view field, std::string_view layer) {
  return field.starts_with(layer) && field.substr(layer.size()).starts_with('.');
}

}  // namespace tools
