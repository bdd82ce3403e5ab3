// StandbyAccount: a standby gets the requests that the exporter before it fails, and no others
// (opentelemetry-collector-contrib, connector/failoverconnector).
//
// It counts spans. If the primary splits or merges requests, one failed part sends a whole request to the standby, so
// the failed spans are only a lower bound.
#pragma once

#include <algorithm>
#include <cstdint>

#include "tools/binding/witness/receiver_states.h"

namespace tools::witness {

class StandbyAccount {
 public:
  // `place`: the standby's index among the tier's exporters.
  StandbyAccount(const tiers::Tier& tier, std::uint32_t place) : place_(place) {
    const tiers::ExporterConfig& primary = tier.exporters[place - 1];
    const tiers::QueueConfig& entrance = primary.outer ? *primary.outer : primary.queue;
    keeps_requests_whole_ = !entrance.batch && (!primary.resolver || primary.outer);
  }

  // Whether the requests in the exporter's queues are those of its callers.
  static bool CanFollow(const tiers::ExporterConfig& exporter) {
    return !exporter.members_share_file && !(exporter.resolver && exporter.resolver->reroute);
  }

  [[nodiscard]] std::uint32_t primary() const { return place_ - 1; }

  // Call it only for the queues that an exporter's callers enter.
  void On(const facts::QueueChanged& f, bool callers_wait) {
    using Change = facts::QueueChanged::Change;
    if (f.change == Change::kOffered && f.exporter == place_) taken_ += f.spans;
    if (f.exporter != primary()) return;
    if (f.change == Change::kOffered) offered_ += f.spans;
    if (f.failure && (f.change == Change::kRejected || callers_wait)) failed_ += f.spans;
  }

  // The standby must have got every failed span. That waits while the primary holds a caller, since other parts of a
  // failed request may still be open.
  void EndStep(bool primary_holds_caller, const Moment& moment) const {
    const std::uint64_t most = keeps_requests_whole_ || failed_ == 0 ? failed_ : offered_;
    moment.TellAmount(Amount::kNeedlessFailovers, taken_ - std::min(taken_, most), 0);
    const bool stops = moment.step.Is(sim::Lifecycle::kStopAtDeadline);
    if (!primary_holds_caller && !stops)
      moment.TellAmount(Amount::kMissedFailovers, failed_ - std::min(failed_, taken_), 0);
  }

 private:
  std::uint32_t place_;
  bool keeps_requests_whole_{};
  std::uint64_t offered_{}, failed_{};  // spans, at the primary
  std::uint64_t taken_{};               // by the standby
};

}  // namespace tools::witness
