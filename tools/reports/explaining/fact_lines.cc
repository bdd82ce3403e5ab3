// Puts the facts of protocols into words, and gives each its topics. A fact that has no words here is told as it
// prints: "n1 announces Promoted{t2}".
#include "tools/reports/explaining/fact_lines.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "tools/binding/observer.h"
#include "tools/reports/explaining/collector_steps.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/verdict_names.h"
#include "tools/running/names.h"

namespace tools::story {
namespace fact_lines {
namespace {

using core::NodeId;
using core::Texts;
namespace f = facts;

// Equal values of one type give one topic.
template <class T>
Topic TopicOfText(const std::string& text) {
  return core::FingerprintOf(std::pair(core::TypeName<T>(), text)).high;
}
template <class T>
Topic About(const T& value) {
  return TopicOfText<T>(core::Text(value));
}
struct Key {
  std::uint64_t number;
};

template <class... T>
Line Says(const std::string& text, const T&... topics) {
  return {.kind = Kind::kFact, .text = text, .topics = {About(topics)...}};
}

struct Announcer {
  NodeId node;
  BallotNames ballots;

  [[nodiscard]] std::string Term(core::Epoch epoch) const { return ballots.Term(epoch); }
  [[nodiscard]] std::string Ballot(core::Epoch ballot) const { return "ballot " + ballots.In(core::Text(ballot)); }
};

std::string EntryAt(core::Index index) { return Texts("entry ", index.value); }
std::string Update(const f::UpdateName& name) { return Texts("update ", name.node, ":", name.number); }
std::string Whom(NodeId other, NodeId self) { return other == self ? "itself" : core::Text(other); }

// --- clients ---

Line Say(const Announcer& /*by*/, const f::Invoked& x) {
  const bool reads = x.function == f::Operation::kRead;
  Line line = Says(reads ? Texts("reads key ", x.key) : Texts("writes key ", x.key, " = ", x.value), x.request);
  line.kind = Kind::kRequest;
  line.detail = reads ? Detail::kRead : Detail::kWrite;
  line.key = x.key;
  line.value = x.value;
  return line;
}
Line Say(const Announcer& /*by*/, const f::Returned& x) {
  Line line = Says(x.value ? core::Text(*x.value) : "no value", x.request);
  line.kind = Kind::kResult;
  return line;
}
Line Say(const Announcer& /*by*/, const f::Abandoned& x) {
  Line line = Says("", x.request);
  line.kind = Kind::kResult;
  line.failed = true;
  return line;
}

// --- elections and logs ---

Line Say(const Announcer& by, const f::EpochEntered& x) { return Says("enters " + by.Term(x.epoch), x.epoch); }
Line Say(const Announcer& by, const f::VoteCast& x) {
  return Says("votes for " + Whom(x.candidate, by.node) + " in " + by.Term(x.epoch), x.epoch);
}
Line Say(const Announcer& by, const f::LeaderElected& x) {
  Line line = Says("becomes the leader of " + by.Term(x.epoch), x.epoch);
  line.kind = Kind::kRole;
  line.detail = Detail::kLeads;
  return line;
}
Line Say(const Announcer& by, const f::LeaderFollowed& x) {
  return x.leader == by.node ? Line{} : Says(Texts("follows ", x.leader, " in ", by.Term(x.epoch)), x.epoch);
}
Line Say(const Announcer& by, const f::EntryAppended& x) {
  return Says("appends " + EntryAt(x.index) + " of " + by.Term(x.epoch), x.index);
}
Line Say(const Announcer& /*by*/, const f::LogTruncated& x) {
  return Says("truncates its log from " + EntryAt(x.from), x.from);
}
Line Say(const Announcer& /*by*/, const f::LogRecovered& x) {
  return x.base.value == 0 ? Line{} : Says("begins its log after " + EntryAt(x.base), x.base);
}
Line Say(const Announcer& by, const f::MatchAdvanced& x) {
  const std::string next = x.follower == by.node ? "" : ", and will send it " + EntryAt(x.next) + " next";
  return Says("knows that " + Whom(x.follower, by.node) + " has its log up to " + EntryAt(x.match) + next, x.match);
}
Line Say(const Announcer& by, const f::Committed& x) {
  return Says("commits up to " + EntryAt(x.index) + " in " + by.Term(x.epoch), x.index);
}
Line Say(const Announcer& by, const f::EntryApplied& x) {
  return Says("applies " + EntryAt(x.index) + (x.epoch.value == 0 ? "" : " of " + by.Term(x.epoch)), x.index);
}
Line Say(const Announcer& /*by*/, const f::RequestAcknowledged& x) {
  return Says(Texts("acknowledges request ", x.request, " as ", EntryAt(x.index)), x.index, x.request);
}
Line Say(const Announcer& /*by*/, const f::CommandExecuted& x) {
  return Says(Texts("executes request ", x.request, " at ", EntryAt(x.index)), x.request, x.index);
}
Line Say(const Announcer& /*by*/, const f::SnapshotTaken& x) {
  return Says("takes a snapshot at " + EntryAt(x.index), x.index);
}
Line Say(const Announcer& /*by*/, const f::SnapshotRestored& x) {
  return Says("restores a snapshot of " + EntryAt(x.index), x.index);
}
Line Say(const Announcer& /*by*/, const f::MembershipAdopted& x) {
  return x.index.value == 0 ? Line{}
                            : Says(Texts("adopts the members ", x.membership, " from ", EntryAt(x.index)), x.index);
}
Line Say(const Announcer& /*by*/, const f::ReadPermitted& x) {
  return Says(Texts("permits read ", x.request, " at ", EntryAt(x.index),
                    x.lease.old_voters != 0 ? ", and relies on its lease" : ""),
              x.request);
}
Line Say(const Announcer& by, const f::CurrentEpochSet& x) {
  return Says("takes over the history of " + by.Term(x.epoch), x.epoch);
}
Line Say(const Announcer& by, const f::TransactionBroadcast& x) {
  return Says(Texts("broadcasts transaction ", x.counter, " of ", by.Term(x.epoch), " as ", EntryAt(x.index)), x.index);
}
Line Say(const Announcer& by, const f::TransactionDelivered& x) {
  return Says(Texts("delivers transaction ", x.counter, " of ", by.Term(x.epoch), " as ", EntryAt(x.index)), x.index);
}

// --- Paxos ---

std::string InSlot(const core::Fingerprint& value, core::Index slot) {
  return Texts("value ", value, " for slot ", slot.value, " in ");
}
Line Say(const Announcer& by, const f::BallotPromised& x) { return Says("promises " + by.Ballot(x.ballot), x.ballot); }
Line Say(const Announcer& by, const f::ValueProposed& x) {
  return Says("proposes " + InSlot(x.value, x.slot) + by.Ballot(x.ballot), x.slot);
}
Line Say(const Announcer& by, const f::ValueAccepted& x) {
  return Says("accepts " + InSlot(x.value, x.slot) + by.Ballot(x.ballot), x.slot);
}
Line Say(const Announcer& by, const f::ValueRecovered& x) {
  return Says("keeps " + InSlot(x.value, x.slot) + by.Ballot(x.ballot), x.slot);
}
Line Say(const Announcer& by, const f::ValueChosen& x) {
  return Says("counts a majority for " + InSlot(x.value, x.slot) + by.Ballot(x.ballot), x.slot);
}

// --- updates and members ---

Line Say(const Announcer& /*by*/, const f::ValueStored& x) {
  return Says(Texts("stores key ", x.key, " = ", x.value), Key{x.key});
}
Line Say(const Announcer& /*by*/, const f::UpdateIssued& x) { return Says("issues " + Update(x.name), x.name); }
Line Say(const Announcer& /*by*/, const f::UpdateKnown& x) { return Says("knows " + Update(x.name), x.name); }
Line Say(const Announcer& /*by*/, const f::UpdateStands& x) { return Says("lets " + Update(x.name) + " win", x.name); }
Line Say(const Announcer& /*by*/, const f::UpdateDelivered& x) { return Says("executes " + Update(x.name), x.name); }
Line Say(const Announcer& /*by*/, const f::DeliveryRecovered& x) {
  const f::UpdateName last{x.of, x.number};
  return x.number == 0 ? Line{} : Says("resumes after " + Update(last), last);
}
Line Say(const Announcer& /*by*/, const f::UpdateAcknowledged& x) {
  return Says(Texts("acknowledges ", Update(x.name), " as durable on ", x.holders, x.holders == 1 ? " node" : " nodes"),
              x.name);
}
Line Say(const Announcer& /*by*/, const f::MemberAccused& x) {
  return Says(Texts("gets no answer to a probe of ", x.member), x.member);
}
Line Say(const Announcer& /*by*/, const f::MemberDeclaredDead& x) {
  return Says(Texts("declares ", x.member, " dead"), x.member);
}
Line Say(const Announcer& /*by*/, const f::MemberSeen& x) {
  constexpr std::array kStatuses{" is alive", " is suspect", " is dead", " has left"};
  return Says(Texts("believes that ", x.member, kStatuses.at(static_cast<std::size_t>(x.status)), " in incarnation ",
                    x.incarnation.value),
              x.member);
}
Line Say(const Announcer& /*by*/, const f::ViewInstalled& x) {
  return Says(Texts("installs view ", x.view.value, " with the members ", x.members), x.view);
}

// --- sessions and locks ---

Line Say(const Announcer& /*by*/, const f::SessionEnded& x) {
  return Says(Texts("ends session ", x.session, x.expired ? ": its lease has expired" : " at its own request"),
              x.session);
}
Line Say(const Announcer& /*by*/, const f::LockGranted& x) {
  return Says(Texts("grants lock ", x.lock, " to session ", x.session, " with token ", x.token), x.session);
}
Line Say(const Announcer& /*by*/, const f::LockEntered& x) {
  return Says(Texts("enters the critical section of lock ", x.lock, " as holder ", x.holder), x.holder);
}
Line Say(const Announcer& /*by*/, const f::ResourceAccessed& x) {
  return Says(Texts("serves holder ", x.holder, x.token ? Texts(" with token ", *x.token) : ", and checks no token"),
              x.holder);
}
Line Say(const Announcer& /*by*/, const f::AccessRefused& x) {
  return Says(Texts("refuses holder ", x.holder, ", whose token is stale"), x.holder);
}

// --- transactions and sagas ---

Line Say(const Announcer& /*by*/, const f::TransactionBegun& x) {
  return Says(Texts("begins transaction ", x.id, " with the participants ", x.participants), x.id);
}
Line Say(const Announcer& /*by*/, const f::TransactionPrepared& x) {
  return Says(Texts("prepares transaction ", x.id), x.id);
}
Line Say(const Announcer& /*by*/, const f::VotesCollected& x) {
  return Says(Texts("collects the last vote for transaction ", x.id), x.id);
}
Line Say(const Announcer& /*by*/, const f::CommitRecorded& x) {
  return Says(Texts("records the commit of transaction ", x.id), x.id);
}
Line Say(const Announcer& /*by*/, const f::TransactionAborted& x) {
  constexpr std::array kReasons{": a participant voted no", ": a vote is missing", ": its request has committed"};
  return Says(Texts("decides to abort transaction ", x.id, kReasons.at(static_cast<std::size_t>(x.reason))), x.id);
}
Line Say(const Announcer& /*by*/, const f::CommitAnswered& x) {
  return Says(Texts("tells the client that transaction ", x.id, " has committed"), x.id);
}
Line Say(const Announcer& /*by*/, const f::TransactionFinished& x) {
  return Says(Texts(x.committed ? "commits" : "aborts", " its part of transaction ", x.id), x.id);
}
Line Say(const Announcer& /*by*/, const f::SagaBegun& x) {
  return Says(Texts("begins saga ", x.saga, " of ", x.steps, " steps"), x.saga);
}
Line Say(const Announcer& /*by*/, const f::StepApplied& x) {
  return Says(Texts("applies step ", x.step, " of saga ", x.saga), x.saga);
}
Line Say(const Announcer& /*by*/, const f::StepCompensated& x) {
  return Says(Texts("compensates step ", x.step, " of saga ", x.saga), x.saga);
}
Line Say(const Announcer& /*by*/, const f::SagaEnded& x) {
  return Says(Texts("ends saga ", x.saga, x.completed ? " as completed" : " as compensated"), x.saga);
}

class FactNoter {
 public:
  FactNoter(const Experiment& experiment, std::string_view invariant, std::uint64_t last, std::vector<Line>& lines)
      : ballots_(experiment), invariant_(invariant), last_(last), lines_(lines) {
    if (const invariants::Invariant* known = invariants::Find(invariant)) monitor_ = known->make();
  }

  void On(NodeId node, const invariants::Breach& breach, core::TrueTime /*now*/) {
    if (breach.invariant == invariant_) breach_ = {node, CurrentEvent()};
  }
  void On(NodeId /*node*/, const witness::Step& step, core::TrueTime now) {
    if (CurrentEvent() + kEventsWithSteps >= last_) NoteCollectorStep(step, now, lines_);
  }
  template <class F>
  void On(NodeId node, const F& fact, core::TrueTime now) {
    if (CurrentEvent() + kEventsWithFacts < last_) return;
    Line line = Say({node, ballots_}, fact);
    if (std::is_same_v<F, f::SnapshotTaken> || std::is_same_v<F, f::SnapshotRestored>)
      line.detail = Detail::kCheckpoint;
    line.type = core::TypeName<F>();
    line.time = now.time_since_epoch();
    constexpr bool kIsReplicated = requires { fact.revision; }
    || std::is_same_v<F, f::CommitRecorded>;
    Keep(node, invariants::TagOf<F>(), kIsReplicated, std::move(line));
  }

 private:
  static constexpr std::uint64_t kEventsWithFacts = 100'000;  // the last

  // Every replica announces an event of a replicated table. Only the first is news.
  void Keep(NodeId node, invariants::FactTag tag, bool is_replicated, Line line) {
    line.event = CurrentEvent();
    line.lanes = {core::Number(node)};
    line.is_heard = monitor_ && monitor_->HandlerOf(tag) != nullptr;
    line.proves = line.is_heard && std::exchange(breach_, std::nullopt) == std::pair(node, line.event);
    // The promise of a ballot says the same as these two.
    const bool is_of_promise = tag == invariants::TagOf<f::EpochEntered>() || tag == invariants::TagOf<f::VoteCast>();
    if (ballots_.are_used() && is_of_promise && !line.is_heard) line.text.clear();
    const bool is_of_start = line.kind == Kind::kFact && line.event == 1 && line.time.count() == 0;
    if (line.topics.empty() || is_of_start || (is_replicated && !replicated_.insert(line.text).second && !line.proves))
      return;
    lines_.push_back(std::move(line));
  }

  BallotNames ballots_;
  std::string_view invariant_;
  std::uint64_t last_;
  std::vector<Line>& lines_;
  std::unique_ptr<invariants::Monitor> monitor_;  // only to ask what it hears
  std::optional<std::pair<NodeId, std::uint64_t>> breach_;
  std::set<std::string> replicated_;
};

}  // namespace
}  // namespace fact_lines

absl::StatusOr<sim::Report> NoteFacts(ObservedRun run, const Experiment& experiment, std::string_view invariant,
                                      std::uint64_t last, Story& notes) {
  fact_lines::FactNoter noter(experiment, invariant, last, notes.lines);
  Observer<fact_lines::FactNoter, core::JoinVariants<WordedFact, std::variant<invariants::Breach, witness::Step>>>
      observer({&noter});
  return run(&observer);
}

Line LineOfFact(Lane lane, const WordedFact& fact) {
  const auto say = [lane]<class F>(const F& one) {
    Line line = fact_lines::Say({core::NodeId{lane}, BallotNames()}, one);
    line.type = core::TypeName<F>();
    return line;
  };
  return std::visit(say, fact);
}

Topic TopicOfRequest(const std::string& request) { return fact_lines::TopicOfText<core::RequestId>(request); }
Topic TopicOf(core::Index index) { return fact_lines::About(index); }
Topic TopicOf(core::Epoch epoch) { return fact_lines::About(epoch); }

bool IsNoted(std::string_view type) { return std::ranges::count(core::kTypeNames<WordedFact>, type) > 0; }

}  // namespace tools::story
