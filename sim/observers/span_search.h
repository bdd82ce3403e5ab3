// Span search: finds one span by its value in the fields, records and messages of a backend's nodes, event by event.
//
// A look at a node's fields takes time in proportion to its store. So a large store is looked at only every so many
// events, and a change is then known only within a period. A second search looks at each event of those periods.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/erased/node_type.h"
#include "protocols/core/fingerprint.h"

namespace sim {

class World;

class SpanSearch {
 public:
  using Field = core::SpanFields::Field;
  // From this event on, exactly these fields of the node have the span.
  struct Holding {
    std::uint64_t event = 0;
    std::uint32_t node = 0;
    std::vector<Field> fields;
    bool is_down = false;  // the node has just lost its memory
  };
  // A record with the span. The other numbers are events, or 0 for none.
  struct Record {
    std::uint32_t node = 0;
    std::string_view type;
    std::uint64_t number = 0;
    std::uint64_t written = 0, durable = 0, lost = 0, replaced = 0;  // the last by a checkpoint
  };
  // The events in [first, last].
  struct Period {
    std::uint32_t node = 0;
    std::uint64_t first = 0, last = 0;
  };

  // It looks at each event of the `exact` periods.
  SpanSearch(core::Fingerprint span, std::vector<Period> exact) : span_(span), exact_(std::move(exact)) {}

  // A message has brought the span to this node, so the current event deserves a look.
  void Expect(std::uint32_t node) { nodes_[node].next_look = 0; }
  // After the start, and after each event.
  void Note(const World& world);

  [[nodiscard]] const std::vector<Holding>& holdings() const { return holdings_; }
  [[nodiscard]] const std::vector<Record>& records() const { return records_; }
  // Those in which a change has happened between two looks.
  [[nodiscard]] const std::vector<Period>& vague() const { return vague_; }

 private:
  struct Known {
    std::vector<Field> fields{};
    std::uint64_t end_of_records = 0;
    std::uint64_t steps = 0, next_look = 0;  // events of this node
    std::uint64_t unseen_since = 0;          // the first event after the last look; 0: there was none
    bool is_up = true;
  };

  void NoteNode(std::uint32_t node, Known& known, const World& world);

  core::Fingerprint span_;
  std::vector<Period> exact_;
  std::map<std::uint32_t, Known> nodes_;  // those that a message has brought the span
  std::vector<Holding> holdings_;
  std::vector<Record> records_;
  std::vector<Period> vague_;
};

}  // namespace sim
