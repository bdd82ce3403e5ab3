// JournalAccount: a persistent queue's disk has exactly the queue's requests (opentelemetry-collector,
// exporterhelper/internal/queue/persistent_queue.go). A restart loses a request that is missing there, and sends one
// again that was never deleted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <variant>

#include "protocols/collector/tiers/messages.h"
#include "protocols/core/check.h"
#include "tools/binding/witness/receiver_states.h"

namespace tools::witness {

// Null for an empty record or a checkpoint.
inline const auto* EntryOf(const tiers::TierRecord* record) {
  return record != nullptr && record->content.get() != nullptr ? &record->content.get()->value : nullptr;
}

class JournalAccount {
 public:
  // `queue` tells the collector's queues apart.
  void Entered(std::uint64_t request, std::size_t queue) {
    ++held_;
    Change(request, queue);
  }
  // The deletion must be recorded in this step. On a full disk, it is due with that queue's next record.
  void Left(std::uint64_t request, std::size_t queue, const Moment& moment) {
    CHECK(held_ > 0);
    --held_;
    moment.step.context->devices->DiskIsFull() ? undeleted_[queue].push_back(request) : Change(request, queue);
  }

  // Each change of a queue pairs with a record of the same step. At a start, requests come from older records.
  void EndStep(const Moment& moment) {
    std::uint64_t on_disk = held_;  // at most; a checkpoint keeps none
    for (const tiers::TierRecord* record : moment.step.records) {
      if (record == nullptr) on_disk = 0;
      if (const auto* deleted = std::get_if<tiers::Dequeued>(EntryOf(record))) changes_.push_back(deleted->request);
      if (const auto* added = std::get_if<tiers::Enqueued>(EntryOf(record))) {
        changes_.push_back(added->request);
        on_disk = std::min(on_disk + 1, held_);
      }
    }
    if (changes_.empty() && on_disk == held_) return;
    if (!moment.step.Is(sim::Lifecycle::kStart))
      moment.TellAmount(Amount::kUnjournaled, CountUnpaired() + held_ - on_disk, 0);
    changes_.clear();
  }

 private:
  void Change(std::uint64_t request, std::size_t queue) {
    changes_.push_back(request);
    if (const auto late = undeleted_.extract(queue))
      changes_.insert(changes_.end(), late.mapped().begin(), late.mapped().end());
  }

  std::uint64_t CountUnpaired() {
    std::ranges::sort(changes_);
    std::uint64_t unpaired = 0;
    for (auto first = changes_.begin(); first != changes_.end();) {
      const auto last = std::upper_bound(first, changes_.end(), *first);
      unpaired += static_cast<std::uint64_t>(last - std::exchange(first, last)) % 2;
    }
    return unpaired;
  }

  core::List<std::uint64_t> changes_;                           // of the current step, by request
  std::map<std::size_t, core::List<std::uint64_t>> undeleted_;  // by queue
  std::uint64_t held_{};                                        // requests in all persistent queues
};

}  // namespace tools::witness
