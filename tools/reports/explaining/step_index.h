// StepIndex: the steps of each node in a timeline, with the fields that they change and the packets that they send.
//
// Output commit separates a step from its outputs. If n1 handles a RequestVote in event 7, its Vote may leave in event
// 9, when the sync ends. The index leads from event 9 back to event 7.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "sim/observers/timeline.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

class StepIndex {
 public:
  using Packet = sim::Timeline::Packet;
  struct Change {
    const sim::Timeline::Change* before;  // at a restart: before the node went down
    const sim::Timeline::Change* after;
  };
  struct Step {
    const Packet* delivered = nullptr;
    std::vector<Change> changes{};
    std::vector<const Packet*> sent{};
    std::vector<const Packet*> sent_after_sync{};  // only if no other step could have sent them
    std::vector<const Packet*> released{};         // by a sync, for this step or another
  };

  // Of the events from `first` to `last`.
  StepIndex(const sim::Timeline& timeline, std::uint64_t first, std::uint64_t last);

  [[nodiscard]] const Step& At(Lane node, std::uint64_t event) const;
  // The events whose handlers may have made the outputs that leave the node in this event, the likeliest first.
  [[nodiscard]] std::vector<std::uint64_t> Behind(Lane node, std::uint64_t event) const;

 private:
  void AddChanges(std::uint64_t last);

  const sim::Timeline& timeline_;
  std::uint64_t first_;
  std::map<std::pair<Lane, std::uint64_t>, Step> steps_;
};

// Null if the event ends no sync of a journal.
const sim::SyncDetail* SyncIn(const sim::Timeline::Event& event);

}  // namespace tools::story
