#include "protocols/core/erased/effects.h"

namespace core {

Effects::Effects() = default;
Effects::Effects(const Effects&) = default;
Effects& Effects::operator=(const Effects&) = default;
Effects::~Effects() = default;

Any& Effects::AddRecord() { return written.emplace_back(); }
Any& Effects::AddMessage(NodeId to) { return sent.emplace_back(to).message; }
Any& Effects::AddUnsynced(NodeId to) { return sent_unsynced.emplace_back(to).message; }
Any& Effects::AddReply(RequestId to) { return replied.emplace_back(to).reply; }
Any& Effects::AddFact() { return announced.emplace_back(); }
AnyTimer& Effects::AddTimer(const Between* after) { return timers.emplace_back(after).timer; }

Effects::FileOutput& Effects::AddFileOutput(std::uint32_t file, OnFailure on_failure) {
  return filed.emplace_back(FileOutput{file, on_failure});
}

void Effects::Clear() {
  written.clear();
  sent.clear();
  sent_unsynced.clear();
  replied.clear();
  announced.clear();
  timers.clear();
  filed.clear();
  exits = false;
  last_fact = {};
}

}  // namespace core
