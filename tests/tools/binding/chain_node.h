// Chain replication without a master (van Renesse & Schneider, "Chain Replication for Supporting High Throughput and
// Availability", 2004). The head numbers the writes of each key, every link stores them, and the tail answers.
//
// It has no leader and no majority: service needs the whole chain, and none of the proxies after it.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/healthy.h"
#include "protocols/core/needs.h"
#include "protocols/core/pool.h"

namespace chain {

inline constexpr core::NodeId kHead{0};

enum class Bug : std::uint8_t { kNone, kOverwritesNewer, kRefusesAfterRestart, kNeedsLastProxy };

struct Config {
  std::uint32_t nodes = 3;
  std::uint32_t length = 3;
  core::Duration hop = std::chrono::milliseconds(20);
  Bug bug = Bug::kNone;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("length", &Config::length, "the most nodes in the chain");
    f("hop", &Config::hop, "the time that a write needs for each link");
    f("bug", &Config::bug, "the planted bug");
  }
  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    length = static_cast<std::uint32_t>(2 + draw(4));
    hop = round_trip;
  }
  [[nodiscard]] core::Duration RecoveryTimeout() const { return hop * (length + 2); }
  [[nodiscard]] core::Needs Needs() const { return {.drift = {}, .clients = {}, .request = hop * length}; }
  [[nodiscard]] facts::Promise Promises() const { return facts::Promise::kLinearizability; }
  [[nodiscard]] core::NodeId tail() const { return core::NodeId{std::min(length, nodes) - 1}; }

  [[nodiscard]] bool OwesService(const core::Healthy& healthy) const {
    for (std::uint32_t link = 0; link <= core::Number(tail()); ++link) {
      if (!healthy.Contains(core::NodeId{link})) return false;
    }
    return true;
  }
};

struct Request {
  std::uint64_t key{};
  std::optional<std::uint64_t> value;  // none: a read
};
struct Item {
  std::optional<std::uint64_t> value;
  core::Index version;
};
struct Reply {
  bool busy{};
  Item item{};
};
struct Forward {
  core::RequestId id;
  Request request;
};
struct Update {
  core::RequestId id;
  std::uint64_t key{};
  Item item;
};
struct Numbered {};
struct Copied {};

template <bool kIgnoresDamage>
struct NodeOf {
  using Message = std::variant<Forward, Update>;
  using Record = std::variant<Update>;
  using Fact = std::variant<Numbered, Copied>;
  using Request = chain::Request;
  using Reply = chain::Reply;
  enum class Timer : std::uint8_t { kWarm };
  using Config = chain::Config;
  using Env = core::Env<NodeOf>;
  static constexpr std::array kStateNames{"cold", "head", "middle", "tail", "proxy"};

  core::Map<std::uint64_t, Item> items;               // durable
  core::Map<core::ClientId, std::uint64_t> numbered;  // durable: each client's last write
  bool warm{};                                        // a cold node refuses requests

  void Start(Env& env) {
    if (env.config().bug == Bug::kRefusesAfterRestart && !items.empty()) return;
    env.Arm(Timer::kWarm, {env.config().hop, env.config().hop});
  }
  void Replay(const Update& record) {
    items[record.key] = record.item;
    numbered[record.id.client] = record.id.sequence;
  }
  // A planted bug that only disk faults show. Without this handler, a node with a damaged disk halts.
  void OnDamage(const core::Damage&, Env&) requires kIgnoresDamage {}

  void On(Timer, Env&) { warm = true; }
  void On(core::RequestId id, const Request& request, Env& env) {
    const bool detours = env.config().bug == Bug::kNeedsLastProxy;
    env.Send(detours ? core::NodeId{env.config().nodes - 1} : env.self(), Forward{id, request});
  }
  void On(core::NodeId from, const Forward& m, Env& env) {
    const auto& [key, value] = m.request;
    if (!warm) return env.Reply(m.id, Reply{.busy = true});
    if (const core::NodeId end = value ? kHead : env.config().tail(); end != env.self()) return env.Send(end, m);
    if (!value) return env.Reply(m.id, Reply{.item = ItemAt(key)});
    if (m.id.sequence <= numbered[m.id.client]) return;  // a duplicate
    env.Announce(Numbered{});
    On(from, Update{m.id, key, {value, ItemAt(key).version + 1}}, env);
  }
  void On(core::NodeId, const Update& m, Env& env) {
    if (m.item.version > ItemAt(m.key).version || env.config().bug == Bug::kOverwritesNewer) {
      Replay(m);
      env.Write(m);
      env.Announce(Copied{});
    }
    if (env.self() == env.config().tail()) return env.Reply(m.id, Reply{.item = m.item});
    env.Send(core::NodeId{core::Number(env.self()) + 1}, m);
  }

  [[nodiscard]] Item ItemAt(std::uint64_t key) const { return items.contains(key) ? items.at(key) : Item{}; }
  [[nodiscard]] std::string_view StateName(const Config& config, core::NodeId self) const {
    if (!warm) return "cold";
    if (self >= config.tail()) return self == config.tail() ? "tail" : "proxy";
    return self == kHead ? "head" : "middle";
  }

  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t unique) {
    const bool reads = draw.mix.reads.Happens(draw);
    return {draw(draw.mix.keys), reads ? std::nullopt : std::optional(unique)};
  }
  static bool IsRefusal(const Reply& reply) { return reply.busy; }
  static std::optional<facts::Invoked> Describe(const Request& request) {
    const facts::Operation function = request.value ? facts::Operation::kWrite : facts::Operation::kRead;
    return facts::Invoked{{}, function, request.key, request.value.value_or(0)};
  }
  static facts::Returned Describe(const Reply& reply) {
    return {.request = {}, .value = reply.item.value, .version = reply.item.version, .per_key = true};
  }
};

}  // namespace chain
