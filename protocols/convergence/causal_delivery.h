// Causal delivery (Birman, Schiper & Stephenson, "Lightweight causal and atomic group multicast", 1991, §5.1). An
// update carries its writer's vector clock, and no node executes it before the updates in that clock.
//
// Nothing is executed out of order, so one number per writer describes all updates that a node has executed: its
// progress. An early update waits. An executed update is kept for the nodes that lack it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "protocols/clocks/vector_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/node_map.h"
#include "protocols/convergence/repair_budget.h"
#include "protocols/convergence/store.h"
#include "protocols/core/pool.h"
#include "protocols/machines/machine.h"

namespace convergence::inline shipped {

using clocks::VectorClock;

template <machines::Convergent M>
struct Data {
  Update<M> update;
  VectorClock causes;  // the updates that its writer had executed
};

template <machines::Convergent M>
using DataByDot = core::Map<Dot, Data<M>>;

inline bool IsIn(const Dot& dot, const VectorClock& clock) { return dot.number <= clock[dot.node]; }

// Records which peers we have asked for missing updates, and at which progress.
//
// A node that receives a full batch immediately asks for the next, even if few updates in it were new. Another peer may
// have supplied them first and have no more. But the node asks only after its last request was answered, and only once
// for the same progress. Otherwise each duplicated packet would start another exchange, and these would multiply.
struct OpenFetches {
  static constexpr std::string_view kStoredName = "Inquiries";
  struct Inquiry {
    std::uint64_t executed{};  // our total progress when we asked
    bool open{};               // no answer has come
    std::uint64_t period{};    // in which we asked; in a later one the answer counts as lost
  };
  NodeMap<Inquiry> last;            // by peer
  core::List<core::NodeId> lately;  // peers asked for a pending update's causes since the last timer
  NodeMap<RepairBudget> budgets{};  // for our answers to each peer
  std::uint64_t period{};           // the number of timers so far

  void Ask(core::NodeId whom, const VectorClock& progress) { last[whom] = {Total(progress), true, period}; }
  void Answered(core::NodeId whom) {
    const auto at = last.find(whom);
    if (at != last.end()) at->second.open = false;
  }
  bool MayAsk(core::NodeId whom, const VectorClock& progress) const {
    const auto at = last.find(whom);
    if (at == last.end()) return true;
    const bool awaited = at->second.open && at->second.period == period;
    return !awaited && at->second.executed != Total(progress);
  }
  // True: this peer has not been asked since the last timer.
  bool BeginLately(core::NodeId whom) {
    if (std::find(lately.begin(), lately.end(), whom) != lately.end()) return false;
    lately.push_back(whom);
    return true;
  }
  // Allows lost requests to be retried.
  void OnTimer() {
    lately.clear();
    ++period;
  }

 private:
  static std::uint64_t Total(const VectorClock& progress) {
    std::uint64_t total = 0;
    for (const auto& count : progress.counts) total += count.events;
    return total;
  }
};

// Whether the update can be executed after `delivered`: it is its writer's next, and all its causes are executed (§5.1,
// step 2).
template <machines::Convergent M>
bool IsDue(const Data<M>& data, const VectorClock& delivered) {
  const Dot& dot = data.update.dot;
  if (dot.number != delivered[dot.node] + 1) return false;
  return std::all_of(data.causes.counts.begin(), data.causes.counts.end(),
                     [&](const auto& cause) { return cause.events <= delivered[cause.process]; });
}

// Buffers an update until it is due. An update that was already executed is dropped. So is an early update if the
// buffer is full; it will be requested again.
template <machines::Convergent M>
void TakePending(const Data<M>& data, const VectorClock& delivered, std::size_t most, DataByDot<M>& pending) {
  if (IsIn(data.update.dot, delivered)) return;
  if (pending.size() >= most && !IsDue(data, delivered)) return;
  pending.emplace(data.update.dot, data);
}

// Calls `execute(data)`, which must advance `delivered`, until no pending update is due. Only each writer's next update
// can be due.
template <machines::Convergent M, class Execute>
void DeliverPending(const VectorClock& delivered, DataByDot<M>& pending, Execute&& execute) {
  for (auto at = pending.begin(); at != pending.end();) {
    if (!IsDue(at->second, delivered)) {
      at = pending.upper_bound(Dot{at->first.node, ~std::uint64_t{}});
      continue;
    }
    const Data<M> data = std::move(at->second);
    pending.erase(at);
    execute(data);
    at = pending.begin();  // others may have waited for it
  }
}

// Up to `most` kept updates that a peer at `delivered` lacks; `progress` is our own. They are in causal order, so the
// peer can execute even a small batch without waiting for later ones.
template <machines::Convergent M>
core::List<Data<M>> Beyond(const DataByDot<M>& kept, const VectorClock& progress, VectorClock delivered,
                           std::size_t most) {
  if (delivered.Covers(progress)) return {};
  core::List<Data<M>> beyond;
  for (bool more = true; more && beyond.size() < most;) {
    more = false;
    for (const auto& count : progress.counts) {
      const auto next = kept.find(Dot{count.process, delivered[count.process] + 1});
      if (next == kept.end() || beyond.size() == most || !IsDue(next->second, delivered)) continue;
      beyond.push_back(next->second);
      delivered.Tick(count.process);
      more = true;
    }
  }
  return beyond;
}

// The maximum number of messages in one answer. With only one, a lagging node would gain one batch per round trip.
inline constexpr int kMostAnswers = 8;

// Like Beyond, in batches of `most` updates. Calls `send(data)` for every batch but the last, and returns the last.
template <machines::Convergent M, class Send>
core::List<Data<M>> LastBeyond(const DataByDot<M>& kept, const VectorClock& progress, VectorClock delivered,
                               std::size_t most, Send&& send) {
  core::List<Data<M>> batch = Beyond(kept, progress, delivered, most);
  for (int sent = 1; sent < kMostAnswers && batch.size() == most; ++sent) {
    for (const Data<M>& data : batch) delivered.Tick(data.update.dot.node);
    core::List<Data<M>> next = Beyond(kept, progress, delivered, most);
    if (next.empty()) break;
    send(std::exchange(batch, std::move(next)));
  }
  return batch;
}

// Like LastBeyond, but as far as the budget for the peer `to` allows. A short budget gets one batch.
template <machines::Convergent M, class Send>
core::List<Data<M>> LastWithin(RepairBudget& budget, core::NodeId to, const DataByDot<M>& kept,
                               const VectorClock& progress, const VectorClock& delivered, std::size_t most,
                               Send&& send) {
  const std::size_t granted = budget.Grant(LearnedBy(to, delivered), kMostAnswers * most);
  const auto send_and_count = [&](core::List<Data<M>> data) {
    budget.unpaid += data.size();
    send(std::move(data));
  };
  core::List<Data<M>> last = 2 * granted > kMostAnswers * most
                                 ? LastBeyond(kept, progress, delivered, most, send_and_count)
                                 : Beyond(kept, progress, delivered, std::min(most, granted));
  budget.unpaid += last.size();
  return last;
}

// Like Beyond, but as far as the budget for the peer `to` allows.
template <machines::Convergent M>
core::List<Data<M>> Within(RepairBudget& budget, core::NodeId to, const DataByDot<M>& kept, const VectorClock& progress,
                           const VectorClock& delivered, std::size_t most) {
  const std::size_t granted = budget.Grant(LearnedBy(to, delivered), kMostAnswers * most);
  core::List<Data<M>> batch = Beyond(kept, progress, delivered, std::min(most, granted));
  budget.unpaid += batch.size();
  return batch;
}

// The pointwise minimum of `progress` and the clocks of `others`.
template <class Others>
VectorClock ReachedByAll(const VectorClock& progress, const Others& others) {
  VectorClock all = progress;
  for (const auto& [node, clock] : others) {
    if (clock.Covers(all)) continue;
    for (auto& count : all.counts) count.events = std::min(count.events, clock[count.process]);
    core::EraseIf(all.counts, [](const auto& count) { return count.events == 0; });
  }
  return all;
}

}  // namespace convergence::inline shipped
