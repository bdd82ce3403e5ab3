// Critical section: what the holder of a lock does. It reads the counter, and then increments it `writes` times.
//
// Before each increment it checks its lease, works, and writes. The check cannot cover a pause during the work, nor a
// write that is slow to arrive.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/coordination/resource.h"
#include "protocols/coordination/settings.h"

namespace coordination {

struct ResendTimer {
  bool operator==(const ResendTimer&) const = default;
};

// Its `Config` has `work`, `writes`, `retry` and `ResourceNode()`.
struct CriticalSection {
  enum class Phase : std::uint8_t {
    kSend,     // `access` is to be sent, if the lease allows
    kSent,     // and its answer has not come
    kWork,     // the work for `access` is to be done, if the lease allows
    kWorking,  // the check is over
    kDone,
    kRefused,
  };
  Access access;
  Phase phase = Phase::kSend;

  bool over() const { return phase >= Phase::kDone; }
  // Between its check and its write, a holder listens to nothing.
  bool working() const { return phase == Phase::kWorking; }
  // False: it waits for a longer lease.
  bool busy() const { return phase == Phase::kSent || phase == Phase::kWorking; }

  // Does what comes next, if the lease lasts for it. Answers until when it counts on the lease.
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

  // Of one that is over: the value that it wrote last, if it came so far.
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

inline constexpr const char* kWorkHelp = "from a holder's check of its lease to its write";
inline constexpr const char* kWritesHelp = "in one critical section; with many, the lock elects a leader";

}  // namespace coordination
