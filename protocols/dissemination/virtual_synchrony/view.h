// Views, and the coordinator's state during a view change.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/clocks/vector_clock.h"
#include "protocols/convergence/causal_delivery.h"
#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"

namespace virtual_synchrony::inline shipped {

using clocks::VectorClock;
using core::Epoch;
using core::Index;
using core::NodeId;

inline bool IsAmong(NodeId node, const core::List<NodeId>& nodes) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

// A view's number in the chain, from 1, and its members.
struct View {
  Index number;
  core::List<NodeId> members;  // sorted

  bool Has(NodeId node) const { return IsAmong(node, members); }
  // Whether `has(node)` is true for a majority of the members.
  template <class Predicate>
  bool HasMajority(Predicate&& has) const {
    const auto have = std::count_if(members.begin(), members.end(), has);
    return have >= static_cast<std::ptrdiff_t>(core::Majority(static_cast<std::uint32_t>(members.size())));
  }
};

// The value that a view's members decide, once: the next view, and the updates to execute before installing it.
template <machines::Convergent M>
struct Successor {
  View view;
  core::List<NodeId> joined;              // its members that were not in the previous view
  VectorClock cut;                        // every member executes exactly these before it installs the view
  core::List<convergence::Data<M>> data;  // the updates in `cut` that some survivor lacks
};

// An acceptor's durable vote.
template <machines::Convergent M>
struct Vote {
  Epoch ballot;
  Successor<M> successor;
};

// The coordinator's state, from its Flush on.
template <machines::Convergent M>
struct Change {
  Epoch ballot;
  std::uint64_t since{};                   // when the change began, in pauses
  core::Map<NodeId, VectorClock> reports;  // the progress of the stopped nodes, which form the next view
  convergence::DataByDot<M> data;          // the updates from the reports, and those kept here
  std::optional<Vote<M>> vote;             // the highest that an acceptor reported
  std::optional<Successor<M>> proposal;    // none: reports are still coming
  core::List<NodeId> agreed;               // acceptors that have voted for the proposal

  bool HasReportOf(NodeId node) const { return reports.count(node) > 0; }

  // The nodes that reported become the members. The cut is the union of the updates that they executed.
  Successor<M> After(const View& view) const {
    Successor<M> next;
    next.view.number = view.number + 1;
    core::Map<NodeId, VectorClock> survivors;
    for (const auto& [node, executed] : reports) {
      next.view.members.push_back(node);
      next.cut.Join(executed);
      if (view.Has(node)) {
        survivors.emplace(node, executed);
      } else {
        next.joined.push_back(node);
      }
    }
    const VectorClock everywhere = convergence::ReachedByAll(next.cut, survivors);
    for (const auto& [dot, one] : data) {
      if (!convergence::IsIn(dot, everywhere)) next.data.push_back(one);
    }
    return next;
  }
};

}  // namespace virtual_synchrony::inline shipped
