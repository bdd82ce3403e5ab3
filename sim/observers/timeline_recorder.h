// Timeline recorder: inspects a world after each event and records its timeline. It changes nothing, so the run's
// digest stays the same.
//
// Finding a change in a field takes time in proportion to its size, and a store grows throughout a run. So a large
// field is followed only in the last events of the run: the larger the field, the fewer events.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/engine/world.h"
#include "sim/observers/timeline.h"
#include "sim/observers/trail.h"
#include "sim/report.h"

namespace sim::internal {

class TimelineRecorder {
 public:
  // Construct before the world starts. It must record into `recorder`. `last_event`: 0 follows
  // fields of any size throughout.
  TimelineRecorder(World& world, Recorder& recorder, Shape shape, const TimelineOptions& options,
                   std::uint64_t last_event = 0);

  // After the start, and after each event.
  void Note();
  Timeline Take();

 private:
  struct KnownField {
    std::optional<core::Fingerprint> fingerprint;
    std::uint64_t followed_from = 0;  // event
    std::string text{};               // only for differences
  };

  struct KnownJournal {
    std::optional<std::uint64_t> syncs_since;  // event
    std::uint64_t first = 0;                   // record
  };

  // A node's messages and facts are known from the events.
  struct NodeOutputs {
    std::uint64_t written = 0;                                     // records, in all
    std::vector<std::pair<std::string, core::TrueTime>> timers{};  // that are set, each with the time when it is due
  };

  void NoteEvent();
  void NoteJournal(std::uint32_t node);
  void NoteSends();
  void NoteState(std::uint32_t node);
  std::string StateOf(std::uint32_t node);
  void NoteFields(std::uint32_t node);
  void NoteField(std::uint32_t node, std::uint32_t field, const void* place);
  std::string DifferenceTo(const std::string& text, KnownField& known) const;
  void NoteOutputs(std::uint32_t node);
  void NoteFaults();
  void NoteCuts();
  void NoteRequests();
  std::uint64_t event() const { return world_.events(); }

  World& world_;
  Recorder& recorder_;
  const TimelineOptions options_;
  const std::uint64_t last_event_;
  Timeline timeline_;

  bool elects_ = false;                          // the protocol announces leaders
  std::vector<std::optional<core::Epoch>> led_;  // by node: the epoch in which it was last elected
  std::vector<std::string> states_;              // by node
  std::vector<Field> fields_;
  std::vector<std::vector<KnownField>> known_;          // by node, then by field
  std::vector<std::optional<std::size_t>> open_fault_;  // by window: its index in Timeline::faults
  std::vector<std::size_t> last_request_;               // by client: its index in Timeline::requests
  RequestCounts requests_;
  std::vector<KnownJournal> journals_;  // by node
  std::vector<NodeOutputs> outputs_;    // likewise
};

}  // namespace sim::internal
