// LockClients: the calls of the workloads `lock` and `mutex`.
//
// A lock may belong to a session, as PostgreSQL's advisory locks do. Its holder can then take it twice and release it
// under any name, and it ends with the connection. So every call keeps these rules, even one from a shrunk seed file:
//
// 1. A client that has got a lock releases it by its next call, or else abandons it. It releases no other's lock.
// 2. After an unknown outcome, a client never acquires that key again. It may stay held for good, so the load moves on.
// 3. An abandoned lock may end at any time, unless its lease is stated.
//    The history says so by a release with an unknown outcome.
//
// In a run with faults, client 0 abandons its first lock, and the final calls release it to see whether it has lasted.
// A key that the load has left gets one more acquire, whose token must exceed those from before the fault.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "invariants/workloads/workload.h"

namespace invariants::workloads {

class LockClients final : public Generator {
 public:
  LockClients(const Settings& settings, bool has_tokens)
      : Generator(settings), has_tokens_(has_tokens), clients_(settings.clients) {}

  Call Draw(std::uint32_t client, const CallDraws& draw) override;
  void Complete(std::uint32_t client, Call& call) override;
  void KeepRules(std::uint32_t client, Call& call) override { Complete(client, call); }
  void Send(std::uint32_t client, const Call& call) override;
  std::vector<Call> TakeImplied(std::uint32_t client) override;
  void Learn(std::uint32_t client, const Call& call, const Result& result) override;
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override;
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& keys) const override;

 private:
  struct Client {
    std::optional<Call> release{};            // of the lock that it holds
    bool is_releasing = false;                // it has sent that call, which may take effect
    std::optional<std::uint64_t> in_doubt{};  // the key of its last call, until that has an outcome
    std::set<std::uint64_t> avoided{};        // the keys that it may hold
    std::vector<Call> implied{};
    bool was_served = false;  // by its last call

    void AbandonLock();
  };

  void MoveOnIfInDoubt(Client& client);
  [[nodiscard]] bool WantsLastingLock(std::uint32_t client) const;

  bool has_tokens_;
  std::vector<Client> clients_;
  std::array<std::uint64_t, 2> keys_{0, 1};  // few, so that clients compete
  std::uint64_t next_lock_ = keys_.size();
  std::set<std::uint64_t> granted_;  // the keys that someone has held
  std::vector<std::uint64_t> left_;  // such keys that the load has left, and that nobody has tried since
  std::optional<Call> lasting_;      // the release of client 0's first lock
};

}  // namespace invariants::workloads
