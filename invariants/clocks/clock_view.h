// ClockViews: the answers that each node received from time servers, and which of them were correct. The clock
// invariants rebuild this from facts and check the node's conclusions against it.
//
// Only the checker sees true time next to a node's clock. An answer is correct if the server's interval contained true
// time and the receiver's clock has since stayed within its assumed drift. Correct answers alone determine the time
// (Marzullo & Owicki, "Maintaining the time in a distributed system", 1983). A node that has wrong answers from half of
// the servers cannot be required to know it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/clock_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"

namespace invariants {

struct Moment {
  core::TrueTime truth{};
  core::LocalTime shown{};  // on a node's clock
};

// The most by which a true duration can exceed the measured one, on a clock that drifts by at most `drift` parts per
// million. Readings are whole nanoseconds, so up to one more may have passed on that clock.
inline core::Duration MostAmiss(core::Duration shown, std::uint32_t drift) {
  const std::int64_t right = 1'000'000 - std::int64_t{drift};
  const __int128 parts = __int128{shown.count() + 1} * drift + right - 1;
  const auto narrow = static_cast<std::int64_t>(parts);  // almost always fits, and divides much faster
  return core::Duration{narrow == parts ? narrow / right : static_cast<std::int64_t>(parts / right)};
}
inline bool Kept(const Moment& from, const Moment& to, std::uint32_t drift) {
  const core::Duration shown = to.shown - from.shown;
  return shown >= core::Duration{} && std::chrono::abs((to.truth - from.truth) - shown) <= MostAmiss(shown, drift);
}

struct HeardAnswer {
  Moment asked, heard;
  core::Duration stated{};  // the width of the server's interval
  bool wrong{};             // the server lied, or our clock exceeded its drift during the round trip
  bool lied{};              // the first of these reasons
};

// One node's record of one server.
struct HeardServer {
  // answers kept, and unanswered polls allowed (RFC 5905, §10 NSTAGE, §13 reach)
  static constexpr std::size_t kMost = 8;

  core::List<HeardAnswer> answers;  // the most recent, oldest first
  std::uint32_t silent{};           // polls without an answer
  core::Duration stated{};          // the widest interval stated for the last poll, which may have been duplicated
  bool lied{};

  bool InReach() const { return !answers.empty(); }
  bool IsRight(const Moment& now, std::uint32_t drift) const {
    return std::all_of(answers.begin(), answers.end(), [&](const HeardAnswer& answer) {
      return !answer.wrong && !answer.lied && Kept(answer.heard, now, drift);
    });
  }
  // The width of the interval that the best answer gives for the current time (RFC 5905, §10, the clock filter).
  core::Duration Width(core::LocalTime now, std::uint32_t drift) const {
    core::Duration best = core::Duration::max();
    for (const HeardAnswer& answer : answers) {
      const core::Duration delay = answer.heard.shown - answer.asked.shown;
      const core::Duration aged = MostAmiss(delay, drift) + 2 * MostAmiss(now - answer.heard.shown, drift);
      best = std::min(best, answer.stated + core::Duration{1} + delay + aged);  // half of `stated` is rounded up
    }
    return best;
  }
};

struct ClockView {
  std::uint32_t drift{};
  std::uint64_t question{};
  Moment asked;
  std::vector<HeardServer> servers;

  std::uint32_t Servers() const { return static_cast<std::uint32_t>(servers.size()); }
  std::uint32_t Majority() const { return core::Majority(Servers()); }
  // The number of servers that may be wrong.
  std::uint32_t Minority() const { return Servers() - Majority(); }
  std::uint32_t InReach() const {
    return Count([](const HeardServer& server) { return server.InReach(); });
  }
  std::uint32_t Right(const Moment& now) const {
    return Count([&](const HeardServer& server) { return server.InReach() && server.IsRight(now, drift); });
  }

 private:
  template <class Holds>
  std::uint32_t Count(Holds&& holds) const {
    return static_cast<std::uint32_t>(std::count_if(servers.begin(), servers.end(), holds));
  }
};

struct ClockViews {
  ByNode<ClockView> views;

  ClockView& operator[](core::NodeId node) { return views[node]; }

  void Learn(core::NodeId node, const facts::ClockStarted& f, core::TrueTime) {
    views[node] = {f.drift, {}, {}, std::vector<HeardServer>(f.servers)};
  }
  void Learn(core::NodeId node, const facts::ServersPolled& f, core::TrueTime now) {
    ClockView& view = views[node];
    view.question = f.question;
    view.asked = {now, f.at};
    for (HeardServer& server : view.servers) {
      if (++server.silent >= HeardServer::kMost) server.answers.clear();
      server.stated = {};
      server.lied = false;
    }
  }
  // A duplicated poll is answered twice. If either answer is a lie, the server counts as lying, whichever answer
  // arrives.
  void Learn(core::NodeId node, const facts::TimeStated& f, core::TrueTime now) {
    ClockView& view = views[f.to];
    if (f.question != view.question || core::Number(node) >= view.servers.size()) return;
    HeardServer& server = view.servers[core::Number(node)];
    const core::WallTime truth{now.time_since_epoch()};
    server.stated = std::max(server.stated, f.time.latest - f.time.earliest);
    server.lied = server.lied || truth < f.time.earliest || f.time.latest < truth;
  }
  void Learn(core::NodeId node, const facts::TimeHeard& f, core::TrueTime now) {
    ClockView& view = views[node];
    if (f.question != view.question || core::Number(f.server) >= view.servers.size()) return;
    HeardServer& server = view.servers[core::Number(f.server)];
    if (server.answers.size() == HeardServer::kMost) server.answers.erase(server.answers.begin());
    const Moment heard{now, f.at};
    const bool wrong = server.lied || !Kept(view.asked, heard, view.drift);
    server.answers.push_back({view.asked, heard, server.stated, wrong, server.lied});
    server.silent = 0;
  }
};

// --- for examples -----------------------------------------------------------------------------------------

// A clock that shows true time.
inline core::LocalTime Shown(core::Duration at) { return core::LocalTime{at}; }
inline core::WallInterval Around(core::Duration at, core::Duration error) {
  return {core::WallTime{at - error}, core::WallTime{at + error}};
}
// At time `at` the node polls all servers. A millisecond later it receives answers from the first `answers` of them.
// Halfway between, they state true time to within a millisecond, except that the first `liars` are a minute ahead.
inline void TellPoll(Story& story, std::uint32_t node, core::Duration at, std::uint32_t answers, std::uint32_t liars) {
  constexpr core::Duration kMillisecond = std::chrono::milliseconds(1);
  const auto question = static_cast<std::uint64_t>(at.count());
  story.At(at);
  story(node, facts::ServersPolled{question, Shown(at)});
  story.At(at + kMillisecond / 2);
  for (std::uint32_t server = 0; server < answers; ++server) {
    const core::Duration ahead = server < liars ? std::chrono::minutes(1) : core::Duration{};
    story(server, facts::TimeStated{core::NodeId{node}, question, Around(at + kMillisecond / 2 + ahead, kMillisecond)});
  }
  story.At(at + kMillisecond);
  for (std::uint32_t server = 0; server < answers; ++server) {
    story(node, facts::TimeHeard{core::NodeId{server}, question, Shown(at + kMillisecond)});
  }
}

}  // namespace invariants
