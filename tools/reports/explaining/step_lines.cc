#include "tools/reports/explaining/step_lines.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/reports/explaining/verdict_names.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace step_lines {
namespace {

using sim::Timeline;

constexpr std::size_t kShortValue = 24, kLongValue = 140, kLongList = 420;  // bytes
constexpr std::size_t kFewReleased = 3;  // packets; more say nothing about one of the steps behind them

std::string Cut(const std::string& text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && (static_cast<unsigned char>(text[most]) & 0xC0U) == 0x80U) --most;  // inside a character
  return text.substr(0, most) + "...";
}

// The longest parts are cut until the list fits.
std::string Listed(const std::vector<std::string>& parts, std::size_t most = kLongList) {
  for (std::size_t each = 2 * kLongValue;; each -= 10) {
    std::string text;
    for (const std::string& part : parts) absl::StrAppend(&text, text.empty() ? "" : ", ", Cut(part, each));
    if (text.size() <= most || each <= 2 * kShortValue) return Cut(text, most);
  }
}

// "log.entries" for "substrate.log.entries".
std::string NameOfField(const Timeline& timeline, std::uint32_t field) {
  const std::string& path = timeline.fields[field];
  const std::size_t last = path.rfind('.');
  return last == std::string::npos ? path : path.substr(path.rfind('.', last - 1) + 1);
}

// "Leader{…}" for a long struct, and "[…]" for a long list.
std::string Outline(const std::string& value) {
  const std::size_t open = value.find_first_of("{[");
  if (value.size() <= kShortValue || open == std::string::npos) return Cut(value, kLongValue);
  return value.substr(0, open + 1) + (value[open] == '{' ? "…}" : "…]");
}

// A restart changes many fields. So long values are outlined, unless their outlines are equal.
std::string RestartText(const Timeline& timeline, const StepIndex::Step& step) {
  std::vector<std::string> parts;
  parts.reserve(step.changes.size());
  for (const auto& [before, after] : step.changes) {
    const std::string old = Outline(before->value), now = Outline(after->value);
    parts.push_back(absl::StrCat(NameOfField(timeline, after->field), ": ", old == now ? before->value : old, " -> ",
                                 old == now ? after->value : now));
  }
  return parts.empty() ? "" : "the restart has changed " + Listed(parts, 2 * kLongList);
}

std::string ChangesText(const Timeline& timeline, const StepIndex::Step& step, bool is_restart) {
  if (is_restart) return RestartText(timeline, step);
  std::vector<std::string> parts;
  parts.reserve(step.changes.size());
  for (const auto& [before, after] : step.changes) {
    parts.push_back(
        absl::StrCat(NameOfField(timeline, after->field), ": ",
                     before->value.size() <= kShortValue ? before->value + " -> " + after->value : after->difference));
  }
  return Listed(parts);
}

// "Vote{t2} to n0 and n1 (lost by the link)"
std::string PacketsText(const Timeline& timeline, const std::vector<const Timeline::Packet*>& packets,
                        const Story& story) {
  constexpr std::size_t kMostKinds = 3;
  std::vector<std::string> parts;
  const std::string* previous = nullptr;
  for (const Timeline::Packet* packet : packets) {
    const std::string& content = sim::ContentOf(timeline, *packet);
    const bool is_same = previous != nullptr && *previous == content;
    if (!is_same && parts.size() == kMostKinds) return absl::StrJoin(parts, ", ") + ", and more";
    if (!is_same) parts.push_back(Cut(content, kLongValue));
    absl::StrAppend(&parts.back(), is_same ? " and " : " to ", story.NameOf(packet->to));
    if (packet->fate != Timeline::Fate::kDelivered && packet->fate != Timeline::Fate::kInFlight)
      parts.back() += core::Texts(" (", Timeline::kFateNames.at(static_cast<std::size_t>(packet->fate)), ")");
    previous = &content;
  }
  return absl::StrJoin(parts, ", ");
}

bool IsAnswer(const StepIndex& steps, const Timeline::Packet& packet) {
  return std::ranges::any_of(steps.Behind(packet.from, packet.sent), [&](std::uint64_t event) {
    const Timeline::Packet* const cause = steps.At(packet.from, event).delivered;
    return cause != nullptr && cause->from == packet.to;
  });
}

// The peers to which the node has sent messages since it last heard from them. A packet in flight may yet be answered.
std::string SilencesText(const Timeline& timeline, const StepIndex& steps, Lane node, std::uint32_t nodes,
                         std::uint64_t last, const Story& story) {
  std::map<Lane, std::uint64_t> heard;
  for (const Timeline::Packet& packet : timeline.packets) {
    if (packet.to != node || packet.delivered > last) continue;
    heard[packet.from] =
        std::max(heard[packet.from], packet.fate == Timeline::Fate::kInFlight ? last : packet.delivered);
  }
  std::map<Lane, const Timeline::Packet*> unanswered;  // the first
  for (const Timeline::Packet& packet : timeline.packets) {
    if (packet.from == node && packet.to != node && packet.to < nodes && packet.sent > heard[packet.to] &&
        packet.sent <= last && !packet.copy && packet.fate != Timeline::Fate::kInFlight && !IsAnswer(steps, packet))
      unanswered.try_emplace(packet.to, &packet);
  }
  std::vector<std::string> parts;
  parts.reserve(unanswered.size());
  for (const auto& [peer, packet] : unanswered) {
    parts.push_back(absl::StrCat("has heard nothing from ", story.NameOf(peer), " since it sent ",
                                 Cut(sim::ContentOf(timeline, *packet), kLongValue / 2), " in event ", packet->sent));
  }
  return Listed(parts);
}

std::string TimersText(const Timeline& timeline, Lane node, const sim::Violation& violation) {
  std::map<std::string_view, std::optional<core::Duration>> timers;
  for (const Timeline::TimerChange& change : timeline.timers) {
    if (change.node == node && change.event <= violation.event) timers[change.timer] = change.due;
  }
  std::vector<std::string> parts;
  for (const auto& [timer, due] : timers) {
    if (due) parts.push_back(std::string(timer) + " in " + Rounded(std::max(*due - violation.time, core::Duration{})));
  }
  if (timeline.changes_from > violation.event) return "";  // they were not recorded
  return parts.empty() ? "has set no timer"
                       : (parts.size() == 1 ? "waits for its timer " : "waits for its timers ") + Listed(parts);
}

// Only the fields that have changed.
std::string FieldsText(const Timeline& timeline, Lane node, std::uint64_t last) {
  std::map<std::uint32_t, const std::string*> values;
  for (const Timeline::Change& change : timeline.changes) {
    if (change.node == node && change.event <= last && change.event > timeline.changes_from)
      values[change.field] = &change.value;
  }
  std::vector<std::string> parts;
  parts.reserve(values.size());
  for (const auto& [field, value] : values) parts.push_back(NameOfField(timeline, field) + ": " + *value);
  return Listed(parts, 2 * kLongList);
}

// A sync may release the outputs of several steps. One about a request is due to the step that got that request.
void NarrowCauses(const Story& story, Line& line) {
  if (line.causes.size() < 2) return;
  const std::vector<std::string> own = DecisiveValuesOf(line.text);
  const auto is_its_request = [&](const std::string& value) {
    return value.starts_with('c') &&
           (std::ranges::count(own, value) > 0 || std::ranges::count(line.topics, TopicOfRequest(value)) > 0);
  };
  const auto got_it = std::ranges::find_if(line.causes, [&](std::size_t cause) {
    return std::ranges::any_of(DecisiveValuesOf(story.lines[cause].text), is_its_request);
  });
  if (got_it != line.causes.end()) line.causes = {*got_it};
}

std::string Joined(std::vector<std::string> parts, const Story& story) {
  std::erase(parts, "");
  return WithNodeNames(absl::StrJoin(parts, "; "), story.names);
}

}  // namespace
}  // namespace step_lines

void LinkSteps(const StepIndex& steps, Story& story) {
  std::map<std::pair<Lane, std::uint64_t>, std::size_t> places;
  for (std::size_t at = 0; at < story.lines.size(); ++at) {
    Line& line = story.lines[at];
    if (line.lanes.empty() || line.event == 0 || line.kind == Kind::kFault) continue;
    std::pair origin(line.lanes.front(), line.event);
    const StepIndex::Packet* const packet = steps.At(origin.first, line.event).delivered;
    if (packet != nullptr && IsArrival(line)) origin = {packet->from, packet->sent};
    for (const std::uint64_t event : steps.Behind(origin.first, origin.second)) {
      if (const auto cause = places.find({origin.first, event}); cause != places.end())
        line.causes.push_back(cause->second);
    }
    step_lines::NarrowCauses(story, line);
    if (!line.is_step) continue;
    for (const Lane node : line.lanes) {
      places.try_emplace({node, line.event}, at);
      for (const StepIndex::Change& change : steps.At(node, line.event).changes)
        line.fields.push_back(change.after->field);
    }
  }
}

void AddEffects(const sim::Timeline& timeline, const StepIndex& steps, const std::vector<Line>& notes,
                const std::vector<Lane>& blamed, Story& story) {
  std::map<std::pair<Lane, std::uint64_t>, Line> noted;
  for (const Line& note : notes) {
    const auto [first, is_new] = noted.try_emplace({note.lanes.front(), note.event}, note);
    if (!is_new) first->second.effects += ", then " + note.effects;
  }
  for (Line& line : story.lines) {
    if (!line.is_step) continue;
    const auto own = std::ranges::find_first_of(line.lanes, blamed);
    const Lane node = own == line.lanes.end() ? line.lanes.front() : *own;
    const StepIndex::Step& step = steps.At(node, line.event);
    const auto note = noted.extract({node, line.event});
    if (note) line.topics = note.mapped().topics;
    const auto sends = [&](const char* verb, const std::vector<const StepIndex::Packet*>& packets) {
      return packets.empty() ? "" : verb + step_lines::PacketsText(timeline, packets, story);
    };
    line.effects = step_lines::Joined({note ? step_lines::Cut(note.mapped().effects, step_lines::kLongList)
                                            : step_lines::ChangesText(timeline, step, line.kind == Kind::kStart),
                                       sends("sends ", step.sent), sends("after a sync, sends ", step.sent_after_sync),
                                       step.released.size() > step_lines::kFewReleased
                                           ? ""
                                           : sends("for this step or another, a sync releases ", step.released)},
                                      story);
    if (line.lanes.size() > 1 && !line.effects.empty()) line.effects.insert(0, "at " + story.NameOf(node) + ": ");
  }
}

void AddFinalStates(const sim::Timeline& timeline, const StepIndex& steps, const sim::Violation& violation,
                    std::uint32_t nodes, Story& story) {
  std::map<Lane, const sim::Timeline::State*> states;
  for (const sim::Timeline::State& state : timeline.states) {
    if (state.event <= violation.event && state.node < nodes) states[state.node] = &state;
  }
  for (const auto& [node, state] : states) {
    const std::string since = Rounded(timeline.events[state->event].time);
    Line line{violation.event,
              violation.time,
              Kind::kOther,
              {node},
              absl::StrCat("has been ", state->name, " since ", since)};
    line.detail = Detail::kFinalState;
    line.tells_effects = true;
    if (state->name != "down" && state->name != "halted") {
      line.effects = step_lines::Joined(
          {step_lines::SilencesText(timeline, steps, node, nodes, violation.event, story),
           step_lines::TimersText(timeline, node, violation), step_lines::FieldsText(timeline, node, violation.event)},
          story);
    }
    story.lines.push_back(std::move(line));
  }
}

}  // namespace tools::story
