// AdmissionAccount: the exports and spans that one collector may turn away, and the memory that it may need
// (opentelemetry-collector, receiver/otlpreceiver and processor/memorylimiterprocessor).
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>

#include "protocols/core/fingerprint_map.h"
#include "protocols/tracing/span_ref.h"
#include "tools/binding/witness/receiver_states.h"

namespace tools::witness {

// An injected fault justifies a refusal. A permanent refusal needs a permanent fault.
inline LossGround GroundOfInjected(const collector::ExportRefused& refusal, const Step& step) {
  return LossGround::If(Ground::kSetting, step.injected && (step.injected->permanent || !refusal.permanent));
}

class AdmissionAccount {
 public:
  explicit AdmissionAccount(const tiers::Tier& tier) : tier_(&tier) {}

  void BeginStep(const Moment& moment) {
    accepted_ = 0;
    has_read_export_ = false;
    if (moment.step.Is(sim::Lifecycle::kStart)) {
      level_ = {};
      owes_error_ = owes_failure_ = false;
      failed_ = 0;
    }
    if (moment.step.cause != Step::Cause::kExport) return;
    largest_export_ = std::max<std::uint64_t>(largest_export_, moment.step.request.batch.encoded_size());
    memory_before_ = std::min(level_.memory, MostMemoryOf(level_.owed));
    if (tier_->memory_limiter && memory_before_ >= SoftLimit()) last_full_ = moment.now;
  }

  void On(const facts::SpanAccepted& f) { accepted_ += static_cast<std::uint64_t>(std::popcount(f.destinations)); }
  void On(const facts::CollectorLevel& f) { level_ = f; }  // hop-conservation checks its count
  // An exporter without a standby has failed these spans.
  void Failed(std::uint64_t spans, bool caller_waits) {
    failed_ += spans;
    owes_failure_ |= caller_waits && CallersAreSenders();
  }
  void FailedPermanently(bool caller_waits) {
    may_pass_on_error_ = true;
    owes_error_ |=
        caller_waits && CallersAreSenders() && std::ranges::none_of(tier_->exporters, &tiers::ExporterConfig::standby);
  }
  // Call it when no exporter holds a caller. A sender that is not told of a failure forgets its spans, and one that is
  // not told of a permanent error retries (OTLP specification, "Failures").
  void TellHiddenError(const Moment& moment) {
    if ((owes_error_ || owes_failure_) && !moment.is_draining) moment.TellAmount(Amount::kHiddenErrors, 1, 0);
    owes_error_ = owes_failure_ = false;
  }

  [[nodiscard]] LossGround GroundOfKill() const {
    if (tier_->memory.container_limit == 0) return {Ground::kSetting};
    return {Ground::kMemory, MostMemoryOf(level_.owed + accepted_), tier_->memory.container_limit};
  }

  // A collector may reject an invalid or oversized span of its latest export. A replica may also reject those of
  // earlier exports, because it rejects them again when it answers.
  LossGround GroundOfRejection(const core::Fingerprint& content, const Step& step) {
    if (step.cause == Step::Cause::kExport && !std::exchange(has_read_export_, true)) {
      if (!tier_->replicates()) invalid_ = {};
      for (const tracing::SpanRef& span : tracing::Split(step.request.batch)) {
        const bool is_oversized = tier_->max_span_size > 0 && span.encoded_size() > tier_->max_span_size;
        if (is_oversized || !span.summary().valid) invalid_.TryEmplace(span.summary().content);
      }
    }
    return LossGround::If(Ground::kInvalidSpan, invalid_.Find(content) != nullptr);
  }

  // A refusal needs a ground at the export's arrival, or else it must pass on an exporter's error. The ground still
  // counts if the step has accepted spans, since they may belong to older work.
  void EndStep(const Moment& moment) {
    const Step& step = moment.step;
    for (const auto& [to, refusal] : step.refusals) {
      const bool has_just_arrived =
          step.cause == Step::Cause::kExport && to == step.from && refusal->sequence == step.request.sequence;
      const LossGround ground = has_just_arrived ? GroundOfRefusal(*refusal, moment) : LossGround{};
      if (has_just_arrived && (accepted_ == 0 || ground.seen >= ground.needed)) {
        moment.Tell(facts::RefusalSeen{refusal->permanent, ground});
      } else if (refusal->permanent) {
        owes_error_ = false;
        moment.Tell(facts::RefusalSeen{true, LossGround::If(Ground::kPermanentError, may_pass_on_error_)});
      } else {
        PassOnFailure(moment);
      }
      owes_failure_ = false;
    }
    for (const auto& [to, answer] : step.answers) {
      if (answer->status != collector::ExportStatus::kOk) PassOnFailure(moment);
    }
  }

 private:
  // Without a processor, the caller of an exporter is the sender itself.
  [[nodiscard]] bool CallersAreSenders() const { return !tier_->decides() && !tier_->batch; }
  // Each failed export has at least one failed span of its own.
  void PassOnFailure(const Moment& moment) {
    moment.Tell(facts::RefusalSeen{false, {Ground::kFailedExporter, failed_}});
    failed_ -= std::min<std::uint64_t>(failed_, 1);
    owes_failure_ = false;
  }

  [[nodiscard]] std::uint64_t SoftLimit() const { return tier_->memory_limiter->soft_limit * tier_->memory.span_bytes; }
  // At worst, each span is a trace of its own and as large as a whole export.
  [[nodiscard]] std::uint64_t MostMemoryOf(std::uint64_t spans) const {
    return tier_->memory.HeapOf(spans, spans * largest_export_, spans);
  }

  [[nodiscard]] LossGround GroundOfRefusal(const collector::ExportRefused& refusal, const Moment& moment) const {
    const bool is_too_large = moment.step.request.batch.encoded_size() > tier_->max_export_bytes;
    if (is_too_large || (moment.is_draining && !refusal.permanent)) return {Ground::kSetting, 1};
    const auto& limiter = tier_->memory_limiter;
    if (moment.step.injected || !limiter || (refusal.permanent && !limiter->permanent))
      return GroundOfInjected(refusal, moment.step);
    const bool was_full = last_full_ && moment.now - *last_full_ <= limiter->check_interval;
    return {Ground::kMemory, was_full ? SoftLimit() : memory_before_, SoftLimit()};
  }

  const tiers::Tier* tier_;
  facts::CollectorLevel level_;
  std::uint64_t largest_export_{};  // bytes
  std::optional<LocalTime> last_full_;
  bool may_pass_on_error_ = false, owes_error_ = false, owes_failure_ = false;
  std::uint64_t failed_{};  // spans, less one for each failure that was passed on
  core::FingerprintMap<core::None> invalid_;
  // Of the current step.
  std::uint64_t accepted_{}, memory_before_{};
  bool has_read_export_ = false;
};

}  // namespace tools::witness
