// A Mermaid sequence diagram of the causal past within the window. A message appears where it is delivered, a lost one
// where it was sent.
#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "tools/reports/explaining/story.h"
#include "tools/reports/pictures/exports.h"
#include "tools/reports/pictures/story_picture.h"
#include "tools/reports/text/report_text.h"

namespace tools {
namespace {

// One short line. Characters that Mermaid reads as syntax or markup become entity codes.
std::string MermaidText(const std::string& text, std::size_t most_letters = 70) {
  std::string escaped;
  std::size_t letters = 0;
  for (const char byte : text) {
    const bool begins_letter = (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U;
    if (begins_letter && ++letters > most_letters) return escaped + "…";
    const bool special = std::string_view("#;:<>&%$`\\\"").find(byte) != std::string_view::npos;
    escaped += special ? "#" + std::to_string(int{byte}) + ";" : std::string(1, byte);
  }
  return escaped;
}

class MermaidWriter {
 public:
  MermaidWriter(const PicturedRun& run, EventWindow window)
      : run_(run), window_(window), packets_(run.timeline, window) {}

  // Adds events from the last one backwards, up to Mermaid's limit: beyond 50,000 characters it shows an error.
  std::string Write() {
    std::string body = run_.violation ? ViolationNote(*run_.violation) : "";
    std::uint64_t first = window_.last + 1;
    for (; first > window_.first; --first) {
      if (run_.violation && !std::ranges::binary_search(run_.past, first - 1)) continue;
      const std::string lines = LinesOf(first - 1);
      if (body.size() + lines.size() > kMostBytes) break;
      body.insert(0, lines);
    }
    return Heading(first, window_.last) + body;
  }

  std::string WriteStory(std::size_t most_lines) {
    std::string body = run_.violation ? ViolationNote(*run_.violation) : "";
    const std::vector<const story::Line*> lines = run_.story->Choose(most_lines);
    for (auto line = lines.rbegin(); line != lines.rend() && body.size() < kMostBytes; ++line)
      body.insert(0, LineOf(**line));
    return Heading(1, run_.NumberOf(window_.last)) + body;
  }

 private:
  static constexpr std::size_t kMostBytes = 45'000;

  std::string Heading(std::uint64_t first, std::uint64_t last) const {
    std::string text = "sequenceDiagram\n  %% events " + std::to_string(std::max<std::uint64_t>(first, 1)) + " to " +
                       std::to_string(last) + "\n";
    for (const sim::Timeline::Endpoint endpoint : named_) {
      const bool has_name = endpoint < run_.node_names.size() && !run_.node_names[endpoint].empty();
      text += "  participant " + run_.NameOf(endpoint) +
              (has_name ? " as " + MermaidText(run_.node_names[endpoint]) : "") + "\n";
    }
    return text;
  }

  std::string LineOf(story::Line line) {
    constexpr std::size_t kMostLetters = 100;
    std::string text = MermaidText(line.peer ? line.text : run_.story->Caption(line), kMostLetters);
    if (!line.remark.empty()) text += "<br/>" + MermaidText(line.remark);
    std::ranges::sort(line.lanes);
    if (!line.peer) return Note(line.lanes, " " + text);
    const std::string subject = Name(line.lanes.front()), peer = Name(*line.peer);
    return "  " + (story::IsArrival(line) ? peer + "-->>" + subject : subject + "->>" + peer) + ": " + text + "\n";
  }

  std::string Name(sim::Timeline::Endpoint endpoint) {
    named_.insert(endpoint);
    return run_.NameOf(endpoint);
  }

  // `places` are sorted.
  std::string Note(const std::vector<sim::Timeline::Endpoint>& places, const std::string& text) {
    std::string over = Name(places.empty() ? 0 : places.front());
    if (places.size() != 1) over += "," + Name(places.empty() ? run_.timeline.nodes - 1 : places.back());
    return "  Note over " + over + ":" + text + "\n";
  }

  std::string Arrow(const sim::Timeline::Packet& packet, const char* arrow, const std::string& remark) {
    const std::string from = Name(packet.from);
    return "  " + from + arrow + Name(packet.to) + ": " + MermaidText(run_.TextOf(packet)) + remark + "\n";
  }

  std::string ViolationNote(const sim::Violation& violation) {
    constexpr std::size_t kMostLetters = 300;
    const std::string text = MermaidText("VIOLATED " + violation.monitor + ": " + violation.explanation, kMostLetters);
    if (run_.story && run_.story->is_whole)
      return Note({0, static_cast<story::Lane>(run_.story->programs.size() - 1)}, "wrap:" + text);
    return Note({}, "wrap:" + text);
  }

  std::string LinesOf(std::uint64_t number) {
    constexpr std::size_t kMostLines = 6;
    const sim::Timeline::Event& event = run_.timeline.events[number];
    const sim::Timeline::Packet* delivered = packets_.DeliveredBy(number);
    std::string text = delivered != nullptr ? Arrow(*delivered, "->>", "") : "";
    const std::size_t first = delivered != nullptr ? 1 : 0;
    std::string note;
    for (std::size_t i = first; i < std::min(event.lines.size(), kMostLines); ++i) {
      note += "<br/>" + MermaidText(event.lines[i]);
    }
    if (!note.empty()) text += Note(event.places, Seconds(event.time) + note);
    for (const sim::Timeline::Packet* lost : packets_.LostOf(number)) {
      const std::string fate(sim::Timeline::kFateNames[static_cast<std::size_t>(lost->fate)]);
      text += Arrow(*lost, "--x", " (" + MermaidText(fate) + ")");
    }
    return text;
  }

  const PicturedRun& run_;
  EventWindow window_;
  PacketsOfWindow packets_;
  std::set<sim::Timeline::Endpoint> named_;
};

}  // namespace

std::string MermaidOf(const PicturedRun& run, EventWindow window) { return MermaidWriter(run, window).Write(); }

std::string StoryMermaid(const PicturedRun& run, std::size_t most_lines) {
  return MermaidWriter(run, WindowOf(run, 1)).WriteStory(most_lines);
}

}  // namespace tools
