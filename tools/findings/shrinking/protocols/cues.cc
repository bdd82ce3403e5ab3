#include "tools/findings/shrinking/protocols/cues.h"

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>

#include "sim/observers/timeline.h"
#include "tools/findings/shrinking/protocols/trials.h"

namespace tools::trials {
namespace {

constexpr std::size_t kMostCuedWindows = 12, kMostCuesOfAWindow = 14;
constexpr std::uint64_t kMostCuedEvents = 200'000;  // a timeline takes about a kilobyte for each

struct LastOccurrence {
  std::string_view type;
  std::uint32_t count = 0;
  core::Duration time{};
  core::NodeId node{};
};

void AddCues(const sim::FaultWindow& window, const sim::Timeline& timeline, std::vector<Cue>& cues) {
  std::map<std::string_view, LastOccurrence> by_type;
  for (const sim::Timeline::Event& event : timeline.events) {
    if (event.time > window.begin || (event.time == window.begin && event.kind == sim::Timeline::Kind::kFault)) break;
    for (const sim::Entry& entry : event.entries) {
      if (entry.kind != sim::Entry::Kind::kFact && entry.kind != sim::Entry::Kind::kMessage) continue;
      LastOccurrence& last = by_type[entry.type];
      last = {entry.type, last.count + 1, event.time, entry.node};
    }
  }
  std::vector<LastOccurrence> recent;
  recent.reserve(by_type.size());
  for (const auto& [type, last] : by_type) recent.push_back(last);
  std::ranges::stable_sort(recent, std::greater(), &LastOccurrence::time);
  recent.resize(std::min(recent.size(), kMostCuesOfAWindow));
  for (const LastOccurrence& last : recent) {
    cues.push_back({window.fault,
                    window.ordinal,
                    {std::string(last.type), {}, {}, last.count, window.begin - last.time},
                    std::ranges::count(window.nodes, last.node) > 0});
  }
}

}  // namespace

std::vector<Cue> CuesOf(const SeedFile& file) {
  if (file.windows().empty()) return {};
  const auto without_text = [](const sim::EntrySource& /*fact*/, sim::Entry& /*entry*/) { return true; };
  const sim::TimelineOptions events_only{.fields_from_event = UINT64_MAX, .lines = false};
  absl::StatusOr<sim::Report> report =
      RunFile(file, kMostCuedEvents, {.record = true, .timeline = events_only, .fact_words = without_text});
  if (!report.ok() || !report->timeline) return {};
  std::vector<sim::FaultWindow>& windows = report->windows;
  std::ranges::stable_sort(windows, std::greater(), &sim::FaultWindow::begin);
  windows.resize(std::min(windows.size(), kMostCuedWindows));
  std::vector<Cue> cues;
  for (const sim::FaultWindow& window : windows) AddCues(window, *report->timeline, cues);
  return cues;
}

}  // namespace tools::trials
