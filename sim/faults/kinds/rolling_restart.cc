// A rolling restart: the victims shut down gracefully and restart, one after another, as in the rollout of a new
// version. Each gets an equal turn of the window, in the order in which the targets chose them.
//
// The turns follow the clock, and do not wait until a node is ready. So a turn that is too short for a recovery leaves
// two nodes out of service at once, as a rollout without a readiness probe does.
#include <algorithm>

#include "sim/faults/fault.h"

namespace sim::faults::of_rolling_restart {
namespace {

enum Parameters : std::uint8_t { kDown, kDeadline, kMail };

struct Rollout {
  core::Duration turn{};
  core::TrueTime next_turn{};
  core::TrueTime restart = core::TrueTime::max();  // of the victim whose turn it is; max: it is not away
  std::uint64_t turns = 0;                         // that have begun
};

std::uint32_t VictimOfTurn(const FaultScope& scope, const Rollout& rollout) {
  return core::Number(scope.victims()[rollout.turns - 1]);
}

void AwaitTurn(FaultScope& scope, const Rollout& rollout) {
  if (rollout.turns < scope.victims().size()) scope.TickAfter(rollout.next_turn - scope.physics.now);
}

void BeginTurn(FaultScope& scope, Rollout& rollout) {
  ++rollout.turns;
  rollout.next_turn += rollout.turn;
  const std::uint32_t node = VictimOfTurn(scope, rollout);
  if (scope.Spares(node)) return AwaitTurn(scope, rollout);
  if (scope.physics.Drain(node)) scope.Effect();
  const core::Duration wanted = scope.Duration(kDown);
  const core::Duration down = wanted == core::Duration{} ? rollout.turn / 2 : std::min(wanted, rollout.turn);
  rollout.restart = scope.physics.now + down;
  scope.TickAfter(std::min(scope.Duration(kDeadline), down));
}

void Restart(FaultScope& scope, Rollout& rollout) {
  scope.physics.Finish(VictimOfTurn(scope, rollout));
  scope.Restart(VictimOfTurn(scope, rollout), static_cast<Mail>(scope.Word(kMail)));
  rollout.restart = core::TrueTime::max();
}

void Begin(FaultScope& scope) {
  const core::TrueTime now = scope.physics.now;
  Rollout rollout{.next_turn = now};
  if (!scope.victims().empty()) {
    rollout.turn = (core::TrueTime{scope.active.window.end} - now) / std::ssize(scope.victims());
    BeginTurn(scope, rollout);
  }
  scope.Note(0, rollout);
}

void Tick(FaultScope& scope) {
  auto rollout = scope.Noted<Rollout>(0);
  if (rollout.restart == core::TrueTime::max()) {
    BeginTurn(scope, rollout);
  } else if (scope.physics.now < rollout.restart) {  // the deadline
    scope.physics.Finish(VictimOfTurn(scope, rollout));
    scope.TickAfter(rollout.restart - scope.physics.now);
  } else {
    Restart(scope, rollout);
    AwaitTurn(scope, rollout);
  }
  scope.Note(0, rollout);
}

void End(FaultScope& scope) {
  auto rollout = scope.Noted<Rollout>(0);
  if (rollout.restart != core::TrueTime::max()) Restart(scope, rollout);
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): a kind is named like its file
extern const FaultKind rolling_restart;
const FaultKind rolling_restart{
    .name = "rolling_restart",
    .summary =
        "the victims shut down gracefully and restart one after another, each in an equal turn of the window; "
        "effects: shutdowns",
    .targets = "all",
    .parameters = {{"down", FaultParameter::Form::kDuration, "0s",
                    "time from a victim's signal to stop until its restart, at most its turn; 0s: half of its turn",
                    "0s..24h"},
                   {"deadline", FaultParameter::Form::kDuration, "30s",
                    "time to finish its work; it is stopped after that, or at its restart if that is earlier",
                    "0s..1h"},
                   kMailParameter},
    .begin = Begin,
    .end = End,
    .tick = Tick,
    .beyond = "a swarm draws shutdowns one by one, and this only in a run with readers",
    .traits = {.stop = FaultTraits::Stop::kShutdown, .stops_in_window = true, .needs_whole_window = true}};

}  // namespace sim::faults::of_rolling_restart
