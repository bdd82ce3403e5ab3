// Critical section: the work of a lock holder. It reads the counter, and then increments it `writes` times.
//
// For each increment the holder checks its lease, works, and writes. The check cannot cover a pause during the work, or
// a write that is delayed in the network.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/coordination/resource.h"
#include "protocols/coordination/settings.h"

namespace coordination::inline shipped {

struct ResendTimer {
  bool operator==(const ResendTimer&) const = default;
};

// Its `Config` has `work`, `writes`, `retry` and `ResourceNode()`.
struct CriticalSection {
  enum class Phase : std::uint8_t {
    kSend,     // `access` is to be sent, if the lease allows
    kSent,     // `access` was sent and is unanswered
    kWork,     // the work for `access` is to be done, if the lease allows
    kWorking,  // the lease was checked, and the work is in progress
    kDone,
    kRefused,
  };
  Access access;
  Phase phase = Phase::kSend;

  bool over() const { return phase >= Phase::kDone; }
  // Between its lease check and its write, a holder ignores all news of its session.
  bool working() const { return phase == Phase::kWorking; }
  // False: it is over, or waits for its lease to be extended.
  bool busy() const { return phase == Phase::kSent || phase == Phase::kWorking; }

  // Takes the next step if the lease lasts long enough. Returns the time until which that step relies on the lease.
  std::optional<core::LocalTime> Advance(core::LocalTime deadline, auto& env) {
    if (busy() || over()) return std::nullopt;
    const core::LocalTime until = env.now() + (phase == Phase::kWork ? env.config().work.max : core::Duration{});
    if (until > deadline) return std::nullopt;
    if (phase == Phase::kWork) {
      phase = Phase::kWorking;
      env.Arm(WorkTimer{}, env.config().work);
    } else {
      Send(env);
    }
    return until;
  }

  void On(WorkTimer, auto& env) {
    if (phase == Phase::kWorking) Send(env);
  }
  void On(ResendTimer, auto&) {
    if (phase == Phase::kSent) phase = Phase::kSend;
  }

  void On(const AccessReply& m, auto& env) {
    if (m.holder != access.holder || m.number != access.number || over()) return;
    if (!m.value) {
      phase = Phase::kRefused;
    } else if (access.number >= env.config().writes) {
      phase = Phase::kDone;
    } else {
      ++access.number;
      access.value = *m.value + 1;
      phase = Phase::kWork;
    }
  }

  // Once over(): the last value written, or none if the section did not complete.
  std::optional<std::uint64_t> result() const {
    return phase == Phase::kDone ? std::optional(access.value) : std::nullopt;
  }

 private:
  void Send(auto& env) {
    phase = Phase::kSent;
    env.Send(env.config().ResourceNode(), access);
    env.Arm(ResendTimer{}, {env.config().retry, env.config().retry});
  }
};

inline constexpr const char* kWorkHelp = "time between a holder's lease check and its write";
inline constexpr const char* kWritesHelp =
    "writes in one critical section; with many, the lock acts as a leader election";

}  // namespace coordination::inline shipped
