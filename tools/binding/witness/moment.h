// Moment: a step with the node's times, and the way to the invariants.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <variant>

#include "invariants/panel.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "tools/binding/witness/step.h"

namespace tools::witness {

using core::Duration;
using core::LocalTime;
using facts::DiscardReason;
using facts::LossGround;
using facts::WaitKind;
using Amount = facts::AmountSeen::Kind;
using Ground = LossGround::Kind;

template <class F, class... Facts>
consteval std::size_t IndexIn(std::type_identity<std::variant<Facts...>> /*variant*/) {
  static_assert(core::AlternativeOf<F, std::variant<Facts...>>);
  constexpr std::array kIsIt{std::is_same_v<F, Facts>...};
  return static_cast<std::size_t>(std::find(kIsIt.begin(), kIsIt.end(), true) - kIsIt.begin());
}

inline constexpr LocalTime kNever = LocalTime::max();

inline LossGround RetryTime(Duration used, Duration allowed) {
  return {Ground::kRetryTime, static_cast<std::uint64_t>(used.count()), static_cast<std::uint64_t>(allowed.count())};
}

struct Moment {
  const Step& step;
  invariants::Panel& panel;
  LocalTime now{};
  LocalTime wakes = kNever;  // when the node's next timer is due
  Duration lateness{};       // of all its timers so far
  bool is_draining = false;

  [[nodiscard]] core::NodeId node() const { return step.context->self; }
  [[nodiscard]] core::Peer PeerAt(core::NodeId other) const { return step.context->devices->PeerAt(other); }
  // A clock that stops while a timer is overdue. On it, a chain of timers takes the sum of their lengths.
  [[nodiscard]] LocalTime punctual() const { return now - lateness; }

  template <class F>
  void Tell(const F& fact) const {
    constexpr std::size_t kIndex = IndexIn<F>(std::type_identity<Supplied>());
    panel.OnSupplied(node(), kIndex, &fact);
  }
  void TellAmount(Amount kind, std::uint64_t amount, std::uint64_t most) const {
    Tell(facts::AmountSeen{kind, amount, most});
  }
  void TellEnded(WaitKind kind, LocalTime since, Duration least) const {
    Tell(facts::WaitEnded{kind, now - since, least});
  }
  // Reports a wait that outlasts this step, unless a timer is overdue and may yet end it.
  void TellWaiting(WaitKind kind, LocalTime since, Duration most) const {
    if (wakes > now) Tell(facts::WaitContinues{kind, wakes == kNever ? Duration::max() : wakes - since, most});
  }

  template <class F>
  void ForEachClaim(F f) const {
    for (const Step::Claim& claim : step.claims) core::Visit([&](const auto* fact) { f(*fact); }, claim);
  }
};

// The answer that a step delivers, if any.
struct Answer {
  std::uint64_t sequence{};  // 0: none
  facts::ExportOutcome outcome{};
  Duration retry_after{};

  // OTLP specification, "Full Success", "Partial Success" and "Failures".
  static Answer In(const Step& step) {
    using facts::ExportOutcome;
    if (step.cause == Step::Cause::kRefusal) {
      const auto& [sequence, permanent, retry_after] = step.refusal;
      return {sequence, permanent ? ExportOutcome::kPermanentError : ExportOutcome::kRetryableError, retry_after};
    }
    if (step.cause != Step::Cause::kAnswer) return {};
    if (step.answer.status != collector::ExportStatus::kOk)
      return {step.answer.sequence, ExportOutcome::kRetryableError};
    return {step.answer.sequence, step.answer.rejected > 0 ? ExportOutcome::kPartialSuccess : ExportOutcome::kSuccess};
  }
};

}  // namespace tools::witness
