// Transaction tally: how many transactions commit, and for how long participants are blocked with their locks held.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "sim/report.h"

namespace tools {

class TransactionTally {
 public:
  void On(core::NodeId, const facts::TransactionBegun&, core::TrueTime) { ++counts_.begun; }
  void On(core::NodeId, const facts::CommitRecorded& f, core::TrueTime) {
    committed_[core::FingerprintOf(f.id)] = true;
  }
  void On(core::NodeId node, const facts::TransactionPrepared& f, core::TrueTime now);
  void On(core::NodeId node, const facts::ParticipantBlocked& f, core::TrueTime);
  void On(core::NodeId node, const facts::TransactionFinished& f, core::TrueTime now);
  void On(core::NodeId node, const facts::ParticipantRecovered& f, core::TrueTime now);
  void On(core::NodeId node, const facts::Crashed&, core::TrueTime now);

  // At the end of the run.
  sim::TransactionCounts Counts(core::TrueTime now) const;

 private:
  struct Wait {
    core::TrueTime since;
    std::uint64_t locks = 0;
    bool blocked = false;
  };
  using Waits = core::Map<std::pair<core::NodeId, facts::TransactionId>, Wait>;

  static void Count(const Waits::value_type& wait, core::TrueTime until, sim::TransactionCounts& counts);

  sim::TransactionCounts counts_;
  Waits waits_;
  core::FingerprintMap<bool> committed_;
  std::set<facts::TransactionId> blocked_;
};

void AddTransactionCounts(const sim::TransactionCounts& from, sim::TransactionCounts& to);

}  // namespace tools
