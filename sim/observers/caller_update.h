// CallerUpdate: the meaning of a fact for a caller, which waits until it is served.
//
// The engine knows when its own clients wait. An application or a collector is a node, so it tells through its facts.
// Only this file knows those facts: another kind of caller needs only another overload of CallerUpdateOf.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/tier_facts.h"

namespace sim {

struct CallerUpdate {
  // The step that one item of work has taken.
  enum class Step : std::uint8_t {
    kNone,
    kCreated,
    kAccepted,   // a relay has taken it over
    kServed,     // the receiver has processed it, even if it found the item invalid
    kRefused,    // the receiver has answered that it will never process it
    kAbandoned,  // the caller has stopped waiting
  };
  Step step = Step::kNone;
  std::optional<std::uint64_t> holds{};  // the caller's items from now on, sent or not
  bool waits = false;                    // with `holds`: it has sent some, and has no answer yet
  bool relay = false;                    // it passes on the work of other callers, who no longer wait for it
};

constexpr CallerUpdate CallerUpdateOf(const facts::SpanEmitted&) { return {CallerUpdate::Step::kCreated}; }
constexpr CallerUpdate CallerUpdateOf(const facts::ExporterLevel& f) { return {.holds = f.held, .waits = f.waits}; }
constexpr CallerUpdate CallerUpdateOf(const facts::SpanConfirmed&) { return {CallerUpdate::Step::kServed}; }
constexpr CallerUpdate CallerUpdateOf(const facts::SpanDropped& f) {
  if (f.reason == facts::DropReason::kQueueFull) return {};  // it was never exported
  if (f.reason == facts::DropReason::kRejected) return {CallerUpdate::Step::kServed};
  return {f.reason == facts::DropReason::kRefused ? CallerUpdate::Step::kRefused : CallerUpdate::Step::kAbandoned};
}

constexpr CallerUpdate CallerUpdateOf(const facts::SpanAccepted&) {
  return {.step = CallerUpdate::Step::kAccepted, .relay = true};
}
constexpr CallerUpdate CallerUpdateOf(const facts::CollectorLevel& f) { return {.holds = f.owed, .relay = true}; }
constexpr CallerUpdate CallerUpdateOf(const facts::SpanForwarded&) {
  return {.step = CallerUpdate::Step::kServed, .relay = true};
}

template <class F>
concept FactOfCaller = requires(const F& f) {
  sim::CallerUpdateOf(f);
};

}  // namespace sim
