// Store: the updates of a state machine that is replicated without consensus. Replicas that know the same updates have
// the same state, regardless of order and duplicates (strong eventual consistency; Shapiro, Preguiça, Baquero &
// Zawirski, "Conflict-free replicated data types", 2011, §2.1).
//
// An update is live ("standing" in identifiers) until another supersedes it. By default, the last update of each
// subject is live. The order is total and respects causality, since each update gets a higher time than all that its
// writer had for that subject. If the machine keeps siblings, an update is live until another has seen it (dotted
// version vectors; siblings.h is the standalone form). A superseded update leaves only its dot in the context.
//
// The context is never ahead of the data. A single update adds only its own dot. A replica adopts a peer's whole
// context only after it has received every update that it lacked. This is the causal delta-merging condition (Almeida,
// Shoker & Baquero, "Delta state replicated data types", 2018, §4.3).
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/clocks/hybrid_logical_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/siblings.h"
#include "protocols/core/check.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/pool.h"
#include "protocols/machines/machine.h"

namespace convergence::inline shipped {

// A machine that keeps concurrent writes to one subject side by side. `Stand(sibling)` makes a command live, beside the
// live commands that it has not seen; no live command has seen it. `Removes` returns whether a command leaves no value.
// `Apply` acts as a writer that has seen all local values.
template <class M>
concept KeepsSiblings = machines::Convergent<M> &&
    requires(M machine, const typename M::Command& command, const Versioned<typename M::Command>& sibling) {
  machine.Stand(sibling);
  { M::Removes(command) } -> std::same_as<bool>;
};

// One write.
template <machines::Convergent M>
struct Update {
  Dot dot;
  HybridTime time;
  typename M::Command command;

  // Of two updates of one subject, exactly one supersedes the other: no writer issues a time twice.
  bool Supersedes(const Update& other) const { return std::pair(other.time, other.dot) < std::pair(time, dot); }
};

template <KeepsSiblings M>
struct Update<M> {
  Dot dot;
  HybridTime time;
  typename M::Command command;
  CausalContext past{};  // its writer's causal past, transitively closed: see Store::SeenOf

  bool Supersedes(const Update& other) const { return past.Contains(other.dot); }
  Versioned<typename M::Command> AsSibling() const { return {{{time, dot}, past}, command}; }
};

// The updates that one replica has and another lacks.
template <machines::Convergent M>
struct Delta {
  core::List<Update<M>> updates;  // by dot
  CausalContext context;          // to adopt once `updates` are applied; empty if more updates follow

  bool empty() const { return updates.empty() && context.empty(); }
};

// The effect of Store::Take.
enum class News : std::uint8_t {
  kNone,        // it was already known
  kSuperseded,  // it is new, but a live update supersedes it
  kStands,
};

template <machines::Convergent M>
struct Store {
  CausalContext context;
  core::Map<Dot, Update<M>> standing;
  core::Map<core::Fingerprint, core::List<Dot>> subjects;  // the live updates, by subject; no list is empty

  bool operator==(const Store& other) const { return context == other.context && subjects == other.subjects; }

  // Calls `f(update)` for each live update of the subject.
  template <class F>
  void ForEachAbout(const core::Fingerprint& subject, F&& f) const {
    const auto at = subjects.find(subject);
    if (at == subjects.end()) return;
    for (const Dot& dot : at->second) f(standing.at(dot));
  }
  // Whether a live update supersedes this one.
  bool IsSuperseded(const Update<M>& update) const {
    bool superseded = false;
    ForEachAbout(M::Subject(update.command), [&](const Update<M>& held) { superseded |= held.Supersedes(update); });
    return superseded;
  }
  // The causal past for a local write to the subject. It includes the pasts of the live updates, even the parts that
  // have not arrived here, so that superseding is transitive.
  CausalContext SeenOf(const core::Fingerprint& subject) const requires KeepsSiblings<M> {
    CausalContext seen = context;
    ForEachAbout(subject, [&seen](const Update<M>& held) { seen.Join(held.past); });
    return seen;
  }

  // Changes data and context in one step.
  News Take(const Update<M>& update) {
    if (context.Contains(update.dot)) return News::kNone;
    context.Add(update.dot);
    if (IsSuperseded(update)) return News::kSuperseded;
    core::List<Dot>& dots = subjects[M::Subject(update.command)];
    core::EraseIf(dots, [&](const Dot& dot) {
      const auto held = standing.find(dot);
      if (!update.Supersedes(held->second)) return false;
      standing.erase(held);
      return true;
    });
    dots.insert(std::lower_bound(dots.begin(), dots.end(), update.dot), update.dot);
    standing.emplace(update.dot, update);
    return News::kStands;
  }
  // Drops a tombstone that is no longer needed: all nodes have it, and our context covers its causal past.
  void Forget(const Dot& removal) {
    const auto held = standing.find(removal);
    CHECK(held != standing.end());
    const auto at = subjects.find(M::Subject(held->second.command));
    std::erase(at->second, removal);
    if (at->second.empty()) subjects.erase(at);
    standing.erase(held);
  }
  // Call it only after taking all of the sender's updates that we lacked. Every other new dot of its context has then
  // been superseded, directly or transitively, by an update that is here.
  void TakeContext(const CausalContext& theirs) { context.Join(theirs); }

  // Up to `most` updates that a replica with the context `theirs` lacks.
  Delta<M> Since(const CausalContext& theirs, std::size_t most) const {
    Delta<M> delta;
    for (auto at = standing.begin(); at != standing.end();) {
      const core::NodeId node = at->first.node;
      // Skip the gapless prefix that the peer has of this node's updates.
      at = standing.upper_bound(Dot{node, std::max(theirs.all[node], at->first.number - 1)});
      for (; at != standing.end() && at->first.node == node; ++at) {
        if (theirs.Contains(at->first)) continue;
        if (delta.updates.size() == most) return delta;
        delta.updates.push_back(at->second);
      }
    }
    if (!theirs.Covers(context)) delta.context = context;
    return delta;
  }

  // Merges the whole state of another replica.
  void Join(const Store& other) {
    const Delta<M> delta = other.Since(context, other.standing.size());
    for (const Update<M>& update : delta.updates) Take(update);
    TakeContext(delta.context);
  }
  // Like Join, for a replica that may have missed a tombstone which `other` has forgotten. An update that `other` knows
  // and no longer keeps has been superseded or removed (Almeida et al., §7.3, the join of dot stores).
  void JoinAndPrune(const Store& other) {
    core::List<Dot> gone;
    for (const auto& [dot, update] : standing) {
      if (other.context.Contains(dot) && other.standing.count(dot) == 0) gone.push_back(dot);
    }
    for (const Dot& dot : gone) Forget(dot);
    Join(other);
  }
  bool Covers(const Store& other) const { return context.Covers(other.context); }
};

}  // namespace convergence::inline shipped
