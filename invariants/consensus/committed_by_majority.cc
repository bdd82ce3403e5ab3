// Committed by a majority: every committed entry is in the logs of a majority of the voters.
//
// It is checked at each new highest commit index, at each election, at each recovery of a program and at the end. A
// disk that lost data is thus found when the loss matters. The majority need not include the node that commits
// (Ongaro's thesis, §10.2.1).
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::committed_by_majority {
namespace {

struct CommittedByMajority {
  static constexpr Traits kTraits = kInCausalOrder;
  using OptionalFacts = std::variant<facts::CommittedUnsaved, facts::LogComplete>;
  core::Index furthest;  // the highest committed entry, and its chain
  std::uint64_t chain{};

  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs) {
    if (f.index <= furthest || f.index.value > logs[node].size()) return Ruling::Noted();
    furthest = f.index;
    chain = logs[node].ChainAt(f.index);
    return Judge(logs);
  }
  Ruling On(core::NodeId, const facts::LeaderElected&, const LogViews& logs) {
    return furthest.value == 0 ? Ruling::Noted() : Judge(logs);
  }
  Ruling On(core::NodeId /*node*/, const facts::CommittedUnsaved& f, const LogViews& logs) {
    return On(f.holder, facts::Committed{f.index, f.epoch}, logs);
  }
  Ruling On(core::NodeId /*node*/, const facts::LogComplete& /*f*/, const LogViews& logs) {
    return furthest.value == 0 ? Ruling::Noted() : Judge(logs);
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    if (furthest.value > 0) rulings.push_back(Judge(logs));
    return rulings;
  }

  // LogViews stores the logs. Listing this fact excludes Paxos, whose slots may have holes.
  Ruling On(core::NodeId, const facts::LogRecovered&) { return Ruling::Noted(); }

 private:
  Ruling Judge(const LogViews& logs) const {
    const auto holds = [&](core::NodeId node) { return logs[node].Holds(furthest, chain); };
    if (logs.HasMajority(holds)) return Ruling::Fine();
    std::string holders;
    for (std::uint32_t node = 0; node < logs.members(); ++node) {
      if (holds(core::NodeId{node})) holders += " " + core::Text(core::NodeId{node});
    }
    return Ruling::Broken("the log up to " + core::Text(furthest) + " is committed, and " +
                          (holders.empty() ? "on no disk" : "on the disks of" + holders + " only"));
  }
};

void TellThree(Story& story, std::uint32_t holders) {
  for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::LogRecovered{});
  for (std::uint32_t node = 0; node < holders; ++node) story(node, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(0, facts::Committed{{1}, {1}});
}
void Accepted(Story& story) { TellThree(story, 2); }
void Rejected(Story& story) { TellThree(story, 1); }
REGISTER_INVARIANT("committed-by-majority", CommittedByMajority,
                   "a committed entry is and stays in the logs of a majority of the voters",
                   "etcd, etcdraft.tla, QuorumLogInv", facts::Committed, facts::LeaderElected, facts::LogRecovered);

}  // namespace
}  // namespace invariants::committed_by_majority
