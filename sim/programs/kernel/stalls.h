// A stall makes one thread wait while the others run, as when Linux gives its processor to another task.
//
// Most stalls at calls come before output, so that another thread's output can overtake it. The thread waits inside its
// call. So a runtime with one processor, such as Go's, sees a slow call and hands its work to another thread.
//
// A race without a call in its window needs a stall near a lock or an atomic instruction. Each pass of such a point
// lowers its chance, so a hot lock does not hide a rare one.
#pragma once

#include <cstdint>
#include <map>

#include "sim/programs/kernel/call.h"
#include "sim/programs/machine.h"

namespace sim::programs {

class Stalls {
 public:
  explicit Stalls(const MachinePlan& plan);

  // Each returns whether the thread stalls.
  bool BeforeCall(Thread& thread);
  bool AfterCall(Thread& thread, Result result);
  bool AtLock(Thread& thread, const Stop& stop);

  // Lets a thread rest if it keeps spinning, yielding, polling or watching the clock while another one stalls.
  // So does one of a test that has watched the clock for long.
  void RestIfBusy(Thread& thread, const Stop& stop);

  void End() { have_ended_ = true; }
  [[nodiscard]] std::uint64_t count() const { return count_; }

 private:
  bool AtCall(Thread& thread, Ratio chance, bool is_after);
  bool Begin(Thread& thread, const Stall& drawn, bool is_at_lock);

  const MachinePlan& plan_;
  std::map<decltype(Stall().key()), const Stall*> listed_;
  std::map<std::uint64_t, std::uint32_t> passes_;  // of the points at calls
  Duration last_end_{};                            // of all stalls so far
  std::uint32_t busy_stops_ = 0;                   // since a stall began
  std::uint64_t watches_ = 0;                      // stops of threads that watch the clock
  std::uint64_t count_ = 0;
  bool have_ended_ = false;
};

}  // namespace sim::programs
