// Promises: guarantees that a protocol states (core::Needs), with the bounds that follow from a run's settings.
//
// No node announces them. Each is supplied once, at the start of a run with clients, if the settings allow for it
// (tools/binding/promises.cc). An invariant that names a promise applies only to such runs.
#pragma once

#include <cstdint>

#include "protocols/core/types.h"

namespace facts {

// `recovery` is always the protocol's recovery timeout.
struct EveryMemberServes {
  core::Duration recovery{};
};
struct MinorityServes {};
struct MinorityStops {
  core::Duration within{};
};
// A member catches up with a steady leader `within` this time, and one `round` more for each `batch` of entries.
struct CatchUpPromised {
  core::Duration recovery{}, within{}, round{};
  std::uint32_t batch = 1;
};
struct LeaderKept {
  core::Duration recovery{};
};
// A member that has begun to serve answers each request before its client times out.
struct AnswersPromised {
  core::Duration recovery{};
};
// The links deliver each message once and in order, and an idle cluster sends messages at this interval.
struct MessageBudget {
  core::Duration recovery{}, heartbeat{};
};
// Healthy members exchange updates `within` this time.
struct SpreadPromised {
  core::Duration recovery{}, within{};
};
struct OwnCopyRead {};
// The longest probe and suspicion in true time, and the time in which two linked members exchange their views.
struct DetectionPromised {
  core::Duration probe{}, suspicion{}, exchange{};
};
// Without faults, any work that has begun is done `within` this time.
struct RecoveryPromised {
  core::Duration recovery{}, within{};
};

}  // namespace facts
