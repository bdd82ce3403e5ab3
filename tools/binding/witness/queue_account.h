// QueueAccount: one sending queue of a collector, with its attempts (opentelemetry-collector, exporter/exporterhelper).
//
// The collector says which requests enter and leave. The level, the times and each attempt's outcome are the witness's.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "protocols/core/check.h"
#include "tools/binding/witness/moment.h"
#include "tools/binding/witness/receiver_states.h"

namespace tools::witness {

class QueueAccount {
 public:
  struct Role {
    const ReceiverStates* receivers = nullptr;  // null: it forwards to a peer, or is a balancer's outer queue
    std::optional<std::uint32_t> member{};      // it sends only to this one
    bool is_outer = false;
  };
  QueueAccount(const tiers::QueueConfig& config, Role role) : config_(&config), role_(role) {
    if (role.receivers != nullptr) connected_.resize(role.receivers->nodes().count);
  }

  [[nodiscard]] const Role& role() const { return role_; }
  [[nodiscard]] bool is_persistent() const { return config_->persistent; }
  [[nodiscard]] bool Holds(std::uint64_t request) const { return places_.contains(request); }
  [[nodiscard]] bool CallersWait() const { return !config_->enabled || config_->wait_for_result; }
  [[nodiscard]] bool HoldsCaller() const { return offered_ > 0 || (CallersWait() && !places_.empty()); }

  // Whether the end of this request alone decides its caller's result. That excludes a merged request, which has no
  // deadline.
  [[nodiscard]] bool AnswersCaller(const facts::QueueChanged& f) const {
    return f.change == Change::kEnded && DeadlineOf(f) != kNever && !role_.member && !role_.is_outer;
  }

  void Receive(const Answer& answer, const Moment& moment) {
    const auto request = std::ranges::find(sending_, answer.sequence, &Request::sequence);
    if (request != sending_.end() && !request->outcome) End(*request, answer, moment);
  }

  // For an outer queue: a member's queue has failed a request, which may be a part of any of these.
  void MemberFailed(DiscardReason reason) {
    for (Request& request : sending_) {
      request.member_failed = true;
      request.member_refused |= reason == DiscardReason::kRefused || reason == DiscardReason::kTooLarge;
    }
  }

  // Call GroundOf first.
  void On(const facts::QueueChanged& f, const Moment& moment) {
    if (f.change == Change::kOffered) ++offered_;
    if ((f.change == Change::kRejected || f.change == Change::kQueued) && offered_ > 0) --offered_;
    if (f.change == Change::kQueued) Enqueue(f, moment);
    if (f.change == Change::kAttempted) Attempt(f, moment);
    if (f.change == Change::kEnded &&
        std::erase_if(sending_, [&](const Request& r) { return r.number == f.request; }) == 0)
      Take(f.spans);
    if (f.change == Change::kEnded || f.change == Change::kReleased) Release(f);
  }

  // An attempt that got no answer.
  void On(const facts::AttemptEnded& f, const Moment& moment) {
    const auto request = std::ranges::find(sending_, f.request, &Request::number);
    if (request == sending_.end() || request->outcome) return;
    // Only the members' queues can time out, so such an attempt has never reached them.
    if (role_.is_outer && f.outcome == Outcome::kTimeout)
      moment.Tell(facts::WaitContinues{WaitKind::kConsumer, moment.now - request->since, {}});
    if (role_.is_outer) return End(*request, {0, f.outcome, f.retry_after}, moment);
    if (request->to != facts::kNobody) {
      if (role_.receivers == nullptr || !role_.receivers->MayHaveReset(request->to, request->since))
        moment.TellEnded(WaitKind::kAnswer, request->since, TimeoutOf(*request));
    } else if (f.outcome == Outcome::kPermanentError) {
      return End(*request, {0, Outcome::kPermanentError}, moment);  // GroundOf checks its size
    } else {
      TellUnconnected(moment);
    }
    End(*request, {0, Outcome::kRetryableError}, moment);
  }

  // Why the queue may drop this request, for the reason that it gives.
  [[nodiscard]] LossGround GroundOf(const facts::QueueChanged& f, const Moment& moment) const {
    if (f.failure == DiscardReason::kEndpointRemoved && role_.member)
      return LossGround::If(Ground::kRemovedMember, role_.receivers->MayBeRemoved(*role_.member, moment));
    if (f.change == Change::kRejected) return GroundOfRejection(f, moment);
    const auto request = std::ranges::find(sending_, f.request, &Request::number);
    const bool has_tried = request != sending_.end() && request->outcome;
    if (has_tried && request->member_failed && (request->member_refused || !config_->retry.enabled))
      return {Ground::kFailedAttempt, 1};
    if (f.failure == DiscardReason::kShutdown) {
      const bool must_stop = moment.step.Is(sim::Lifecycle::kStopAtDeadline) || (moment.is_draining && has_tried);
      return LossGround::If(Ground::kShutdown, must_stop && !config_->persistent);
    }
    if (f.failure == DiscardReason::kGaveUp && DeadlineOf(f) <= moment.now) return {Ground::kRetryLimit, 1};
    return has_tried ? GroundOfFailure(f, *request) : LossGround{Ground::kFailedAttempt};
  }

  void EndStep(const Moment& moment) {
    const Request* next = nullptr;
    for (const Request& request : sending_) {
      if (request.due != kNever && (next == nullptr || request.due < next->due)) next = &request;
    }
    if (moment.is_draining && config_->persistent) return;  // it keeps its requests for the next start
    if (next != nullptr)
      moment.TellWaiting(next->outcome ? WaitKind::kBackoff : WaitKind::kAnswer, next->since, next->due - next->since);
    const bool is_idle = waiting_ > 0 && sending_.size() < Consumers();
    idle_since_ = is_idle ? std::min(idle_since_, moment.now) : kNever;
    if (is_idle)
      moment.TellWaiting(WaitKind::kConsumer, idle_since_, config_->batch ? config_->batch->flush_timeout : Duration{});
  }

 private:
  using Change = facts::QueueChanged::Change;
  using Outcome = facts::ExportOutcome;

  struct Place {
    std::uint64_t size, spans, bytes;
  };
  struct Request {
    std::uint64_t number{}, sequence{};
    core::NodeId to = facts::kNobody;  // nobody: the attempt was not sent
    LocalTime first{}, deadline{};
    LocalTime since{}, due{};          // of the attempt, or of the back-off
    std::optional<Outcome> outcome{};  // none: the attempt goes on
    Duration interval{}, least_backoff{};
    bool member_failed{}, member_refused{};
  };

  [[nodiscard]] std::uint32_t Consumers() const {
    return config_->enabled ? config_->num_consumers : tiers::kMostConsumers;
  }
  // The caller's deadline applies only if the caller waits. A queued request outlives it.
  [[nodiscard]] LocalTime DeadlineOf(const facts::QueueChanged& f) const { return CallersWait() ? f.deadline : kNever; }
  [[nodiscard]] Duration TimeoutOf(const Request& request) const {
    return std::min(request.since + config_->timeout, request.deadline) - request.since;
  }
  [[nodiscard]] bool IsRetryable(std::optional<Outcome> outcome) const {
    return outcome == Outcome::kRetryableError ||
           (outcome == Outcome::kPartialSuccess && config_->retry.partial_success);
  }
  [[nodiscard]] std::uint64_t SizeOf(const facts::QueueChanged& f) const {
    if (!config_->enabled) return 0;
    if (config_->sizer == tiers::Sizer::kRequests) return 1;
    return config_->sizer == tiers::Sizer::kItems ? f.spans : f.bytes;
  }

  // The level must stay within `queue_size`. A start is exempt, since a damaged disk may bring back requests that had
  // left.
  void Enqueue(const facts::QueueChanged& f, const Moment& moment) {
    places_.emplace_hint(places_.end(), f.request, Place{SizeOf(f), f.spans, f.bytes});
    bytes_ += f.bytes;
    level_ += SizeOf(f);
    waiting_ += f.spans;
    if (!moment.step.Is(sim::Lifecycle::kStart)) moment.TellAmount(Amount::kQueue, level_, config_->queue_size);
  }
  void Take(std::uint64_t spans) {
    waiting_ -= std::min(waiting_, spans);
    idle_since_ = kNever;
  }
  void Release(const facts::QueueChanged& f) {
    const auto place = places_.find(f.request);
    if (place == places_.end()) return;  // it is a merged request
    place->second.spans -= std::min(place->second.spans, f.spans);
    if (place->second.spans > 0) return;
    CHECK(level_ >= place->second.size && bytes_ >= place->second.bytes);
    level_ -= place->second.size;
    bytes_ -= place->second.bytes;
    places_.erase(place);
  }

  Request& Begin(const facts::QueueChanged& f, const Moment& moment) {
    Take(f.spans);
    moment.TellAmount(Amount::kConsumers, sending_.size() + 1, Consumers());
    if (const auto& batch = config_->batch; batch && batch->max_size > 0 && batch->sizer == tiers::Sizer::kItems)
      moment.TellAmount(Amount::kBatch, f.spans, batch->max_size);
    return sending_.emplace_back(Request{.number = f.request,
                                         .first = moment.now,
                                         .deadline = DeadlineOf(f),
                                         .interval = config_->retry.initial_interval});
  }

  void Attempt(const facts::QueueChanged& f, const Moment& moment) {
    const auto known = std::ranges::find(sending_, f.request, &Request::number);
    if (known != sending_.end()) {
      moment.TellAmount(Amount::kAttempts, config_->retry.enabled && IsRetryable(known->outcome) ? 0 : 1, 0);
      moment.TellEnded(WaitKind::kBackoff, known->since, known->least_backoff);
    }
    Request& request = known != sending_.end() ? *known : Begin(f, moment);
    const auto& exports = moment.step.exports;
    const auto sent =
        std::ranges::find_if(exports, [&](const auto& one) { return one.message->sequence == f.sequence; });
    request.to = sent != exports.end() ? sent->to : facts::kNobody;
    if (role_.receivers != nullptr && role_.receivers->nodes().Contains(request.to))
      connected_[role_.receivers->nodes().MemberOf(request.to)] = moment.now;
    request.sequence = f.sequence;
    request.outcome.reset();
    request.member_failed = request.member_refused = false;
    request.since = moment.now;
    request.due = role_.is_outer ? kNever : moment.now + TimeoutOf(request);
  }

  // cenkalti/backoff, NextBackOff; OTLP specification, "Throttling".
  void End(Request& request, const Answer& answer, const Moment& moment) const {
    constexpr std::int64_t kThousandths = 1000;
    const tiers::RetryConfig& retry = config_->retry;
    const Duration jitter = request.interval * retry.randomization_factor / kThousandths;
    request.outcome = answer.outcome;
    request.since = moment.now;
    request.least_backoff = std::max(request.interval - jitter, answer.retry_after);
    request.due = moment.now + std::max(request.interval + jitter, answer.retry_after);
    request.interval = std::min(request.interval / kThousandths * retry.multiplier, retry.max_interval);
    if (request.interval < std::chrono::milliseconds(1)) request.interval = retry.initial_interval;
  }

  void TellUnconnected(const Moment& moment) const {
    for (std::uint32_t member = 0; role_.receivers != nullptr && member < role_.receivers->nodes().count; ++member) {
      if (role_.member.value_or(member) == member) role_.receivers->TellUnconnected(member, connected_[member], moment);
    }
  }

  [[nodiscard]] LossGround GroundOfRejection(const facts::QueueChanged& f, const Moment& moment) const {
    const std::uint64_t too_much = std::uint64_t{config_->queue_size} + 1;
    if (f.failure == DiscardReason::kShutdown) return LossGround::If(Ground::kShutdown, moment.is_draining);
    if (f.failure == DiscardReason::kTooLarge) return {Ground::kSize, SizeOf(f), too_much};
    if (f.failure == DiscardReason::kDiskFull) {
      const bool is_full = bytes_ >= config_->max_stored_bytes || moment.step.context->devices->DiskIsFull();
      return LossGround::If(Ground::kFullDisk, config_->persistent && is_full);
    }
    if (f.failure != DiscardReason::kQueueFull) return {Ground::kSetting};
    if (config_->block_on_overflow && f.deadline > moment.now) return {Ground::kPlaceTimeout};
    return {Ground::kQueueLevel, level_ + SizeOf(f), too_much};
  }

  // An exporter gives up as soon as its next attempt would be too late (exporterhelper, retry_sender.go).
  [[nodiscard]] LossGround GroundOfFailure(const facts::QueueChanged& f, const Request& request) const {
    if (f.failure == DiscardReason::kTooLarge) {
      const bool must_fit_batch = f.spans == 1 && config_->batch && config_->batch->drops_oversized;
      const std::uint64_t most = must_fit_batch ? config_->batch->max_size : UINT64_MAX - 1;
      return {Ground::kSize, f.bytes, std::min(config_->max_request_bytes, most) + 1};
    }
    if (f.failure == DiscardReason::kRefused)
      return LossGround::If(Ground::kPermanentError,
                            request.outcome == Outcome::kPermanentError && request.to != facts::kNobody);
    if (f.failure != DiscardReason::kGaveUp) return {Ground::kSetting};
    if (!IsRetryable(request.outcome)) return {Ground::kFailedAttempt};
    if (!config_->retry.enabled || request.due > request.deadline) return {Ground::kRetryLimit, 1};
    const Duration limit = config_->retry.max_elapsed_time;
    return limit > Duration{} ? RetryTime(request.due - request.first, limit) : LossGround{Ground::kRetryLimit};
  }

  const tiers::QueueConfig* config_;
  Role role_;
  std::uint64_t offered_{};  // requests whose callers wait for a place
  core::Map<std::uint64_t, Place> places_;
  std::uint64_t level_{}, bytes_{};
  std::uint64_t waiting_{};  // spans that no consumer has taken
  core::List<Request> sending_;
  core::List<LocalTime> connected_;  // by receiver: when an attempt was last sent to it
  LocalTime idle_since_ = kNever;    // spans wait although a consumer is free
};

}  // namespace tools::witness
