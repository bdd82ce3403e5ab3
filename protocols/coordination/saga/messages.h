// The configuration and the messages of a saga.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/coordination/settings.h"
#include "protocols/core/facts/coordination_facts.h"

namespace saga::inline shipped {

using namespace std::chrono_literals;
using coordination::Nodes;
using core::NodeId;  // NOLINT(misc-unused-using-decls): for the files that include this one
using facts::SagaId;

inline constexpr std::uint32_t kMostSteps = 16;

enum class Isolation : std::uint8_t { kNone, kExpected };

struct Config {
  std::uint32_t nodes = 5;
  std::uint32_t steps = 3;
  std::uint32_t attempts = 3;
  core::Duration retry = 100ms;
  std::optional<std::uint32_t> busy = 10;
  std::uint32_t checkpoint_every = 1'000;
  Isolation isolation = Isolation::kNone;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("steps", &Config::steps,
      "steps of each saga, at most 16; the last nodes are the services, one per step if there are enough");
    f("attempts", &Config::attempts, "attempts at one step; if none is answered, the step's outcome is unknown");
    f("retry", &Config::retry, coordination::kRetryHelp);
    f("busy", &Config::busy, "a service fails one in this many compensations, which must then be retried; none: never");
    f("checkpoint_every", &Config::checkpoint_every,
      "messages that a node handles between two checkpoints, at least 50");
    f("isolation", &Config::isolation, "expected: check saga-isolation, although sagas do not promise it");
  }

  std::uint32_t Steps() const { return std::min(steps, kMostSteps); }
  Nodes Services() const { return coordination::LastNodes(nodes, Steps()); }
  Nodes Orchestrators() const { return NodesBefore(Services()); }

  std::uint32_t Unreplicated() const { return nodes; }
  // All steps forward, and all back with a second attempt each.
  core::Duration Saga() const { return coordination::Times(3 * Steps(), retry); }
  core::Duration RecoveryTimeout() const { return Saga() + coordination::Times(attempts, retry); }
  core::Needs Needs() const {
    core::Needs needs{.drift = {}, .clients = {}, .request = Saga() / 3, .is_prompt = true};
    if (busy.value_or(4) < 4) needs.obstacle = "busy makes a third of the compensations fail, or more";
    return needs.AnswerWithin(retry / 2, "retry");
  }
  template <class F>
  void ForEachSilentFact(F&& f) const {
    if (isolation == Isolation::kNone) f(facts::IsolationExpected{});
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    retry = coordination::RetryFor(round_trip);
    steps = 1 + static_cast<std::uint32_t>(draw(5));
    attempts = 1 + static_cast<std::uint32_t>(draw(4));
    busy = draw(2) == 0 ? std::optional(5 + static_cast<std::uint32_t>(draw(20))) : std::nullopt;
    if (draw(2) == 0) checkpoint_every = 50;
  }
};

struct Request {
  std::optional<std::uint32_t> declined;  // the step that its service will decline, as a bank declines a card
};
struct Reply {
  std::optional<bool> result;  // true: completed; false: declined; none: compensated since a service did not answer
};

// To an orchestrator.
struct Forwarded {
  core::RequestId id;
  Request request;
};

// Saga and step form the idempotency key, which is the same in every retry.
struct Execute {
  SagaId saga;
  std::uint32_t step{};
  bool decline{};
  SagaId oldest;  // the orchestrator's oldest open saga: earlier ones need no fence
};
struct Executed {
  SagaId saga;
  std::uint32_t step{};
  bool ok{};
};
struct Compensate {
  SagaId saga;
  std::uint32_t step{};
};
struct Compensated {
  SagaId saga;
  std::uint32_t step{};
  bool ok{};
};

}  // namespace saga::inline shipped
