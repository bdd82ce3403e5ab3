// Locks, with fencing tokens (`lock`) or without (`mutex`). A client holds one at a time, until its next call.
//
// After an unknown outcome a lock may stay held for good, so the clients move on to another key.
#include <algorithm>
#include <array>
#include <map>

#include "invariants/consistency/words.h"
#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_lock {
namespace {

using consistency::History;
using consistency::Name;
using consistency::Operation;
using consistency::Outcome;
using consistency::Words;

template <bool kHasTokens>
class Locks final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t client, const CallDraws& draw) override {
    Client& state = clients_[client];
    if (const std::optional<std::uint64_t> key = std::exchange(state.in_doubt, std::nullopt)) {
      std::ranges::replace(keys_, *key, next_key_++);
      state.release.reset();
    }
    return state.release ? Call{Function::kRelease, state.release->key}
                         : Call{Function::kAcquire, keys_[draw.key() % keys_.size()]};
  }
  void Complete(std::uint32_t client, Call& call) override {
    Client& state = clients_[client];
    if (call.function == Function::kAcquire) call.value = Unique();
    if (call.function == Function::kRelease && state.release && state.release->key == call.key) call = *state.release;
    state.in_doubt = call.key;
  }
  void Learn(std::uint32_t client, const Call& call, const Result& result) override {
    Client& state = clients_[client];
    if (result.outcome != Result::Outcome::kUnknown && state.in_doubt == call.key) state.in_doubt.reset();
    if (call.function == Function::kRelease && result.is_served()) state.release.reset();
    if (call.function != Function::kAcquire || result.outcome != Result::Outcome::kOk) return;
    state.release = {Function::kRelease, call.key, call.value,
                     kHasTokens && !result.values.empty() ? result.values.front() : call.value};
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override {
    return {{Function::kAcquire, key}, {Function::kRelease, key}};
  }
  // Nobody holds a lock as 0, so this release must be denied.
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& keys) const override {
    return {{Function::kRelease, keys.front()}};
  }

 private:
  struct Client {
    std::optional<Call> release{};            // of the lock that it holds
    std::optional<std::uint64_t> in_doubt{};  // the key of its last call, until that has an outcome
  };

  std::vector<Client> clients_ = std::vector<Client>(settings().clients);
  std::array<std::uint64_t, 2> keys_{0, 1};  // few, so that clients compete
  std::uint64_t next_key_ = keys_.size();
};

// A lease may end at any time (Gray & Cheriton, "Leases", 1989). But a release that succeeds shows that its lease has
// lasted, and tokens must increase (Burrows, "The Chubby lock service", §2.4).
Finding FindOverlap(const History& history, bool has_tokens) {
  std::map<std::uint32_t, std::vector<const Operation*>> acquires;  // by key
  for (const Operation& operation : history.operations) {
    if (operation.outcome != Outcome::kOk) continue;
    std::vector<const Operation*>& earlier = acquires[operation.key];
    if (operation.function == consistency::Function::kAcquire) {
      const auto higher = std::ranges::find_if(earlier, [&](const Operation* other) {
        return other->result == operation.result ||
               (Precedes(*other, operation) &&
                history.values.integer(other->result) > history.values.integer(operation.result));
      });
      if (has_tokens && higher != earlier.end())
        return Found(history, {*higher, &operation},
                     Words("tokens do not increase: ", Name(history, **higher), ", and ", Name(history, operation)));
      earlier.push_back(&operation);
      continue;
    }
    const auto own = std::ranges::find(earlier, operation.argument, &Operation::result);
    if (own == earlier.end())
      return Found(history, {&operation}, Name(history, operation) + " succeeded, but nobody had acquired the lock so");
    const auto between = std::find_if(own, earlier.end(), [&](const Operation* other) {
      return Precedes(**own, *other) && Precedes(*other, operation);
    });
    if (between == earlier.end()) continue;
    return Found(history, {*own, *between, &operation},
                 Words("two clients hold one lock: ", Name(history, **between), " came between ", Name(history, **own),
                       " and its successful release (line ", operation.line, ")"));
  }
  return std::nullopt;
}

consistency::Judgement CheckLocks(const History& history, const consistency::Model& model, std::string_view level) {
  Finding overlap = FindOverlap(history, model.kind == consistency::ModelKind::kLock);
  return overlap || level == "lease" ? JudgementOf(history, std::move(overlap)) : CheckByName(history, model, level);
}

// The holder with the token `token` releases the lock after a second one has got it.
void Tell(Story& story, std::int64_t token) {
  TellCalls(story, {"lock", "lease"},
            {{{Function::kAcquire}, {.values = {1}}},
             {{Function::kAcquire}, {.values = {2}}},
             {{Function::kRelease, 0, 0, token}, {}}});
}

const Registrar kRegistrar(
    {{"lock",
      "lock-exclusion",
      {Function::kAcquire, Function::kRelease},
      {"linearizable", "lease"},
      Generate<Locks<true>>,
      CheckLocks},
     {"mutex",
      "lock-exclusion",
      {Function::kAcquire, Function::kRelease},
      {"linearizable", "lease"},
      Generate<Locks<false>>,
      CheckLocks}},
    "no two clients hold a lock at once, and its fencing tokens increase", "Burrows, The Chubby lock service, §2.4",
    [](Story& story) { Tell(story, 2); }, [](Story& story) { Tell(story, 1); });

}  // namespace
}  // namespace invariants::workloads::of_lock
