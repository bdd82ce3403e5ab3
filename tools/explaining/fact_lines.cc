// Puts the facts of protocols into words, and gives each its topics. A fact that has no words here is told as it
// prints: "n1 announces Promoted{t2}".
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/facts/zab_facts.h"
#include "tools/binding/observer.h"
#include "tools/explaining/protocol_story.h"

namespace tools::story {
namespace fact_lines {
namespace {

using core::NodeId;
using core::Texts;
namespace f = facts;

// Equal values of one type give one topic.
template <class T>
Topic About(const T& value) {
  return core::FingerprintOf(std::pair(core::TypeName<T>(), core::Text(value))).high;
}
struct Key {
  std::uint64_t number;
};

template <class... T>
Line Says(const std::string& text, const T&... topics) {
  return {.kind = Kind::kFact, .text = text, .topics = {About(topics)...}};
}

std::string Term(core::Epoch epoch) { return Texts("term ", epoch.value); }
std::string Ballot(core::Epoch ballot) { return Texts("ballot ", ballot.value); }
std::string EntryAt(core::Index index) { return Texts("entry ", index.value); }
std::string Update(const f::UpdateName& name) { return Texts("update ", name.node, ":", name.number); }
std::string Whom(NodeId other, NodeId self) { return other == self ? "itself" : core::Text(other); }

// --- clients ---

Line Say(NodeId /*node*/, const f::Invoked& x) {
  const bool reads = x.function == f::Operation::kRead;
  Line line = Says(reads ? Texts("reads key ", x.key) : Texts("writes key ", x.key, " = ", x.value), x.request);
  line.kind = Kind::kRequest;
  line.detail = reads ? Detail::kRead : Detail::kWrite;
  line.key = x.key;
  line.value = x.value;
  return line;
}
Line Say(NodeId /*node*/, const f::Returned& x) {
  Line line = Says(x.value ? core::Text(*x.value) : "no value", x.request);
  line.kind = Kind::kResult;
  return line;
}
Line Say(NodeId /*node*/, const f::Abandoned& x) {
  Line line = Says("", x.request);
  line.kind = Kind::kResult;
  line.failed = true;
  return line;
}

// --- elections and logs ---

Line Say(NodeId /*node*/, const f::EpochEntered& x) { return Says("enters " + Term(x.epoch), x.epoch); }
Line Say(NodeId node, const f::VoteCast& x) {
  return Says("votes for " + Whom(x.candidate, node) + " in " + Term(x.epoch), x.epoch);
}
Line Say(NodeId /*node*/, const f::LeaderElected& x) {
  Line line = Says("becomes the leader of " + Term(x.epoch), x.epoch);
  line.kind = Kind::kRole;
  line.detail = Detail::kLeads;
  return line;
}
Line Say(NodeId node, const f::LeaderFollowed& x) {
  return x.leader == node ? Line{} : Says(Texts("follows ", x.leader, " in ", Term(x.epoch)), x.epoch);
}
Line Say(NodeId /*node*/, const f::EntryAppended& x) {
  return Says("appends " + EntryAt(x.index) + " of " + Term(x.epoch), x.index);
}
Line Say(NodeId /*node*/, const f::LogTruncated& x) {
  return Says("truncates its log from " + EntryAt(x.from), x.from);
}
Line Say(NodeId /*node*/, const f::LogRecovered& x) {
  return x.base.value == 0 ? Line{} : Says("begins its log after " + EntryAt(x.base), x.base);
}
Line Say(NodeId node, const f::MatchAdvanced& x) {
  return Says("knows that " + Whom(x.follower, node) + " has its log up to " + EntryAt(x.match), x.match);
}
Line Say(NodeId /*node*/, const f::Committed& x) {
  return Says("commits up to " + EntryAt(x.index) + " in " + Term(x.epoch), x.index);
}
Line Say(NodeId /*node*/, const f::EntryApplied& x) {
  return Says("applies " + EntryAt(x.index) + (x.epoch.value == 0 ? "" : " of " + Term(x.epoch)), x.index);
}
Line Say(NodeId /*node*/, const f::RequestAcknowledged& x) {
  return Says(Texts("acknowledges request ", x.request, " as ", EntryAt(x.index)), x.index, x.request);
}
Line Say(NodeId /*node*/, const f::CommandExecuted& x) {
  return Says(Texts("executes request ", x.request, " at ", EntryAt(x.index)), x.request, x.index);
}
Line Say(NodeId /*node*/, const f::SnapshotTaken& x) {
  return Says("takes a snapshot at " + EntryAt(x.index), x.index);
}
Line Say(NodeId /*node*/, const f::SnapshotRestored& x) {
  return Says("restores a snapshot of " + EntryAt(x.index), x.index);
}
Line Say(NodeId /*node*/, const f::MembershipAdopted& x) {
  return x.index.value == 0 ? Line{}
                            : Says(Texts("adopts the members ", x.membership, " from ", EntryAt(x.index)), x.index);
}
Line Say(NodeId /*node*/, const f::ReadPermitted& x) {
  return Says(Texts("permits read ", x.request, " at ", EntryAt(x.index),
                    x.lease.old_voters != 0 ? ", and relies on its lease" : ""),
              x.request);
}
Line Say(NodeId /*node*/, const f::CurrentEpochSet& x) {
  return Says("takes over the history of " + Term(x.epoch), x.epoch);
}
Line Say(NodeId /*node*/, const f::TransactionBroadcast& x) {
  return Says(Texts("broadcasts transaction ", x.counter, " of ", Term(x.epoch), " as ", EntryAt(x.index)), x.index);
}
Line Say(NodeId /*node*/, const f::TransactionDelivered& x) {
  return Says(Texts("delivers transaction ", x.counter, " of ", Term(x.epoch), " as ", EntryAt(x.index)), x.index);
}

// --- Paxos ---

std::string InSlot(const core::Fingerprint& value, core::Index slot, core::Epoch ballot) {
  return Texts("value ", value, " for slot ", slot.value, " in ", Ballot(ballot));
}
Line Say(NodeId /*node*/, const f::BallotPromised& x) { return Says("promises " + Ballot(x.ballot), x.ballot); }
Line Say(NodeId /*node*/, const f::ValueProposed& x) {
  return Says("proposes " + InSlot(x.value, x.slot, x.ballot), x.slot);
}
Line Say(NodeId /*node*/, const f::ValueAccepted& x) {
  return Says("accepts " + InSlot(x.value, x.slot, x.ballot), x.slot);
}
Line Say(NodeId /*node*/, const f::ValueRecovered& x) {
  return Says("keeps " + InSlot(x.value, x.slot, x.ballot), x.slot);
}
Line Say(NodeId /*node*/, const f::ValueChosen& x) {
  return Says("counts a majority for " + InSlot(x.value, x.slot, x.ballot), x.slot);
}

// --- updates and members ---

Line Say(NodeId /*node*/, const f::ValueStored& x) {
  return Says(Texts("stores key ", x.key, " = ", x.value), Key{x.key});
}
Line Say(NodeId /*node*/, const f::UpdateIssued& x) { return Says("issues " + Update(x.name), x.name); }
Line Say(NodeId /*node*/, const f::UpdateKnown& x) { return Says("knows " + Update(x.name), x.name); }
Line Say(NodeId /*node*/, const f::UpdateStands& x) { return Says("lets " + Update(x.name) + " win", x.name); }
Line Say(NodeId /*node*/, const f::UpdateDelivered& x) { return Says("executes " + Update(x.name), x.name); }
Line Say(NodeId /*node*/, const f::DeliveryRecovered& x) {
  const f::UpdateName last{x.of, x.number};
  return x.number == 0 ? Line{} : Says("resumes after " + Update(last), last);
}
Line Say(NodeId /*node*/, const f::UpdateAcknowledged& x) {
  return Says(Texts("acknowledges ", Update(x.name), " as durable on ", x.holders, x.holders == 1 ? " node" : " nodes"),
              x.name);
}
Line Say(NodeId /*node*/, const f::MemberAccused& x) {
  return Says(Texts("gets no answer to a probe of ", x.member), x.member);
}
Line Say(NodeId /*node*/, const f::MemberDeclaredDead& x) {
  return Says(Texts("declares ", x.member, " dead"), x.member);
}
Line Say(NodeId /*node*/, const f::MemberSeen& x) {
  constexpr std::array kStatuses{" is alive", " is suspect", " is dead", " has left"};
  return Says(Texts("believes that ", x.member, kStatuses.at(static_cast<std::size_t>(x.status)), " in incarnation ",
                    x.incarnation.value),
              x.member);
}
Line Say(NodeId /*node*/, const f::ViewInstalled& x) {
  return Says(Texts("installs view ", x.view.value, " with the members ", x.members), x.view);
}

// --- sessions and locks ---

Line Say(NodeId /*node*/, const f::SessionEnded& x) {
  return Says(Texts("ends session ", x.session, x.expired ? ": its lease has expired" : " at its own request"),
              x.session);
}
Line Say(NodeId /*node*/, const f::LockGranted& x) {
  return Says(Texts("grants lock ", x.lock, " to session ", x.session, " with token ", x.token), x.session);
}
Line Say(NodeId /*node*/, const f::LockEntered& x) {
  return Says(Texts("enters the critical section of lock ", x.lock, " as holder ", x.holder), x.holder);
}
Line Say(NodeId /*node*/, const f::ResourceAccessed& x) {
  return Says(Texts("serves holder ", x.holder, x.token ? Texts(" with token ", *x.token) : ", and checks no token"),
              x.holder);
}
Line Say(NodeId /*node*/, const f::AccessRefused& x) {
  return Says(Texts("refuses holder ", x.holder, ", whose token is stale"), x.holder);
}

// --- transactions and sagas ---

Line Say(NodeId /*node*/, const f::TransactionBegun& x) {
  return Says(Texts("begins transaction ", x.id, " with the participants ", x.participants), x.id);
}
Line Say(NodeId /*node*/, const f::TransactionPrepared& x) { return Says(Texts("prepares transaction ", x.id), x.id); }
Line Say(NodeId /*node*/, const f::VotesCollected& x) {
  return Says(Texts("collects the last vote for transaction ", x.id), x.id);
}
Line Say(NodeId /*node*/, const f::CommitRecorded& x) {
  return Says(Texts("records the commit of transaction ", x.id), x.id);
}
Line Say(NodeId /*node*/, const f::TransactionAborted& x) {
  constexpr std::array kReasons{": a participant voted no", ": a vote is missing", ": its request has committed"};
  return Says(Texts("decides to abort transaction ", x.id, kReasons.at(static_cast<std::size_t>(x.reason))), x.id);
}
Line Say(NodeId /*node*/, const f::CommitAnswered& x) {
  return Says(Texts("tells the client that transaction ", x.id, " has committed"), x.id);
}
Line Say(NodeId /*node*/, const f::TransactionFinished& x) {
  return Says(Texts(x.committed ? "commits" : "aborts", " its part of transaction ", x.id), x.id);
}
Line Say(NodeId /*node*/, const f::SagaBegun& x) {
  return Says(Texts("begins saga ", x.saga, " of ", x.steps, " steps"), x.saga);
}
Line Say(NodeId /*node*/, const f::StepApplied& x) {
  return Says(Texts("applies step ", x.step, " of saga ", x.saga), x.saga);
}
Line Say(NodeId /*node*/, const f::StepCompensated& x) {
  return Says(Texts("compensates step ", x.step, " of saga ", x.saga), x.saga);
}
Line Say(NodeId /*node*/, const f::SagaEnded& x) {
  return Says(Texts("ends saga ", x.saga, x.completed ? " as completed" : " as compensated"), x.saga);
}

using Worded =
    std::variant<f::Invoked, f::Returned, f::Abandoned, f::EpochEntered, f::VoteCast, f::LeaderElected,
                 f::LeaderFollowed, f::EntryAppended, f::LogTruncated, f::LogRecovered, f::MatchAdvanced, f::Committed,
                 f::EntryApplied, f::RequestAcknowledged, f::CommandExecuted, f::SnapshotTaken, f::SnapshotRestored,
                 f::MembershipAdopted, f::ReadPermitted, f::CurrentEpochSet, f::TransactionBroadcast,
                 f::TransactionDelivered, f::BallotPromised, f::ValueProposed, f::ValueAccepted, f::ValueRecovered,
                 f::ValueChosen, f::ValueStored, f::UpdateIssued, f::UpdateKnown, f::UpdateStands, f::UpdateDelivered,
                 f::DeliveryRecovered, f::UpdateAcknowledged, f::MemberAccused, f::MemberDeclaredDead, f::MemberSeen,
                 f::ViewInstalled, f::SessionEnded, f::LockGranted, f::LockEntered, f::ResourceAccessed,
                 f::AccessRefused, f::TransactionBegun, f::TransactionPrepared, f::VotesCollected, f::CommitRecorded,
                 f::TransactionAborted, f::CommitAnswered, f::TransactionFinished, f::SagaBegun, f::StepApplied,
                 f::StepCompensated, f::SagaEnded>;

class FactNoter {
 public:
  FactNoter(std::string_view invariant, std::uint64_t from, std::vector<Line>& lines)
      : invariant_(invariant), from_(from), lines_(lines) {
    if (const invariants::Invariant* known = invariants::Find(invariant)) monitor_ = known->make();
  }

  void On(NodeId node, const invariants::Breach& breach, core::TrueTime /*now*/) {
    if (breach.invariant == invariant_) breach_ = {node, CurrentEvent()};
  }
  template <class F>
  void On(NodeId node, const F& fact, core::TrueTime now) {
    if (CurrentEvent() < from_) return;
    Line line = Say(node, fact);
    line.type = core::TypeName<F>();
    line.time = now.time_since_epoch();
    constexpr bool kIsReplicated = requires { fact.revision; }
    || std::is_same_v<F, f::CommitRecorded>;
    Keep(node, invariants::TagOf<F>(), kIsReplicated, std::move(line));
  }

 private:
  // Every replica announces an event of a replicated table. Only the first is news.
  void Keep(NodeId node, invariants::FactTag tag, bool is_replicated, Line line) {
    line.event = CurrentEvent();
    line.lanes = {core::Number(node)};
    line.is_heard = monitor_ && monitor_->HandlerOf(tag) != nullptr;
    line.proves = line.is_heard && std::exchange(breach_, std::nullopt) == std::pair(node, line.event);
    const bool is_of_start = line.kind == Kind::kFact && line.event == 1 && line.time.count() == 0;
    if (line.topics.empty() || is_of_start || (is_replicated && !replicated_.insert(line.text).second && !line.proves))
      return;
    lines_.push_back(std::move(line));
  }

  std::string_view invariant_;
  std::uint64_t from_;
  std::vector<Line>& lines_;
  std::unique_ptr<invariants::Monitor> monitor_;  // only to ask what it hears
  std::optional<std::pair<NodeId, std::uint64_t>> breach_;
  std::set<std::string> replicated_;
};

}  // namespace
}  // namespace fact_lines

absl::StatusOr<sim::Report> NoteFacts(ObservedRun run, std::string_view invariant, std::uint64_t from, Story& notes) {
  fact_lines::FactNoter noter(invariant, from, notes.lines);
  Observer<fact_lines::FactNoter, core::JoinVariants<fact_lines::Worded, std::variant<invariants::Breach>>> observer(
      {&noter});
  return run(&observer);
}

bool IsNoted(std::string_view type) { return std::ranges::count(core::kTypeNames<fact_lines::Worded>, type) > 0; }

}  // namespace tools::story
