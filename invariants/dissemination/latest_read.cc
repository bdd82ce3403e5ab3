// Latest read: a client reads the value of an update that won at its node while the read was under way. The other
// invariants of convergence know updates only by their names. A store could keep the right name and the wrong value.
//
// An update's value is the one that its writer stores on issuing it.
#include <algorithm>
#include <cstdint>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::latest_read {
namespace {

struct LatestRead {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no client read a key that had been written";

  struct Read {
    core::NodeId client{};
    core::Fingerprint subject;
    facts::UpdateName first;  // the winner when the read began; number 0: there was none
    std::size_t changes{};    // the node's, at that time
  };
  struct State {
    std::optional<facts::UpdateIssued> issued;        // until its value is stored
    core::FingerprintMap<facts::UpdateName> winners;  // by subject
    core::List<Read> reads;                           // under way
    core::List<facts::UpdateStands> changes;          // since no read was under way
  };
  core::FingerprintMap<std::uint64_t> values;        // by name
  core::FingerprintMap<core::Fingerprint> subjects;  // by key
  ByNode<State> nodes;
  ByNode<core::NodeId> targets;  // by client

  static Ruling On(core::NodeId /*nobody*/, const facts::OwnCopyRead& /*f*/) { return Ruling::Noted(); }
  Ruling On(core::NodeId node, const facts::UpdatesRecovered& /*f*/) {
    nodes[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateIssued& f) {
    nodes[node].issued = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ValueStored& f) {
    std::optional<facts::UpdateIssued>& issued = nodes[node].issued;
    if (!issued) return Ruling::Noted();
    values[core::FingerprintOf(issued->name)] = f.value;
    subjects[core::FingerprintOf(f.key)] = issued->subject;
    issued.reset();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateStands& f) {
    State& state = nodes[node];
    state.winners[f.subject] = f.name;
    if (!state.reads.empty()) state.changes.push_back(f);
    return Ruling::Noted();
  }

  Ruling On(core::NodeId client, const facts::Invoked& f) {
    targets[client] = f.target;
    if (f.function != facts::Operation::kRead) return Ruling::Noted();
    const core::Fingerprint* subject = subjects.Find(core::FingerprintOf(f.key));
    State& state = nodes[f.target];
    if (state.reads.empty()) state.changes.clear();
    if (subject != nullptr) state.reads.push_back({client, *subject, state.winners[*subject], state.changes.size()});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Abandoned& /*f*/) {
    EndRead(client);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Returned& f) {
    const std::optional<Read> read = EndRead(client);
    if (!read || MayHave(read->first, f.value)) return Ruling::Fine(read ? 1 : 0);
    const core::List<facts::UpdateStands>& changes = nodes[targets[client]].changes;
    for (std::size_t i = read->changes; i < changes.size(); ++i) {
      if (changes[i].subject == read->subject && MayHave(changes[i].name, f.value)) return Ruling::Fine();
    }
    const std::uint64_t* due = values.Find(core::FingerprintOf(read->first));
    return Ruling::Broken(
               core::Texts("a client reads ", f.value ? core::Text(*f.value) : "no value", " at ", f.replica, ", but ",
                           due != nullptr ? core::Texts("the winning update ", Name(read->first), " wrote ", *due)
                                          : "that node knew no update of the key"))
        .With({.nodes = {f.replica}});
  }

 private:
  std::optional<Read> EndRead(core::NodeId client) {
    core::List<Read>& reads = nodes[targets[client]].reads;
    const auto at = std::ranges::find(reads, client, &Read::client);
    if (at == reads.end()) return std::nullopt;
    const Read read = *at;
    reads.erase(at);
    return read;
  }
  // The value of an update is unknown if its writer lost power before announcing it.
  [[nodiscard]] bool MayHave(const facts::UpdateName& name, std::optional<std::uint64_t> value) const {
    if (name.number == 0) return !value;
    const std::uint64_t* written = values.Find(core::FingerprintOf(name));
    return written == nullptr ? value.has_value() : value == *written;
  }
};

// n0 writes 10 and then 11, and the client, endpoint 1, reads afterwards.
void ReadAfterTwoWrites(Story& story, std::uint64_t value) {
  constexpr core::Fingerprint kSubject{7, 7};
  for (const std::uint64_t number : {1, 2}) {
    const facts::UpdateName name{core::NodeId{0}, number};
    story(0, facts::UpdateIssued{name, kSubject});
    story(0, facts::UpdateStands{name, kSubject});
    story(0, facts::ValueStored{3, 9 + number});
  }
  story(1, facts::Invoked{.request = {}, .key = 3});
  story(1, facts::Returned{.request = {}, .value = value, .version = {}});
}
void Accepted(Story& story) { ReadAfterTwoWrites(story, 11); }
void Rejected(Story& story) { ReadAfterTwoWrites(story, 10); }
REGISTER_INVARIANT("latest-read", LatestRead, "a client reads the value of the update that wins at its node",
                   "Shapiro et al., A comprehensive study of convergent and commutative replicated data types, §3.2.1",
                   facts::OwnCopyRead, facts::UpdatesRecovered, facts::UpdateIssued, facts::UpdateStands,
                   facts::ValueStored, facts::Invoked, facts::Returned, facts::Abandoned);

}  // namespace
}  // namespace invariants::latest_read
