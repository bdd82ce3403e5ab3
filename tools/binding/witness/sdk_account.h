// SdkAccount: the queue and the export of one application (OpenTelemetry specification, "Batching processor"; OTLP
// specification, "Failures" and "Throttling").
//
// A refused connection puts no message on the wire. The exporter's word for such an attempt counts only while one of
// its collectors really refuses connections.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/collector/tiers/topology.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/check.h"
#include "protocols/core/queue.h"
#include "tools/binding/witness/moment.h"

namespace tools::witness {

class SdkAccount {
 public:
  struct Role {
    collector::tiers::Nodes collectors;
    bool batches{};  // false: it replays whole exports
    bool fails_over{};
  };
  SdkAccount(const collector::ExporterConfig& config, Role role) : config_(&config), role_(role) {}

  void Judge(const Moment& moment) {
    Receive(Answer::In(moment.step), moment);
    facts::ExporterLevel level{};
    ended_ = 0;
    moment.ForEachClaim([&]<class F>(const F& f) {
      if constexpr (std::is_same_v<F, facts::SpanEmitted>) held_.push_back(moment.now);
      if constexpr (std::is_same_v<F, facts::SpanConfirmed>) EndOldest();
      if constexpr (std::is_same_v<F, facts::SpanDropped>) Drop(f, moment);
      if constexpr (std::is_same_v<F, facts::ExporterLevel>) level = f;
    });
    if (ended_ > 0) {
      export_.reset();
      free_since_ = moment.now;
    }
    for (const auto& sent : moment.step.exports) Send(sent, moment);
    if (moment.step.exports.empty()) FollowSilently(level, moment);
    export_ ? AwaitExport(*export_, moment) : AwaitBatch(moment);
  }

 private:
  struct Export {
    LocalTime began{};
    std::uint64_t sequence{}, spans{};  // 0 until it is seen on the wire
    core::NodeId to = facts::kNobody;
    std::uint32_t incarnation{};
    LocalTime since{};  // the attempt or the back-off began
    bool has_failed{}, is_over{};
    Duration interval{}, retry_after{};
  };

  void Receive(const Answer& answer, const Moment& moment) {
    outcome_.reset();
    if (!export_ || export_->spans == 0 || answer.sequence == 0 || answer.sequence != export_->sequence) return;
    outcome_ = answer.outcome;
    if (answer.outcome != facts::ExportOutcome::kRetryableError) export_->is_over = true;
    if (!export_->has_failed) Fail(answer.retry_after, moment);
  }

  void Fail(Duration retry_after, const Moment& moment) {
    CHECK(export_ && !export_->has_failed);
    export_->has_failed = true;
    export_->since = moment.now;
    export_->retry_after = retry_after;
    if (moment.now - export_->began >= RetryLimit()) export_->is_over = true;
  }

  static Duration OrForever(Duration limit) { return limit > Duration{} ? limit : Duration::max(); }
  [[nodiscard]] Duration RetryLimit() const {
    return std::min(OrForever(config_->give_up), OrForever(config_->deadline));
  }
  // `wait`, cut short by the export's deadline.
  [[nodiscard]] Duration Within(Duration wait, const Export& current) const {
    return std::min(wait, OrForever(config_->deadline) - (current.since - current.began));
  }

  void EndOldest() {
    ++ended_;
    if (!held_.empty()) held_.pop_front();
  }
  [[nodiscard]] std::uint64_t Queued() const {
    return held_.size() - std::min<std::uint64_t>(held_.size(), export_ ? export_->spans : 0);
  }

  void Drop(const facts::SpanDropped& f, const Moment& moment) {
    moment.Tell(facts::DropSeen{static_cast<DiscardReason>(f.reason), GroundOf(f.reason, moment), 1, f.content});
    if (f.reason != facts::DropReason::kQueueFull) return EndOldest();
    if (!held_.empty()) held_.pop_back();
  }

  [[nodiscard]] LossGround GroundOf(facts::DropReason reason, const Moment& moment) const {
    using facts::DropReason;
    if (reason == DropReason::kQueueFull) return {Ground::kQueueLevel, Queued(), std::uint64_t{config_->max_queue} + 1};
    if (reason == DropReason::kShutdown)
      return LossGround::If(Ground::kShutdown, moment.step.Is(sim::Lifecycle::kStopAtDeadline));
    const bool is_exported = export_ && (export_->spans == 0 || ended_ < export_->spans);
    if (!is_exported) return {Ground::kFailedAttempt};
    if (reason == DropReason::kRefused)
      return LossGround::If(Ground::kPermanentError, outcome_ == facts::ExportOutcome::kPermanentError);
    // A generated span is valid. A collector that rejects it for its size counts that loss itself.
    if (reason == DropReason::kRejected)
      return LossGround::If(Ground::kInvalidSpan, !role_.batches && outcome_ == facts::ExportOutcome::kPartialSuccess);
    if (RetryLimit() == Duration::max()) return {Ground::kRetryLimit};
    return RetryTime(moment.now - export_->began, RetryLimit());
  }

  void Attempt(const Moment& moment) {
    if (export_) {
      moment.TellAmount(Amount::kAttempts, export_->is_over ? 1 : 0, 0);
      const Duration least = Within(std::max(export_->interval / 2, export_->retry_after), *export_);
      moment.TellEnded(WaitKind::kBackoff, export_->has_failed ? export_->since : moment.now, least);
      export_->interval = std::min(export_->interval * 3 / 2, config_->max_backoff);
    } else {
      export_ = Export{.began = moment.now, .interval = std::min(config_->initial_backoff, config_->max_backoff)};
    }
    export_->since = moment.now;
    export_->has_failed = false;
  }

  void Send(const Step::Sent<collector::Export>& sent, const Moment& moment) {
    Attempt(moment);
    if (role_.fails_over && sent.to == export_->to) moment.TellAmount(Amount::kAttemptsAtOne, 2, 1);
    export_->sequence = sent.message->sequence;
    export_->spans = sent.message->batch.spans().size();
    export_->to = sent.to;
    export_->incarnation = moment.PeerAt(sent.to).incarnation;
    if (role_.batches) moment.TellAmount(Amount::kBatch, export_->spans, config_->max_batch);
  }

  // Follows a step that sends no export: it may be a timeout, a reset or a refused connection. The level tells which,
  // except in a shutdown, which flushes without announcing one.
  void FollowSilently(const facts::ExporterLevel& level, const Moment& moment) {
    const bool tries = export_ ? level.retried : !held_.empty() && (level.waits || moment.is_draining);
    if (tries && AnyRefuses(moment)) {
      Attempt(moment);
      export_->to = facts::kNobody;
      return Fail({}, moment);
    }
    if (!export_ || export_->has_failed || !level.pauses) return;
    if (moment.PeerAt(export_->to).incarnation == export_->incarnation)
      moment.TellEnded(WaitKind::kAnswer, export_->since, Within(config_->timeout, *export_));
    Fail({}, moment);
  }

  [[nodiscard]] bool AnyRefuses(const Moment& moment) const {
    for (std::uint32_t member = 0; member < role_.collectors.count; ++member) {
      const core::Peer peer = moment.PeerAt(role_.collectors[member]);
      if (peer.reachable && !peer.listens) return true;
    }
    return false;
  }

  void AwaitExport(const Export& current, const Moment& moment) const {
    if (current.spans > 0) moment.TellAmount(Amount::kQueue, Queued(), config_->max_queue);
    if (!current.has_failed)
      return moment.TellWaiting(WaitKind::kAnswer, current.since, Within(config_->timeout, current));
    moment.TellWaiting(WaitKind::kBackoff, current.since,
                       Within(std::max(current.interval * 3 / 2, current.retry_after), current));
  }

  // A full batch must leave at once. If a call's early report has filled it, it may wait for the next timer.
  void AwaitBatch(const Moment& moment) const {
    if (held_.empty()) return;
    const bool is_full = held_.size() >= config_->max_batch && moment.step.cause != Step::Cause::kCall;
    if (is_full || moment.is_draining || !role_.batches) return moment.TellWaiting(WaitKind::kSchedule, moment.now, {});
    moment.TellWaiting(WaitKind::kSchedule, held_.front(),
                       std::max(config_->schedule_delay, free_since_ - held_.front()));
  }

  const collector::ExporterConfig* config_;
  Role role_;
  core::Queue<LocalTime> held_;  // when each span was emitted; those of the export come first
  std::optional<Export> export_;
  LocalTime free_since_{};
  // Of the current step.
  std::optional<facts::ExportOutcome> outcome_;
  std::uint64_t ended_{};  // spans
};

}  // namespace tools::witness
