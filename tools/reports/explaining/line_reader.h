// LineReader: the base of the readers that turn a timeline into a story's lines. It tells faults, stops and starts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/observers/timeline.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

class LineReader {
 protected:
  explicit LineReader(const sim::Report& report) : timeline_(*report.timeline) { story_.names = report.node_names; }

  // Call it for each event, in order. It adds the faults that begin or end there.
  void BeginEvent(std::uint64_t event);
  Line& Add(Line line);
  Line& Add(Kind kind, std::vector<Lane> lanes, std::string text);
  // Nodes that do the same in one event share a line. A start becomes the sequel of the node's stop.
  void AddStartOrStop(Lane lane, Line line);

  [[nodiscard]] const sim::Timeline& timeline() const { return timeline_; }
  [[nodiscard]] std::uint64_t event() const { return event_; }
  [[nodiscard]] std::size_t first_of_event() const { return first_of_event_; }
  Story& story() { return story_; }
  [[nodiscard]] const Story& story() const { return story_; }

 private:
  void ReadFaults();
  [[nodiscard]] std::string CutsFrom(const std::vector<Lane>& victims) const;
  [[nodiscard]] std::string Names(const std::vector<Lane>& lanes) const;

  const sim::Timeline& timeline_;
  Story story_;
  std::uint64_t event_ = 0;
  std::size_t first_of_event_ = 0;
  std::size_t fault_ = 0;              // the first that is unread
  std::map<Lane, std::size_t> stops_;  // the line of each node that is down
  // By event, each with the line of its beginning.
  std::map<std::uint64_t, std::vector<std::pair<const sim::Timeline::Fault*, std::size_t>>> fault_ends_;
};

}  // namespace tools::story
