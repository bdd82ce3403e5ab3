#include "tools/reports/pictures/exports.h"

#include <algorithm>
#include <array>

namespace tools {

EventWindow WindowOf(const PicturedRun& run, std::uint64_t most_events) {
  const std::uint64_t last = run.violation ? run.violation->event : run.timeline.events.size() - 1;
  return {last <= most_events ? 0 : last - most_events + 1, last};
}

PacketsOfWindow::PacketsOfWindow(const sim::Timeline& timeline, EventWindow window)
    : first(window.first), delivered(window.last - window.first + 1), lost(delivered.size()) {
  using Fate = sim::Timeline::Fate;
  for (const sim::Timeline::Packet& packet : timeline.packets) {
    if (packet.fate == Fate::kDelivered) {
      if (window.Has(packet.delivered)) delivered[packet.delivered - first] = &packet;
    } else if (packet.fate != Fate::kInFlight && window.Has(packet.sent)) {
      lost[packet.sent - first].push_back(&packet);
    }
  }
}

std::string TitleOf(const sim::Timeline::Event& event) {
  using Kind = sim::Timeline::Kind;
  if (event.kind == Kind::kSync) return "sync";
  if (event.kind == Kind::kRequest) return "request";
  if (event.kind == Kind::kTimeout) return "times out";
  std::string title = event.lines.front();
  if (!event.entries.empty() && event.kind == Kind::kDelivery) title = event.entries.front().content;
  if (!event.entries.empty() && event.kind == Kind::kTimer) title = "timer " + event.entries.front().content;
  title.resize(std::min(title.size(), title.find_first_of("{[,")));
  if (title.ends_with(' ')) title.pop_back();
  return title.empty() ? "message" : title;
}

std::span<const ExportFormat> ExportFormats() {
  static constexpr std::array<ExportFormat, 5> kFormats{{
      {"mermaid", ".mmd", 60, "paste it into a `mermaid` code block of an issue", MermaidOf, "%% events "},
      {"shiviz", ".shiviz.log", 2'000, "upload it to ShiViz", ShiVizOf, "(?<clock>{[^}]*})"},
      {"perfetto", ".pftrace", kMostPicturedEvents, "open it in Perfetto's UI", PerfettoOf, "faults and violation"},
      {"jaeger", ".jaeger.json", 5'000, "upload it in Jaeger's UI, under Search", JaegerOf, R"("spanID":"00000000)"},
      {"otlp", ".otlp.jsonl", 100'000, "post its lines to a collector, or give it to --traces", OtlpOf,
       R"(:"faultline)"},
  }};
  return kFormats;
}

}  // namespace tools
