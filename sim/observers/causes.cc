#include "sim/observers/causes.h"

#include <algorithm>
#include <set>

#include "protocols/core/check.h"

namespace sim {

void CauseRecorder::Sent(std::size_t kind, std::uint32_t slot, std::uint64_t event) {
  std::vector<std::uint64_t>& senders = senders_[kind];
  if (senders.size() <= slot) senders.resize(slot + 1);
  senders[slot] = event;
}

void CauseRecorder::Delivered(std::size_t kind, std::uint32_t slot) { sent_by_ = senders_[kind].at(slot); }

void CauseRecorder::Happened(std::uint64_t event, core::Duration time, std::vector<std::uint32_t> places) {
  CHECK(event == causes_.size() + 1);
  causes_.push_back({time, std::move(places), std::exchange(sent_by_, 0)});
}

std::vector<std::uint64_t> CausalPast(const std::vector<Cause>& causes, std::uint64_t last) {
  // Scan backwards from the last event: the causes of an event precede it, so the scan reaches them later.
  std::vector<std::uint64_t> past;
  std::set<std::uint32_t> places;  // those with a later event that is in the causal past
  std::vector<bool> sends(causes.size() + 1);
  for (std::uint64_t event = std::min<std::uint64_t>(last, causes.size()); event > 0; --event) {
    const Cause& cause = causes[event - 1];
    const bool before = std::any_of(cause.places.begin(), cause.places.end(),
                                    [&](std::uint32_t place) { return places.contains(place); });
    if (event != last && !before && !sends[event]) continue;
    past.push_back(event);
    places.insert(cause.places.begin(), cause.places.end());
    if (cause.sent_by != 0) sends[cause.sent_by] = true;
  }
  std::reverse(past.begin(), past.end());
  return past;
}

}  // namespace sim
