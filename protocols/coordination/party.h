// Party: one node's side of a barrier. It arrives, waits for the release or until `wait` is over, and leaves.
//
// A party that times out may have been released a moment earlier. So it takes the outcome from the service, which
// reports it when the session ends. Thus all parties of a generation pass, or none.
#pragma once

#include <cstdint>

#include "protocols/coordination/session_client.h"

namespace coordination::inline shipped {

struct GiveUpTimer {
  bool operator==(const GiveUpTimer&) const = default;
};

using PartyFact = std::variant<facts::LeaseRequested, facts::SessionRenewed, facts::ExpiryProposed, facts::SessionEnded,
                               facts::PartyArrived, facts::PartyCounted, facts::BarrierReleased, facts::PartyPassed,
                               facts::PartyGaveUp>;

struct Party {
  enum class News : std::uint8_t { kNone, kCounted, kPassed, kGaveUp };

  SessionClient session;
  bool waiting{};

  // 0: it has not been counted.
  std::uint64_t generation() const { return session.status.number; }

  void Await(core::Epoch life, const Arrive& arrive, auto& env) {
    session.Open(life, arrive, env);
    waiting = true;
    env.Announce(facts::PartyArrived{session.id(), arrive.parties});
    env.Arm(GiveUpTimer{}, {env.config().wait, env.config().wait});
  }
  // Leaves without learning the outcome.
  void Abandon(auto& env) {
    waiting = false;
    session.End(env);
  }

  void On(GiveUpTimer, auto& env) { session.End(env); }

  // A changed row does not imply a release: a renewal changes it too.
  News Hear(NodeId from, const SessionStatus& m, auto& env) {
    if (!session.Hear(from, m, env) || !waiting) return News::kNone;
    if (session.status.granted) {
      env.Announce(facts::PartyPassed{session.id(), generation()});
      Abandon(env);
      return News::kPassed;
    }
    if (session.open) return generation() == 0 ? News::kNone : News::kCounted;
    waiting = false;
    env.Announce(facts::PartyGaveUp{session.id()});
    return News::kGaveUp;
  }
};

// Settings of the protocols whose nodes work, and then meet at a barrier.
struct PartySettings : SessionSettings {
  core::Between work{10ms, 50ms};
  core::Duration wait = 2s;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("work", &PartySettings::work, "time that a party works before it arrives at the barrier");
    f("wait", &PartySettings::wait, "how long a party waits for the others before it times out");
    SessionSettings::ForEachParameter(f);
  }

  // From the first party's start to the release, if nothing goes wrong.
  core::Duration Round() const { return 2 * work.max + 3 * retry; }
  [[nodiscard]] core::Needs NeedsFor(core::Duration request) const {
    core::Needs needs = SessionSettings::NeedsFor(request);
    if (wait < Round()) needs.obstacle = "wait is shorter than the other parties may need to work and arrive";
    return needs;
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    SessionSettings::Randomize(round_trip, draw);
    work.max = retry / static_cast<std::int64_t>(1 + draw(4));
    work.min = work.max / 10;
    wait = Round() + ttl * static_cast<std::int64_t>(1 + draw(3)) / 2;
  }
};

// Counts a node's incarnations, which keeps its session ids unique.
struct Booted {
  core::Epoch life;
};

}  // namespace coordination::inline shipped
