// The engine turns the steps of a chain (handovers.h) into windows.
//
// A replay has those windows from its start, and has no chain. It must be the same run. So a step is no counted event,
// draws no rank, and its windows get the order that they would have had from the start.
#include <utility>

#include "sim/engine/engine.h"

namespace sim {

void Engine::ScheduleLink() {
  triggers_.WatchAll(handovers_.awaits_moment());
  if (const std::optional<core::TrueTime> due = handovers_.due()) scheduler_.PushLast(*due, kLink, 0, 0);
}

void Engine::ShowToHandovers(const Handovers::Moment& moment) {
  if (handovers_.Observe(moment, physics_, chooser_)) ScheduleLink();
}

void Engine::AddLink() {
  if (handovers_.due() != physics_.now) return;  // a moment came first
  const auto served = clients_.size() > 0 ? std::optional(requests().answered) : std::nullopt;
  Handovers::Step step = handovers_.Advance(*plan_, served, physics_, chooser_);
  if (step.ends_absence && absence_) {
    windows_[*absence_].window.end = now() + Handovers::kLead;
    ScheduleLate(kFaultEnd, *absence_);
    absence_.reset();
  }
  if (step.absence) absence_ = AddWindow(*std::move(step.absence), step.place);
  if (step.restart) ScheduleLate(kFaultEnd, AddWindow(*std::move(step.restart), step.place));
  ScheduleLink();
}

std::uint32_t Engine::AddWindow(FaultWindow window, std::uint32_t place) {
  const auto slot = static_cast<std::uint32_t>(windows_.size());
  ActiveFault& active = windows_.emplace_back();
  active.kind = static_cast<std::uint32_t>(FindFaultKind(window.kind));
  active.place = place;
  active.slot = slot;
  active.has_victims = true;
  active.window = std::move(window);
  ScheduleLate(kFaultBegin, slot);
  return slot;
}

void Engine::ScheduleLate(EventKind kind, std::uint32_t slot) {
  const FaultWindow& window = windows_[slot].window;
  const core::TrueTime at{kind == kFaultBegin ? window.begin : window.end};
  scheduler_.PushAsIfAhead(at, kind, slot, window.fault, window.ordinal, chooser_);
}

}  // namespace sim
