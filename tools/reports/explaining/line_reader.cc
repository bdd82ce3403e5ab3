#include "tools/reports/explaining/line_reader.h"

#include <algorithm>
#include <map>

#include "sim/faults/fault.h"

namespace tools::story {
namespace {

// The lines of such a fault's victims say more.
bool IsToldByItsStops(const sim::Timeline::Fault& fault) {
  const sim::FaultTraits& traits = sim::TraitsOf(fault.kind);
  return traits.stop == sim::FaultTraits::Stop::kPowerFailure && !traits.loses_synced_data();
}

}  // namespace

void LineReader::BeginEvent(std::uint64_t event) {
  event_ = event;
  first_of_event_ = story_.lines.size();
  if (timeline_.events[event].kind == sim::Timeline::Kind::kFault) ReadFaults();
}

Line& LineReader::Add(Line line) {
  line.event = event_;
  line.time = timeline_.events[event_].time;
  return story_.lines.emplace_back(std::move(line));
}

Line& LineReader::Add(Kind kind, std::vector<Lane> lanes, std::string text) {
  return Add({.kind = kind, .lanes = std::move(lanes), .text = std::move(text)});
}

void LineReader::AddStartOrStop(Lane lane, Line line) {
  const Kind kind = line.kind;
  std::size_t at = first_of_event_;
  while (at < story_.lines.size() && story_.lines[at].text != line.text) ++at;
  if (at == story_.lines.size()) Add(std::move(line));
  std::vector<Lane>& lanes = story_.lines[at].lanes;
  if (!std::ranges::binary_search(lanes, lane)) lanes.insert(std::ranges::upper_bound(lanes, lane), lane);
  if (const auto stop = stops_.extract(lane); stop && stop.mapped() < at) story_.lines[stop.mapped()].sequel = at;
  if (kind == Kind::kStop) stops_[lane] = at;
}

void LineReader::ReadFaults() {
  for (const auto& [fault, begin] : fault_ends_[event_]) {
    story_.lines[begin].sequel = story_.lines.size();
    Add(Kind::kFault, fault->victims, "fault ends: " + fault->kind + Names(fault->victims)).detail = Detail::kEnd;
  }
  for (; fault_ < timeline_.faults.size() && timeline_.faults[fault_].during.begin == event_; ++fault_) {
    const sim::Timeline::Fault& fault = timeline_.faults[fault_];
    if (IsToldByItsStops(fault)) continue;
    if (fault.during.end > event_) fault_ends_[*fault.during.end].emplace_back(&fault, story_.lines.size());
    Line& line = Add(Kind::kFault, fault.victims, "fault begins: " + fault.kind + Names(fault.victims));
    for (const core::Parameter& parameter : fault.params) line.text += " " + parameter.key + "=" + parameter.value;
    line.remark = CutsFrom(fault.victims);
    if (fault.during.end == event_) line.detail = Detail::kInstant;
  }
}

// "n0 cannot reach n1 n2", if this event cuts links.
std::string LineReader::CutsFrom(const std::vector<Lane>& victims) const {
  const auto begin_of = [](const sim::Timeline::Cut& cut) { return cut.during.begin; };
  const auto cut = std::ranges::lower_bound(timeline_.cuts, event_, {}, begin_of);
  if (cut == timeline_.cuts.end() || cut->during.begin != event_) return "";
  std::map<Lane, std::vector<Lane>> beyond;  // by victim
  for (const Lane victim : victims) beyond[victim];
  for (const auto& [from, to] : cut->links) {
    if (const auto found = beyond.find(from); found != beyond.end() && story_.LaneOf(to) == to)
      found->second.push_back(to);
  }
  std::erase_if(beyond, [](const auto& victim) { return victim.second.empty(); });
  if (beyond.size() > kMostNamed) {
    const std::vector<Lane>& others = beyond.begin()->second;
    if (std::ranges::all_of(beyond, [&](const auto& victim) { return victim.second == others; }))
      return "they cannot reach" +
             (others.size() > kMostNamed ? " " + std::to_string(others.size()) + " others" : Names(others));
    return std::to_string(cut->links.size()) + " links are cut";
  }
  std::string text;
  for (const Lane victim : victims) {
    if (beyond.contains(victim))
      text += (text.empty() ? "" : "; ") + story_.NameOf(victim) + " cannot reach" + Names(beyond[victim]);
  }
  return text;
}

std::string LineReader::Names(const std::vector<Lane>& lanes) const {
  if (const std::string group = story_.GroupName(lanes); !group.empty()) return " " + group;
  std::string names;
  for (const Lane lane : lanes) names += " " + story_.NameOf(lane);
  return names;
}

}  // namespace tools::story
