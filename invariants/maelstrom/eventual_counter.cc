// Eventual counter: each final read is the sum of all acknowledged adds, and of some whose outcome is unknown.
//
// The checker of the model `counter` demands linearizability, which these workloads do not promise.
#include <algorithm>
#include <map>

#include "invariants/maelstrom/final_reads.h"

namespace invariants::eventual_counter {
namespace {

// Closed ranges of integers, from the key to the value, with gaps between them.
using Ranges = std::map<std::int64_t, std::int64_t>;

// The sums with and without `delta`.
Ranges PerhapsAdd(const Ranges& sums, std::int64_t delta) {
  Ranges all = sums;
  for (const auto& [low, high] : sums) {
    std::int64_t& end = all.try_emplace(low + delta, high + delta).first->second;
    end = std::max(end, high + delta);
  }
  Ranges merged;
  for (const auto& [low, high] : all) {
    if (merged.empty() || low > merged.rbegin()->second + 1) merged[low] = high;
    merged.rbegin()->second = std::max(merged.rbegin()->second, high);
  }
  return merged;
}

struct EventualCounter {
  FinalReads reads;
  std::optional<std::int64_t> acknowledged;  // the sum, once there is an add

  template <class F>
  Ruling On(core::NodeId node, const F& f, core::TrueTime now) {
    return reads.On(node, f, now);
  }
  Ruling On(core::NodeId node, const facts::ServesCounter&, core::TrueTime) { return reads.Serves(node); }
  Ruling On(core::NodeId, const facts::OperationEnded& f, core::TrueTime now) {
    const std::optional<std::int64_t> delta = reads.End(f, now);
    if (delta && f.outcome == facts::OperationEnded::Outcome::kOk) acknowledged = acknowledged.value_or(0) + *delta;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const {
    if (!acknowledged) return {};
    Ranges sums{{*acknowledged, *acknowledged}};
    for (const auto& [request, delta] : reads.open_adds) sums = PerhapsAdd(sums, delta);
    return reads.Judge([&](const std::vector<std::int64_t>& values) { return Problem(values.front(), sums); });
  }

 private:
  std::string Problem(std::int64_t value, const Ranges& sums) const {
    for (const auto& [low, high] : sums) {
      if (low <= value && value <= high) return "";
    }
    std::string problem = core::Texts("is ", value, ", while the acknowledged adds sum to ", *acknowledged);
    if (!reads.open_adds.empty()) problem += " and those with unknown outcomes cannot explain the difference";
    return problem;
  }
};

void Accepted(Story& story) { TellOfFinalRead(story, {7}); }
void Rejected(Story& story) { TellOfFinalRead(story, {14}); }
REGISTER_INVARIANT("eventual-counter", EventualCounter,
                   "a final read sums all acknowledged adds, and some with unknown outcomes",
                   "Maelstrom, g-counter and pn-counter", facts::ServesCounter, facts::OperationCalled,
                   facts::OperationEnded, facts::InCore, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::eventual_counter
