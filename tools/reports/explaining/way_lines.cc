#include "tools/reports/explaining/way_lines.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/facts/query_facts.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace way_lines {
namespace {

using Packet = sim::Timeline::Packet;
using Moved = SpanMove::Kind;

std::string FieldsText(const std::vector<std::string>& fields) { return "`" + absl::StrJoin(fields, "` and `") + "`"; }

class WayTeller {
 public:
  WayTeller(const SpanWay& way, const sim::Report& report, std::vector<Line>& lines)
      : way_(way),
        report_(report),
        timeline_(*report.timeline),
        last_(std::min<std::uint64_t>(way.loss ? way.loss->answered : UINT64_MAX, timeline_.events.size() - 1)),
        lines_(lines) {}

  void Tell() {
    TellPackets();
    for (const SpanMove& move : way_.moves) {
      if (move.event <= last_) TellMove(move);
    }
    TellRecords();
    if (way_.loss) TellAnswer(*way_.loss);
    std::ranges::stable_sort(lines_, {}, [](const Line& line) { return std::pair(line.event, PlaceInEvent(line)); });
  }

 private:
  // A message arrives first, and the node's own messages leave last.
  static int PlaceInEvent(const Line& line) {
    return line.kind == Kind::kMessage ? 0 : line.kind == Kind::kData ? 2 : 1;
  }

  Line& Add(std::uint64_t event, Lane node, std::string text) {
    return lines_.emplace_back(Line{event, timeline_.events[event].time, Kind::kSpan, {node}, std::move(text)});
  }
  [[nodiscard]] std::string NameOf(Lane node) const { return NameOfNode(report_.node_names, node); }
  [[nodiscard]] bool IsStep(std::uint64_t event) const { return way_.loss && way_.loss->event == event; }

  // One line for each type, link and fate. The answers to queries may use every link, so those of a frequent type share
  // a line, unless they go to the node that lacks the span.
  void TellPackets() {
    constexpr std::size_t kFewLinks = 4;
    constexpr Lane kAny = UINT32_MAX;
    using Key = std::tuple<std::string_view, sim::Timeline::Fate, Lane, Lane>;
    std::map<std::string_view, std::set<std::pair<Lane, Lane>>> links;
    for (const Packet& packet : timeline_.packets) links[packet.with_span].emplace(packet.from, packet.to);
    std::map<Key, std::vector<const Packet*>> alike;
    for (const Packet& packet : timeline_.packets) {
      if (packet.with_span.empty() || packet.sent > last_ || packet.delivered > last_) continue;
      const bool is_rare = links[packet.with_span].size() <= kFewLinks;
      const bool is_to_answering = way_.loss && packet.to == way_.loss->answering;
      if (packet.delivered != 0 && (IsStep(packet.delivered) || GainsIn(packet.delivered))) {
        TellPacket({&packet});
      } else if (packet.from != packet.to) {
        alike[{packet.with_span, packet.fate, is_rare ? packet.from : kAny,
               is_rare || is_to_answering ? packet.to : kAny}]
            .push_back(&packet);
      }
    }
    for (const auto& [key, packets] : alike) {
      Line& line = TellPacket(packets);
      if (line.kind == Kind::kMessage) line.detail = Detail::kReplica;
    }
  }
  [[nodiscard]] bool GainsIn(std::uint64_t event) const {
    return std::ranges::any_of(way_.moves,
                               [&](const SpanMove& move) { return move.event == event && !move.gained.empty(); });
  }
  Line& TellPacket(const std::vector<const Packet*>& packets) {
    const Packet& packet = *packets.front();
    const std::string type = absl::StrCat("`", std::string(packet.with_span), "`");
    const bool arrives = packet.delivered != 0;
    Line& line = arrives
                     ? Add(packet.delivered, packet.to, "receives the span from " + NameOf(packet.from) + " in " + type)
                     : Add(packet.sent, packet.from, "sends the span to " + NameOf(packet.to) + " in " + type);
    line.kind = arrives ? Kind::kMessage : Kind::kData;
    if (packet.from != packet.to) line.peer = arrives ? packet.from : packet.to;
    if (!arrives) {
      line.detail = Detail::kExport;
      line.failed = true;
      line.remark = sim::Timeline::kFateNames.at(static_cast<std::size_t>(packet.fate));
    }
    if (packets.size() > 1) {
      AddRemark(line, Count(packets.size(), "such message") + ", until " +
                          Rounded(timeline_.events[packets.back()->sent].time));
    }
    return line;
  }

  [[nodiscard]] std::string HandlerIn(std::uint64_t event) const {
    for (const sim::Entry& entry : timeline_.events[event].entries) {
      if (entry.kind == sim::Entry::Kind::kMessage)
        return absl::StrCat(" when it handles `", entry.type == "TraceQuery" ? "Query" : std::string(entry.type), "`");
      if (entry.kind == sim::Entry::Kind::kTimer) return " when it handles its timer `" + entry.content + "`";
      if (entry.kind == sim::Entry::Kind::kGetsShutdownSignal) return " in `Drain`";
      if (entry.kind == sim::Entry::Kind::kRestarts) return " as it restarts";
    }
    return "";
  }

  void TellMove(const SpanMove& move) {
    const bool is_step = IsStep(move.event) && move.node == way_.loss->node;
    if (!is_step && (move.kind == Moved::kIgnored || (move.kind == Moved::kDown && !move.may_lose))) return;
    const auto receipt = std::ranges::find_if(lines_, [&](const Line& line) {
      return line.event == move.event && line.kind == Kind::kMessage && line.detail != Detail::kStep;
    });
    if (move.kind == Moved::kStep && move.removed.empty() && receipt != lines_.end())
      return AddRemark(*receipt, "it keeps it in " + FieldsText(move.gained));
    Line& line = Add(move.event, move.node, TextOf(move));
    line.failed = is_step || (move.may_lose && move.kind != Moved::kStep);
    line.proves = line.is_heard = is_step;
    if (!move.may_lose) line.detail = Detail::kInside;
  }
  [[nodiscard]] std::string TextOf(const SpanMove& move) const {
    const std::string handler = HandlerIn(move.event);
    switch (move.kind) {
      case Moved::kDown:
        return way_.loss && way_.loss->is_checkpoint && way_.loss->node == move.node
                   ? "goes down, and its disk no longer has the span"
                   : "goes down, and has not written the span to its disk";
      case Moved::kRestart:
        return "has the span in a record, and in no field after `Replay`";
      case Moved::kIgnored:
        return move.buffers.empty()
                   ? "keeps the span in no field" + handler
                   : "does not store the span" + handler + ", and has it only in " + FieldsText(move.buffers);
      case Moved::kStep:
        break;
    }
    if (move.removed.empty()) return "puts the span into " + FieldsText(move.gained) + handler;
    if (move.gained.empty()) return "removes the span from " + FieldsText(move.removed) + handler;
    return "moves the span from " + FieldsText(move.removed) + " to " + FieldsText(move.gained) + handler;
  }

  // Of a node's durable records of one type, only the first gets a line.
  void TellRecords() {
    std::set<std::pair<Lane, std::string_view>> told;
    const auto has_come = [this](std::uint64_t event) { return event != 0 && event <= last_; };
    for (const sim::SpanSearch::Record& record : way_.records) {
      const std::string type = absl::StrCat("`", std::string(record.type), "`");
      if (has_come(record.durable) && told.emplace(record.node, record.type).second)
        Add(record.durable, record.node, "has written the span to its disk in " + type);
      if (has_come(record.lost)) {
        Line& line = Add(record.lost, record.node, "loses its record " + type + " with the span");
        line.remark = record.durable == 0 ? "not synced" : "";
        line.failed = true;
      }
      const auto is_later = [&](const sim::SpanSearch::Record& other) {
        return other.node == record.node && other.written <= record.replaced &&
               (other.replaced == 0 || other.replaced > record.replaced);
      };
      if (!has_come(record.replaced) || std::ranges::any_of(way_.records, is_later)) continue;
      Line& line =
          Add(record.replaced, record.node, "replaces its record " + type + " by a checkpoint without the span");
      line.failed = true;
      line.proves = line.is_heard = IsStep(record.replaced) && way_.loss->is_checkpoint;
    }
  }

  // The other answers only repeat that the span is there, or that it is not.
  void TellAnswer(const SpanWay::Loss& loss) {
    std::erase_if(lines_, [&](const Line& line) {
      return line.type == core::TypeName<facts::QueryAnswered>() && line.event != loss.answered;
    });
    for (Line& line : lines_) {
      if (line.type != core::TypeName<facts::QueryAnswered>()) continue;
      line.is_heard = true;
      line.proves = !loss.move && loss.event == loss.answered;
    }
    if (loss.move || loss.event == loss.answered) return;
    Line& line = Add(loss.event, loss.node, "leaves the span out of its answer" + HandlerIn(loss.event));
    line.failed = line.proves = line.is_heard = true;
  }

  const SpanWay& way_;
  const sim::Report& report_;
  const sim::Timeline& timeline_;
  const std::uint64_t last_;  // event
  std::vector<Line>& lines_;
};

}  // namespace
}  // namespace way_lines

void AddWay(const SpanWay& way, const sim::Report& report, Story& notes) {
  way_lines::WayTeller(way, report, notes.lines).Tell();
  notes.has_way = true;
}

}  // namespace tools::story
