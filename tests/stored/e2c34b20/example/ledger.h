// Ledger: a number that only grows. A node that receives a higher number stores it on disk. Each node periodically
// sends its number to a random node, so all nodes learn it.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>
#include <variant>

#include "protocols/core/env.h"

namespace ledger {

inline constexpr std::string_view kSummary = "a number that only grows, told from node to node";

struct Config {
  std::uint32_t nodes = 3;
  core::Between pause{std::chrono::milliseconds(20), std::chrono::milliseconds(40)};

  // The parameters that a scenario may set under cluster.config, how a swarm draws them, and the protocol's recovery
  // timeout (RecoveryTimeout).
  template <class F>
  static void ForEachParameter(F&& f) {
    f("pause", &Config::pause, "from telling one node to telling the next");
  }
  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    pause.min = round_trip + std::chrono::milliseconds(1 + draw(20));
    pause.max = 2 * pause.min;
  }
  core::Duration RecoveryTimeout() const { return pause.max * (2 * nodes + 4); }
};

struct Told {  // from node to node
  std::uint64_t number{};
};
struct Raised {  // on disk
  std::uint64_t number{};
};
struct Reached {  // for invariants: this node never goes back below it
  std::uint64_t number{};
};

struct Node {
  using Message = std::variant<Told>;
  using Record = std::variant<Raised>;
  using Fact = std::variant<Reached>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kTell };
  using Config = ledger::Config;
  using Env = core::Env<Node>;

  std::uint64_t number{};  // durable: changed only by Replay

  void Start(Env& env) { env.Arm(Timer::kTell, env.config().pause); }
  void Replay(const Raised& record) { number = record.number; }

  void On(core::NodeId, const Told& m, Env& env) {
    if (m.number <= number) return;  // stale
    number = m.number;               // the bug: a number from a peer is not written to disk, unlike one from a client
    env.Announce(Reached{number});
  }
  void On(core::RequestId id, const Request& request, Env& env) {
    if (request > number) {
      Replay(Raised{request});
      env.Write(Raised{request});
      env.Announce(Reached{request});
    }
    env.Reply(id, number);  // sent once the number is durable
  }
  void On(Timer, Env& env) {
    env.Send(core::NodeId{static_cast<std::uint32_t>(env.Draw(env.config().nodes))}, Told{number});
    env.Arm(Timer::kTell, env.config().pause);
  }

  // The requests that the simulator's clients send.
  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t) {
    return draw(1'000'000);
  }
};
static_assert(core::Node<Node>);

}  // namespace ledger
