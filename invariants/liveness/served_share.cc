// Served share: a steady cluster serves most requests. One reply now and then satisfies majority-serves.
//
// Refusals are quick, so a short outage can outnumber many served requests. The share must therefore be low in several
// consecutive periods. Each lasts at least a recovery timeout, and until a write shows that a majority has caught up.
#include <chrono>
#include <cstdint>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/liveness/calm_view.h"
#include "protocols/core/facts/export_facts.h"

namespace invariants::served_share {
namespace {

struct ServedShare {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion =
      "no calm part of the fault phase had enough requests of patient clients";
  static constexpr std::uint32_t kPoorPeriods = 3;
  // Each client may try every node before it finds one that serves it. It then stays there.
  static constexpr std::uint64_t kAttemptsPerNode = 2;
  using OptionalFacts = facts::OfCallers;

  struct Client {
    bool known{};
    bool counts{};  // its request was sent to a steady cluster
    bool writes{};
  };
  struct Period {
    core::TrueTime begin{};
    std::uint64_t ended{};
    std::uint64_t served{};
    bool wrote{};
  };
  CalmView view;
  ByNode<Client> clients;
  std::uint64_t client_count{};
  Period period;
  std::uint32_t poor{};  // consecutive periods before this one

  Ruling On(core::NodeId, const facts::Calm& f) {
    if (f.patient_clients) view.calm = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::CalmEnded&) {
    view.calm.reset();
    StartOver();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::EpochEntered& f) {
    if (f.epoch > view.epoch) StartOver();
    view.Enter(f.epoch);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderFollowed& f) {
    view.Follow(node, f.epoch);
    return Ruling::Noted();
  }

  Ruling On(core::NodeId endpoint, const facts::Invoked& f) {
    Client& client = clients[endpoint];
    if (!client.known) ++client_count;
    client = {true, view.IsSteady(f.at), f.function == facts::Operation::kWrite};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId endpoint, const facts::Returned& f) {
    if (!clients[endpoint].counts) return Ruling::Noted();
    ++period.served;
    period.wrote |= clients[endpoint].writes;
    return EndRequest(f.at);
  }
  Ruling On(core::NodeId endpoint, const facts::Abandoned& f) {
    if (!clients[endpoint].counts) return Ruling::Noted();
    return EndRequest(f.at);
  }

 private:
  void StartOver() {
    for (Client& client : clients.values) client.counts = false;
    period = {};
    poor = 0;
  }
  Ruling EndRequest(core::TrueTime now) {
    if (period.ended++ == 0) period.begin = now;
    const bool enough = period.ended >= kAttemptsPerNode * view.calm->nodes * client_count;
    if (!enough || !period.wrote || now - period.begin < view.calm->recovery) return Ruling::Noted();
    const Period last = std::exchange(period, {});
    poor = 2 * last.served < last.ended ? poor + 1 : 0;
    if (poor < kPoorPeriods) return Ruling::Fine();
    return Ruling::Broken("most requests have failed for at least ", poor,
                          " recovery timeouts, without any fault or election: ", last.served, " of the last ",
                          last.ended, " were served");
  }
};

void ServeOneIn(Story& story, std::uint64_t requests) {
  story(0, kCalmPair);
  ElectInPair(story, 1);
  for (std::uint64_t number = 0; number < 12; ++number) {
    const core::RequestId id{core::ClientId{0}, number};
    const core::TrueTime at{std::chrono::seconds(number)};
    story(2, facts::Invoked{.request = id, .function = facts::Operation::kWrite, .at = at});
    number % requests == 0 ? story(2, facts::Returned{id, {}, {}, {}, at}) : story(2, facts::Abandoned{id, {}, at});
  }
}
void Accepted(Story& story) { ServeOneIn(story, 2); }
void Rejected(Story& story) { ServeOneIn(story, 4); }
REGISTER_INVARIANT(
    "served-share", ServedShare,
    "between faults, a cluster with a steady leader on a timely network serves at least half of its requests",
    "Raft, §2 (fully functional as long as any majority can communicate)", facts::Calm, facts::CalmEnded,
    facts::EpochEntered, facts::LeaderFollowed);

}  // namespace
}  // namespace invariants::served_share
