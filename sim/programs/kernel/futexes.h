// Futexes: the queue of waiting threads (futex(2)). Waiters are woken in the order of their arrival.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

class Futexes {
 public:
  // An address in an address space, or an offset in shared memory.
  struct Key {
    bool shared = false;
    std::uint64_t object = 0;
    Address offset = 0;
    bool operator==(const Key&) const = default;
  };

  void Add(Call& call, Key key, std::uint32_t bits) { waiters_.push_back({&call, key, bits}); }
  void Remove(const Call& call);
  // These return the number of waiters that they woke or moved.
  int Wake(Key key, int most, std::uint32_t bits = ~0U);
  int Move(Key from, Key to, int most);

 private:
  struct Waiter {
    Call* call;
    Key key;
    std::uint32_t bits;
  };
  std::vector<Waiter> waiters_;
};

// A thread ends: wakes the threads that join it, or that wait for its robust mutexes.
void ReleaseFutexes(Thread& thread);

void AddFutexCalls(CallTable& table);

}  // namespace sim::programs
