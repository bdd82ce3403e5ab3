// Linearizability: the replies match those of a single store that executes each request at one instant between its call
// and its return (Herlihy & Wing, 1990).
//
// Each return is checked for its key, in memory that does not grow with the run. The simulator's clients write every
// value once, so no search is needed (consistency/unique_register.h). A violation names the conflicting values, and
// `faultline run` prints the smallest history that shows the conflict.
#include "invariants/consistency/unique_register.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::linearizability {
namespace {

struct Linearizability {
  static constexpr Traits kTraits = kOfReadValues | kOfFreshReads | kOfLinearizableHistory;
  struct Asked {
    std::uint64_t key{};
    bool is_write{};
    std::uint64_t value{};
    std::uint64_t called{};
  };

  core::Map<std::uint64_t, consistency::UniqueRegister> keys;
  core::List<Asked> asked;  // the last request of each client, which has one at a time
  std::uint64_t now{};      // calls and returns so far
  bool writes_failed{};     // a register forgets their values

  Ruling On(core::NodeId, const facts::LinearizabilityPromised&) { return Ruling::Noted(); }
  Ruling On(core::NodeId, const facts::Invoked& f) {
    const bool is_write = f.function == facts::Operation::kWrite;
    const std::size_t client = core::Number(f.request.client);
    if (client >= asked.size()) asked.resize(client + 1);
    asked[client] = {f.key, is_write, f.value, ++now};
    consistency::UniqueRegister& store = keys[f.key];
    if (!is_write) {
      store.ReadCalled(now);
    } else {
      store.WriteCalled(f.value, now);
    }
    if (!store.repeated()) return Ruling::Noted();
    return Ruling::Hopeless(core::Text(f.value) + " was written to key " + core::Text(f.key) +
                            " twice, so reads cannot be matched to writes");
  }
  Ruling On(core::NodeId, const facts::Returned& f) {
    const Asked& it = asked[core::Number(f.request.client)];
    const auto clash = keys[it.key].Returned(it.is_write ? it.value : f.value, it.called, ++now);
    if (!clash) return Ruling::Fine();
    const bool may_have_failed = writes_failed && clash->value && !clash->other;
    return Ruling::Broken(Explain(it.key, *clash) + (may_have_failed ? ", or its write failed" : ""))
        .With(DetailsOf(it.key, clash->value, clash->other.value_or(std::nullopt)));
  }
  Ruling On(core::NodeId, const facts::Abandoned& f) {
    const Asked& it = asked[core::Number(f.request.client)];
    keys[it.key].GivenUp(it.called);
    if (f.reason != facts::AbandonReason::kFailed || !it.is_write) return Ruling::Noted();
    writes_failed = true;
    if (!keys[it.key].WriteFailed(it.value))
      return Ruling::Broken("on key ", it.key, ", the value ", it.value, " was read, although its write failed")
          .With(DetailsOf(it.key, it.value, std::nullopt));
    return Ruling::Noted();
  }

 private:
  [[gnu::cold]] static core::Details DetailsOf(std::uint64_t key, std::optional<std::uint64_t> one,
                                               std::optional<std::uint64_t> other) {
    core::Details details{.key = key};
    if (one) details.values.push_back(*one);
    if (other) details.values.push_back(*other);
    return details;
  }
  static std::string Explain(std::uint64_t key, const consistency::UniqueRegister::Clash& clash) {
    const std::string where = "on key " + core::Text(key) + ", ";
    const std::string value = clash.value ? "the value " + core::Text(*clash.value) : "nothing";
    if (!clash.other && !clash.value)
      return where + "a read returned no value, although a write had taken effect before";
    if (!clash.other)
      return where + value + " was read, although no client had written it or a later write had replaced it";
    if (!*clash.other)
      return where + "a read returned no value, although an operation on " + value + " had returned before it began";
    return where + "the value " + core::Text(**clash.other) + " was there before " + value +
           " and after it: an operation on each value was called after one on the other had returned";
  }
};

constexpr facts::Operation kRead = facts::Operation::kRead;
constexpr facts::Operation kWrite = facts::Operation::kWrite;
constexpr core::RequestId kFirst{core::ClientId{0}, 1}, kSecond{core::ClientId{1}, 1}, kThird{core::ClientId{1}, 2};

// c1 writes 7 and gets its acknowledgement. The concurrent read of c0 may return either value, but a later read must
// return 7.
void TellOfAWrite(Story& story) {
  story(5, facts::Invoked{kFirst, kRead, 3, 0, {}});
  story(6, facts::Invoked{kSecond, kWrite, 3, 7, {}});
  story(6, facts::Returned{kSecond, std::nullopt, {}, {}, {}});
  story(5, facts::Returned{kFirst, std::nullopt, {}, {}, {}});
}
void Accepted(Story& story) {
  TellOfAWrite(story);
  story(6, facts::Invoked{kThird, kRead, 3, 0, {}});
  story(6, facts::Returned{kThird, 7, {}, {}, {}});
}
void Rejected(Story& story) {
  TellOfAWrite(story);
  story(6, facts::Invoked{kThird, kRead, 3, 0, {}});
  story(6, facts::Returned{kThird, std::nullopt, {}, {}, {}});
}
REGISTER_INVARIANT("linearizability", Linearizability,
                   "each request appears to take effect at one instant between its call and its return",
                   "Herlihy & Wing, Linearizability; Raft, §8", facts::LinearizabilityPromised, facts::Invoked,
                   facts::Returned, facts::Abandoned);

}  // namespace
}  // namespace invariants::linearizability
