// Retell: the timeline of programs without the kernel's timers and acknowledgements, and with one lane for each client.
#include <algorithm>
#include <numeric>
#include <utility>

#include "absl/functional/function_ref.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/pictures/story_picture.h"

namespace tools {
namespace {

void AddEntry(sim::Entry entry, sim::Timeline::Event& event) {
  event.lines.push_back(sim::WordsOf(entry));
  event.entries.push_back(std::move(entry));
}

// Keeps the packets of the story's lines, and the requests and replies that cross the network.
void RetellPackets(const story::Story& story, PicturedRun& run) {
  sim::Timeline& timeline = run.timeline;
  std::vector<std::string> labels(timeline.packets.size());
  for (std::size_t i = 0; i < labels.size() && story.client_machines == 0; ++i) {
    const sim::Timeline::Packet& packet = timeline.packets[i];
    if (std::max(packet.from, packet.to) >= story.nodes) labels[i] = run.TextOf(packet);
  }
  for (const story::Line& line : story.lines) {
    if (line.packet) labels[*line.packet] = Displayable(line.label);
  }
  for (sim::Timeline::Event& event : timeline.events) {
    event.lines.clear();
    event.entries.clear();
  }
  AddEntry({sim::Entry::Kind::kRunStarts}, timeline.events.front());
  auto label = labels.begin();
  for (sim::Timeline::Packet& packet : std::exchange(timeline.packets, {})) {
    packet.text = std::move(*label++);
    if (packet.text.empty()) continue;
    if (packet.fate == sim::Timeline::Fate::kDelivered) {
      sim::Timeline::Event& event = timeline.events[packet.delivered];
      event.lines = {story.NameOf(packet.to) + " hears from " + story.NameOf(packet.from) + ": " + packet.text};
      event.entries = {{sim::Entry::Kind::kMessage, core::NodeId{packet.to}, core::NodeId{packet.from}}};
      event.entries.front().content = std::exchange(packet.text, "");
    }
    timeline.packets.push_back(std::move(packet));
  }
}

// The story also has the result of a final read that ends the run.
void RetellRequests(const story::Story& story, PicturedRun& run) {
  std::size_t next = 0;
  for (const story::Line& line : story.lines) {
    if (line.kind != story::Kind::kRequest) continue;
    sim::Timeline::Request& request = run.timeline.requests.at(next);
    std::string& text = run.request_texts[next++] = Displayable(line.text);
    if (!line.sequel || story.lines[*line.sequel].failed) continue;
    const story::Line& result = story.lines[*line.sequel];
    request = {{line.event, result.event}, sim::Timeline::Ending::kAnswered};
    text += ", " + Displayable(result.text);
  }
}

void JoinClientLanes(const story::Story& story, sim::Timeline& timeline) {
  timeline.nodes = story.nodes;
  for (sim::Timeline::Event& event : timeline.events) {
    if (event.places.size() > 1) std::erase_if(event.places, [&](auto place) { return place >= story.nodes; });
    for (sim::Timeline::Endpoint& place : event.places) place = story.LaneOf(place);
  }
  const auto is_of_client = [&](const auto& entry) { return entry.node >= story.nodes; };
  std::erase_if(timeline.states, is_of_client);
  std::erase_if(timeline.changes, is_of_client);
  for (sim::Timeline::Cut& cut : timeline.cuts)
    std::erase_if(cut.links, [&](auto link) { return std::max(link.first, link.second) >= story.programs.size(); });
}

void VisitEventNumbers(PicturedRun& run, absl::FunctionRef<void(std::uint64_t&)> visit) {
  const auto visit_both = [&](sim::Timeline::Interval& during) {
    visit(during.begin);
    if (during.end) visit(*during.end);
  };
  for (auto& packet : run.timeline.packets) {
    visit(packet.sent);
    visit(packet.delivered);
  }
  for (auto& state : run.timeline.states) visit(state.event);
  for (auto& change : run.timeline.changes) visit(change.event);
  if (!run.timeline.changes.empty()) visit(run.timeline.changes_from);
  for (auto& fault : run.timeline.faults) visit_both(fault.during);
  for (auto& cut : run.timeline.cuts) visit_both(cut.during);
  for (auto& request : run.timeline.requests) visit_both(request.during);
  for (std::uint64_t& step : run.steps) visit(step);
  for (Odds& odds : run.odds) visit(odds.after_event);
  if (run.violation) visit(run.violation->event);
  if (!run.proof) return;
  for (Proof::Operation& operation : run.proof->operations) visit(operation.event);
}

void DropSilentEvents(PicturedRun& run) {
  std::vector<sim::Timeline::Event> events = std::exchange(run.timeline.events, {});
  VisitEventNumbers(run, [&](std::uint64_t& event) {
    if (events[event].lines.empty()) AddEntry({.content = "time passes"}, events[event]);
  });
  for (std::uint64_t number = 0; number < events.size(); ++number) {
    if (events[number].lines.empty()) continue;
    run.numbers.push_back(number);
    run.timeline.events.push_back(std::move(events[number]));
  }
  VisitEventNumbers(
      run, [&](std::uint64_t& event) { event = std::ranges::lower_bound(run.numbers, event) - run.numbers.begin(); });
}

}  // namespace

void Retell(std::shared_ptr<const story::Story> told, PicturedRun& run) {
  using Kind = sim::Timeline::Kind;
  run.story = std::move(told);
  const story::Story& story = *run.story;
  RetellPackets(story, run);
  RetellRequests(story, run);
  for (sim::Timeline::Event& event : run.timeline.events) {
    if (event.kind == Kind::kTimer || (event.kind == Kind::kDelivery && event.lines.empty())) event.kind = Kind::kOther;
  }
  for (const story::Line& line : story.lines) {
    sim::Timeline::Event& event = run.timeline.events[line.event];
    AddEntry({.content = Displayable(story.Brief(line)), .detail = line.kind}, event);
    if (line.kind == story::Kind::kSynced && event.kind == Kind::kOther) event.kind = Kind::kSync;
  }
  JoinClientLanes(story, run.timeline);
  DropSilentEvents(run);
  if (!run.violation) return;
  if (auto& node = run.violation->node) node = core::NodeId{story.LaneOf(core::Number(*node))};
  run.past.resize(run.violation->event);
  std::iota(run.past.begin(), run.past.end(), 1);
}

}  // namespace tools
