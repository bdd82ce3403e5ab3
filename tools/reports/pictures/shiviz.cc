// A log for ShiViz (Beschastnikh et al., "Debugging Distributed Systems", 2016).
//
// Line 1 is the expression that parses an entry, and line 2 is the empty delimiter of executions. ShiViz wants each
// host's own clock to start at 1 and to rise by 1 with each entry, so the clocks count the window's events alone.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_join.h"
#include "tools/reports/pictures/exports.h"
#include "tools/reports/text/report_text.h"

namespace tools {
namespace {

using VectorClock = std::map<sim::Timeline::Endpoint, std::uint64_t>;

std::string EntryOf(const PicturedRun& run, std::uint64_t number, sim::Timeline::Endpoint host,
                    const VectorClock& clock, const PacketsOfWindow& packets) {
  const sim::Timeline::Event& event = run.timeline.events[number];
  const auto write_count = [&](std::string* out, const auto& count) {
    *out += "\"" + run.NameOf(count.first) + "\":" + std::to_string(count.second);
  };
  std::string entry = run.NameOf(host) + " {" + absl::StrJoin(clock, ",", write_count) + "} " + Seconds(event.time) +
                      " " + absl::StrJoin(event.lines, "; ");
  for (const sim::Timeline::Packet* lost : packets.LostOf(number)) {
    if (lost->from == host) entry += "; lost on the way to " + run.NameOf(lost->to) + ": " + lost->text;
  }
  if (run.violation && number == run.violation->event) {
    entry += "; VIOLATED " + run.violation->monitor + ": " + run.violation->explanation;
  }
  return entry + "\n";
}

}  // namespace

std::string ShiVizOf(const PicturedRun& run, EventWindow window) {
  const PacketsOfWindow packets(run.timeline, window);
  std::map<sim::Timeline::Endpoint, VectorClock> clocks;
  std::map<std::pair<std::uint64_t, sim::Timeline::Endpoint>, VectorClock> after;  // an event, at a host
  std::string log = "(?<host>\\S+) (?<clock>{[^}]*}) (?<event>[^\\n]*)\n\n";
  for (std::uint64_t number = window.first; number <= window.last; ++number) {
    const sim::Timeline::Packet* delivered = packets.DeliveredBy(number);
    const auto sender = delivered == nullptr ? after.end() : after.find({delivered->sent, delivered->from});
    for (const sim::Timeline::Endpoint host : run.timeline.events[number].places) {
      VectorClock& clock = clocks[host];
      if (sender != after.end()) {
        for (const auto& [other, count] : sender->second) clock[other] = std::max(clock[other], count);
      }
      ++clock[host];
      after[{number, host}] = clock;
      log += EntryOf(run, number, host, clock, packets);
    }
  }
  return log;
}

}  // namespace tools
