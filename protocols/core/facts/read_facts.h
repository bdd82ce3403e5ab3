// Facts of reads that bypass the log.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/core/membership.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace facts {

// A majority of these voters has promised not to vote in a later epoch yet. It does not fit a protocol in which the new
// leader waits for the lease to end.
struct LeaseVoters {
  std::uint64_t old_voters{};  // as in core::Membership; 0: no lease, or too many voters
  std::uint64_t new_voters{};

  static LeaseVoters Of(const core::Membership& members) {
    return members.beyond == 0 ? LeaseVoters{members.old_voters, members.new_voters} : LeaseVoters{};
  }
};

// This leader has confirmed its leadership, by a majority or by its lease. Any node that has applied the log up to
// `index` may now answer the read.
struct ReadPermitted {
  core::RequestId request;
  core::Index index;
  LeaseVoters lease{};

  // Conversations compare this text.
  void AppendTo(std::string& text) const { text += core::Texts("ReadPermitted{", request, " ", index, "}"); }
};

// Never announced, and only selects invariants: it is silent in runs whose clocks or disks may break a lease.
struct LeasesHold {};

}  // namespace facts
