// Bookings: a service that takes part in sagas. A step books one unit, and its compensation gives it back.
//
// A fence record for each step makes both idempotent. A compensation that finds no booking also leaves a fence, since
// the step may still be in flight (Apache Seata, "TCC fence": idempotence, empty rollback and suspension).
#pragma once

#include <cstdint>
#include <iterator>
#include <utility>

#include "protocols/coordination/saga/messages.h"
#include "protocols/core/pool.h"

namespace saga::inline shipped {

enum class Fence : std::uint8_t {
  kBooked,
  kUndone,
  kBarred,  // compensated before it took effect
};

struct Fenced {
  SagaId saga;
  std::uint32_t step{};
  Fence fence{};
};
struct FloorRaised {
  SagaId floor;
};

// All of it is durable.
struct Bookings {
  std::int64_t booked{};
  core::Map<std::pair<SagaId, std::uint32_t>, Fence> fences;
  core::Map<NodeId, SagaId> floors;  // by orchestrator: its earlier sagas have ended

  void Replay(const Fenced& record) {
    fences[{record.saga, record.step}] = record.fence;
    if (record.fence != Fence::kBarred) booked += record.fence == Fence::kBooked ? 1 : -1;
  }
  void Replay(const FloorRaised& record) {
    floors[record.floor.node] = record.floor;
    for (auto at = fences.begin(); at != fences.end() && at->first.first < record.floor;)
      at = at->first.first.node == record.floor.node ? fences.erase(at) : std::next(at);
  }

  // Announces all fences again, since a crash may have kept a record but lost its announcement.
  void Start(auto& env) const {
    for (const auto& [key, fence] : fences) {
      if (fence != Fence::kBarred) env.Announce(facts::StepApplied{key.first, key.second, true});
      if (fence != Fence::kBooked)
        env.Announce(facts::StepCompensated{key.first, key.second, fence == Fence::kUndone, true});
    }
  }

  void On(NodeId from, const Execute& m, auto& env) {
    if (HasEnded(m.saga)) return;
    if (m.oldest > FloorOf(m.oldest.node)) Persist(FloorRaised{m.oldest}, env);
    if (!m.decline && !fences.contains({m.saga, m.step})) {
      Persist(Fenced{m.saga, m.step, Fence::kBooked}, env);
      env.Announce(facts::StepApplied{m.saga, m.step});
    }
    env.Send(from, Executed{m.saga, m.step, IsBooked(m.saga, m.step)});
  }

  void On(NodeId from, const Compensate& m, auto& env) {
    if (HasEnded(m.saga)) return;
    if (env.config().busy && env.Draw(*env.config().busy) == 0)
      return env.Send(from, Compensated{m.saga, m.step, false});
    const bool undo = IsBooked(m.saga, m.step);
    if (undo || !fences.contains({m.saga, m.step})) {
      Persist(Fenced{m.saga, m.step, undo ? Fence::kUndone : Fence::kBarred}, env);
      env.Announce(facts::StepCompensated{m.saga, m.step, undo});
    }
    env.Send(from, Compensated{m.saga, m.step, true});
  }

 private:
  SagaId FloorOf(NodeId orchestrator) const {
    const auto floor = floors.find(orchestrator);
    return floor == floors.end() ? SagaId{} : floor->second;
  }
  bool HasEnded(const SagaId& saga) const { return saga < FloorOf(saga.node); }
  bool IsBooked(const SagaId& saga, std::uint32_t step) const {
    const auto found = fences.find({saga, step});
    return found != fences.end() && found->second == Fence::kBooked;
  }
  void Persist(const auto& record, auto& env) {
    Replay(record);
    env.Write(record);
  }
};

}  // namespace saga::inline shipped
