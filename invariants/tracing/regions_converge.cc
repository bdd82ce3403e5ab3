// Regions converge: replicas that have merged the same reports of a trace, in any order, have the same record of it.
// After settling, all replicas of one store have merged the same reports.
#include <optional>

#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"

namespace invariants::regions_converge {
namespace {

struct RegionsConverge {
  static constexpr Traits kTraits = kOfPace;
  // A set of reports is represented by the sum of their stamps' hashes.
  struct Replica {
    core::FingerprintMap<std::uint64_t> by_trace;
    std::uint64_t all{};
    std::uint64_t count{};
    std::uint32_t tier{};
  };
  core::Map<core::NodeId, Replica> replicas;
  core::Map<core::NodeId, std::uint32_t> tiers;
  core::FingerprintMap<std::uint64_t> records;  // by set of reports
  facts::TimeToSettle settle;
  std::optional<std::uint64_t> merged_late;  // reports, since the closing phase began

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorStarted& f) {
    tiers[node] = f.tier;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ReplicaStarted&) {
    replicas[node] = {};
    replicas[node].tier = tiers[node];
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ReportMerged& f, const LogViews& logs) {
    const facts::TraceId trace = logs.ledger().TraceOf(f.content);
    Replica& replica = replicas[node];
    replica.all += f.stamp;
    ++replica.count;
    if (merged_late) ++*merged_late;
    const std::uint64_t reports = replica.by_trace[core::FingerprintOf(trace)] += f.stamp;
    const auto [record, first] = records.TryEmplace(core::FingerprintOf(reports), f.record);
    if (first) return Ruling::Noted();
    if (*record == f.record) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " has a different record of ", TraceText(trace),
                                      " than a replica with the same reports had"));
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    merged_late = 0;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    auto first_of_tier = replicas.begin();
    for (const auto& [node, replica] : replicas) {
      if (replica.tier != first_of_tier->second.tier) first_of_tier = replicas.find(node);
      const auto& [other, theirs] = *first_of_tier;
      if (replica.all == theirs.all) {
        rulings.push_back(Ruling::Fine());
        continue;
      }
      const std::string problem = core::Texts(other, " and ", node, " end with different reports; they have merged ",
                                              theirs.count, " and ", replica.count);
      rulings.push_back(merged_late > 0U ? JudgeSlow(settle, problem, theirs.count + replica.count, *merged_late)
                                         : JudgeWaiting(settle, "tiers", problem));
    }
    return rulings;
  }
};

void Tell(Story& story, std::uint64_t record) {
  story(3, facts::ReportMerged{.content = {1, 1}, .stamp = 1, .record = 1});
  story(3, facts::ReportMerged{.content = {2, 2}, .stamp = 2, .record = 3});
  story(4, facts::ReportMerged{.content = {2, 2}, .stamp = 2, .record = 2});
  story(4, facts::ReportMerged{.content = {1, 1}, .stamp = 1, .record = record});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, 3); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("regions-converge", RegionsConverge,
                   "replicas with the same reports of a trace have the same record, and all end with the same reports",
                   "Shapiro et al., Conflict-free Replicated Data Types (strong eventual consistency)",
                   facts::ReplicaStarted, facts::ReportMerged, facts::TimeToSettle, facts::CollectorStarted,
                   facts::Closing);

}  // namespace
}  // namespace invariants::regions_converge
