// Promises: guarantees that a protocol states (core::Needs), with the bounds that follow from a run's settings.
//
// No node announces them. Each is supplied once, at the start of a run, if the settings allow for it
// (tools/binding/applicability/guarantees.h). An invariant that names a promise applies only to such runs.
#pragma once

#include <cstdint>

#include "protocols/core/types.h"

namespace facts {

// `recovery` is always the protocol's recovery timeout.
struct EveryMemberServes {
  core::Duration recovery{};
  std::uint32_t attempts = 1;  // one less may all be lost by chance
};
struct MinorityServes {};
struct MinorityStops {
  core::Duration within{};
};
// A member catches up with a steady leader `within` this time, and one `round` more for each `batch` of entries.
struct CatchUpPromised {
  core::Duration recovery{}, within{}, round{};
  std::uint32_t batch = 1;
  core::Duration snapshots{};  // more, if the leader may have compacted entries that the member lacks
  core::Duration per_span{};   // and then this much more for each span so far
  // On lossy links, these shorter times apply from the member's last lost packet. 0: the links lose none.
  core::Duration lossless_within{}, lossless_round{};
};
struct LeaderKept {
  core::Duration recovery{};
};
// A steady member answers each request `within` this time, which is before its client times out.
struct AnswersPromised {
  core::Duration recovery{}, within{};
};
// Unless it is lost, a request or its reply takes at most this long.
struct RefusalsPromised {
  core::Duration delivery{};
};
// Unless one is lost, a message and its answer take at most this long.
struct PromptnessPromised {
  core::Duration recovery{}, answer{};
};
// The links deliver each message once and in order, and an idle cluster sends messages at this interval.
struct MessageBudget {
  core::Duration recovery{}, heartbeat{};
};
// Healthy members exchange updates `within` this time.
struct SpreadPromised {
  core::Duration recovery{}, within{};
  core::Duration per_span{};  // more for each span so far, since a member may have to fetch them all
};
struct OwnCopyRead {};
// The longest probe and suspicion in true time, and the time in which two linked members exchange their views.
struct DetectionPromised {
  core::Duration probe{}, suspicion{}, exchange{};
};
// Without faults, any work that has begun is done `within` this time.
struct RecoveryPromised {
  core::Duration recovery{}, within{};
  core::Duration per_span{};  // as in SpreadPromised
};

}  // namespace facts
