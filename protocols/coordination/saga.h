// Saga: steps at several services, which either all take effect or are compensated in reverse order (Garcia-Molina &
// Salem, "Sagas").
//
// The last nodes are the services, and the others are orchestrators. An orchestrator logs each call before it makes it,
// and repeats the last call after a crash (§4 and §5). A saga holds no locks, so others see its steps before it ends.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/coordination/checkpoint_counter.h"
#include "protocols/coordination/saga/bookings.h"
#include "protocols/coordination/saga/messages.h"
#include "protocols/core/env.h"

namespace saga::inline shipped {

inline constexpr std::string_view kSummary =
    "a saga: steps, or their compensations in reverse order (Garcia-Molina & Salem)";

// A saga's current call.
struct Position {
  std::uint32_t step{};
  bool compensating{};
  bool unknown{};  // it compensates because a step timed out
};

struct Booted {
  core::Epoch life;
};
struct Begun {
  SagaId saga;
  core::RequestId client;
  Request request;
};
struct Moved {
  SagaId saga;
  Position to;
};
struct Ended {
  SagaId saga;
};

// The logged state of the sagas that have not ended.
struct SagaLog {
  struct Open {
    core::RequestId client;
    Request request;
    Position position;
  };
  core::Epoch life;
  core::Map<SagaId, Open> open;
  core::Map<core::ClientId, std::uint64_t> sequences;  // of each client's last request, to drop duplicates

  void Replay(const Booted& record) { life = record.life; }
  void Replay(const Begun& record) {
    open[record.saga] = {record.client, record.request, {}};
    sequences[record.client.client] = record.client.sequence;
  }
  void Replay(const Moved& record) { open[record.saga].position = record.to; }
  void Replay(const Ended& record) { open.erase(record.saga); }
};

struct Checkpoint {
  static constexpr bool kCheckpoint = true;
  SagaLog log;
  Bookings bookings;
};

struct Node {
  using Config = saga::Config;
  using Env = core::Env<Node>;
  using Message = std::variant<Forwarded, Execute, Executed, Compensate, Compensated>;
  using Record = std::variant<Booted, Begun, Moved, Ended, Fenced, FloorRaised, Checkpoint>;
  using Fact = std::variant<facts::SagaBegun, facts::StepApplied, facts::StepCompensated, facts::SagaEnded,
                            facts::OrchestratorRecovered, facts::IsolationExpected>;
  using Request = saga::Request;
  using Reply = saga::Reply;
  enum class Timer : std::uint8_t { kRetry };

  struct Calls {
    std::uint32_t made{};  // at the saga's position
    core::LocalTime due{};
  };

  SagaLog log;
  Bookings bookings;
  std::uint64_t begun{};  // sagas begun in this incarnation
  core::Map<SagaId, Calls> calls;
  coordination::CheckpointCounter checkpoints;

  void Replay(const core::AlternativeOf<std::variant<Booted, Begun, Moved, Ended>> auto& record) { log.Replay(record); }
  void Replay(const core::AlternativeOf<std::variant<Fenced, FloorRaised>> auto& record) { bookings.Replay(record); }
  void Replay(const Checkpoint& record) {
    log = record.log;
    bookings = record.bookings;
  }
  core::Fingerprint DurableFingerprint() const { return core::FingerprintOf(Checkpoint{log, bookings}); }

  void Start(Env& env) {
    if (env.config().isolation == Isolation::kExpected) env.Announce(facts::IsolationExpected{});
    bookings.Start(env);
    if (!env.config().Orchestrators().Contains(env.self())) return;
    Persist(Booted{log.life + 1}, env);
    facts::OrchestratorRecovered recovered;
    for (const auto& [saga, open] : log.open) {
      recovered.open.push_back({saga, env.config().Steps()});
      Call(saga, env);
    }
    env.Announce(std::move(recovered));
  }

  // --- an orchestrator ---------------------------------------------------------------

  void On(core::RequestId id, const Request& request, Env& env) {
    const Nodes orchestrators = env.config().Orchestrators();
    if (!orchestrators.Contains(env.self()))
      return env.Send(orchestrators[core::Number(id.client) + id.sequence], Forwarded{id, request});
    const auto last = log.sequences.find(id.client);
    if (last != log.sequences.end() && id.sequence <= last->second) return;
    const SagaId saga{log.life, ++begun, env.self()};
    Persist(Begun{saga, id, request}, env);
    env.Announce(facts::SagaBegun{saga, env.config().Steps()});
    Call(saga, env);
  }
  void On(NodeId, const Forwarded& m, Env& env) { On(m.id, m.request, env); }

  void On(NodeId, const Executed& m, Env& env) {
    if (!IsAt(m.saga, m.step, false)) return;
    if (!m.ok) return StepBack(m.saga, env);
    m.step + 1 < env.config().Steps() ? Move(m.saga, {m.step + 1}, env) : End(m.saga, true, env);
  }

  // "Sagas", §6: a compensation is retried until it succeeds. There is no other fallback.
  void On(NodeId, const Compensated& m, Env& env) {
    if (IsAt(m.saga, m.step, true) && m.ok) StepBack(m.saga, env);
    if (IsAt(m.saga, m.step, true) && calls[m.saga].due > env.now() + env.config().retry)
      calls[m.saga] = {0, env.now() + env.config().retry};  // the service answers again
  }

  void On(Timer, Env& env) {
    core::List<SagaId> due;
    for (const auto& [saga, call] : calls) {
      if (call.due <= env.now()) due.push_back(saga);
    }
    for (const SagaId& saga : due) {
      const Position position = log.open[saga].position;
      // A step that was not answered may have taken effect, or may still. So it is compensated too.
      const bool give_up = !position.compensating && calls[saga].made >= env.config().attempts;
      give_up ? Move(saga, {position.step, true, true}, env) : Call(saga, env);
    }
    ArmRetry(env);
  }

  // --- a service ---------------------------------------------------------------------

  template <core::AlternativeOf<std::variant<Execute, Compensate>> M>
  void On(NodeId from, const M& m, Env& env) {
    bookings.On(from, m, env);
    CheckpointNowAndThen(env);
  }

  // One saga in four is declined at a random step, unless it has too few steps to reach that one.
  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t) {
    if (draw(4) != 0) return {};
    return {static_cast<std::uint32_t>(draw(4))};
  }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }

 private:
  void Persist(const auto& record, Env& env) {
    Replay(record);
    env.Write(record);
  }
  void CheckpointNowAndThen(Env& env) {
    if (checkpoints.IsDue(env.config().checkpoint_every)) env.Write(Checkpoint{log, bookings});
  }

  bool IsAt(const SagaId& saga, std::uint32_t step, bool compensating) const {
    const auto open = log.open.find(saga);
    return open != log.open.end() && open->second.position.step == step &&
           open->second.position.compensating == compensating;
  }

  void Call(const SagaId& saga, Env& env) {
    const SagaLog::Open& open = log.open[saga];
    const std::uint32_t step = open.position.step;
    const NodeId service = env.config().Services()[step];
    if (open.position.compensating) {
      env.Send(service, Compensate{saga, step});
    } else {
      env.Send(service, Execute{saga, step, open.request.declined == step, log.open.begin()->first});
    }
    const bool first = calls.empty();
    Calls& call = calls[saga];
    call = {call.made + 1, env.now() + (open.position.compensating ? Backoff(call, env) : env.config().retry)};
    if (first) ArmRetry(env);
  }

  // Compensations pile up while a service is down. At the full rate their retries would fill a slow link for ever.
  [[nodiscard]] core::Duration Backoff(const Calls& call, const Env& env) const {
    constexpr std::size_t kFewCalls = 32;
    if (calls.size() <= kFewCalls) return env.config().retry;
    return coordination::Times(std::min(4 * call.made + 1, 9 * env.config().Steps()), env.config().retry);
  }

  void Move(const SagaId& saga, const Position& to, Env& env) {
    Persist(Moved{saga, to}, env);
    calls[saga].made = 0;
    Call(saga, env);
    CheckpointNowAndThen(env);
  }

  // The current step and all later ones have no effect left: compensates the previous step, or ends the saga.
  void StepBack(const SagaId& saga, Env& env) {
    const Position position = log.open[saga].position;
    position.step == 0 ? End(saga, false, env) : Move(saga, {position.step - 1, true, position.unknown}, env);
  }

  void End(const SagaId& saga, bool completed, Env& env) {
    const SagaLog::Open open = log.open[saga];
    Persist(Ended{saga}, env);
    calls.erase(saga);
    env.Announce(facts::SagaEnded{saga, completed});
    env.Reply(open.client, open.position.unknown ? Reply{} : Reply{completed});
    CheckpointNowAndThen(env);
  }

  void ArmRetry(Env& env) const {
    if (calls.empty()) return;
    core::LocalTime first = core::LocalTime::max();
    for (const auto& [saga, call] : calls) first = std::min(first, call.due);
    const core::Duration wait = std::clamp(first - env.now(), core::Duration{}, env.config().retry);
    env.Arm(Timer::kRetry, {wait, wait});
  }
};
static_assert(core::Node<Node>);

}  // namespace saga::inline shipped
