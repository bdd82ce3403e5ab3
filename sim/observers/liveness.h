// Liveness: detects during a run that the cluster has stopped making progress.
//
// Waiting is not a failure while faults are active, nor is silence while no work is pending. Time counts as stalled
// only while work is pending, the cluster is undisturbed, and nothing is committed or answered. Work is pending while a
// client waits or an application holds spans. This class only observes: it affects neither the run's decisions nor the
// digest.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/types.h"
#include "sim/observers/caller_update.h"

namespace sim {

class Liveness {
 public:
  explicit Liveness(std::uint32_t nodes = 0, std::uint32_t clients = 0) : held_(nodes), wants_(clients) {}

  template <class F>
  void Learn(std::uint32_t, const F&, core::TrueTime) {}
  template <FactOfCaller F>
  void Learn(std::uint32_t caller, const F& f, core::TrueTime now) {
    using Step = CallerUpdate::Step;
    const CallerUpdate update = CallerUpdateOf(f);
    if (update.step == Step::kCreated) ++spans_;
    if (update.step == Step::kAccepted) moved_ = now;  // a tier may legitimately pass no span on to the cluster
    if (!update.holds || update.relay) return;
    Owe(*update.holds, held_[caller], now);
    held_[caller] = *update.holds;
  }
  void Learn(std::uint32_t, const facts::Committed&, core::TrueTime now) { moved_ = now; }
  // A protocol without consensus commits nothing.
  void Learn(std::uint32_t, const facts::UpdateAcknowledged&, core::TrueTime now) { moved_ = now; }
  // A crash loses the spans that an application held. They are no longer pending, and the loss is counted elsewhere.
  void Crashed(std::uint32_t node, core::TrueTime now) {
    Owe(0, held_[node], now);
    held_[node] = 0;
  }

  // A client has pending work until it is served or becomes idle (`BecomeIdle`), however often it is refused or times
  // out.
  void Asked(std::uint32_t client, core::TrueTime now) { SetWants(client, 1, now); }
  void BecomeIdle(std::uint32_t client, core::TrueTime now) { SetWants(client, 0, now); }
  void Served(std::uint32_t client, core::TrueTime now) {
    moved_ = now;  // a read may be answered without anything being committed
    BecomeIdle(client, now);
  }
  // A client that asks no other node was refused. In a cluster that has worked, its node may merely be a removed
  // member, or a follower that forwards nothing.
  void StickyClientRefused(core::TrueTime now) {
    if (moved_ > core::TrueTime{}) moved_ = now;
  }

  // A fault begins or ends. `calm`: no fault remains. `now` is in the future if the fault's effects last until then.
  void Disturbed(core::TrueTime now, bool calm) {
    calm_ = calm;
    calm_since_ = now;
  }

  std::uint64_t owed() const { return owed_; }
  std::uint64_t spans() const { return spans_; }  // emitted so far
  core::Duration StalledFor(core::TrueTime now) const {
    if (!calm_ || owed_ == 0) return {};
    return now - std::min(now, std::max({calm_since_, moved_, owed_since_}));
  }

 private:
  void Owe(std::uint64_t more, std::uint64_t less, core::TrueTime now) {
    if (owed_ == 0 && more > 0) owed_since_ = now;
    owed_ = owed_ + more - less;
  }

  void SetWants(std::uint32_t client, std::uint8_t wants, core::TrueTime now) {
    Owe(wants, wants_[client], now);
    wants_[client] = wants;
  }

  std::vector<std::uint64_t> held_;  // spans, by application
  std::vector<std::uint8_t> wants_;  // by client
  std::uint64_t owed_ = 0;
  core::TrueTime owed_since_{};
  core::TrueTime moved_{};  // the time of the last commit or answer
  core::TrueTime calm_since_{};
  bool calm_ = true;
  std::uint64_t spans_ = 0;
};

}  // namespace sim
