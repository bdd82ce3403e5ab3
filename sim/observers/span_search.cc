#include "sim/observers/span_search.h"

#include "sim/run.h"

namespace sim {

void SpanSearch::Note(internal::Watched& watched) {
  const auto [first, last] = watched.engine().touched();
  for (auto at = nodes_.lower_bound(first); at != nodes_.end() && at->first < last; ++at) {
    if (watched.crashed != at->first) NoteNode(at->first, at->second, watched);
  }
}

void SpanSearch::NoteNode(std::uint32_t node, Known& known, internal::Watched& watched) {
  constexpr std::uint64_t kVisitsOfStep = 1000;  // about a microsecond
  const Physics& physics = watched.engine().physics();
  const std::uint64_t event = watched.engine().events();
  const bool is_up = physics.processes[node].up();
  const auto has_event = [&](const Period& one) { return one.node == node && one.first <= event && event <= one.last; };
  const bool was_up = std::exchange(known.is_up, is_up);
  const bool looks = ++known.steps >= known.next_look || is_up != was_up || std::ranges::any_of(exact_, has_event);
  internal::SpanPlaces places = watched.Seek(node, span_, known.end_of_records, looks);

  known.end_of_records = places.end_of_records;
  for (const auto& [number, type] : places.records) records_.push_back({node, type, number, event});
  for (Record& record : records_) {
    if (record.node != node || record.lost != 0 || record.replaced != 0) continue;
    if (record.number >= places.end_of_records) {
      record.lost = event;
    } else if (record.durable == 0 && record.number < physics.disks[node].durable()) {
      record.durable = event;
    }
    if (record.number < places.first_record) record.replaced = event;
  }

  if (!looks) {
    if (known.unseen_since == 0) known.unseen_since = event;
    return;
  }
  known.next_look = known.steps + 1 + places.visited / kVisitsOfStep;
  const std::uint64_t unseen_since = std::exchange(known.unseen_since, 0);
  if (places.fields == known.fields) return;
  if (unseen_since != 0) vague_.push_back({node, unseen_since, event});
  holdings_.push_back({event, node, known.fields = std::move(places.fields), !is_up});
}

}  // namespace sim
