// Exports: a run in the formats of other viewers. docs/guides/finding-bugs.md says how each is opened.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/reports/pictures/picture.h"

namespace tools {

// The events that an export has, both included.
struct EventWindow {
  std::uint64_t first = 0;
  std::uint64_t last = 0;

  bool Has(std::uint64_t event) const { return event >= first && event <= last; }
  bool Meets(const sim::Timeline::Interval& during) const {
    return during.begin <= last && during.end.value_or(last) >= first;
  }
};
// At most `most_events` events, up to the violation or the end. The start of the run does not count.
EventWindow WindowOf(const PicturedRun& run, std::uint64_t most_events);

// For each event of a window: the packet that it delivers, or null, and the packets that it sends and that are lost.
struct PacketsOfWindow {
  PacketsOfWindow(const sim::Timeline& timeline, EventWindow window);

  const sim::Timeline::Packet* DeliveredBy(std::uint64_t event) const { return delivered[event - first]; }
  const std::vector<const sim::Timeline::Packet*>& LostOf(std::uint64_t event) const { return lost[event - first]; }

  std::uint64_t first;
  std::vector<const sim::Timeline::Packet*> delivered;
  std::vector<std::vector<const sim::Timeline::Packet*>> lost;  // by the event that sent them
};

// A short title with few distinct values: "Vote" for a delivery of "Vote{t1 yes}", "timer Election", "fault crash
// begins".
std::string TitleOf(const sim::Timeline::Event& event);

std::string MermaidOf(const PicturedRun& run, EventWindow window);
std::string ShiVizOf(const PicturedRun& run, EventWindow window);
std::string PerfettoOf(const PicturedRun& run, EventWindow window);
std::string JaegerOf(const PicturedRun& run, EventWindow window);
std::string OtlpOf(const PicturedRun& run, EventWindow window);

struct ExportFormat {
  std::string_view name;
  std::string_view ending;    // of its files
  std::uint64_t most_events;  // that its viewer draws in good time
  std::string_view viewer;    // how to open it
  std::string (*write)(const PicturedRun&, EventWindow);
  std::string_view mark{};  // text near the beginning of every file that `write` makes
};
std::span<const ExportFormat> ExportFormats();

}  // namespace tools
