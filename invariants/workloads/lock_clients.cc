#include "invariants/workloads/lock_clients.h"

#include <algorithm>
#include <utility>

namespace invariants::workloads {
namespace {

// Nobody acquires this key, so the release must be denied.
Call IdleRelease() { return {Function::kRelease, kUnusedKey}; }

}  // namespace

Call LockClients::Draw(std::uint32_t client, const CallDraws& draw) {
  Client& state = clients_[client];
  MoveOnIfInDoubt(state);
  if (WantsLastingLock(client)) return {Function::kAcquire, state.release ? keys_.front() : next_lock_++};
  if (state.release) return {Function::kRelease, state.release->key};
  std::uint64_t key = keys_[draw.key() % keys_.size()];
  const auto left = std::ranges::find_if(left_, [&](std::uint64_t one) { return !state.avoided.contains(one); });
  if (state.was_served && left != left_.end()) {
    key = *left;
    left_.erase(left);
  }
  return {Function::kAcquire, key};
}

void LockClients::Complete(std::uint32_t client, Call& call) {
  Client& state = clients_[client];
  MoveOnIfInDoubt(state);
  const bool acquires = call.function == Function::kAcquire;
  if (WantsLastingLock(client) && state.release && acquires && call.key != state.release->key) {
    lasting_ = state.release;
    state.AbandonLock();
  }
  if (state.release) {
    call = *state.release;
  } else if (acquires && !state.avoided.contains(call.key)) {
    call.value = Unique();
  } else if (call != lasting_) {
    call = IdleRelease();
  }
  state.in_doubt = call.key;
  state.was_served = false;
}

void LockClients::Send(std::uint32_t client, const Call& call) {
  Client& state = clients_[client];
  if (call == state.release) state.is_releasing = true;
  if (call == IdleRelease()) state.AbandonLock();  // it waits for the operator, and may lose its session meanwhile
}

std::vector<Call> LockClients::TakeImplied(std::uint32_t client) { return std::exchange(clients_[client].implied, {}); }

// A client program may give its result so late that the next call is drawn already.
void LockClients::Learn(std::uint32_t client, const Call& call, const Result& result) {
  Client& state = clients_[client];
  if (result.outcome == Result::Outcome::kUnknown) return;
  if (state.in_doubt == call.key) state.in_doubt.reset();
  state.was_served = result.is_served();
  if (call == state.release) {
    state.is_releasing = false;
    if (result.is_served()) state.release.reset();
  } else if (call.function == Function::kRelease && !result.is_served() && call != lasting_ && call != IdleRelease()) {
    state.implied.push_back(call);
  } else if (call.function == Function::kAcquire && result.outcome == Result::Outcome::kOk) {
    state.AbandonLock();
    granted_.insert(call.key);
    state.release = {Function::kRelease, call.key, call.value,
                     has_tokens_ && !result.values.empty() ? result.values.front() : call.value};
  }
}

std::vector<Call> LockClients::Changes(std::uint64_t key) const {
  return {{Function::kAcquire, key}, {Function::kRelease, key}};
}

// An acquire of a held lock may wait until its timeout, so only the latest keys are tried. Rule 1 turns the idle call
// after an acquire into its release.
std::vector<Call> LockClients::FinalReads(const std::vector<std::uint64_t>& keys) const {
  constexpr std::size_t kTriedKeys = 4;
  std::vector<Call> calls{IdleRelease()};
  if (!settings().leaves_promises) return calls;
  if (lasting_) calls.push_back(*lasting_);
  std::size_t tried = 0;
  for (std::size_t place = 1; place < keys.size() && tried < kTriedKeys; ++place) {  // the first is of the final change
    if (!granted_.contains(keys[place]) || clients_.front().avoided.contains(keys[place])) continue;
    calls.insert(calls.end(), {{Function::kAcquire, keys[place]}, IdleRelease()});
    ++tried;
  }
  return calls;
}

void LockClients::Client::AbandonLock() {
  if (!release) return;
  avoided.insert(release->key);
  if (!std::exchange(is_releasing, false)) implied.push_back(*release);
  release.reset();
}

void LockClients::MoveOnIfInDoubt(Client& client) {
  const std::optional<std::uint64_t> key = std::exchange(client.in_doubt, std::nullopt);
  if (!key) return;
  client.avoided.insert(*key);
  client.AbandonLock();
  if (settings().leaves_promises && granted_.contains(*key) && std::ranges::count(keys_, *key) > 0)
    left_.push_back(*key);
  std::ranges::replace(keys_, *key, next_lock_++);
}

bool LockClients::WantsLastingLock(std::uint32_t client) const {
  return settings().leaves_promises && client == 0 && !lasting_;
}

}  // namespace invariants::workloads
