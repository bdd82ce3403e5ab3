// Clock synchronisation, after the Network Time Protocol (Mills et al., RFC 5905) and Marzullo & Owicki, "Maintaining
// the time in a distributed system", 1983. Each node polls the servers periodically. It reports an interval that
// contains true time, or that it is unsynchronised.
//
// The first nodes are the servers. Each has a time reference, such as a receiver, and so a wall clock with a known
// error bound (Env::wall_bounds). A server states an interval, which contains true time unless the server lies. Fewer
// than half of the servers lie, and it is not known which. Every node polls all servers; a server also polls itself.
//
// A single answer, or the median of two contradictory answers, may come from a liar. So a node reports a time only if a
// majority of all servers agrees on it (mutant F85a).
//
// Time is measured only on the monotonic clock. Setting the wall clock would otherwise distort the exchanges and move
// the next poll.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/clocks/clock_sync.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/clock_facts.h"
#include "protocols/core/needs.h"

namespace ntp::inline shipped {

using clocks::ClockSync;
using clocks::OffsetBounds;
using clocks::SlewedClock;
using core::NodeId;
using core::Number;
using core::RequestId;

inline constexpr std::string_view kSummary = "NTP: a time interval that a majority of servers agrees on (intersection)";

struct Config {
  std::uint32_t nodes = 5;
  std::optional<std::uint32_t> servers;
  core::Between poll{std::chrono::milliseconds(200), std::chrono::milliseconds(250)};
  std::uint32_t max_drift = 1'000;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("servers", &Config::servers, "number of nodes that have a time reference and are polled; none: all");
    f("poll", &Config::poll, "interval between polls, which is also the timeout of a poll");
    f("max_drift", &Config::max_drift, "maximum drift of a monotonic clock, in parts per million");
  }

  std::uint32_t Servers() const { return std::min(servers.value_or(nodes), nodes); }
  // A clock that may stop gives no bound, so the drift is capped.
  std::uint32_t Drift() const { return std::min<std::uint32_t>(max_drift, clocks::kMillion / 2); }

  // A partition makes progress only if it contains a majority of the servers.
  std::uint32_t Electorate() const { return Servers(); }
  // After this time, all of a node's samples date from the healthy period: one poll for each kept sample, plus the poll
  // in progress.
  core::Duration RecoveryTimeout() const { return poll.max * static_cast<std::int64_t>(ClockSync::kSamples + 1); }
  [[nodiscard]] core::Needs Needs() const { return core::Needs{}.AnswerWithin(poll.min / 2, "poll").Prompt(); }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    const auto least = std::chrono::floor<std::chrono::milliseconds>(4 * round_trip) + std::chrono::milliseconds(10);
    if (draw(2) == 0) servers = 1 + static_cast<std::uint32_t>(draw(7));
    poll.min = least * static_cast<std::int64_t>(1 + draw(4));
    poll.max = poll.min + least * static_cast<std::int64_t>(draw(3));
    max_drift = draw(2) == 0 ? 500 : 10'000;
  }
};

// What time is it?
struct Question {
  std::uint64_t number{};
};
// An interval that contains true time at the moment of sending.
struct Answer {
  std::uint64_t number{};  // of the question
  core::WallInterval time;
};

// The reply to a client.
struct Time {
  core::WallTime reading{};  // of a clock that never goes back and slews into `bounds`
  core::WallInterval bounds;
};
struct Request {};
struct Reply {
  std::optional<Time> result;  // none: unsynchronised
};

struct Node {
  using Message = std::variant<Question, Answer>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<facts::ClockStarted, facts::ServersPolled, facts::TimeStated, facts::TimeHeard,
                            facts::TimeClaimed, facts::ClockUnsynchronised, facts::ClockRead>;
  using Request = ntp::Request;
  using Reply = ntp::Reply;
  static constexpr bool kMajorityServes = true;  // each node answers by itself
  enum class Timer : std::uint8_t { kPoll };
  using Config = ntp::Config;
  using Env = core::Env<Node>;

  // All volatile: samples refer to the monotonic clock, which restarts with the node.
  ClockSync sync;
  core::List<std::uint8_t> reach;     // by server: a bit for each of the last 8 polls, latest in bit 0
  std::uint64_t question{};           // the number of the last poll
  core::LocalTime asked{};            // when the last poll was sent
  std::optional<SlewedClock> output;  // none: this incarnation has not reported a time yet

  void Replay(const core::None&) {}
  // The durable fields, for the check that recovery restores them.
  core::Fingerprint DurableFingerprint() const { return {}; }

  void Start(Env& env) {
    const std::uint32_t servers = env.config().Servers();
    sync = {core::List<core::List<clocks::Sample>>(servers), env.config().Drift()};
    reach.resize(servers);
    env.Announce(facts::ClockStarted{servers, sync.drift, SlewedClock::kSlew});
    Poll(env);
  }

  void On(RequestId id, const Request&, Env& env) { env.Reply(id, {Claim(env)}); }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }
  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t) {
    return {};
  }

  void On(Timer, Env& env) { Poll(env); }

  // --- questions and answers (RFC 5905, §8) ---------------------------------------------------------------

  void Poll(Env& env) {
    env.Arm(Timer::kPoll, env.config().poll);
    for (std::size_t server = 0; server < reach.size(); ++server) {
      reach[server] = static_cast<std::uint8_t>(reach[server] << 1);
      // RFC 5905, §13: after eight unanswered polls the server is unreachable, and its samples are dropped.
      if (reach[server] == 0) sync.servers[server].clear();
    }
    // Random rather than a counter, so that a reply to an earlier incarnation cannot match.
    question = env.Draw(std::numeric_limits<std::uint64_t>::max());
    asked = env.now();
    env.Announce(facts::ServersPolled{question, asked});
    for (std::uint32_t server = 0; server < reach.size(); ++server) env.Send(NodeId{server}, Question{question});
    Claim(env);
  }

  void On(NodeId from, const Question& m, Env& env) {
    if (!IsServer(env.self())) return;
    const core::WallInterval time = env.wall_bounds();
    env.Announce(facts::TimeStated{from, m.number, time});
    env.Send(from, Answer{m.number, time});
  }

  // RFC 5905, §8: only the first answer to the latest question counts. Other answers are bogus or duplicates.
  void On(NodeId from, const Answer& m, Env& env) {
    if (!IsServer(from) || m.number != question || !IsSane(m.time)) return;
    std::uint8_t& answered = reach[Number(from)];
    if ((answered & 1) != 0) return;
    answered |= 1;
    const core::LocalTime now = env.now();
    const core::WallTime middle = m.time.earliest + (m.time.latest - m.time.earliest) / 2;
    sync.Take(Number(from), {asked, middle, middle, now, m.time.latest - middle});
    env.Announce(facts::TimeHeard{from, m.number, now});
    Claim(env);
  }

  // --- the time estimate ----------------------------------------------------------------------------------

  // Announces the current estimate, and steers the clock that clients read.
  std::optional<Time> Claim(Env& env) {
    const core::LocalTime now = env.now();
    const std::optional<OffsetBounds> offset = sync.Estimate(now);
    if (!offset) {
      env.Announce(facts::ClockUnsynchronised{now});
      return std::nullopt;
    }
    const core::WallTime local{now.time_since_epoch()};
    const core::WallInterval bounds{local + offset->low, local + offset->high};
    env.Announce(facts::TimeClaimed{now, bounds});
    // Readers must not see the clock jump in either direction, so only the first estimate steps it (mutant F84).
    if (!output) output = SlewedClock{now, offset->Middle(), offset->Middle()};
    output->Steer(now, offset->Middle());
    const core::WallTime reading = output->Read(now);
    env.Announce(facts::ClockRead{now, reading});
    return Time{reading, bounds};
  }

 private:
  bool IsServer(NodeId node) const { return Number(node) < reach.size(); }
  // A limit of a hundred years is ample, and keeps the arithmetic from overflowing.
  static bool IsSane(const core::WallInterval& time) {
    constexpr core::WallTime kEnd{std::chrono::hours(24 * 36'525)};
    return -kEnd.time_since_epoch() <= time.earliest.time_since_epoch() && time.earliest <= time.latest &&
           time.latest <= kEnd;
  }
};
static_assert(core::Node<Node>);

}  // namespace ntp::inline shipped
