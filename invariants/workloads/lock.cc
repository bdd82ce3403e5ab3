// Locks, with fencing tokens (`lock`) or without (`mutex`). lock_clients.h chooses the calls.
#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "invariants/consistency/words.h"
#include "invariants/workloads/lock_clients.h"
#include "protocols/core/params.h"

namespace invariants::workloads::of_lock {
namespace {

using consistency::History;
using consistency::Name;
using consistency::Operation;
using consistency::Outcome;
using consistency::Words;

template <bool kHasTokens>
std::unique_ptr<Generator> GenerateLocks(const Settings& settings) {
  return std::make_unique<LockClients>(settings, kHasTokens);
}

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
      return Found(history, {&operation},
                   Name(history, operation) + " succeeded, but no acquire had returned that value");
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

struct Grant {
  const Operation* acquire = nullptr;
  const Operation* given_up = nullptr;  // its first release that was not refused
  const Operation* release = nullptr;   // that succeeded
};

// Returns the grants of each key, in the order of their acknowledgements.
std::map<std::uint32_t, std::vector<Grant>> GrantsOf(const History& history) {
  std::map<std::uint32_t, std::vector<Grant>> keys;
  for (const Operation& operation : history.operations) {
    std::vector<Grant>& grants = keys[operation.key];
    if (operation.function == consistency::Function::kAcquire) {
      if (operation.outcome == Outcome::kOk) grants.push_back({&operation});
      continue;
    }
    const auto own = std::find_if(grants.rbegin(), grants.rend(),
                                  [&](const Grant& grant) { return grant.acquire->result == operation.argument; });
    if (own == grants.rend() || operation.outcome == Outcome::kRefused) continue;
    if (own->given_up == nullptr) own->given_up = &operation;
    if (operation.outcome == Outcome::kOk) own->release = &operation;
  }
  for (auto& [key, grants] : keys)
    std::ranges::stable_sort(grants, {}, [](const Grant& one) { return one.acquire->returned; });
  return keys;
}

std::string RoundedUp(core::Duration time) {
  return core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(time));
}

// Finds two grants within this time, of which the first was not given up. A lock without a stated lease may have ended
// with its session, which its holder learns only when the release gets no answer.
Finding FindTakeover(const History& history, core::Duration within) {
  for (const auto& [key, grants] : GrantsOf(history)) {
    for (std::size_t place = 1; place < grants.size(); ++place) {
      const Operation &first = *grants[place - 1].acquire, &second = *grants[place].acquire;
      const core::Duration age{second.returned_ns - std::min(first.called_ns, second.called_ns)};
      const Operation* const release = grants[place - 1].given_up;
      const bool has_ended = release != nullptr && (!Precedes(second, *release) ||
                                                    (history.lease_ns == 0 && release->outcome == Outcome::kUnknown));
      if (has_ended || age >= within) continue;
      return Found(history, {&first, &second},
                   Words("a held lock is granted again within ", RoundedUp(age), ": ", Name(history, first), ", and ",
                         Name(history, second)));
    }
  }
  return std::nullopt;
}

Finding FindEarlyEnd(const History& history, core::Duration within) {
  for (const auto& [key, grants] : GrantsOf(history)) {
    for (const auto& [acquire, given_up, release] : grants) {
      if (given_up == nullptr || given_up->outcome != Outcome::kFailed || given_up->process != acquire->process)
        continue;
      const core::Duration age{given_up->returned_ns - acquire->called_ns};
      if (age >= within) continue;
      const std::string when = within == core::Duration::max() ? "" : " within " + RoundedUp(age);
      return Found(history, {acquire, given_up},
                   Words("a lock is lost", when, ": ", Name(history, *acquire), ", but ", Name(history, *given_up)));
    }
  }
  return std::nullopt;
}

// A server that grants every acquire has leases of no length. So without a stated length, a quick takeover is in doubt.
consistency::Judgement CheckLeases(const History& history) {
  constexpr core::Duration kShortestUsualLease = std::chrono::seconds(1);
  const core::Duration lease{history.lease_ns};
  Finding takeover = FindTakeover(history, lease.count() > 0 ? lease : kShortestUsualLease);
  if (!takeover && lease.count() > 0) takeover = FindEarlyEnd(history, lease);
  if (!takeover) return JudgementOf(history, std::nullopt);
  if (lease.count() == 0) {
    consistency::Judgement doubt;
    doubt.reason = takeover->sentences.front() + "; state the lease's length (workload.lease, or check --lease)";
    return doubt;
  }
  takeover->sentences.push_back("its lease lasts " + core::FormatDuration(lease));
  takeover->anomaly = "short lease";
  return JudgementOf(history, std::move(takeover));
}

consistency::Judgement CheckLocks(const History& history, const consistency::Model& model, std::string_view level) {
  if (Finding overlap = FindOverlap(history, model.kind == consistency::ModelKind::kLock))
    return JudgementOf(history, std::move(overlap));
  if (level == "lease") return CheckLeases(history);
  consistency::Judgement judgement = CheckByName(history, model, level);
  // The model of a mutex ignores a failed release, since anyone may try one. Here only the holder does.
  Finding denial = judgement.counterexample ? std::nullopt : FindEarlyEnd(history, core::Duration::max());
  return denial ? JudgementOf(history, std::move(denial)) : judgement;
}

// A counter of all locks that starts over will pass its old tokens again. Counters of single locks are known by their
// equal tokens.
bool HasRestartedTokens(const History& history, const FaultTimes& fault) {
  std::set<std::int64_t> before;
  for (const Operation& acquire : history.operations) {
    if (acquire.function != consistency::Function::kAcquire || acquire.outcome != Outcome::kOk) continue;
    const std::int64_t token = history.values.integer(acquire.result);
    if (fault.Follows(acquire) && !before.insert(token).second) return false;
    if (acquire.called_ns > fault.end && !before.empty() && token <= *before.rbegin()) return true;
  }
  return false;
}

// A server need not store its leases if it grants none until they have ended (Gray & Cheriton, "Leases", §2).
bool HasWaitedOutLeases(const History& history, const FaultTimes& fault) {
  std::int64_t last = -1, next = consistency::kNever;
  for (const Operation& acquire : history.operations) {
    if (acquire.function != consistency::Function::kAcquire || acquire.outcome != Outcome::kOk) continue;
    if (fault.Follows(acquire)) last = acquire.called_ns;
    if (acquire.called_ns > fault.end) next = std::min(next, acquire.returned_ns);
  }
  return history.lease_ns > 0 && last >= 0 && next != consistency::kNever && next - last >= history.lease_ns;
}

// A grant has outlasted the fault if its release then succeeds, or if the next token of its key is higher.
template <bool kHasTokens>
std::uint64_t CountKept(const History& history, const FaultTimes& fault) {
  const bool trusts_tokens = kHasTokens && !HasRestartedTokens(history, fault);
  std::uint64_t kept = 0;
  for (const auto& [key, grants] : GrantsOf(history)) {
    const bool is_continued = trusts_tokens && !grants.empty() && grants.back().acquire->called_ns > fault.end;
    for (std::size_t place = 0; place < grants.size() && fault.Follows(*grants[place].acquire); ++place) {
      const bool is_released = grants[place].release != nullptr && grants[place].release->called_ns > fault.begin;
      if (is_released || (is_continued && !fault.Follows(*grants[place + 1].acquire))) ++kept;
    }
  }
  return kept == 0 && (trusts_tokens || !kHasTokens) && HasWaitedOutLeases(history, fault) ? 1 : kept;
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
      GenerateLocks<true>,
      CheckLocks,
      nullptr,
      nullptr,
      CountKept<true>},
     {"mutex",
      "lock-exclusion",
      {Function::kAcquire, Function::kRelease},
      {"linearizable", "lease"},
      GenerateLocks<false>,
      CheckLocks,
      nullptr,
      nullptr,
      CountKept<false>}},
    "no two clients hold a lock at once, and its fencing tokens increase", "Burrows, The Chubby lock service, §2.4",
    [](Story& story) { Tell(story, 2); }, [](Story& story) { Tell(story, 1); });

}  // namespace
}  // namespace invariants::workloads::of_lock
