// Exclusive lease: a leader reads under its lease only while no other leader can exist. The check needs no stale read,
// and no finished election: it is enough that the voters who still honour the lease are no majority.
//
// A fact may wait for the disk, so the moment of the read is unknown. A vote therefore counts only if it was cast, in
// true time, before the client sent the read.
#include <chrono>
#include <cstddef>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/read_facts.h"

namespace invariants::exclusive_lease {
namespace {

struct ExclusiveLease {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no leader read under a lease";

  struct Member {
    core::Epoch voted_in;
    core::TrueTime voted_at{};
    std::optional<core::Epoch> handed_over;
    core::Epoch elected_in;
  };
  struct Sent {
    core::RequestId request;
    core::TrueTime at{};
  };
  ByNode<Member> members;
  core::List<Sent> latest;  // by client

  static Ruling On(core::NodeId, const facts::LeasesHold&) { return Ruling::Noted(); }
  Ruling On(core::NodeId node, const facts::LeaderElected& f) {
    members[node].elected_in = f.epoch;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::VoteCast& f, core::TrueTime now) {
    members[node].voted_in = f.epoch;
    members[node].voted_at = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeadershipTransferred& f) {
    members[node].handed_over = f.epoch;
    return Ruling::Noted();
  }
  // A damaged disk may have lost the vote. That is for vote-once to judge.
  Ruling On(core::NodeId node, const facts::Crashed&) {
    members[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Invoked& f) {
    const std::size_t client = core::Number(f.request.client);
    if (client >= latest.size()) latest.resize(client + 1);
    latest[client] = {f.request, f.at};
    return Ruling::Noted();
  }

  Ruling On(core::NodeId node, const facts::ReadPermitted& f) {
    if (f.lease.old_voters == 0) return Ruling::Noted();
    const core::Epoch epoch = members[node].elected_in;
    if (members[node].handed_over == epoch) {
      return Ruling::Broken(node, " reads under its lease of ", epoch,
                            " after it named a successor, which can be elected at any moment");
    }
    const std::size_t client = core::Number(f.request.client);
    if (client >= latest.size() || latest[client].request != f.request) return Ruling::Noted();
    const core::Membership voters{f.lease.old_voters, f.lease.new_voters};
    const auto honours = [&](core::NodeId voter) {
      return members[voter].voted_in <= epoch || members[voter].voted_at >= latest[client].at;
    };
    if (voters.HasMajority(honours)) return Ruling::Fine();
    core::List<core::NodeId> gone;
    voters.ForEachVoter([&](core::NodeId voter) {
      if (!honours(voter)) gone.push_back(voter);
    });
    return Ruling::Broken(core::Texts(node, " permits the read ", f.request, " under its lease of ", epoch,
                                      ", although ", gone, " had voted in a later epoch before the read began"));
  }
};

void ReadAfterVotes(Story& story, std::uint32_t votes) {
  const core::RequestId read{core::ClientId{0}, 1};
  story(0, facts::LeaderElected{{1}});
  for (std::uint32_t voter = 1; voter <= votes; ++voter) story(voter, facts::VoteCast{{2}, core::NodeId{1}});
  story(9, facts::Invoked{.request = read, .at = core::TrueTime{std::chrono::seconds(1)}});
  story(0, facts::ReadPermitted{read, {1}, {0b111, 0b111}});
}
void Accepted(Story& story) { ReadAfterVotes(story, 1); }
void Rejected(Story& story) { ReadAfterVotes(story, 2); }
REGISTER_INVARIANT(
    "exclusive-lease", ExclusiveLease,
    "a leader uses its lease only while a majority has voted in no later epoch, and no successor is named",
    "Ongaro's thesis, §6.4.1", facts::LeasesHold, facts::LeaderElected, facts::ReadPermitted, facts::VoteCast,
    facts::LeadershipTransferred, facts::Invoked, facts::Crashed);

}  // namespace
}  // namespace invariants::exclusive_lease
