#include "tools/running/fact_logs/applicability.h"

#include <algorithm>

#include "protocols/core/facts/pipeline_facts.h"

namespace tools::fact_logs {
namespace {

using invariants::FactTag;
using invariants::TagOf;

template <class Variant>
bool IsIn(FactTag tag) {
  return std::ranges::count(invariants::internal::kTagsOf<Variant>, tag) > 0;
}

// The logs show restarts. No disk is ever replaced, since the logs of a node are all of one data folder.
using OfStarts = std::variant<facts::Crashed, facts::Restarted, facts::DiskReplaced>;
using OnlySelecting = std::variant<facts::LeasesHold, facts::StoreKeepsSpans>;
using OfClients = std::variant<facts::Invoked, facts::Returned, facts::Abandoned>;
using OfLiveness = std::variant<facts::InCore, facts::Closing, facts::TimeToSettle, facts::Timely, facts::Calm,
                                facts::ProbeSent, facts::ProbeAnswered>;

const FactType* LoggedType(FactTag tag, const ClusterFacts& cluster) {
  const auto found = std::ranges::find(cluster.logged, tag, &FactType::tag);
  return found == cluster.logged.end() ? nullptr : *found;
}

std::string WhyUnknown(FactTag tag, const std::string& name, const ClusterFacts& cluster) {
  if (IsIn<OfStarts>(tag)) return "";
  if (IsIn<facts::Engine>(tag)) return "it needs " + name + ", which only the simulator announces";
  const FactType* type = LoggedType(tag, cluster);
  if (type == nullptr) return "it needs the facts of applications, which keep no logs";
  if (std::ranges::count(cluster.silent, tag) > 0) return "no node announces " + name + " with these parameters";
  if (type->read == nullptr) return name + " cannot be read; a struct that prints itself needs kPlainFields";
  return "";
}

}  // namespace

bool Concerns(const invariants::Monitor& monitor, const ClusterFacts& cluster) {
  return std::ranges::all_of(monitor.Facts(), [&](FactTag tag) {
    if (LoggedType(tag, cluster) != nullptr || IsIn<facts::Engine>(tag) || IsIn<OnlySelecting>(tag)) return true;
    if (cluster.of_collectors.empty() || IsIn<facts::OfTiers>(tag)) return false;
    return IsIn<facts::OfPipelines>(tag) || std::ranges::count(cluster.of_collectors, monitor.NameOf(tag)) > 0;
  });
}

std::string WhyNotApplicable(const invariants::Invariant& invariant, const invariants::Monitor& monitor,
                             const ClusterFacts& cluster) {
  const std::vector<FactTag> tags = monitor.Facts();
  const invariants::Demands demands = monitor.demands();
  if (std::ranges::any_of(tags, IsIn<OfLiveness>)) return "it checks liveness, and logs do not show when faults end";
  if (std::ranges::count(tags, TagOf<facts::LeasesHold>()) > 0) return "it needs true time";
  if (std::ranges::any_of(tags, IsIn<OfClients>)) return "it needs the facts of clients, which keep no logs";
  // An invariant that holds in any causal order takes the time only to date its violation.
  const bool only_dates = invariant.shipped && (invariant.traits & invariants::kInCausalOrder) != 0;
  if (demands.true_time && !only_dates) return "it needs true time";
  for (const FactTag tag : tags) {
    if (std::string why = WhyUnknown(tag, std::string(monitor.NameOf(tag)), cluster); !why.empty()) return why;
  }
  if ((invariant.traits & invariants::kInCausalOrder) != 0) return "";
  if (invariant.shipped || demands.real_time_order) return "it may rely on the real-time order of unrelated facts";
  return demands.end_of_run ? "its AtEnd may check liveness, and logs can end at any moment" : "";
}

}  // namespace tools::fact_logs
