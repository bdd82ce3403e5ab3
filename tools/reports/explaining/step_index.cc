#include "tools/reports/explaining/step_index.h"

#include <algorithm>
#include <any>

#include "sim/observers/difference.h"

namespace tools::story {

const sim::SyncDetail* SyncIn(const sim::Timeline::Event& event) {
  return std::any_cast<sim::SyncDetail>(&event.entries.front().detail);
}

StepIndex::StepIndex(const sim::Timeline& timeline, std::uint64_t first, std::uint64_t last)
    : timeline_(timeline), first_(first) {
  for (std::uint64_t event = first; event <= last; ++event) {
    if (SyncIn(timeline.events[event]) != nullptr) continue;
    for (const Lane node : timeline.events[event].places) steps_[{node, event}];
  }
  AddChanges(last);
  for (const Packet& packet : timeline.packets) {
    if (packet.delivered >= std::max<std::uint64_t>(first, 1))
      steps_[{packet.to, packet.delivered}].delivered = &packet;
    if (packet.sent < first || packet.sent > last || packet.copy) continue;
    const std::vector<std::uint64_t> senders = Behind(packet.from, packet.sent);
    for (const std::uint64_t sender : senders) {
      Step& step = steps_[{packet.from, sender}];
      (senders.size() > 1      ? step.released
       : sender == packet.sent ? step.sent
                               : step.sent_after_sync)
          .push_back(&packet);
    }
  }
}

// A crash empties all fields. So a restart is compared with the state before the crash.
void StepIndex::AddChanges(std::uint64_t last) {
  const auto add = [this](std::uint64_t event, const sim::Timeline::Change* before,
                          const sim::Timeline::Change* after) {
    if (!before->value.starts_with(sim::kNotRecorded) && !after->value.starts_with(sim::kNotRecorded))
      steps_[{after->node, event}].changes.push_back({before, after});
  };
  using Fields = std::map<std::uint32_t, const sim::Timeline::Change*>;
  std::map<Lane, Fields> now, before_stop;
  auto change = timeline_.changes.begin();
  auto state = timeline_.states.begin();
  for (std::uint64_t event = timeline_.changes_from; event <= last; ++event) {
    for (; state != timeline_.states.end() && state->event <= event; ++state) {
      if (state->event == event && state->name == "down") before_stop.try_emplace(state->node, now[state->node]);
    }
    for (; change != timeline_.changes.end() && change->event == event; ++change) {
      const sim::Timeline::Change* const old = std::exchange(now[change->node][change->field], &*change);
      if (old != nullptr && !change->difference.empty() && !before_stop.contains(change->node))
        add(event, old, &*change);
    }
    for (const sim::Entry& entry : timeline_.events[event].entries) {
      const Lane node = core::Number(entry.node);
      if (entry.kind != sim::Entry::Kind::kRestarts) continue;
      for (const auto& [field, old] : before_stop[node]) {
        if (old->value != now[node][field]->value) add(event, old, now[node][field]);
      }
      before_stop.erase(node);
    }
  }
}

const StepIndex::Step& StepIndex::At(Lane node, std::uint64_t event) const {
  static const Step kNoStep;
  const auto step = steps_.find({node, event});
  return step == steps_.end() ? kNoStep : step->second;
}

// A sync covers the writes before its beginning. If another sync ended then, those are the writes made during that one.
// A later step's outputs leave with it too, unless that step had to wait for a later write.
std::vector<std::uint64_t> StepIndex::Behind(Lane node, std::uint64_t event) const {
  constexpr std::size_t kMostSteps = 20;
  const sim::SyncDetail* const sync = SyncIn(timeline_.events[event]);
  if (sync == nullptr) return {event};
  const sim::SyncDetail* const previous = SyncIn(timeline_.events[sync->began]);
  const std::uint64_t from = previous != nullptr ? previous->began + 1 : sync->began;
  if (from < first_ || from > event) return {};
  std::vector<std::uint64_t> events;
  for (auto step = steps_.lower_bound({node, from}), end = steps_.lower_bound({node, event});
       step != end && events.size() < kMostSteps; ++step)
    events.push_back(step->first.second);
  std::stable_partition(events.begin(), events.end(),
                        [&](std::uint64_t step) { return !At(node, step).changes.empty(); });
  return events;
}

}  // namespace tools::story
