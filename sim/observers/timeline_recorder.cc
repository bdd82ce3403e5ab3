#include "sim/observers/timeline_recorder.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <string_view>
#include <utility>

#include "sim/observers/difference.h"

namespace sim::internal {
namespace {

Timeline::Kind TimelineKindOf(EventKind kind) {
  switch (kind) {
    case kMessage:
    case kRequest:
    case kReply:
      return Timeline::Kind::kDelivery;
    case kTimer:
      return Timeline::Kind::kTimer;
    case kSync:
      return Timeline::Kind::kSync;
    case kClientWake:
      return Timeline::Kind::kRequest;
    case kClientTimeout:
      return Timeline::Kind::kTimeout;
    case kFaultBegin:
    case kFaultEnd:
    case kFaultTick:
    case kSettle:
      return Timeline::Kind::kFault;
    default:
      return Timeline::Kind::kOther;
  }
}

// "PreCandidate" is "pre-candidate".
std::string Hyphenated(std::string_view name) {
  std::string words;
  for (const char letter : name) {
    const bool capital = letter >= 'A' && letter <= 'Z';
    if (capital && !words.empty() && words.back() != ' ') words += '-';
    words += capital ? static_cast<char>(letter - 'A' + 'a') : letter;
  }
  return words;
}

std::vector<Timeline::Endpoint> VictimsOf(const ActiveFault& active) {
  std::vector<Timeline::Endpoint> victims;
  for (const core::NodeId node : active.window.nodes) victims.push_back(core::Number(node));
  return victims;
}

// A field's value, formatted and hashed once.
struct FormattedValue {
  std::string text;
  core::Fingerprint hash;

  void AppendTo(std::string& out) const { out += text; }
};

std::string BriefOf(const FormattedValue& value, bool is_list) {
  constexpr std::size_t kLongestValue = 160;
  const auto hash = [](const void* place) { return static_cast<const FormattedValue*>(place)->hash; };
  return Brief({"", hash, &core::internal::AppendAt<FormattedValue>, is_list}, &value, kLongestValue);
}

// The first event at which a field with this much text is followed.
std::uint64_t FollowedFrom(std::size_t bytes, std::uint64_t last_event, const TimelineOptions& options) {
  constexpr std::size_t kSmall = 4'000;
  // Steps show differences, and need more events than a page, which shows only the start of each value.
  const std::uint64_t fewest_events = options.differences ? 100 : 10;
  constexpr std::uint64_t kMostBytes = 40'000'000;  // summed over the events
  return bytes <= kSmall ? 0 : last_event - std::min(last_event, std::max(kMostBytes / bytes, fewest_events));
}

// Finds the innermost nodes. A member with the same facts as its parent is the parent's main part, and does not count.
void FindInnerNodes(const std::string& prefix, const core::StructType& parent,
                    std::vector<Timeline::InnerNode>& found) {
  for (const core::FieldType& field : parent.fields) {
    if (field.inner == nullptr) continue;
    const core::StructType& type = *field.inner;
    const std::string path = prefix + std::string(field.name);
    const std::size_t before = found.size();
    FindInnerNodes(path + ".", type, found);
    if (found.size() == before && !type.facts.empty() && !std::ranges::equal(type.facts, parent.facts))
      found.push_back({path, type.messages, type.facts});
  }
}

// Whether the packets that a node has just sent are ahead of its disk. Every write starts a sync. The end of a sync
// releases packets that have waited for their records, so the next sync says nothing about them.
bool SendsBeforeSync(const Physics& physics, std::uint32_t node, Timeline::Kind event) {
  const Disk& journal = physics.disks[node];
  if (journal.durable() < journal.acknowledged()) return true;  // the disk lied
  if (event == Timeline::Kind::kSync) return false;
  const std::size_t files = physics.files.size() / physics.disks.size();
  return journal.syncing() ||
         std::ranges::any_of(std::span(physics.files).subspan(node * files, files),
                             [](const FileDisk& file) { return file.disk.durable() < file.written; });
}

}  // namespace

TimelineRecorder::TimelineRecorder(World& world, Recorder& recorder, Shape shape, const TimelineOptions& options,
                                   std::uint64_t last_event)
    : world_(world),
      recorder_(recorder),
      options_(options),
      last_event_(options.whole ? 0 : last_event),
      led_(shape.nodes),
      states_(shape.nodes),
      known_(shape.nodes),
      journals_(shape.nodes),
      outputs_(shape.nodes) {
  world_.KeepPackets();
  // A run with spans has no clients, so all of its packets are messages.
  if (options.span) {
    world_.packets().MarkWith([&type = world.type(), span = *options.span](const core::Any& message) {
      const core::SpanTest has_span = type.messages[message.place()].has_span;
      return has_span != nullptr && has_span(message.value(), span) ? type.message_names[message.place()] : "";
    });
  }
  // A picture limits its run to the known length.
  constexpr std::uint64_t kMostReserved = 2'100'000;
  if (last_event <= kMostReserved) timeline_.events.reserve(last_event + 1);
  timeline_.nodes = shape.nodes;
  timeline_.clients = world_.physics().network.endpoints() - shape.nodes;
  timeline_.changes_from = options.fields_from_event;
  last_request_.resize(timeline_.clients);
  DescribeFields("", *world.type().fields, fields_);
  for (const Field& field : fields_) timeline_.fields.push_back(field.name);
  FindInnerNodes("", *world.type().fields, timeline_.inner_nodes);
  elects_ = std::ranges::count(world.type().fact_names, "LeaderElected") > 0;
}

void TimelineRecorder::Note() {
  NoteEvent();
  NoteSends();
  world_.packets().EndEvent(world_.physics().network.counts());
  const bool everywhere = event() == 0 || event() == timeline_.changes_from;
  const auto [first, last] = everywhere ? std::pair{std::uint32_t{0}, timeline_.nodes} : world_.touched();
  for (std::uint32_t node = first; node < last; ++node) {
    NoteState(node);
    NoteJournal(node);
    if (event() < timeline_.changes_from || world_.crashed() == node) continue;
    NoteFields(node);
    if (options_.outputs) NoteOutputs(node);
  }
  if (timeline_.events.back().kind == Timeline::Kind::kFault) {
    NoteFaults();
    NoteCuts();
  }
  NoteRequests();
}

Timeline TimelineRecorder::Take() {
  timeline_.packets = world_.packets().Take();
  for (Timeline::Packet& packet : timeline_.packets) {
    if (packet.delivered == 0) continue;
    const core::Duration delay = packet.end - timeline_.events[packet.sent].time;
    packet.slow = delay / 2 > world_.physics().network.LongestLatencyOf(packet.from, packet.to);
  }
  return std::move(timeline_);
}

void TimelineRecorder::NoteEvent() {
  Timeline::Event& noted = timeline_.events.emplace_back();
  noted.time = world_.now();
  if (event() == 0) {
    noted.places.resize(timeline_.nodes);
    std::iota(noted.places.begin(), noted.places.end(), 0U);
    noted.entries.push_back({Entry::Kind::kRunStarts});
  } else {
    noted.kind = TimelineKindOf(static_cast<EventKind>(world_.last_event().kind));
    noted.places = world_.PlacesOf(world_.last_event());
    std::ranges::sort(noted.places);
    noted.places.erase(std::unique(noted.places.begin(), noted.places.end()), noted.places.end());
  }
  std::vector<Entry>& entries = recorder_.entries;
  noted.entries.insert(noted.entries.end(), std::move_iterator(entries.begin()), std::move_iterator(entries.end()));
  entries.clear();
  if (noted.entries.empty())
    noted.entries.push_back(
        {world_.last_event().kind == kClosing ? Entry::Kind::kClosingBegins : Entry::Kind::kNothing});
  if (!options_.lines) return;
  for (const Entry& entry : noted.entries) noted.lines.push_back(TextOf(entry));
}

void TimelineRecorder::NoteJournal(std::uint32_t node) {
  const Disk& disk = world_.physics().disks[node];
  KnownJournal& known = journals_[node];
  for (Entry& entry : timeline_.events.back().entries) {
    if (entry.kind != Entry::Kind::kSynced || core::Number(entry.node) != node) continue;
    entry.detail = SyncDetail{known.syncs_since.value_or(event()), disk.first() - std::min(disk.first(), known.first)};
    known.syncs_since.reset();
  }
  known = {disk.syncing() ? std::optional(known.syncs_since.value_or(event())) : std::nullopt, disk.first()};
}

void TimelineRecorder::NoteSends() {
  const Timeline::Kind kind = timeline_.events.back().kind;
  for (Timeline::Packet& packet : world_.packets().SentInEvent())
    packet.before_sync = packet.from < timeline_.nodes && SendsBeforeSync(world_.physics(), packet.from, kind);
}

void TimelineRecorder::NoteState(std::uint32_t node) {
  std::string state = StateOf(node);
  if (state == states_[node]) return;
  states_[node] = state;
  timeline_.states.push_back({event(), node, std::move(state)});
}

std::string TimelineRecorder::StateOf(std::uint32_t node) {
  const Physics& physics = world_.physics();
  const Process& process = physics.processes[node];
  // Roles tracks only one leader. A deposed leader still acts as one until it learns of a later epoch or crashes.
  if (physics.roles.leader == node) led_[node] = physics.roles.epoch[node];
  if (!process.up()) led_[node].reset();
  if (process.halted || world_.crashed() == node) return "halted";
  if (!process.up()) return "down";
  if (process.pauses > 0) return "paused";
  if (physics.network.ClassOf(0, node) == LinkClass::kClient) return "client program";
  if (node >= physics.first_application()) return "application";
  if (node >= physics.members) return "up";
  if (const std::string_view own = world_.StateName(node); !own.empty()) return Hyphenated(own);
  if (physics.roles.in_doubt[node] != 0) return "in doubt";
  if (!elects_) return "up";
  if (led_[node] == physics.roles.epoch[node]) return "leader";
  return physics.roles.candidate[node] != 0 ? "candidate" : "follower";
}

void TimelineRecorder::NoteFields(std::uint32_t node) {
  std::vector<const void*> places;
  FindFields(*world_.type().fields, world_.hosts()[node].node->value(), places);
  known_[node].resize(fields_.size());
  for (std::uint32_t i = 0; i < fields_.size(); ++i) NoteField(node, i, places[i]);
}

void TimelineRecorder::NoteField(std::uint32_t node, std::uint32_t field, const void* place) {
  KnownField& known = known_[node][field];
  if (event() < known.followed_from) return;
  FormattedValue value{"", fields_[field].fingerprint(place)};
  if (std::exchange(known.fingerprint, value.hash) == value.hash) return;
  fields_[field].append(value.text, place);
  if (const std::uint64_t from = FollowedFrom(value.text.size(), last_event_, options_); event() < from) {
    known = {std::nullopt, from};
    value.text = std::string(kNotRecorded) + std::to_string(from) + ")";
  }
  timeline_.changes.push_back({event(), node, field, BriefOf(value, fields_[field].is_list)});
  if (options_.differences) timeline_.changes.back().difference = DifferenceTo(value.text, known);
}

std::string TimelineRecorder::DifferenceTo(const std::string& text, KnownField& known) const {
  constexpr std::size_t kLongest = 400;
  if (text == known.text) return "";
  std::string difference = text.empty() ? "\"\"" : Difference(known.text, text);
  known.text = text;
  if (difference.size() > kLongest && !options_.whole) return difference.substr(0, kLongest) + "...";
  return difference;
}

void TimelineRecorder::NoteOutputs(std::uint32_t node) {
  if (world_.has_machines()) return;
  NodeOutputs& before = outputs_[node];
  const bool joins_late = event() > 0 && event() == timeline_.changes_from;
  const core::Host& host = world_.hosts()[node];
  NodeOutputs now{host.written()};
  for (std::uint64_t number = std::max(before.written, host.dropped); !joins_late && number < now.written; ++number)
    timeline_.writes.push_back({event(), node, world_.type().TextOfRecord(host.journal[number - host.dropped])});
  for (const TimerSlot& slot : world_.timers(node).slots) {
    if (slot.armed) now.timers.emplace_back(world_.type().TextOfTimer(slot.timer.value()), slot.due);
  }
  for (const auto& [timer, due] : before.timers) {
    if (std::ranges::count(now.timers, timer, &decltype(now.timers)::value_type::first) == 0)
      timeline_.timers.push_back({event(), node, timer});
  }
  for (const auto& set : now.timers) {
    if (std::ranges::count(before.timers, set) == 0)
      timeline_.timers.push_back({event(), node, set.first, set.second.time_since_epoch()});
  }
  before = std::move(now);
}

void TimelineRecorder::NoteFaults() {
  const std::vector<ActiveFault>& windows = world_.windows();
  const Event& last = world_.last_event();
  open_fault_.resize(windows.size());
  for (std::size_t i = 0; i < windows.size(); ++i) {
    const ActiveFault& active = windows[i];
    std::optional<std::size_t>& open = open_fault_[i];
    if (open && (!active.begun || timeline_.faults[*open].victims != VictimsOf(active))) {
      timeline_.faults[*open].during.end = event();
      open.reset();
    }
    const bool begins_now = last.kind == kFaultBegin && last.slot == i;
    if (open || (!active.begun && !begins_now)) continue;
    Timeline::Interval during{event()};
    if (active.begun) {
      open = timeline_.faults.size();
    } else {
      during.end = event();  // it ended immediately
    }
    timeline_.faults.push_back({during, active.window.kind, active.window.params, VictimsOf(active)});
  }
}

void TimelineRecorder::NoteCuts() {
  constexpr std::uint32_t kMostEndpoints = 256;  // with more, the links would outweigh the rest of the timeline
  const Network& network = world_.physics().network;
  const std::uint32_t endpoints = network.endpoints() <= kMostEndpoints ? network.endpoints() : timeline_.nodes;
  if (endpoints > kMostEndpoints) return;
  Timeline::Cut cut{{event()}, {}};
  for (std::uint32_t from = 0; from < endpoints; ++from) {
    for (std::uint32_t to = 0; to < endpoints; ++to) {
      if (from != to && network.IsCut(from, to)) cut.links.emplace_back(from, to);
    }
  }
  if (!timeline_.cuts.empty() && !timeline_.cuts.back().during.end) {
    if (timeline_.cuts.back().links == cut.links) return;
    timeline_.cuts.back().during.end = event();
  }
  if (!cut.links.empty()) timeline_.cuts.push_back(std::move(cut));
}

// An event changes at most one of the counts, and happens at the client concerned.
void TimelineRecorder::NoteRequests() {
  const RequestCounts& now = world_.requests();
  const RequestCounts before = std::exchange(requests_, now);
  Timeline::Ending ending = Timeline::Ending::kOpen;
  if (now.answered > before.answered) ending = Timeline::Ending::kAnswered;
  if (now.refused > before.refused) ending = Timeline::Ending::kRefused;
  if (now.timed_out > before.timed_out) ending = Timeline::Ending::kTimedOut;
  if (ending == Timeline::Ending::kOpen && now.sent == before.sent) return;
  std::size_t& last = last_request_[timeline_.events.back().places.front() - timeline_.nodes];
  if (ending == Timeline::Ending::kOpen) {
    last = timeline_.requests.size();
    timeline_.requests.push_back({{event()}, ending});
  } else {
    timeline_.requests[last].during.end = event();
    timeline_.requests[last].ending = ending;
  }
}

}  // namespace sim::internal
