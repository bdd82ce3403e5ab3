// TierRepeats: how often one tier may send each span (OTLP specification, "Duplicate Data" and "Failures").
//
// Each arrival of a span allows one export for each path out of the tier. An attempt that fails does not count: it got
// a retryable error, was unanswered for its timeout, or lost its connection. Any further copy needs a setback after the
// span's first arrival. That is a restart that reads spans from disk, or a failed request that goes to another queue.
// So a run without failures allows no repeat.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "invariants/column.h"
#include "invariants/span_ledger.h"
#include "protocols/tracing/decision.h"
#include "tools/binding/witness/receiver_states.h"

namespace tools::witness {

class TierRepeats {
 public:
  explicit TierRepeats(const tiers::Tier& tier)
      : tier_(&tier), reads_disk_(tier.assemble.has_value()), attempts_(tier.nodes.count) {
    for (const tiers::ExporterConfig& exporter : tier.exporters) {
      paths_ += exporter.standby || exporter.alternates ? 0 : 1;
      reads_disk_ |= exporter.queue.persistent || (exporter.outer && exporter.outer->persistent);
      reroutes_ |= exporter.standby || exporter.outer || (exporter.resolver && exporter.resolver->reroute);
      retries_partial_success_ |= exporter.queue.retry.partial_success;
    }
    paths_ = std::max<std::uint64_t>(paths_, 1);  // a store's sampler may hand a span over
  }

  void Judge(const Moment& moment) {
    const Step& step = moment.step;
    if (tier_->exporters.empty() && !tier_->hands_over()) return;
    std::vector<Attempt>& open = attempts_[tier_->nodes.MemberOf(moment.node())];
    if (step.cause == Step::Cause::kExport) Receive(step.request.batch, moment);
    CountSetbacks(moment);
    const Answer answer = Answer::In(step);
    std::erase_if(open, [&](const Attempt& attempt) {
      const bool is_answered = attempt.sequence == answer.sequence;
      const bool has_failed = (is_answered && IsRetried(answer.outcome)) || IsBroken(attempt, moment);
      if (has_failed) Discount(attempt.batch, moment);
      return has_failed || is_answered;
    });
    for (const auto& [to, message] : step.exports) {
      if (tracing::HasDecisions(message->batch)) continue;
      Send(message->batch, moment);
      open.push_back({message->sequence, message->batch, to, moment.PeerAt(to), moment.now + TimeoutAt(to)});
    }
  }

 private:
  struct Attempt {
    std::uint64_t sequence;
    tracing::Batch batch;
    core::NodeId to;
    core::Peer receiver;  // when it was sent
    LocalTime due;
  };

  // Calls `f(number, content)`. A span that no application emitted violates hop-conservation.
  template <class F>
  static void ForEachSpan(const tracing::Batch& batch, const Moment& moment, F f) {
    const invariants::SpanIndex& index = moment.panel.logs().ledger().index();
    index.Prefetch(batch.spans());
    for (const tracing::SpanSummary& span : batch.spans()) {
      if (const std::uint32_t number = index.Find(span.content); number != invariants::Numbering::kNone)
        f(number, span.content);
    }
  }

  void Receive(const tracing::Batch& batch, const Moment& moment) {
    ForEachSpan(batch, moment, [&](std::uint32_t span, const core::Fingerprint& /*content*/) {
      if (received_.Set(span, received_[span] + 1) == 0 && setbacks_ > 0) earlier_setbacks_.Set(span, setbacks_);
    });
  }

  // justified-loss checks the reason for each failed request.
  void CountSetbacks(const Moment& moment) {
    if (reads_disk_ && moment.step.Is(sim::Lifecycle::kStart) && moment.panel.now() > core::TrueTime{}) ++setbacks_;
    if (!reroutes_) return;
    moment.ForEachClaim([&]<class F>(const F& f) {
      if constexpr (std::is_same_v<F, facts::QueueChanged>) setbacks_ += f.failure ? 1 : 0;
    });
  }

  [[nodiscard]] bool IsRetried(facts::ExportOutcome outcome) const {
    return outcome == facts::ExportOutcome::kRetryableError ||
           (outcome == facts::ExportOutcome::kPartialSuccess && retries_partial_success_);
  }
  // Across a partition, a sender cannot tell which process its connection leads to.
  static bool IsBroken(const Attempt& attempt, const Moment& moment) {
    if (moment.now >= attempt.due || !attempt.receiver.reachable) return true;
    if (moment.step.cause != Step::Cause::kTimer) return false;
    const core::Peer receiver = moment.PeerAt(attempt.to);
    return !receiver.reachable || receiver.incarnation != attempt.receiver.incarnation;
  }
  [[nodiscard]] Duration TimeoutAt(core::NodeId receiver) const {
    if (tier_->nodes.Contains(receiver)) return tier_->forwarding.timeout;
    Duration least = tiers::kNoTimeout;
    for (const tiers::ExporterConfig& exporter : tier_->exporters) {
      if (exporter.receivers.Contains(receiver)) least = std::min(least, exporter.queue.timeout);
    }
    return least;
  }

  void Discount(const tracing::Batch& batch, const Moment& moment) {
    ForEachSpan(batch, moment, [&](std::uint32_t span, const core::Fingerprint& /*content*/) {
      if (const std::uint64_t sent = sent_[span]; sent > 0) sent_.Set(span, sent - 1);
    });
  }

  void Send(const tracing::Batch& batch, const Moment& moment) {
    facts::SpanSent worst;
    ForEachSpan(batch, moment, [&](std::uint32_t span, const core::Fingerprint& content) {
      const std::uint64_t received = received_[span], sent = sent_[span] + 1;
      sent_.Set(span, sent);
      const std::uint64_t most = received * paths_ * RoundsAfter(setbacks_ - earlier_setbacks_[span]);
      if (worst.sent == 0 || sent + worst.most > worst.sent + most) worst = {content, received, sent, most};
    });
    if (worst.sent > 0) moment.Tell(worst);
  }

  // Each setback may send every copy again. If spans move between two places on disk, a crash may also add a copy.
  [[nodiscard]] std::uint64_t RoundsAfter(std::uint64_t setbacks) const {
    const bool adds_copies = reads_disk_ && (reroutes_ || tier_->assemble);
    return (1 + setbacks) * (adds_copies ? 1 + setbacks : 1);
  }

  const tiers::Tier* tier_;
  std::uint64_t paths_{};
  bool reads_disk_, reroutes_{}, retries_partial_success_{};
  std::vector<std::vector<Attempt>> attempts_;  // by member: without an answer
  std::uint64_t setbacks_{};
  invariants::Column received_, sent_, earlier_setbacks_;  // by span
};

}  // namespace tools::witness
