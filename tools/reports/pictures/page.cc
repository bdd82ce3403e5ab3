#include "tools/reports/pictures/page.h"

#include <zlib.h>

#include <algorithm>
#include <any>
#include <deque>
#include <map>
#include <string_view>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "protocols/core/check.h"
#include "protocols/core/fingerprint_map.h"
#include "scenarios/format/seed_file.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/pictures/data_writer.h"
#include "tools/reports/pictures/pipeline_data.h"
#include "tools/reports/pictures/service_chart.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/waterfall_text.h"

namespace tools {
namespace {

using sim::Timeline;

// The events of a run share a budget of text. It matters in long runs of collectors, whose events announce many spans.
std::size_t MostBytesOfAnEvent(const Timeline& timeline) {
  constexpr std::size_t kBudget = 20'000'000, kLeast = 120;
  std::size_t bytes = 0;
  for (const Timeline::Event& event : timeline.events) {
    for (const std::string& line : event.lines) bytes += line.size();
  }
  return bytes <= kBudget ? SIZE_MAX : std::max(kBudget / timeline.events.size(), kLeast);
}

// The first line is always included.
std::string LinesOf(const Timeline::Event& event, std::size_t most_bytes) {
  std::string text = event.lines.front();
  for (std::size_t i = 1; i < event.lines.size(); ++i) {
    if (text.size() + event.lines[i].size() > most_bytes) {
      return text + "\nleft out: " + Count(event.lines.size() - i, "more line");
    }
    text.append("\n").append(event.lines[i]);
  }
  return text;
}

// The kinds of lines, as `LineKind` in page/run.js has them.
constexpr char kPacketLine = 'p', kSyncLine = 's', kRestartLine = 'r', kStructLine = 'f', kOtherLine = '-';

char LetterOf(story::Kind kind) {
  if (kind == story::Kind::kConnection || kind == story::Kind::kData) return kPacketLine;
  return kind == story::Kind::kSynced ? kSyncLine : kOtherLine;
}
char LetterOf(const story::Line& line) {
  if (line.detail == story::Detail::kCheckpoint) return kOtherLine;
  if (line.kind == story::Kind::kStart && line.is_step) return kRestartLine;
  return line.detail == story::Detail::kStep && line.peer ? kPacketLine : LetterOf(line.kind);
}
char LetterOf(const sim::Entry& entry) {
  using Of = sim::Entry::Kind;
  if (const auto* retold = std::any_cast<story::Kind>(&entry.detail)) return LetterOf(*retold);
  if (entry.is_delivery()) return kPacketLine;
  if (entry.kind == Of::kSynced || entry.kind == Of::kFileSynced) return kSyncLine;
  if (entry.kind == Of::kFact && entry.phrase == nullptr) return kStructLine;
  return entry.kind == Of::kRestarts ? kRestartLine : kOtherLine;
}

// Writes a run as page/run.js reads it. Long lists are columns, and sorted numbers are differences: both compress well.
class RunDataWriter : DataWriter {
 public:
  RunDataWriter(const PicturedRun& run, FieldWriter& out) : DataWriter(out), run_(run), timeline_(run.timeline) {}

  void Write() {
    out_.BeginObject();
    out_.Text("name", run_.name);
    out_.Text("result", run_.result);
    out_.Text("verdict", scenarios::OutcomeName(run_.outcome));
    out_.Text("digest", run_.digest);
    Number("end", run_.end.count());
    if (run_.violation) WriteViolation(*run_.violation);
    if (run_.proof) WriteProof(*run_.proof);
    if (run_.parting) Object("parting", [&] { Number("event", *run_.parting); });
    Differences("past", run_.past, std::identity{});
    Differences("steps", run_.steps, std::identity{});
    Object("odds", [&] {
      Number("runs", run_.odds_runs);
      List("points", run_.odds, [&](const Odds& odds) { Row(odds.after_event, odds.violated); });
    });
    List("nodeNames", run_.node_names, [&](const std::string& name) { out_.String(name); });
    if (run_.story) WriteChosenLines(*run_.story);
    WriteLanes();
    WriteEvents();
    WritePackets();
    WriteNodes();
    WriteFaults();
    WriteRequests();
    List("texts", texts_, [&](std::string_view text) { out_.String(text); });
    out_.EndObject();
  }

 private:
  void WriteViolation(const sim::Violation& violation) {
    Object("violation", [&] {
      out_.Text("rule", violation.monitor);
      out_.Text("sentence", violation.explanation);
      if (!violation.stack.empty())
        List("stack", violation.stack, [&](const std::string& frame) { out_.String(scenarios::Printable(frame)); });
      out_.Text("summary", run_.rule_summary);
      Number("event", violation.event);
      Number("lane", violation.node ? std::int64_t{core::Number(*violation.node)} : -1);
      out_.Flag("atEnd", violation.time > run_.TimeOf(violation.event));
    });
  }

  void WriteProof(const Proof& proof) {
    Object("proof", [&] {
      List("sentences", proof.sentences, [&](const std::string& sentence) { out_.String(sentence); });
      List("operations", proof.operations, [&](const Proof::Operation& operation) {
        out_.BeginObject();
        out_.Text("client", operation.client);
        out_.Text("text", operation.text);
        Number("called", operation.called);
        NumberOrNull("returned", operation.returned);
        Number("event", operation.event);
        out_.EndObject();
      });
    });
  }

  void WriteChosenLines(const story::Story& story) {
    if (!run_.numbers.empty()) Differences("numbers", run_.numbers, std::identity{});
    if (!run_.opens_at_story) return;
    out_.Text("subject", story.subject);
    if (story.trace) WriteWaterfall(*story.trace, out_);
    List("chosen", story.Choose(story.most_explained), [&](const story::Line* line) {
      const bool is_fault = line->kind == story::Kind::kFault || line->kind == story::Kind::kStop;
      out_.BeginObject();
      Number("event", line->event);
      out_.Text("text", Displayable(story.Shortened(*line)));
      out_.Text("kind", std::string(1, LetterOf(*line)));
      out_.Text("tone", story::IsLoss(*line) ? "broken" : is_fault ? "fault" : line->proves ? "proves" : "");
      out_.EndObject();
    });
  }

  void WriteLanes() {
    out_.Key("lanes");
    out_.BeginArray();
    for (Timeline::Endpoint endpoint = 0; endpoint < timeline_.nodes + timeline_.clients; ++endpoint) {
      out_.BeginObject();
      out_.Text("name", run_.NameOf(endpoint));
      out_.Flag("client", endpoint >= timeline_.nodes);
      out_.EndObject();
    }
    out_.EndArray();
  }

  void WriteEvents() {
    using Event = Timeline::Event;
    Object("events", [&] {
      Differences("gap", timeline_.events, [](const Event& event) { return event.time.count(); });
      Column("kind", timeline_.events, [](const Event& event) { return static_cast<int>(event.kind); });
      Column("lane", timeline_.events,
             [](const Event& event) { return event.places.size() == 1 ? std::int64_t{event.places.front()} : -1; });
      std::map<std::string, std::size_t> patterns;
      Column("lineKinds", timeline_.events, [&](const Event& event) {
        std::string letters;
        for (const sim::Entry& entry : event.entries) letters += LetterOf(entry);
        return patterns.try_emplace(letters, patterns.size()).first->second;
      });
      std::vector<std::string_view> in_order(patterns.size());
      for (const auto& [letters, place] : patterns) in_order[place] = letters;
      List("patterns", in_order, [&](std::string_view letters) { out_.String(letters); });
      const std::size_t most_bytes = MostBytesOfAnEvent(timeline_);
      Column("text", timeline_.events, [&](const Event& event) {
        if (event.lines.size() == 1) return Intern(event.lines.front());
        const std::size_t room = IsNearTheEnd(&event - timeline_.events.data()) ? SIZE_MAX : most_bytes;
        return Intern(joined_.emplace_back(LinesOf(event, room)));
      });
    });
    List("places", timeline_.events, [&](const Event& event) {
      if (event.places.size() < 2) return;
      out_.BeginArray();
      out_.Number(&event - timeline_.events.data());
      for (const Timeline::Endpoint place : event.places) out_.Number(place);
      out_.EndArray();
    });
  }

  bool IsNearTheEnd(std::uint64_t event) const {
    constexpr std::uint64_t kNear = 2'000;
    const std::uint64_t end = run_.violation ? run_.violation->event : timeline_.events.size();
    return event <= end && event + kNear > end;
  }

  void WritePackets() {
    using Packet = Timeline::Packet;
    const std::vector<Packet>& packets = timeline_.packets;
    Object("packets", [&] {
      Column("from", packets, [](const Packet& packet) { return packet.from; });
      Column("to", packets, [](const Packet& packet) { return packet.to; });
      Differences("sent", packets, [](const Packet& packet) { return packet.sent; });
      Column("flight", packets, [&](const Packet& packet) { return (packet.end - run_.TimeOf(packet.sent)).count(); });
      Column("fate", packets, [](const Packet& packet) { return static_cast<int>(packet.fate); });
      // For a delivered packet, the number of events until its delivery. For any other, its text.
      Column("outcome", packets, [&](const Packet& packet) {
        return packet.fate == Timeline::Fate::kDelivered ? packet.delivered - packet.sent : Intern(packet.text);
      });
    });
  }

  void WriteNodes() {
    using Change = Timeline::Change;
    List("states", timeline_.states,
         [&](const Timeline::State& state) { Row(state.event, state.node, Intern(state.name)); });
    List("fields", timeline_.fields, [&](const std::string& name) { out_.String(name); });
    Object("changes", [&] {
      Number("from", timeline_.changes_from);
      Differences("event", timeline_.changes, [](const Change& change) { return change.event; });
      Column("lane", timeline_.changes, [](const Change& change) { return change.node; });
      Column("field", timeline_.changes, [](const Change& change) { return change.field; });
      Column("text", timeline_.changes, [&](const Change& change) { return Intern(change.value); });
    });
  }

  void WriteFaults() {
    List("faults", timeline_.faults, [&](const Timeline::Fault& fault) {
      out_.BeginObject();
      WriteInterval(fault.during);
      out_.Text("kind", fault.kind);
      out_.Text("text", run_.TextOf(fault));
      Column("lanes", fault.victims, std::identity{});
      out_.EndObject();
    });
    List("cuts", timeline_.cuts, [&](const Timeline::Cut& cut) {
      out_.BeginObject();
      WriteInterval(cut.during);
      List("links", cut.links, [&](const auto& link) { Row(link.first, link.second); });
      out_.EndObject();
    });
  }

  void WriteRequests() {
    auto text = run_.request_texts.begin();
    List("requests", timeline_.requests, [&](const Timeline::Request& request) {
      Row(request.during.begin, request.during.end.value_or(0), static_cast<int>(request.ending), Intern(*text++));
    });
  }

  void WriteInterval(const Timeline::Interval& interval) {
    Number("begin", interval.begin);
    NumberOrNull("end", interval.end);
  }

  // The text's index in the table. The text must outlive this writer.
  std::uint64_t Intern(std::string_view text) {
    // A large table would cost a cache miss for each text. Most are unique by then, and deflating finds the repeats.
    constexpr std::size_t kMostRemembered = 20'000;
    if (places_.size() >= kMostRemembered) places_ = {};
    const auto [place, is_new] = places_.TryEmplace(core::FingerprintOf(text), texts_.size());
    if (is_new) texts_.push_back(text);
    return *place;
  }

  const PicturedRun& run_;
  const Timeline& timeline_;
  std::vector<std::string_view> texts_;
  std::deque<std::string> joined_;              // the texts of events with several lines
  core::FingerprintMap<std::uint64_t> places_;  // in texts_
};

std::string DataOf(const Picture& picture) {
  FieldWriter out;
  out.BeginObject();
  out.Text("about", picture.about);
  out.Flag("twin", picture.twin);
  out.Flag("opensAtService", picture.opens_at_service);
  const auto write_texts = [&out](std::string_view key, const auto& texts) {
    out.Key(key);
    out.BeginArray();
    for (const std::string_view text : texts) out.String(text);
    out.EndArray();
  };
  write_texts("settings", picture.settings);
  write_texts("notes", picture.notes);
  out.Flag("cut", picture.has_cut_timeline);
  write_texts("fates", Timeline::kFateNames);
  if (picture.pipeline) WritePipelineData(*picture.pipeline, out);
  out.Key("runs");
  out.BeginArray();
  for (const PicturedRun& run : picture.runs) RunDataWriter(run, out).Write();
  out.EndArray();
  out.EndObject();
  return out.Take();
}

std::string Deflate(const std::string& text) {
  uLongf size = compressBound(text.size());
  std::string packed(size, '\0');
  CHECK(compress(reinterpret_cast<Bytef*>(packed.data()), &size, reinterpret_cast<const Bytef*>(text.data()),
                 text.size()) == Z_OK);
  packed.resize(size);
  return packed;
}

// Neither form has a "<" in it, so nothing that a run contains can end the element.
std::string DataElementOf(const Picture& picture) {
  constexpr std::size_t kMostPlainBytes = 500'000;
  const std::string data = DataOf(picture);
  if (data.size() <= kMostPlainBytes) {
    return R"(<script id="data" type="application/json">)" + absl::StrReplaceAll(data, {{"<", "\\u003c"}}) +
           "</script>";
  }
  return R"(<script id="data" type="application/octet-stream">)" + absl::Base64Escape(Deflate(data)) + "</script>";
}

std::string PageFile(std::string_view name) {
  const auto files = PageFiles();
  const auto found = std::ranges::find(files, name, &scenarios::EmbeddedFile::path);
  CHECK(found != files.end());
  return std::string(found->bytes);
}

}  // namespace

std::string PageOf(const Picture& picture) {
  std::string script, style = PageFile("page.css");
  if (picture.pipeline) {
    for (const char* name : {"pipeline_words.js", "pipeline_plots.js", "pipeline_trace.js", "pipeline.js"})
      script += "\n" + PageFile(name);
    style += PageFile("pipeline.css");
  }
  for (const char* name : {"run.js", "scale.js", "pen.js", "pixels.js", "lanes.js", "clients.js", "diagram.js",
                           "panels.js", "waterfall.js", "viewer.js", "tabs.js", "controls.js"}) {
    script += "\n" + PageFile(name);
  }
  const std::string service = HasService(picture) ? ServiceSvg(ChartOfService(picture), SvgUse::kInPage) : "";
  return absl::StrReplaceAll(
      PageFile("page.html"),
      {{"@STYLE@", style}, {"@SERVICE@", service}, {"@SCRIPT@", script}, {"@DATA@", DataElementOf(picture)}});
}

}  // namespace tools
