// Timeline: the data for drawing a run. It has every event, every packet with its fate, the states and fields of nodes,
// and the periods in which faults were active.
//
// Events have the same numbers as everywhere else. Event 0 is the start of the run, at all nodes.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/params.h"
#include "protocols/core/types.h"
#include "sim/observers/entry.h"

namespace sim {

struct Timeline {
  using Endpoint = std::uint32_t;  // nodes first, then clients

  enum class Kind : std::uint8_t { kStart, kDelivery, kTimer, kSync, kRequest, kTimeout, kFault, kOther };
  struct Event {
    core::Duration time{};
    Kind kind{};
    std::vector<Endpoint> places;
    std::vector<std::string> lines;  // of the recording, without number and time
    std::vector<Entry> entries{};    // one for each line
  };

  enum class Fate : std::uint8_t {
    kDelivered,
    kInFlight,
    kLost,
    kCut,
    kCorrupted,
    kOverflowed,
    kDead,
    kKilled,
    kStuck
  };
  static constexpr std::array<std::string_view, 9> kFateNames{"delivered",
                                                              "still in flight",
                                                              "lost by the link",
                                                              "cut by a partition",
                                                              "corrupted",
                                                              "dropped by a full queue",
                                                              "lost: the receiver is down",
                                                              "lost in flight by a fault",
                                                              "stuck in a silent connection"};
  // A message, a request or a reply. Each copy of a duplicated one is a packet.
  struct Packet {
    Endpoint from = 0;
    Endpoint to = 0;
    std::uint64_t sent = 0;       // event
    std::uint64_t delivered = 0;  // event; 0: none
    core::Duration end{};         // when it was delivered or lost, or is due
    Fate fate = Fate::kInFlight;
    std::string text;   // empty once delivered: the event has it
    bool copy = false;  // the network made it from the previous packet
    bool slow = false;  // its delivery took over twice the link's longest latency, including any wait at the receiver
    bool before_sync = false;      // records that its sender had written earlier were not yet durable when it left
    std::string_view with_span{};  // its type, if it is a backend's own message and has TimelineOptions::span
  };

  // From this event on the node is in this state: "leader", "down".
  struct State {
    std::uint64_t event = 0;
    Endpoint node = 0;
    std::string name;
  };
  // From this event on a field of the node has this value.
  struct Change {
    std::uint64_t event = 0;
    Endpoint node = 0;
    std::uint32_t field = 0;  // index in `fields`
    std::string value;
    std::string difference{};  // from the previous value, if requested (difference.h); empty: both print the same
  };
  // The node has written this record to its journal.
  struct Write {
    std::uint64_t event = 0;
    Endpoint node = 0;
    std::string record;
  };
  // The node has set the timer, or its clock has moved it. Without a time, the timer was cancelled or has fired.
  struct TimerChange {
    std::uint64_t event = 0;
    Endpoint node = 0;
    std::string timer;
    std::optional<core::Duration> due{};
  };
  // A field that is itself a node, with the names of its types.
  struct InnerNode {
    std::string field;
    std::span<const std::string_view> messages;
    std::span<const std::string_view> facts;
  };

  // Between two events.
  struct Interval {
    std::uint64_t begin = 0;
    std::optional<std::uint64_t> end{};  // none: it lasts to the end of the run
  };
  // A fault that moves to other victims is recorded as a new fault from then on.
  struct Fault {
    Interval during;
    std::string kind;
    std::vector<core::Parameter> params;
    std::vector<Endpoint> victims;
  };
  // All directed links that partitions cut in this interval.
  struct Cut {
    Interval during;
    std::vector<std::pair<Endpoint, Endpoint>> links;
  };

  enum class Ending : std::uint8_t { kOpen, kAnswered, kRefused, kTimedOut };
  struct Request {
    Interval during;
    Ending ending = Ending::kOpen;
  };

  std::uint32_t nodes = 0;
  std::uint32_t clients = 0;
  std::vector<Event> events;
  std::vector<Packet> packets;  // in the order of sending
  std::vector<State> states;
  std::vector<std::string> fields;
  std::vector<Change> changes;
  std::uint64_t changes_from = 0;  // this event has all fields of all nodes, and no earlier one has any
  std::vector<Fault> faults;
  std::vector<Cut> cuts;
  std::vector<Request> requests;
  std::vector<InnerNode> inner_nodes{};
  std::vector<Write> writes{};
  std::vector<TimerChange> timers{};
};

// The text of a packet, delivered or not.
inline const std::string& ContentOf(const Timeline& timeline, const Timeline::Packet& packet) {
  if (packet.fate != Timeline::Fate::kDelivered) return packet.text;
  const Timeline::Event& event = timeline.events[packet.delivered];
  return event.entries.empty() ? event.lines.front() : event.entries.front().content;
}

}  // namespace sim
