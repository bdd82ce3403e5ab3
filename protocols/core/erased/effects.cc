#include "protocols/core/erased/effects.h"

#include "protocols/core/likely.h"

namespace core {
namespace {

template <class T, class... Args>
[[gnu::noinline]] T& AddToFull(List<T>& list, Args... args) {
  return list.emplace_back(args...);
}

// Without the code that grows the list, this saves no registers. That is half of its work.
template <class T, class... Args>
[[gnu::always_inline]] inline T& Add(List<T>& list, Args... args) {
  if (Rarely(list.size() == list.capacity())) return AddToFull(list, args...);
  return list.emplace_back(args...);
}

}  // namespace

Effects::Effects() = default;
Effects::Effects(const Effects&) = default;
Effects& Effects::operator=(const Effects&) = default;
Effects::~Effects() = default;

Any& Effects::AddRecord() { return Add(written); }
Any& Effects::AddMessage(NodeId to) { return Add(sent, to).message; }
Any& Effects::AddUnsynced(NodeId to) { return Add(sent_unsynced, to).message; }
Any& Effects::AddReply(RequestId to) { return Add(replied, to).reply; }
Any& Effects::AddFact() { return Add(announced); }
AnyTimer& Effects::AddTimer(const Between* after) { return Add(timers, after).timer; }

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
