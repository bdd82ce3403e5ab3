// Digest: a 128-bit hash of a run, with a ladder of checkpoints along the way.
//
// It absorbs every event and message as it happens. Two runs with equal digests made the same steps. If the digests
// differ, the ladder shows between which checkpoints the runs diverge.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/report.h"

namespace sim {

class Digest {
 public:
  core::Fingerprint state;

  template <class T>
  void Absorb(const T& value) {
    core::Absorb(state, value);
  }

  // Call after each event. Adds a rung (a checkpoint) every `stride_` events. When there are too many, every other rung
  // is dropped and the stride doubles, so the ladder stays short.
  void Climb(std::uint64_t event, core::Duration time) {
    if ((event & (stride_ - 1)) == 0) AddRung(event, time);
  }
  // The first event after this one for which Climb does something.
  std::uint64_t NextRung(std::uint64_t event) const { return (event | (stride_ - 1)) + 1; }
  std::vector<Checkpoint> Ladder(std::uint64_t event, core::Duration time) const;

 private:
  static constexpr std::size_t kMostRungs = 64;
  void AddRung(std::uint64_t event, core::Duration time);

  std::uint64_t stride_ = 64;  // a power of two
  std::vector<Checkpoint> ladder_;
};

}  // namespace sim
