// PromiseWatch: tells when the faults of a run exceed those that a tracing backend tolerates (core::AnswerPromise).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocols/core/types.h"
#include "sim/plan.h"

namespace sim {

class PromiseWatch {
 public:
  // It watches nothing in a run without readers.
  explicit PromiseWatch(const Plan& plan);

  // Both return whether the answers of this class may have changed. `has_drained`: in a graceful stop.
  bool WentDown(std::uint32_t node, bool has_drained, core::Duration now);
  bool Healed(std::span<const std::uint32_t> core, core::Duration now);

  // When more members had crashed than the promise allows.
  [[nodiscard]] std::optional<core::Duration> exceeded_at() const { return exceeded_at_; }
  [[nodiscard]] bool has_had_stop() const { return has_had_stop_; }

 private:
  enum class Member : std::uint8_t { kUnharmed, kStopped, kCrashed };

  bool Crash(std::uint32_t node, core::Duration now);

  core::AnswerPromise promise_;
  std::vector<Member> members_;
  std::uint32_t crashes_ = 0;
  std::optional<core::Duration> exceeded_at_;
  bool has_had_stop_ = false;
};

}  // namespace sim
