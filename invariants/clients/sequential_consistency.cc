// Sequential consistency: some total order of all requests preserves each client's own order and explains every reply.
// That order may differ from real time.
//
// The check runs at the end on the whole history, since a reply's validity may depend on much later operations. It
// applies if the protocol promises exactly this guarantee. Under a stronger promise, `linearizability` finds violations
// sooner.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "invariants/consistency/check.h"
#include "invariants/consistency/client_history.h"
#include "invariants/invariant.h"

namespace invariants::sequential_consistency {
namespace {

struct SequentialConsistency {
  static constexpr Traits kTraits = kOfReadValues | kOfSequentialHistory;
  consistency::ClientHistory clients;

  Ruling On(core::NodeId, const facts::SequentialConsistencyPromised&) { return Ruling::Noted(); }
  Ruling On(core::NodeId, const facts::Invoked& f) { return Note(f); }
  Ruling On(core::NodeId, const facts::Returned& f) { return Note(f); }
  Ruling On(core::NodeId, const facts::Abandoned& f) { return Note(f); }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    rulings.push_back(Judge());
    return rulings;
  }

 private:
  template <class Fact>
  Ruling Note(const Fact& f) {
    clients.On(f);
    return Ruling::Noted();
  }

  // The problem is NP-complete, and a check must not cost much more than its run. Simulating an operation takes about
  // 10 us, and a search step 0.15 us.
  static constexpr std::uint64_t kStepsOfAnOperation = 100;

  Ruling Judge() const {
    const consistency::Model& model = *consistency::FindModel("register");
    consistency::Options options;
    options.max_steps = kStepsOfAnOperation * std::max<std::uint64_t>(clients.history().operations.size(), 100);
    const consistency::Judgement judgement =
        consistency::Check(clients.history(), model, consistency::Consistency::kSequential, options);
    if (judgement.verdict == consistency::Verdict::kHolds)
      return Ruling::Fine(static_cast<std::uint32_t>(judgement.judged));
    if (judgement.verdict == consistency::Verdict::kInconclusive) return Ruling::Undecided(judgement.reason);
    return Ruling::Broken(absl::StrJoin(judgement.counterexample->sentences, "; "));
  }
};

// c0 writes 7; c1 reads it, and reads again.
void Tell(Story& story, std::optional<std::uint64_t> first, std::optional<std::uint64_t> second) {
  const auto tell = [&](std::uint32_t client, std::uint64_t sequence, facts::Operation function,
                        std::optional<std::uint64_t> value) {
    const core::RequestId request{core::ClientId{client}, sequence};
    story(5 + client, facts::Invoked{.request = request, .function = function, .key = 3, .value = value.value_or(0)});
    story(5 + client, facts::Returned{request, value, {}, {}, {}});
  };
  tell(0, 1, facts::Operation::kWrite, 7);
  tell(1, 1, facts::Operation::kRead, first);
  tell(1, 2, facts::Operation::kRead, second);
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, std::nullopt, 7); }  // stale, but in order
void Rejected(Story& story) { Tell(story, 7, std::nullopt); }
REGISTER_INVARIANT("sequential-consistency", SequentialConsistency,
                   "all requests appear to take effect in one total order that preserves each client's own order",
                   "Lamport, How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs",
                   facts::SequentialConsistencyPromised, facts::Invoked, facts::Returned, facts::Abandoned);

}  // namespace
}  // namespace invariants::sequential_consistency
