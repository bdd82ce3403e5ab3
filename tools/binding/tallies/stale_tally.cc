#include "tools/binding/tallies/stale_tally.h"

#include <algorithm>
#include <utility>

#include "protocols/core/fingerprint.h"

namespace tools {

void StaleTally::On(core::NodeId /*client*/, const facts::Invoked& f, core::TrueTime now) {
  const std::uint32_t client = core::Number(f.request.client);
  if (client >= requests_.size()) requests_.resize(client + 1);
  Request& request = requests_[client] = {f, std::nullopt};
  if (f.function == facts::Operation::kWrite) {
    acknowledged_at_[core::FingerprintOf(std::pair(f.key, f.value))] = core::TrueTime::max();
  } else if (const core::TrueTime* start = newest_starts_.Find(core::FingerprintOf(f.key))) {
    request.newest_start = *start;
  }
  request.invoked.at = now;
}

void StaleTally::On(core::NodeId /*client*/, const facts::Returned& f, core::TrueTime now) {
  const auto& [invoked, newest_start] = requests_[core::Number(f.request.client)];
  if (invoked.function == facts::Operation::kWrite) {
    acknowledged_at_[core::FingerprintOf(std::pair(invoked.key, invoked.value))] = now;
    core::TrueTime& start = newest_starts_[core::FingerprintOf(invoked.key)];
    start = std::max(start, invoked.at);
    return;
  }
  bool is_stale = newest_start.has_value();
  if (is_stale && f.value) {
    const core::TrueTime* written = acknowledged_at_.Find(core::FingerprintOf(std::pair(invoked.key, *f.value)));
    is_stale = written != nullptr && *written < *newest_start;
  }
  stale_ = stale_.value_or(0) + (is_stale ? 1 : 0);
}

}  // namespace tools
