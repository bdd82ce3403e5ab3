#include "sim/liveness/disturbances.h"

#include <algorithm>
#include <cstddef>

namespace sim {

void Disturbances::NoteEndpoint(std::uint32_t endpoint, bool is_disturbed, core::TrueTime now) {
  State& state = endpoints_[endpoint];
  if (state.is_affected || is_disturbed) state = {std::max(state.since, now), is_disturbed, state.lost_at};
}

void Disturbances::NoteAftermath(std::uint32_t endpoint, core::TrueTime until) {
  endpoints_[endpoint].since = std::max(endpoints_[endpoint].since, until);
}

void Disturbances::NoteLinks(const Network& network, core::TrueTime now) {
  any_link_since_ = now;
  const auto count = static_cast<std::uint32_t>(endpoints_.size());
  if (count > kMostEndpoints) return;
  links_.resize(std::size_t{count} * count);
  for (std::uint32_t from = 0; from < count; ++from) {
    for (std::uint32_t to = 0; to < count; ++to) {
      State& link = links_[from * count + to];
      if (link.is_affected != network.IsCut(from, to)) link = {now, !link.is_affected, link.lost_at};
    }
  }
}

void Disturbances::NoteLoss(std::uint32_t from, std::uint32_t to, core::TrueTime now) {
  any_lost_at_ = endpoints_[from].lost_at = endpoints_[to].lost_at = now;
  const std::size_t count = endpoints_.size();
  if (count > kMostEndpoints) return;
  links_.resize(count * count);
  links_[std::min(from, to) * count + std::max(from, to)].lost_at = now;
}

core::TrueTime Disturbances::LostAt(std::uint32_t a, std::uint32_t b) const {
  const std::size_t count = endpoints_.size(), first = std::min(a, b), second = std::max(a, b);
  if (first >= count) return any_lost_at_;
  if (second >= count) return endpoints_[first].lost_at;
  return links_.empty() ? std::min(endpoints_[a].lost_at, endpoints_[b].lost_at)
                        : links_[first * count + second].lost_at;
}

core::TrueTime Disturbances::UndisturbedSince(std::uint32_t endpoint) const {
  return endpoints_[endpoint].is_affected ? core::TrueTime::max() : endpoints_[endpoint].since;
}

core::TrueTime Disturbances::LinkSince(std::uint32_t from, std::uint32_t to) const {
  return links_.empty() ? any_link_since_ : links_[from * endpoints_.size() + to].since;
}

}  // namespace sim
