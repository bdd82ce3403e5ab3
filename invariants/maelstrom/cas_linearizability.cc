// Linearizability of registers with compare-and-set. A failed cas needs a search, so the check runs at the end.
//
// It is stricter than Maelstrom's, which ignores every definite error. Here "key does not exist" and "precondition
// failed" are observations of the register, and must be true.
#include "absl/strings/str_join.h"
#include "invariants/maelstrom/as_calls.h"
#include "invariants/workloads/workload.h"

namespace invariants::cas_linearizability {
namespace {

struct CasLinearizability {
  static constexpr Traits kTraits = kOfLinearizableHistory | kOfCompareAndSet;
  workloads::Ledger operations;
  std::uint32_t results = 0;

  static Ruling On(core::NodeId, const facts::ServesRegisters&) { return Ruling::Noted(); }
  Ruling On(core::NodeId, const facts::OperationCalled& f, core::TrueTime now) {
    operations.On(AsCall(f), now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::OperationEnded& f, core::TrueTime now) {
    operations.On(node, AsCall(f), now);
    results += f.outcome != facts::OperationEnded::Outcome::kRefused;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (results > 0) rulings.push_back(Judge());
    return rulings;
  }

 private:
  Ruling Judge() const {
    const consistency::Judgement judgement =
        workloads::CheckByName(operations.history(), *consistency::FindModel("cas-register"), "linearizable");
    if (judgement.verdict == consistency::Verdict::kHolds) return Ruling::Fine(results);
    if (judgement.verdict == consistency::Verdict::kInconclusive) return Ruling::Undecided(judgement.reason);
    return Ruling::Broken(absl::StrJoin(judgement.counterexample->sentences, "; "));
  }
};

// c0 writes 7, and then succeeds with a cas.
void Tell(Story& story, std::int64_t expected) {
  using Function = facts::OperationCalled::Function;
  constexpr core::RequestId kWrite{{}, 1}, kCas{{}, 2};
  story(0, facts::OperationCalled{kWrite, Function::kWrite, 7});
  story(0, facts::OperationEnded{kWrite});
  story(1, facts::OperationCalled{.request = kCas, .function = Function::kCas, .value = 8, .expected = expected});
  story(1, facts::OperationEnded{kCas});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, 7); }
void Rejected(Story& story) { Tell(story, 6); }
REGISTER_INVARIANT("cas-linearizability", CasLinearizability, "reads, writes and compare-and-sets are linearizable",
                   "Herlihy & Wing, Linearizability; Maelstrom, lin-kv", facts::ServesRegisters, facts::OperationCalled,
                   facts::OperationEnded);

}  // namespace
}  // namespace invariants::cas_linearizability
