// Network: one machine's network stack.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

class Network {
 public:
  Network(Context& context, std::uint32_t node, std::uint32_t nodes);
  ~Network();

  void Receive(std::uint32_t from, const Packet& packet);
  // Sends the waiting packets, fires the timers that are due, and returns the time of the next. It is called after
  // every attempt at a system call.
  Duration Advance();
  std::uint32_t ResetConnections(std::uint32_t node);
  // The text of a file in /proc/net. The type does not count for AF_UNIX.
  [[nodiscard]] std::string SocketTable(int family, int type) const;
  // All sockets are closed between these two, and no packet leaves. The monotonic clock starts again afterwards.
  void PowerOff();
  void PowerOn();

  struct State;
  State& state() { return *state_; }

 private:
  std::unique_ptr<State> state_;
};

void AddSocketCalls(CallTable& table);

}  // namespace sim::programs
