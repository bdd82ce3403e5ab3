// A story as one static picture. Time runs down narrow lanes, and each sentence stands beside its mark.
//
// All text is monospaced, so the layout needs no font metrics. The colours are those of the page. They are
// written out, because librsvg and other converters lack CSS variables.
#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/substitute.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/pictures/story_picture.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/story_text.h"
#include "tools/reports/text/wrapping.h"
#include "tools/reports/text/xml.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

constexpr const char* kStoryStyle = R"(<style>
svg{font-size:13px;font-family:ui-monospace,"DejaVu Sans Mono",Menlo,Consolas,monospace}
text,tspan,circle,rect{fill:currentColor}
path{fill:none;stroke:currentColor;stroke-width:1.6;stroke-linejoin:round}
.strong{font-weight:700}.small{font-size:11px}.cross{stroke-width:2.6}.dashed{stroke-dasharray:4 3}
.up,.leader{stroke-width:5}.down{stroke-dasharray:2 4}.band{fill:#e69f00;opacity:.13}
svg{color:#16191d}.card{fill:#fff;stroke:#c9cfd6}.paper{color:#fff}.muted{color:#555d68}
.bad{color:#b83a00}.good{color:#00694d}.fault{color:#7a5200}.lane{color:#c9cfd6}.leader{color:#0072b2}
@media(prefers-color-scheme:dark){
svg{color:#eceff3}.card{fill:#14171b;stroke:#4e5763}.paper{color:#14171b}.muted{color:#a6afbb}
.bad{color:#ff9257}.good{color:#4fd6ac}.fault{color:#f2c25c}.lane{color:#4e5763}.leader{color:#74c0f5}}
</style>
)";

// A long path keeps its last folder and its name.
std::string WithShortPath(const std::string& text, const std::string& path) {
  constexpr std::size_t kLongestPath = 28;
  if (path.size() <= kLongestPath || std::ranges::count(path, '/') < 3) return text;
  return absl::StrReplaceAll(text, {{path, "…" + path.substr(path.rfind('/', path.rfind('/') - 1))}});
}

class StoryDrawing {
 public:
  StoryDrawing(const Picture& picture, std::size_t most_lines)
      : settings_(picture.settings),
        run_(picture.runs.front()),
        story_(*run_.story),
        lines_(story_.Choose(most_lines)) {
    int letters = kFewestLetters;
    for (const Line* line : lines_) {
      letters =
          std::clamp(static_cast<int>(WithShortPath(story_.Caption(*line), line->file).size()), letters, kLetters);
      for (const story::Lane lane : line->lanes) {
        if (line->lanes.size() <= story::kMostNamed) x_[lane] = 0;
        others_.insert(lane);
      }
      if (line->peer) x_[*line->peer] = 0;
      if (line->proves && line->kind != Kind::kRequest) last_result_ = line;
    }
    if (run_.violation && !story_.is_whole) {
      for (const core::NodeId node : NodesOf(*run_.violation)) {
        if (core::Number(node) < story_.nodes) x_[core::Number(node)] = 0;
      }
    }
    std::erase_if(others_, [this](story::Lane lane) { return x_.contains(lane); });
    if (!others_.empty()) x_[kOthers] = 0;
    const int gap = x_.size() <= 3 ? 64 : x_.size() <= 12 ? 40 : 22;
    for (const auto& [lane, unused] : x_) longest_name_ = std::max(longest_name_, WidthOf(LaneName(lane)));
    slants_ = longest_name_ > gap - 4;
    int x = kFirstLane - gap;
    for (const story::Lane lane : LanesInOrder()) x_[lane] = x += gap;
    text_x_ = x + 40;
    width_ = text_x_ + letters * kLetter + kMargin;
  }

  std::string Draw() {
    DrawHeading();
    const int top = y_ - kRow / 2;
    for (const Line* line : lines_) DrawRow(*line);
    for (const auto& [lane, x] : x_) DrawLane(lane, top);
    for (const Line* line : lines_) DrawLinkToLoss(*line);
    if (!story_.is_whole && run_.violation && !settings_.empty() && settings_.size() <= story::kFewSettings) {
      Paragraph(kMargin, "small", "settings: " + absl::StrJoin(settings_, " · "), 8);
      y_ -= 8;
    }
    Text(kMargin, y_ += 8, "muted small", Footer());
    return absl::Substitute(
               R"(<svg xmlns="http://www.w3.org/2000/svg" class="faultline" width="$0" height="$1" viewBox="0 0 $0 $1" role="img">)"
               "\n<title>$2</title>\n$3"
               R"(<rect class="card" x=".5" y=".5" width="$4" height="$5" rx="8"/>)",
               width_, y_ + kMargin, XmlContent(run_.result), kStoryStyle, width_ - 1, y_ + kMargin - 1) +
           "\n" + behind_ + marks_ + "</svg>\n";
  }

 private:
  using Line = story::Line;
  using Kind = story::Kind;
  static constexpr int kMargin = 20, kFirstLane = 112, kRow = 26, kWrappedRow = 17, kLetter = 8;  // pixels
  static constexpr int kFewestLetters = 60, kLetters = 76;                                        // of a row

  static constexpr story::Lane kOthers = UINT32_MAX;  // the one lane of `others_`

  // Clients, then applications and tiers in the order of a span's way, then the cluster.
  [[nodiscard]] std::vector<story::Lane> LanesInOrder() const {
    std::vector<story::Lane> lanes;
    const auto add = [&](story::Lane lane) {
      if (x_.contains(lane) && std::ranges::count(lanes, lane) == 0) lanes.push_back(lane);
    };
    for (auto lane = x_.lower_bound(story_.nodes); lane != x_.lower_bound(kOthers); ++lane) add(lane->first);
    for (const Line* line : lines_) {
      const story::Lane lane = line->lanes.empty() ? story_.nodes : line->lanes.front();
      const bool has_name = lane < story_.names.size() && !story_.names[lane].empty();
      if (has_name && (line->kind == Kind::kSpan || line->kind == Kind::kMessage)) add(lane);
    }
    for (const auto& [lane, x] : x_) add(lane);
    return lanes;
  }

  void DrawHeading() {
    const std::string badge = run_.violation ? run_.violation->monitor : "no violation";
    const std::string sentence = run_.violation ? story_.violation : run_.result;
    const int badge_width = (static_cast<int>(badge.size()) + 2) * kLetter, x = kMargin + badge_width + 12;
    absl::SubstituteAndAppend(&marks_, R"(<rect class="$0" x="$1" y="$2" width="$3" height="24" rx="4"/>)",
                              run_.violation ? "bad" : "muted", kMargin, y_ - 12, badge_width);
    Text(kMargin + badge_width / 2, y_, "paper strong", badge, "middle");
    Paragraph(x, "strong", sentence);
    if (!story_.subject.empty() && !story_.details.span)
      Paragraph(kMargin, "muted", story_.subject, kRow - kWrappedRow);
    y_ += slants_ ? longest_name_ * 3 / 4 + 8 : kRow;
    for (const auto& [lane, lane_x] : x_) {
      if (slants_) absl::SubstituteAndAppend(&marks_, R"svg(<g transform="rotate(-45 $0 $1)">)svg", lane_x, y_);
      Text(lane_x, y_, "strong", LaneName(lane), slants_ ? "start" : "middle");
      if (slants_) marks_ += "</g>\n";
    }
    y_ += kRow;
  }

  // The end of a name tells the nodes of a tier apart.
  [[nodiscard]] std::string LaneName(story::Lane lane) const {
    constexpr std::size_t kLongest = 20, kEnd = 3;
    if (lane == kOthers) return Count(others_.size(), "other");
    std::string name = story_.NameOf(lane);
    if (name.size() <= kLongest) return name;
    return Fitted(name, kLongest - kEnd - 1) + "…" + name.substr(Fitted(name, name.size() - kEnd).size());
  }
  static int WidthOf(const std::string& text) { return static_cast<int>(TextWidth(text)) * kLetter; }

  void DrawRow(const Line& line) {
    const int y = y_of_[&line] = y_;
    const std::string look = LookOf(line), time = Seconds(std::chrono::floor<std::chrono::milliseconds>(line.time));
    if (std::exchange(time_, time) != time) Text(kFirstLane - 30, y, "muted small", time, "end");
    Paragraph(text_x_, look, WithShortPath(story_.Caption(line), line.file));
    Paragraph(text_x_, "muted small", line.remark);
    y_ += kRow - kWrappedRow;
    if (line.kind == Kind::kFault || line.kind == Kind::kStop || story::IsLoss(line)) {
      absl::SubstituteAndAppend(&behind_, R"(<rect class="band" x="1" y="$0" width="$1" height="$2"/>)", y - kRow / 2,
                                width_ - 2, y_ - y);
    }
    std::set<int> places;
    for (const story::Lane lane : line.lanes) {
      const int x = x_[others_.contains(lane) ? kOthers : lane];
      if (places.insert(x).second) DrawMark(line, x, y, look);
    }
  }

  [[nodiscard]] std::string LookOf(const Line& line) const {
    if (&line == last_result_ || story::IsLoss(line)) return "bad strong";
    if (line.kind == Kind::kStop) return line.failed ? "bad strong" : "fault strong";
    if (line.kind == Kind::kFault) return "fault strong";
    if (line.proves) return line.kind == Kind::kResult && !line.failed ? "good strong" : "strong";
    for (const Kind kind : {Kind::kLog, Kind::kData, Kind::kConnection, Kind::kMessage}) {
      if (line.kind == kind) return "muted";
    }
    return line.kind == Kind::kRole ? "leader" : "";
  }

  [[nodiscard]] bool IsArrivalOfDrawnRequest(const Line& line) const {
    return line.is_step && std::ranges::any_of(lines_, [&](const Line* request) {
             return request->kind == Kind::kRequest && request->lanes.front() == line.peer &&
                    request->peer == line.lanes.front() && request < &line &&
                    (!request->sequel || &story_.lines[*request->sequel] > &line);
           });
  }

  void DrawMark(const Line& line, int x, int y, const std::string& look) {
    const bool has_arrow = line.peer && !IsArrivalOfDrawnRequest(line);
    if (has_arrow && story::IsArrival(line)) return DrawArrow(x_[*line.peer], x, y, look);
    if (has_arrow) return DrawArrow(x, x_[*line.peer], y, line.failed ? look + " dashed" : look);
    if (line.kind == Kind::kStop) return Path(marks_, look + " cross", x - 6, y - 6, "l12 12m0-12l-12 12");
    if (line.file.empty()) {
      absl::SubstituteAndAppend(&marks_, R"(<circle class="$0" cx="$1" cy="$2" r="4.5"/>)", look, x, y);
    } else {
      absl::SubstituteAndAppend(&marks_, R"(<rect class="$0" x="$1" y="$2" width="10" height="10" rx="2"/>)", look,
                                x - 5, y - 5);
    }
  }

  void DrawArrow(int from, int to, int y, const std::string& look) {
    const int tip = from < to ? to - 4 : to + 4;
    Path(marks_, look, from, y, absl::StrCat("H", tip));
    Path(marks_, look.substr(0, look.find(" dashed")), tip, y, from < to ? "m-7-4l7 4l-7 4" : "m7-4l-7 4l7 4");
  }

  void DrawLinkToLoss(const Line& write) {
    if (write.kind != Kind::kWrite || !write.sequel) return;
    const auto loss = y_of_.find(&story_.lines[*write.sequel]);
    if (loss == y_of_.end()) return;
    Path(marks_, "bad", x_[write.lanes.front()] + 8, y_of_[&write],
         absl::StrCat("h4q6 0 6 6V", loss->second - 6, "q0 6-6 6h-4"));
  }

  // Lines that are left out change the look too, between the rows around them.
  void DrawLane(story::Lane lane, int from) {
    std::string look = "lane";
    for (std::size_t i = 0; i < story_.told; ++i) {
      const Line& line = story_.lines[i];
      if (line.kind != Kind::kStart && line.kind != Kind::kStop && line.kind != Kind::kRole) continue;
      const auto row = y_of_.lower_bound(&line);
      if (row == y_of_.end() || std::ranges::count(line.lanes, lane) == 0) continue;
      const int to = row->first == &line ? row->second : row->second - kRow / 2;
      if (to > from) Path(behind_, look, x_[lane], std::exchange(from, to), absl::StrCat("V", to));
      look = line.kind == Kind::kStop ? "lane down" : "lane up";
      if (line.detail == story::Detail::kLeads) look = "leader";
    }
    Path(behind_, look, x_[lane], from, absl::StrCat("V", y_ - kRow / 2));
  }

  [[nodiscard]] std::string Footer() const {
    const bool has_leader = behind_.find("leader") != std::string::npos;
    std::vector<std::string> parts;
    if (story_.is_whole) parts.push_back(Fitted(ProgramsOfStory(story_), kFewestLetters));
    if (has_leader) parts.emplace_back("blue: leader");
    parts.push_back(story_.is_whole ? absl::StrCat(lines_.size(), " of ", Count(story_.told, "line"))
                                    : "from a run of " + Count(run_.timeline.events.size() - 1, "event"));
    return absl::StrJoin(parts, " · ");
  }

  void Paragraph(int x, const std::string& look, const std::string& text, int space_above = 0) {
    constexpr std::size_t kMostRows = 4;
    y_ += space_above;
    for (const std::string& row :
         WrappedRows(scenarios::Printable(text), std::max(width_ - kMargin - x, kLetter) / kLetter, kMostRows)) {
      Text(x, y_, look, row);
      y_ += kWrappedRow;
    }
  }

  void Text(int x, int y, const std::string& look, const std::string& text, const char* anchor = "start") {
    absl::SubstituteAndAppend(&marks_,
                              R"(<text class="$0" x="$1" y="$2" text-anchor="$3">$4</text>)"
                              "\n",
                              look, x, y + 4, anchor, XmlContent(text));
  }

  static void Path(std::string& layer, const std::string& look, int x, int y, const std::string& course) {
    absl::SubstituteAndAppend(&layer,
                              R"(<path class="$0" d="M$1 $2$3"/>)"
                              "\n",
                              look, x, y, course);
  }

  const std::vector<std::string>& settings_;
  const PicturedRun& run_;
  const story::Story& story_;
  std::vector<const Line*> lines_;
  const Line* last_result_ = nullptr;  // of the proof
  std::map<story::Lane, int> x_;
  std::set<story::Lane> others_;     // that occur only in groups, such as "all 100 nodes"
  std::map<const Line*, int> y_of_;  // in the story's order
  int text_x_ = 0, width_ = 0, y_ = kMargin + 10;
  int longest_name_ = 0;  // of the lanes
  bool slants_ = false;   // those names would not fit side by side
  std::string time_;      // of the previous row
  std::string behind_, marks_;
};

}  // namespace

std::string StorySvg(const Picture& picture, std::size_t most_lines) {
  return StoryDrawing(picture, most_lines).Draw();
}

}  // namespace tools
