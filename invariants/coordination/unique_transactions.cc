// Unique transactions: no id is reused, even after a restart or a change of coordinator, and a request commits at most
// once.
#include "invariants/coordination/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::unique_transactions {
namespace {

struct UniqueTransactions {
  core::FingerprintMap<core::RequestId> requests;      // by transaction
  core::FingerprintMap<facts::TransactionId> commits;  // by request

  Ruling On(core::NodeId, const facts::TransactionBegun& f) {
    const auto [request, first] = requests.TryEmplace(core::FingerprintOf(f.id), f.request);
    if (first) return Ruling::Fine();
    return Ruling::Broken(core::Texts(f.id, " names a transaction of ", *request, " and one of ", f.request));
  }
  Ruling On(core::NodeId, const facts::CommitRecorded& f) {
    const core::RequestId* request = requests.Find(core::FingerprintOf(f.id));
    if (request == nullptr) return Ruling::Noted();
    const auto [id, first] = commits.TryEmplace(core::FingerprintOf(*request), f.id);
    if (*id == f.id) return first ? Ruling::Fine() : Ruling::Noted();
    return Ruling::Broken(core::Texts(*request, " commits as ", *id, " and again as ", f.id));
  }
};

void Tell(Story& story, std::uint64_t second) {
  story(0, facts::TransactionBegun{StoryId(0, 1), {core::ClientId{0}, 1}, {}});
  story(0, facts::TransactionBegun{StoryId(0, second), {core::ClientId{0}, 2}, {}});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("unique-transactions", UniqueTransactions,
                   "no two transactions have the same id, and no request commits twice",
                   "Mohan et al., R*, §2 (globally unique transaction identifiers)", facts::TransactionBegun,
                   facts::CommitRecorded);

}  // namespace
}  // namespace invariants::unique_transactions
