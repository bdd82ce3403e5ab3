#include "sim/observers/span_search.h"

#include <algorithm>

#include "sim/engine/world.h"

namespace sim {

void SpanSearch::Note(const World& world) {
  if (world.type().find_span == nullptr) return;
  const auto [first, last] = world.touched();
  for (auto at = nodes_.lower_bound(first); at != nodes_.end() && at->first < last; ++at) {
    if (world.crashed() != at->first) NoteNode(at->first, at->second, world);
  }
}

void SpanSearch::NoteNode(std::uint32_t node, Known& known, const World& world) {
  constexpr std::uint64_t kVisitsOfStep = 1000;  // about a microsecond
  const Physics& physics = world.physics();
  const std::uint64_t event = world.events();
  const bool is_up = physics.processes[node].up();
  const auto has_event = [&](const Period& one) { return one.node == node && one.first <= event && event <= one.last; };
  const bool was_up = std::exchange(known.is_up, is_up);
  const bool looks = ++known.steps >= known.next_look || is_up != was_up || std::ranges::any_of(exact_, has_event);

  const core::Host& host = world.hosts()[node];
  for (std::uint64_t number = std::max(known.end_of_records, host.dropped); number < host.written(); ++number) {
    const core::Any& record = host.journal[number - host.dropped];
    const core::SpanTest has_span = world.type().records[record.place()].has_span;
    if (has_span != nullptr && has_span(record.value(), span_))
      records_.push_back({node, world.type().record_names[record.place()], number, event});
  }
  known.end_of_records = host.written();
  for (Record& record : records_) {
    if (record.node != node || record.lost != 0 || record.replaced != 0) continue;
    if (record.number >= host.written()) {
      record.lost = event;
    } else if (record.durable == 0 && record.number < physics.disks[node].durable()) {
      record.durable = event;
    }
    if (record.number < host.dropped) record.replaced = event;
  }

  if (!looks) {
    if (known.unseen_since == 0) known.unseen_since = event;
    return;
  }
  core::SpanFields places;
  world.type().find_span(*host.node, span_, places);
  known.next_look = known.steps + 1 + places.visited / kVisitsOfStep;
  const std::uint64_t unseen_since = std::exchange(known.unseen_since, 0);
  if (places.fields == known.fields) return;
  if (unseen_since != 0) vague_.push_back({node, unseen_since, event});
  holdings_.push_back({event, node, known.fields = std::move(places.fields), !is_up});
}

}  // namespace sim
