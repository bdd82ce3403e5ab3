// JournalAccount: a persistent queue's disk has exactly the queue's requests (opentelemetry-collector,
// exporterhelper/internal/queue/persistent_queue.go). A restart loses a request that is missing there, and sends one
// again that was never deleted.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "protocols/collector/tiers/messages.h"
#include "tools/witness/receiver_states.h"

namespace tools::witness {

// Null for an empty record.
inline const auto* EntryOf(const tiers::TierRecord& record) {
  return record.content.get() != nullptr ? &record.content.get()->value : nullptr;
}

class JournalAccount {
 public:
  void Entered(std::uint64_t request) { changes_.push_back(request); }
  // A full disk cannot record the deletion yet.
  void Left(std::uint64_t request, const Moment& moment) {
    if (moment.step.context->devices->DiskIsFull()) {
      undeleted_.insert(request);
    } else {
      changes_.push_back(request);
    }
  }

  // Each change of a queue pairs with a record of the same step. At a start, requests come from older records.
  void EndStep(const Moment& moment) {
    for (const tiers::TierRecord* record : moment.step.records) {
      if (const auto* added = std::get_if<tiers::Enqueued>(EntryOf(*record))) changes_.push_back(added->request);
      const auto* const deleted = std::get_if<tiers::Dequeued>(EntryOf(*record));
      if (deleted != nullptr && undeleted_.erase(deleted->request) == 0) changes_.push_back(deleted->request);
    }
    if (changes_.empty()) return;
    if (!moment.step.Is(sim::Lifecycle::kStart)) moment.TellAmount(Amount::kUnjournaled, CountUnpaired(), 0);
    changes_.clear();
  }

 private:
  std::uint64_t CountUnpaired() {
    std::ranges::sort(changes_);
    std::uint64_t unpaired = 0;
    for (auto first = changes_.begin(); first != changes_.end();) {
      const auto last = std::upper_bound(first, changes_.end(), *first);
      unpaired += static_cast<std::uint64_t>(last - std::exchange(first, last)) % 2;
    }
    return unpaired;
  }

  core::List<std::uint64_t> changes_;  // of the current step, by request
  core::Set<std::uint64_t> undeleted_;
};

}  // namespace tools::witness
