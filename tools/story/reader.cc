// Turns a timeline into a story's lines. Timers, deliveries and the engine's own bookkeeping give none.
//
// Only the beginning of a recorded line decides its kind. A program's text never stands there.
#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sim/observers/timeline.h"
#include "sim/programs/report.h"
#include "tools/story/log_lines.h"
#include "tools/story/story.h"

namespace tools::story {
namespace {

using sim::Timeline;

// The unread rest of a recorded line.
struct Cursor {
  std::string_view rest;

  bool Skip(std::string_view prefix) {
    if (!rest.starts_with(prefix)) return false;
    rest.remove_prefix(prefix.size());
    return true;
  }
  // Reads the prefix and a number, or nothing.
  std::optional<std::uint64_t> Number(std::string_view prefix) {
    if (!rest.starts_with(prefix)) return std::nullopt;
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(rest.data() + prefix.size(), rest.data() + rest.size(), number);
    if (error != std::errc()) return std::nullopt;
    rest.remove_prefix(end - rest.data());
    return number;
  }
  // Also skips the mark.
  std::string Until(std::string_view mark) { return Take(rest.find(mark), mark); }
  std::string UntilLast(std::string_view mark) { return Take(rest.rfind(mark), mark); }
  std::string Take(std::size_t size, std::string_view mark) {
    std::string taken(rest.substr(0, size));
    rest.remove_prefix(taken.size());
    Skip(mark);
    return taken;
  }
  Bytes Range() { return {Number("").value_or(0), Number("..").value_or(0)}; }
};

struct Verb {
  std::string_view recorded;
  std::optional<Kind> kind{};  // none: the story leaves the line out
  std::string_view told{};     // replaces the line
};
constexpr auto kVerbs = std::to_array<Verb>({
    {kLogs, Kind::kLog},
    {"becomes ", Kind::kRole},
    {"writes ", Kind::kWrite},
    {"begins a sync of ", Kind::kSync},
    {"ends a sync of ", Kind::kSynced},
    {"creates ", Kind::kFile},
    {"resizes ", Kind::kFile},
    {"renames ", Kind::kFile},
    {"removes ", Kind::kFile},
    {"disk: ", Kind::kLoss},
    {"announces LibraryStarted", Kind::kStart, "starts"},
    {"loses power", Kind::kStop, "loses power"},
    {"is killed", Kind::kStop},
    {"exits ", Kind::kStop},
    {"dies ", Kind::kStop},
    {"receives a shutdown signal", Kind::kOther, "gets SIGTERM"},
    {"announces Library"},
    {"announces OperationCalled"},
    {"announces Restart"},
    {"announces Assertion"},
    {"announces DiskBetrayed"},
    {"timer "},
    {"is down"},
    {"stops"},
    {"restarts"},
    {"ends operation "},
    {"", Kind::kOther},
});

// `in` follows the verb.
void ReadFile(Cursor in, Line& line) {
  if (line.kind == Kind::kWrite) {
    line.file = in.UntilLast(" ");
    line.text = "writes bytes " + std::string(in.rest) + " of " + line.file;
    line.bytes = in.Range();
  } else if (line.kind == Kind::kLoss) {
    line.file = in.UntilLast(" loses ");
    const std::string what = in.Skip("its ") ? "the " + in.Until(" to ") : std::string(in.rest);
    line.text = "loses " + what + " of " + line.file;
    if (what == in.rest && in.Skip("bytes ")) line.bytes = in.Range();
    if (!in.rest.empty()) line.text.append(" to ").append(in.rest);
  } else if (line.kind == Kind::kSync || line.kind == Kind::kSynced) {
    line.failed = in.rest.ends_with(" that fails") || in.rest.ends_with(" that persists nothing");
    line.file = line.failed ? in.UntilLast(" that ") : std::string(in.rest);
    if (line.file == ".") line.text.replace(line.text.find('.'), 1, "its folder");
  } else if (line.kind == Kind::kFile) {
    line.file = in.UntilLast(" to ");
  }
}

class LineReader {
 public:
  explicit LineReader(const sim::Report& report) : timeline_(*report.timeline) {
    for (const sim::programs::NodeReport& node : report.programs->nodes) {
      if (node.name.starts_with('c')) {
        ++story_.client_machines;
      } else if (node.program != "faultline") {
        story_.programs.push_back(node.program);
      }
    }
    story_.nodes = timeline_.nodes - story_.client_machines;
    story_.programs.resize(story_.nodes + std::max(timeline_.clients, story_.client_machines));
    open_.resize(story_.programs.size());
  }

  Story Read() {
    for (; event_ < timeline_.events.size(); ++event_) {
      first_of_event_ = story_.lines.size();
      if (timeline_.events[event_].kind == Timeline::Kind::kFault) ReadFaults();
      for (const std::string& text : timeline_.events[event_].lines) ReadLine({text});
    }
    for (Line& line : story_.lines) {
      if (line.kind == Kind::kRequest) line.text += " at " + story_.NameOf(*line.peer);
    }
    return std::move(story_);
  }

 private:
  // The line of a lane that awaits its sequel: a client's request, or a node's stop.
  struct Open {
    std::size_t line = 0;
    std::uint64_t sequence = 0;  // of a request
    std::string result{};        // of a Maelstrom operation, whose reply lacks it
  };

  void ReadLine(Cursor in) {
    if (const auto client = in.Number("c")) {
      const auto lane = static_cast<Lane>(story_.nodes + *client);
      const auto sequence = in.Number("#");
      if (const auto node = in.Number(" asks n")) ReadRequest(lane, *sequence, static_cast<Lane>(*node), in);
      if (in.Skip(" times out") && open_[lane]) AddResult(lane, "times out").failed = true;
    } else if (const auto node = in.Number("n")) {
      if (const auto asker = in.Number("->c")) return ReadResult(static_cast<Lane>(story_.nodes + *asker), in);
      if (in.Number(" (c")) in.Skip(")");
      if (const auto to = in.Number(" sends n"); to && in.Skip(" "))
        return ReadMessage(static_cast<Lane>(*node), static_cast<Lane>(*to), in);
      if (in.Number(" announces FinalValue{n")) return ReadFinalValue(static_cast<Lane>(*node), in);
      if (Cursor fact = in; fact.Skip(" announces OperationEnded{") && KeepResult(fact)) return;
      if (in.Skip(" ")) ReadAction(static_cast<Lane>(*node), in);
    }
  }

  void ReadRequest(Lane client, std::uint64_t sequence, Lane node, Cursor in) {
    std::string text = "requests" + std::string(in.rest);
    if (in.Skip(" Read{k") || in.Skip(" FinalRead{k")) text = "reads key " + in.Until("}");
    if (in.Skip(" Write{k")) text = "writes key " + absl::StrReplaceAll(in.Until("}"), {{" ", " = "}});
    open_[client] = {story_.lines.size(), sequence};
    Add(Kind::kRequest, {client}, std::move(text)).peer = node;
  }

  void ReadResult(Lane client, Cursor in) {
    if (!open_[client] || in.Number("#") != open_[client]->sequence) return;  // it has timed out
    const Line& request = story_.lines[open_[client]->line];
    const Lane server = *request.peer;
    const std::string type = in.Until("{"), content = in.rest == "}" ? open_[client]->result : in.UntilLast("}");
    const char* const empty = request.text.starts_with("reads") ? "no value" : "ok";
    Line& result = AddResult(client, "gets " + (content.empty() ? empty : content));
    result.peer = server;
    result.failed = type != " Ok";
    if (result.failed) result.text = content.empty() ? "gets an error" : "gets an error: " + content;
    if (type == " Info") result.remark = "outcome unknown";
  }

  // Reads "c1#5 Ok [61]}". False: no client waits for it.
  bool KeepResult(Cursor in) {
    const std::size_t client = story_.nodes + in.Number("c").value_or(open_.size());
    if (client >= open_.size() || !open_[client] || in.Number("#") != open_[client]->sequence) return false;
    if (in.Skip(" Mismatch")) open_[client]->result = "a mismatch";
    if (in.Skip(" Ok ")) open_[client]->result = in.Skip("[") ? in.Until("]") : in.Until("}");
    return true;
  }

  // A wrong final value ends the run before its reply is recorded.
  void ReadFinalValue(Lane client, Cursor in) {
    const std::string key = "key " + std::to_string(in.Number(" ").value_or(0));
    const std::optional<std::uint64_t> value = in.Number(" ");
    const std::string text = "gets " + (value ? std::to_string(*value) : "no value");
    if (open_[client] && story_.lines[open_[client]->line].text == "reads " + key) {
      const Lane server = *story_.lines[open_[client]->line].peer;
      AddResult(client, text).peer = server;
    } else {
      Add(Kind::kOther, {client}, text + " for " + key + ", after its timeout");
    }
  }

  Line& AddResult(Lane client, std::string text) {
    story_.lines[std::exchange(open_[client], std::nullopt)->line].sequel = story_.lines.size();
    return Add(Kind::kResult, {client}, std::move(text));
  }

  void ReadAction(Lane lane, Cursor in) {
    const std::string_view text = in.rest;
    const Verb& verb = *std::ranges::find_if(kVerbs, [&in](const Verb& each) { return in.Skip(each.recorded); });
    if (!verb.kind || (lane >= story_.nodes && verb.kind != Kind::kLog && verb.kind != Kind::kOther)) return;
    std::string told(verb.told.empty() ? text : verb.told);
    if (verb.kind == Kind::kStart || verb.kind == Kind::kStop) return AddStartOrStop(*verb.kind, lane, told);
    ReadFile(in, Add(*verb.kind, {lane}, std::move(told)));
  }

  // Nodes that do the same in one event share a line.
  void AddStartOrStop(Kind kind, Lane lane, const std::string& text) {
    std::size_t at = first_of_event_;
    while (at < story_.lines.size() && story_.lines[at].text != text) ++at;
    if (at == story_.lines.size())
      Add(kind, {}, text).failed = text.starts_with("dies") || (text.starts_with("exits") && !text.ends_with(" 0"));
    if (std::ranges::count(story_.lines[at].lanes, lane) == 0) story_.lines[at].lanes.push_back(lane);
    std::ranges::sort(story_.lines[at].lanes);
    if (open_[lane] && open_[lane]->line < at) story_.lines[open_[lane]->line].sequel = at;
    open_[lane] = kind == Kind::kStop ? std::optional(Open{at}) : std::nullopt;
  }

  void ReadMessage(Lane from, Lane to, Cursor in) {
    Line& line = Add(Kind::kData, {from}, "");
    line.peer = to;
    FindPacket(in.rest, line);
    in.Skip("Line");
    line.label = in.rest;
    const std::string type = in.Until("{");
    if (const auto from_port = in.Number(""), to_port = in.Number(">"); from_port && to_port) {
      const auto size = in.Number(" ");
      if (!size) return WordConnection(type, {from, *from_port}, {to, *to_port}, line);
      in.Skip("B ");
      line.label = in.UntilLast("}");
      line.bytes = {0, *size};
    }
    line.text = "sends " + story_.NameOf(to) + " " + line.label + (type == "Fin" ? " and closes" : "");
    // A client program may turn to another server than the one that its operation names.
    if (from >= story_.nodes && open_[from]) story_.lines[open_[from]->line].peer = to;
  }

  using Port = std::pair<Lane, std::uint64_t>;

  void WordConnection(const std::string& type, Port from, Port to, Line& line) {
    const auto word = [&](const char* label, const char* text) {
      line.label = label;
      line.text = text + story_.NameOf(to.first) + ":" + std::to_string(to.second);
    };
    const bool answers = connecting_.erase(to) > 0;
    line.kind = Kind::kConnection;
    if (type == "Syn") {
      connecting_.insert(from);
      return word("connect", "connects to ");
    }
    if (type == "SynAck") return word("accept", "accepts a connection from ");
    if (type == "Fin") return word("close", "closes its connection to ");
    if (type == "Datagram") return word("empty", "sends an empty datagram to ");
    line.failed = true;
    if (type != "Reset") return word("refuse", "refuses a datagram from ");
    if (answers) return word("refuse", "refuses a connection from ");
    word("reset", "resets its connection to ");
  }

  void FindPacket(std::string_view text, Line& line) {
    const std::vector<Timeline::Packet>& packets = timeline_.packets;
    while (packet_ < packets.size() && packets[packet_].sent < event_) ++packet_;
    for (std::size_t at = packet_; at < packets.size() && packets[at].sent == event_; ++at) {
      const Timeline::Packet& packet = packets[at];
      const bool delivered = packet.fate == Timeline::Fate::kDelivered;
      const std::string& known = delivered ? timeline_.events[packet.delivered].lines.front() : packet.text;
      if (packet.to != line.peer || !known.ends_with(text)) continue;
      line.packet = at;
      line.failed = !delivered && packet.fate != Timeline::Fate::kInFlight;
      if (line.failed) line.remark = Timeline::kFateNames[static_cast<std::size_t>(packet.fate)];
      packet_ = at + 1;
      return;
    }
  }

  void ReadFaults() {
    for (const auto& [fault, begin] : fault_ends_[event_]) {
      story_.lines[begin].sequel = story_.lines.size();
      Add(Kind::kFault, fault->victims, "fault ends: " + fault->kind + Names(fault->victims));
    }
    for (; fault_ < timeline_.faults.size() && timeline_.faults[fault_].during.begin == event_; ++fault_) {
      const Timeline::Fault& fault = timeline_.faults[fault_];
      if (fault.kind.starts_with("crash")) continue;  // the lines of its victims say more
      if (fault.during.end > event_) fault_ends_[*fault.during.end].emplace_back(&fault, story_.lines.size());
      Line& line = Add(Kind::kFault, fault.victims, "fault begins: " + fault.kind + Names(fault.victims));
      for (const core::Parameter& parameter : fault.params) line.text += " " + parameter.key + "=" + parameter.value;
      line.remark = CutsFrom(fault.victims);
    }
  }

  // "n0 cannot reach n1 n2", if this event cuts links.
  [[nodiscard]] std::string CutsFrom(const std::vector<Lane>& victims) const {
    const auto cut = std::ranges::find(timeline_.cuts, event_, [](const auto& each) { return each.during.begin; });
    if (cut == timeline_.cuts.end()) return "";
    std::string text;
    for (const Lane victim : victims) {
      std::vector<Lane> beyond;
      for (const auto& [from, to] : cut->links) {
        if (from == victim && story_.LaneOf(to) == to) beyond.push_back(to);
      }
      if (!beyond.empty()) text += (text.empty() ? "" : "; ") + story_.NameOf(victim) + " cannot reach" + Names(beyond);
    }
    return text;
  }

  [[nodiscard]] std::string Names(const std::vector<Lane>& lanes) const {
    std::string names;
    for (const Lane lane : lanes) names += " " + story_.NameOf(lane);
    return names;
  }

  Line& Add(Kind kind, std::vector<Lane> lanes, std::string text) {
    story_.lines.push_back({event_, timeline_.events[event_].time, kind, std::move(lanes), std::move(text)});
    return story_.lines.back();
  }

  const Timeline& timeline_;
  Story story_;
  std::uint64_t event_ = 0;
  std::size_t first_of_event_ = 0;
  std::size_t packet_ = 0, fault_ = 0;  // the first that are unread
  std::vector<std::optional<Open>> open_;
  std::set<Port> connecting_;
  // By event, each with the line of its beginning.
  std::map<std::uint64_t, std::vector<std::pair<const Timeline::Fault*, std::size_t>>> fault_ends_;
};

}  // namespace

Story ReadLines(const sim::Report& report) { return LineReader(report).Read(); }

}  // namespace tools::story
