// A trace in Perfetto's own format, TrackEvent (perfetto.dev/docs/reference/synthetic-track-event).
//
// Each node has a track of its events and one of its states. A message is a flow from the event that sent it to the
// one that delivered it. The numbers of fields are those of Perfetto's protos/perfetto/trace/.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "tools/reports/pictures/exports.h"

namespace tools {
namespace {

// One message in Protobuf's wire format.
class WireMessage {
 public:
  WireMessage& Varint(std::uint32_t field, std::uint64_t value) {
    Append(field << 3U);
    Append(value);
    return *this;
  }
  WireMessage& Fixed64(std::uint32_t field, std::uint64_t value) {
    Append(field << 3U | 1U);
    for (unsigned shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(value >> shift & 0xFFU);
    return *this;
  }
  WireMessage& Bytes(std::uint32_t field, std::string_view value) {
    Append(field << 3U | 2U);
    Append(value.size());
    bytes += value;
    return *this;
  }

  std::string bytes;

 private:
  void Append(std::uint64_t value) {
    for (; value >= 0x80; value >>= 7U) bytes += static_cast<char>((value & 0x7FU) | 0x80U);
    bytes += static_cast<char>(value);
  }
};

enum TraceField : std::uint32_t { kPacket = 1 };
enum PacketField : std::uint32_t { kTimestamp = 8, kSequenceId = 10, kTrackEvent = 11, kTrackDescriptor = 60 };
enum TrackField : std::uint32_t { kUuid = 1, kTrackName = 2, kParentUuid = 5 };
enum EventField : std::uint32_t {
  kDebugAnnotation = 4,
  kType = 9,
  kTrackUuid = 11,
  kEventName = 23,
  kFlowId = 47,
  kTerminatingFlowId = 48
};
enum AnnotationField : std::uint32_t { kStringValue = 6, kAnnotationName = 10 };
enum EventType : std::uint32_t { kSliceBegin = 1, kSliceEnd = 2, kInstant = 3 };

class PerfettoWriter {
 public:
  PerfettoWriter(const PicturedRun& run, EventWindow window) : run_(run), timeline_(run.timeline), window_(window) {}

  std::string Write() {
    run_track_ = AddTrack("faults and violation", 0);
    for (sim::Timeline::Endpoint endpoint = 0; endpoint < timeline_.nodes + timeline_.clients; ++endpoint) {
      tracks_.push_back(AddTrack(run_.NameOf(endpoint), 0));
    }
    WriteStates();
    // Slices of one track must nest, and faults overlap: each has a track. Perfetto joins siblings of one name.
    for (const sim::Timeline::Fault& fault : timeline_.faults) {
      if (window_.Meets(fault.during)) AddSlice(AddTrack(fault.kind, run_track_), run_.TextOf(fault), fault.during);
    }
    WriteEvents();
    if (run_.violation) {
      WireMessage event = NewEvent(kInstant, run_track_, "VIOLATED " + run_.violation->monitor);
      Annotate(event, "explanation", run_.violation->explanation);
      AddEvent(run_.violation->time, event);
    }
    return std::move(trace_.bytes);
  }

 private:
  void WriteStates() {
    std::vector<std::vector<const sim::Timeline::State*>> by_node(timeline_.nodes);
    for (const sim::Timeline::State& state : timeline_.states) by_node[state.node].push_back(&state);
    for (std::uint32_t node = 0; node < timeline_.nodes; ++node) {
      const std::uint64_t track = AddTrack(run_.NameOf(node) + " state", tracks_[node]);
      const std::vector<const sim::Timeline::State*>& states = by_node[node];
      for (std::size_t i = 0; i < states.size(); ++i) {
        const std::uint64_t end = i + 1 < states.size() ? states[i + 1]->event : timeline_.events.size() - 1;
        const sim::Timeline::Interval during{states[i]->event, end};
        if (window_.Meets(during)) AddSlice(track, states[i]->name, during);
      }
    }
  }

  // A flow has the number of the event that ends it.
  void WriteEvents() {
    const PacketsOfWindow packets(timeline_, window_);
    auto sent = std::ranges::lower_bound(timeline_.packets, window_.first, {}, &sim::Timeline::Packet::sent);
    for (std::uint64_t number = window_.first; number <= window_.last; ++number) {
      const sim::Timeline::Event& happened = timeline_.events[number];
      std::map<sim::Timeline::Endpoint, WireMessage> at;
      const auto event_at = [&](sim::Timeline::Endpoint place) -> WireMessage& {
        const auto [found, fresh] = at.try_emplace(place);
        if (fresh) found->second = Describe(number, tracks_[place]);
        return found->second;
      };
      for (const sim::Timeline::Endpoint place : happened.places) event_at(place);
      const sim::Timeline::Packet* delivered = packets.DeliveredBy(number);
      if (delivered != nullptr && window_.Has(delivered->sent))
        event_at(delivered->to).Fixed64(kTerminatingFlowId, number);
      for (; sent != timeline_.packets.end() && sent->sent == number; ++sent) {
        if (sent->delivered != 0 && window_.Has(sent->delivered))
          event_at(sent->from).Fixed64(kFlowId, sent->delivered);
      }
      // Perfetto keeps one annotation of each name, so the losses on one link share an annotation.
      std::map<std::pair<sim::Timeline::Endpoint, sim::Timeline::Endpoint>, std::vector<std::string>> losses;
      for (const sim::Timeline::Packet* lost : packets.LostOf(number))
        losses[{lost->from, lost->to}].push_back(lost->text);
      for (const auto& [link, texts] : losses) {
        Annotate(event_at(link.first), "lost on the way to " + run_.NameOf(link.second), absl::StrJoin(texts, "\n"));
      }
      for (const auto& [place, event] : at) AddEvent(happened.time, event);
    }
  }

  WireMessage Describe(std::uint64_t number, std::uint64_t track) const {
    WireMessage event = NewEvent(kInstant, track, TitleOf(timeline_.events[number]));
    Annotate(event, "event", std::to_string(run_.NumberOf(number)));
    Annotate(event, "what", absl::StrJoin(timeline_.events[number].lines, "\n"));
    return event;
  }

  static WireMessage NewEvent(EventType type, std::uint64_t track, std::string_view name) {
    WireMessage event;
    event.Varint(kType, type).Varint(kTrackUuid, track);
    if (!name.empty()) event.Bytes(kEventName, name);
    return event;
  }

  static void Annotate(WireMessage& event, std::string_view name, std::string_view value) {
    event.Bytes(kDebugAnnotation, WireMessage().Bytes(kAnnotationName, name).Bytes(kStringValue, value).bytes);
  }

  // `parent` 0: none. Returns its uuid.
  std::uint64_t AddTrack(std::string_view name, std::uint64_t parent) {
    WireMessage track;
    track.Varint(kUuid, ++last_uuid_).Bytes(kTrackName, name);
    if (parent != 0) track.Varint(kParentUuid, parent);
    trace_.Bytes(kPacket, WireMessage().Bytes(kTrackDescriptor, track.bytes).bytes);
    return last_uuid_;
  }

  void AddSlice(std::uint64_t track, std::string_view name, const sim::Timeline::Interval& during) {
    AddEvent(run_.TimeOf(std::max(during.begin, window_.first)), NewEvent(kSliceBegin, track, name));
    AddEvent(run_.EndOf(during), NewEvent(kSliceEnd, track, ""));
  }

  void AddEvent(core::Duration time, const WireMessage& event) {
    WireMessage packet;
    packet.Varint(kTimestamp, static_cast<std::uint64_t>(time.count())).Varint(kSequenceId, 1);
    trace_.Bytes(kPacket, packet.Bytes(kTrackEvent, event.bytes).bytes);
  }

  const PicturedRun& run_;
  const sim::Timeline& timeline_;
  EventWindow window_;
  WireMessage trace_;
  std::uint64_t last_uuid_ = 0;
  std::uint64_t run_track_ = 0;
  std::vector<std::uint64_t> tracks_;  // by endpoint
};

}  // namespace

std::string PerfettoOf(const PicturedRun& run, EventWindow window) { return PerfettoWriter(run, window).Write(); }

}  // namespace tools
