// The engine's services to nodes that are whole machines (machines.h).
#include <algorithm>

#include "protocols/core/fingerprint.h"
#include "sim/engine/engine.h"
#include "sim/faults/pattern.h"
#include "sim/programs/moment.h"
#include "sim/programs/plan.h"

namespace sim {
namespace {

bool AreAllServed(ClientGroup& clients) {
  for (std::uint32_t client = 0; client < clients.size(); ++client) {
    if (!clients[client].served) return false;
  }
  return true;
}

}  // namespace

void Engine::EndMachineStep(std::uint32_t node, const MachineStep& step) {
  if (plan_->programs->settles_until_served && !awaits_storm_ && AreAllServed(clients_))
    end_ = std::min(plan_->storm + plan_->settle, std::max(now(), step.watch_until.time_since_epoch())).count();
  if (step.watch_until == programs::kIsStuck) end_ = now().count();
  if (step.power_fails) {
    physics_.CutPower(node, Keeps::kRandom);
    FailPower(node, step.control);
  } else if (step.restart_after) {
    StopNode(node, Keeps::kAll, step.control);
    RestartAfter(node, *step.restart_after);
  }
}

void Engine::BeginStorm(Plan& plan, NodeControl& control) {
  awaits_storm_ = false;
  plan.storm += now();
  end_ = (plan.storm + plan.settle).count();
  for (ActiveFault& active : windows_) {
    programs::Shift(active.window, now());
    active.awaited = active.window.when.has_value();
  }
  for (std::size_t i = 0; plan.workload.sent && i < plan.workload.sent->size(); ++i)
    (*plan.workload.sent)[i].at += now();
  ScheduleWindows(control);
  for (std::uint32_t client = 0; client < clients_.size(); ++client) Think(client);
}

bool Engine::MatchAction(const Triggers::Occurrence& action, std::string_view text) {
  const auto counts = [&](std::uint32_t place) {
    return !windows_[place].awaited || MatchesPattern(windows_[place].window.when->pattern, text);
  };
  bool begins_now = false;
  triggers_.Arm(now());
  triggers_.MatchIf(action, counts, [&](std::uint32_t place) { begins_now |= Fire(place, action.node); });
  // Each action is a group of its own, after those of facts and messages.
  constexpr auto kFirstGroup = static_cast<std::uint32_t>(Triggers::Kind::kAction);
  static_assert(kFirstGroup + programs::kActionNames.size() <= Handovers::kGroups);
  if (handovers_.awaits_moment())
    ShowToHandovers({kFirstGroup + action.type, core::FingerprintOf(ShapeOf(text)).high, action.node});
  return begins_now;
}

void Engine::HandOver(EventKind kind, std::uint32_t slot, std::uint32_t to) {
  ++physics_.network.counts().sent;
  if (causes_) RecordCopy(kind, slot, physics_.now);
  if (kind == kReply) {
    Push(physics_.now, kind, slot, to);  // before a fault that it triggers
  } else {
    scheduler_.PushLast(physics_.now, kind, slot, to);
  }
}

void Engine::TellFailed(core::RequestId id, NodeControl& control) {
  TellAbandoned(id, facts::AbandonReason::kFailed, control);
  clients_[core::Number(id.client)].function.reset();  // so EndRequest announces no second ending
}

}  // namespace sim
