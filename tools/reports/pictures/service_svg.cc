// The service chart as SVG. It is as wide as a README on GitHub, so more than three runs continue in further blocks.
//
// No font is measured: a text is cut by an estimate of its width. All styles are scoped, since a page embeds the SVG.
// The colours are the page's, and for regions Okabe and Ito's, which people with any colour vision tell apart.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "tools/reports/pictures/chart_axes.h"
#include "tools/reports/pictures/service_chart.h"
#include "tools/reports/text/xml.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

constexpr const char* kServiceStyle =
    R"(.service{font:12px system-ui,-apple-system,"Segoe UI",Helvetica,Arial,sans-serif;color:#16191d}
.service text,.service tspan,.service path{fill:currentColor}
.service .strong{font-weight:600;font-size:13px}.service .large{font-weight:600;font-size:16px}.service .tick{font-size:11px}
.service .line,.service .grid{fill:none;stroke:currentColor}
.service .line{stroke-width:1.7;stroke-linecap:round;stroke-linejoin:round}
.service .broad{stroke-width:4.5;opacity:.5}.service .never{stroke-width:5}
.service .shade{opacity:.17}.service .band{fill:#e69f00;opacity:.13}.service .window{fill:#e69f00}
.service .card{fill:#fff;stroke:#c9cfd6}.service .grid{color:#16191d1f}.service .muted{color:#555d68}
.service .bad{color:#b83a00}.service .fault{color:#7a5200}
.service .r0{color:#0072b2}.service .r1{color:#c2307f}.service .r2{color:#007a58}.service .r3{color:#6b4fc8}.service .r4{color:#555d68}
)";
// "$0" is the condition.
constexpr const char* kDarkServiceStyle =
    R"($0.service{color:#eceff3}$0.service .card{fill:#14171b;stroke:#4e5763}$0.service .grid{color:#eceff324}
$0.service .broad{opacity:.7}$0.service .muted{color:#a6afbb}$0.service .bad{color:#ff9257}$0.service .fault{color:#f2c25c}
$0.service .r0{color:#56b4e9}$0.service .r1{color:#f58cc8}$0.service .r2{color:#4fd6ac}$0.service .r3{color:#b5a2ff}$0.service .r4{color:#a6afbb}
)";

// In tenths of the font's size, for a wide font such as DejaVu Sans.
int EstimatedWidth(char byte) {
  const auto code = static_cast<unsigned char>(byte);
  if (code >= 0x80) return code >= 0xE0 ? 11 : code >= 0xC0 ? 8 : 0;
  if (std::string_view(" .,:;'!|ijlftr()/-").find(byte) != std::string_view::npos) return 4;
  if (std::string_view("mwMW@%").find(byte) != std::string_view::npos) return 10;
  return (byte >= 'a' && byte <= 'z') ? 6 : (byte >= '0' && byte <= '9') ? 7 : 8;
}

int EstimatedWidth(std::string_view text, int size) {
  std::int64_t tenths = 0;
  for (const char byte : text.substr(0, 10'000)) tenths += EstimatedWidth(byte);
  return static_cast<int>(tenths * size / 10);
}

// The middle of a long text goes, since a name begins it and a figure ends it.
std::string CutToWidth(const std::string& unsafe, int size, int width) {
  std::string text = scenarios::Printable(unsafe);
  if (EstimatedWidth(text, size) <= width) return text;
  const int half = (width - size) * 10 / size / 2;
  std::size_t head = 0, tail = text.size();
  for (int used = 0; head < tail && (used += EstimatedWidth(text[head])) <= half;) ++head;
  for (int used = 0; head < tail && (used += EstimatedWidth(text[tail - 1])) <= half;) --tail;
  while (tail < text.size() && EstimatedWidth(text[tail]) == 0) ++tail;  // inside a character
  return text.substr(0, head) + "…" + text.substr(tail);
}

class ServiceDrawing {
 public:
  explicit ServiceDrawing(const ServiceChart& chart) : chart_(chart) {
    const auto columns = static_cast<int>(chart.columns.size());
    const int blocks = (columns + kMostColumns - 1) / kMostColumns;
    per_block_ = (columns + blocks - 1) / blocks;
    width_ = (kWidth - kMargin - kLeft + kGap) / per_block_ - kGap;
    std::int64_t least = INT64_MAX, most = 0;
    for (const Row& row : chart.rows) {
      if (row.kind != Kind::kDelays) continue;
      ForEachPoint(row, [&](const Point& point) {
        least = std::min(least, point.value);
        most = std::max(most, point.peak);
      });
    }
    delays_ = most > 0 ? LogAxis::Over(least, most) : LogAxis::Over(1'000'000, 1'000'000'000);
  }

  std::string Draw(SvgUse use) {
    DrawHeading();
    for (first_ = 0; first_ < chart_.columns.size(); first_ += static_cast<std::size_t>(per_block_)) {
      DrawNames();
      for (const Row& row : chart_.rows) DrawRow(row);
      DrawTimeAxis();
    }
    y_ += 7;
    for (const std::string& note : chart_.notes) Text(kMargin, y_ += kTextRow, "muted tick", note);
    const std::string dark = use == SvgUse::kInPage ? absl::Substitute(kDarkServiceStyle, "[data-theme=dark] ")
                                                    : absl::StrCat("@media(prefers-color-scheme:dark){\n",
                                                                   absl::Substitute(kDarkServiceStyle, ""), "}");
    const int height = y_ + kMargin;
    return absl::Substitute(
               R"(<svg xmlns="http://www.w3.org/2000/svg" class="faultline" width="$0" height="$1" viewBox="0 0 $0 $1">)"
               "\n<title>Service over time: $2</title>\n<style>\n$3$4</style>\n"
               R"(<g class="service"><rect class="card" x=".5" y=".5" width="$5" height="$6" rx="8"/>)",
               kWidth, height, XmlContent(CutToWidth(chart_.title, 12, kWidth)), kServiceStyle, dark, kWidth - 1,
               height - 1) +
           "\n" + svg_ + "</g></svg>\n";
  }

 private:
  using Kind = ServiceChart::Row::Kind;
  using Panel = std::vector<ServiceChart::Series>;
  using Point = ServiceChart::Point;
  using Row = ServiceChart::Row;
  using Series = ServiceChart::Series;
  static constexpr std::int64_t kNever = ServiceChart::kNever;
  static constexpr int kWidth = 830, kMargin = 18, kLeft = 86, kGap = 28, kMostColumns = 3;
  static constexpr int kTextRow = 15, kLane = 24, kPower = 19, kNeverGap = 16, kAmountHeight = 36;

  // A plot's place, and the value at the top of a linear axis.
  struct Frame {
    int left = 0, top = 0, bottom = 0;
    std::int64_t most = 0;
  };

  // --- around the rows ---

  void DrawHeading() {
    y_ = kMargin + 12;
    int x = kWidth - kMargin;
    for (std::size_t region = chart_.regions.size(); region-- > 0;) {
      const std::string name = CutToWidth(chart_.regions[region], 12, 280 / static_cast<int>(chart_.regions.size()));
      Text(x -= EstimatedWidth(name, 12), y_, absl::StrCat("r", region), name);
      Path(absl::StrCat(LineOf(region), "r", region), absl::StrCat("M", x - 21, " ", y_ - 4, "h14"));
      x -= 32;
    }
    if (!chart_.regions.empty()) Text(x -= EstimatedWidth("callers in", 12), y_, "muted", "callers in");
    Text(kMargin, y_, "strong", CutToWidth(chart_.title, 14, x - 2 * kMargin));
  }

  void DrawNames() {
    if (chart_.columns.size() > 1) {
      y_ += first_ == 0 ? 30 : 40;
      ForEachColumn([&](std::size_t column, int left) {
        const std::string& name = chart_.columns[column].name;
        const bool fits = EstimatedWidth(name, 18) <= width_;
        Text(left, y_, fits ? "large" : "strong", fits ? name : CutToWidth(name, 14, width_));
        Path("muted", Box(left, y_ + 7, width_, 1));
      });
      y_ += 7;
    }
    const int above = y_;
    ForEachColumn([&](std::size_t column, int left) {
      int y = above;
      for (const std::string& warning : chart_.columns[column].warnings)
        Text(left, y += 18, "bad", CutToWidth(warning, 12, width_));
      y_ = std::max(y_, y);
    });
  }

  void DrawTimeAxis() {
    const core::Duration distance = TickDistance(chart_.end, std::min(width_ / 44, 10));
    y_ += 10;
    ForEachColumn([&](std::size_t /*column*/, int left) {
      std::string marks = Box(left, y_, width_, 1);
      for (core::Duration time{}; time <= chart_.end; time += distance) {
        const int x = XOf(time);
        marks += Box(left + std::min(x, width_ - 1), y_, 1, 5);
        const std::string label = ChartTime(time);
        const bool juts_out = x + EstimatedWidth(label, 11) / 2 > width_ + kMargin - 2;
        Text(left + x, y_ + 17, "muted tick", label, x == 0 ? "" : juts_out ? "end" : "middle");
      }
      Path("muted", marks);
    });
    Text(kLeft - 8, y_ += 17, "muted tick", "time", "end");
  }

  // --- rows ---

  void DrawRow(const Row& row) {
    const std::string title = CutToWidth(row.title, 14, kWidth / 2);
    absl::SubstituteAndAppend(
        &svg_,
        R"(<text x="$0" y="$1"><tspan class="strong">$2</tspan> <tspan class="muted" dx="6">$3</tspan></text>$4)",
        kMargin, y_ += 28, XmlContent(title), XmlContent(row.explanation), "\n");
    if (row.panels.empty()) return;
    const bool has_lanes = row.kind == Kind::kFaults || row.kind == Kind::kOutages;
    const int above = has_lanes ? y_ - 17 : y_;  // those titles are short, and stand beside their lanes
    ForEachColumn([&](std::size_t column, int left) {
      const Panel& panel = row.panels[column];
      if (panel.empty()) Text(left, above + 17, "muted", row.kind == Kind::kDelays ? "not measured" : "none");
      y_ = std::max(
          {y_, above + 17, has_lanes ? DrawLanes(row, panel, left, above) : DrawLabels(row, panel, left, above)});
    });
    if (!has_lanes) DrawPlots(row);
  }

  // Returns the lower edge, as DrawLabels does.
  int DrawLanes(const Row& row, const Panel& panel, int left, int y) {
    for (const Series& lane : panel) {
      const bool is_fault = row.kind == Kind::kFaults;
      const std::string label = CutToWidth(lane.label, 12, width_);
      const int begins = XOf(std::ranges::min(lane.periods, {}, &sim::Outage::from).from);
      Text(left + std::min(begins, width_ - EstimatedWidth(label, 12)), y + 17,
           is_fault ? "fault" : ColourOf(row, lane), label);
      Path(is_fault ? "window" : ColourOf(row, lane), Periods(lane.periods, left, y + 21, 5));
      y += kLane;
    }
    return y + 2;
  }

  int DrawLabels(const Row& row, const Panel& panel, int left, int y) {
    int x = 0;
    y += 17;
    for (const Series& series : panel) {
      const std::string label = CutToWidth(series.label, 12, width_);
      if (x + EstimatedWidth(label, 12) > width_) x = 0, y += kTextRow;
      Text(left + x, y, ColourOf(row, series), label);
      x += EstimatedWidth(label, 12) + 14;
    }
    return y;
  }

  void DrawPlots(const Row& row) {
    Frame frame{.top = y_ + 8};
    std::vector<std::pair<std::int64_t, std::string>> ticks;
    if (row.kind == Kind::kDelays) {
      for (const std::int64_t tick : delays_.Ticks()) ticks.emplace_back(tick, ChartTime(core::Duration{tick}));
      ForEachPoint(row, [&](const Point& point) {
        if (point.has_never && ticks.back().first != kNever) ticks.emplace_back(kNever, row.never);
      });
      frame.bottom = frame.top + DelayHeight() + (ticks.back().first == kNever ? kNeverGap : 0);
    } else {
      frame.most = RoundTop(std::max<std::int64_t>(MostOf(row), 2000));
      ticks = {{0, "0"}, {frame.most, AmountText(frame.most / 1000)}};
      frame.bottom = frame.top + kAmountHeight;
    }
    for (const auto& [tick, label] : ticks)
      Text(kLeft - 8, YOf(frame, tick) + 4, tick == kNever ? "bad tick" : "muted tick", label, "end");
    ForEachColumn([&](std::size_t column, int left) {
      frame.left = left;
      DrawBackground(column, frame);
      std::string grid;
      for (const auto& [tick, label] : ticks) absl::StrAppend(&grid, "M", left, " ", YOf(frame, tick), ".5h", width_);
      Path("grid", grid);
      row.kind == Kind::kCounts ? DrawBars(row, row.panels[column], frame) : DrawCurves(row, row.panels[column], frame);
    });
    y_ = frame.bottom;
  }

  void DrawBackground(std::size_t column, const Frame& frame) {
    const int height = frame.bottom - frame.top;
    if (const Row& faults = chart_.rows.front(); !faults.panels.empty()) {
      std::vector<sim::Outage> windows;
      for (const Series& lane : faults.panels[column])
        windows.insert(windows.end(), lane.periods.begin(), lane.periods.end());
      Path("band", Periods(windows, frame.left, frame.top, height));
    }
    const ServiceChart::Column& run = chart_.columns[column];
    if (run.violated_at && *run.violated_at <= chart_.end)
      Path("bad", Box(frame.left + XOf(*run.violated_at), frame.top, 1, height));
  }

  // The regions' counts are stacked.
  void DrawBars(const Row& row, const Panel& panel, const Frame& frame) {
    std::vector<std::int64_t> below(panel.empty() ? 0 : StepsOf(panel.front()));
    for (const Series& series : panel) {
      std::string bars;
      for (std::size_t i = 0; i < below.size(); ++i) {
        if (series.points[i]->value == 0) continue;
        const int bottom = YOf(frame, below[i]),
                  top = std::min(YOf(frame, below[i] += series.points[i]->value), bottom - 2);
        const int x = std::min(XOfStep(i, 0), width_ - 2);
        bars += Box(frame.left + x, top, std::max(XOfStep(i, 2) - x, 2), bottom - top);
      }
      Path(ColourOf(row, series), bars);
    }
  }

  // The first of several regions has a broad, pale line, so that an equal curve does not hide it.
  void DrawCurves(const Row& row, const Panel& panel, const Frame& frame) {
    for (const Series& series : panel) {
      std::string line, shade;
      for (const std::vector<std::size_t>& stretch : StretchesOf(series)) {
        std::vector<std::pair<int, int>> course, edge;
        for (const std::size_t i : stretch) {
          course.emplace_back(frame.left + XOfStep(i, 1), TenthsOf(frame, series.points[i]->value));
          // A peak is as wide as its step, so that a single one is visible.
          const int y = TenthsOf(frame, row.kind == Kind::kDelays ? series.points[i]->peak : 0);
          for (const int halves : {0, 2}) edge.emplace_back(frame.left + XOfStep(i, halves), y);
        }
        line += Polyline(course);
        edge.insert(edge.end(), course.rbegin(), course.rend());
        shade += Polyline(edge) + "z";
      }
      Path("shade " + ColourOf(row, series), shade);
      Path(LineOf(series.region) + ColourOf(row, series), line);
    }
    for (const Series& series : panel) DrawNever(series, frame);
  }

  // A dot for each step in which a wait never ended, and a column under it if most did not.
  void DrawNever(const Series& series, const Frame& frame) {
    std::string dots;
    std::vector<sim::Outage> columns;
    for (std::size_t i = 0; i < StepsOf(series); ++i) {
      if (!series.points[i] || !series.points[i]->has_never) continue;
      absl::StrAppend(&dots, "M", frame.left + XOfStep(i, 1), " ", frame.top, "h0");
      const core::Duration from = chart_.step * static_cast<std::int64_t>(i);
      if (series.points[i]->value == kNever) columns.push_back({from, from + chart_.step});
    }
    const std::string colour = series.region ? absl::StrCat("r", *series.region) : "bad";
    Path("shade " + colour, Periods(columns, frame.left, frame.top, frame.bottom - frame.top));
    Path("line never " + colour, dots);
  }

  static std::string LineOf(std::optional<std::size_t> region) { return region == 0U ? "line broad " : "line "; }

  // The steps with a median, split where a line would bridge kNever, or a long time without any point.
  [[nodiscard]] std::vector<std::vector<std::size_t>> StretchesOf(const Series& series) const {
    constexpr std::size_t kLongestBridge = 5;
    std::vector<std::vector<std::size_t>> stretches;
    bool is_broken = true;
    for (std::size_t i = 0; i < StepsOf(series); ++i) {
      if (!series.points[i]) continue;
      if (series.points[i]->value == kNever) {
        is_broken = true;
        continue;
      }
      if (std::exchange(is_broken, false) || i - stretches.back().back() > kLongestBridge) stretches.emplace_back();
      stretches.back().push_back(i);
    }
    return stretches;
  }

  // --- scales ---

  // Those that begin before the end of the axis.
  [[nodiscard]] std::size_t StepsOf(const Series& series) const {
    return std::min(series.points.size(), static_cast<std::size_t>(chart_.end / chart_.step) + 1);
  }
  [[nodiscard]] int XOf(core::Duration time) const {
    const std::int64_t end = std::max<std::int64_t>(chart_.end.count(), 1);
    return static_cast<int>((__int128{std::clamp<std::int64_t>(time.count(), 0, end)} * width_ + end / 2) / end);
  }
  // `halves` is 0 for the step's beginning, 1 for its middle and 2 for its end.
  [[nodiscard]] int XOfStep(std::size_t step, int halves) const {
    return XOf(chart_.step * static_cast<std::int64_t>(step) + chart_.step * halves / 2);
  }
  [[nodiscard]] int YOf(const Frame& frame, std::int64_t value) const { return (TenthsOf(frame, value) + 5) / 10; }
  // Curves need tenths of a pixel to be smooth.
  [[nodiscard]] int TenthsOf(const Frame& frame, std::int64_t value) const {
    if (frame.most > 0) return 10 * frame.bottom - static_cast<int>(__int128{value} * 10 * kAmountHeight / frame.most);
    return value == kNever ? 10 * frame.top : 10 * frame.bottom - delays_.PlaceOf(value, 10 * DelayHeight());
  }
  [[nodiscard]] int DelayHeight() const { return std::max(static_cast<int>(delays_.Ticks().size()) - 1, 4) * kPower; }

  static std::int64_t MostOf(const Row& row) {
    std::int64_t most = 0;
    for (const Panel& panel : row.panels) {
      std::vector<std::int64_t> stacked(RunService::kMostSteps);
      for (const Series& series : panel) {
        for (std::size_t i = 0; i < series.points.size(); ++i) {
          stacked[i] = series.points[i]->value + (row.kind == Kind::kCounts ? stacked[i] : 0);
          most = std::max(most, stacked[i]);
        }
      }
    }
    return most;
  }

  static std::string AmountText(std::int64_t round) {
    return round < 1'000'000 ? Grouped(static_cast<std::uint64_t>(round)) : absl::StrCat(round / 1'000'000, " M");
  }

  static std::string ColourOf(const Row& row, const Series& series) {
    if (series.region) return absl::StrCat("r", *series.region);
    return row.kind == Kind::kCounts || row.kind == Kind::kOutages ? "bad" : "r0";
  }

  // Those of the current block.
  void ForEachColumn(const auto& draw) const {
    for (int i = 0; i < per_block_ && first_ + static_cast<std::size_t>(i) < chart_.columns.size(); ++i)
      draw(first_ + static_cast<std::size_t>(i), kLeft + i * (width_ + kGap));
  }

  static void ForEachPoint(const Row& row, const auto& visit) {
    for (const Panel& panel : row.panels) {
      for (const Series& series : panel) {
        for (const std::optional<Point>& point : series.points) {
          if (point) visit(*point);
        }
      }
    }
  }

  // --- shapes ---

  // Periods that share a pixel become one box, so their number does not matter.
  [[nodiscard]] std::string Periods(const std::vector<sim::Outage>& periods, int left, int top, int height) const {
    std::vector<bool> is_covered(static_cast<std::size_t>(width_));
    for (const sim::Outage& period : periods) {
      const int from = std::min(XOf(period.from), width_ - 1);
      std::fill(is_covered.begin() + from, is_covered.begin() + std::max(XOf(period.until), from + 1), true);
    }
    std::string boxes;
    for (auto until = is_covered.begin(); until != is_covered.end();) {
      const auto from = std::find(until, is_covered.end(), true);
      until = std::find(from, is_covered.end(), false);
      if (from != until)
        boxes += Box(left + static_cast<int>(from - is_covered.begin()), top, static_cast<int>(until - from), height);
    }
    return boxes;
  }

  static std::string Box(int x, int y, int width, int height) {
    return absl::Substitute("M$0 $1h$2v$3h-$2z", x, y, width, height);
  }

  // Each y is in tenths. A single point becomes a dot.
  static std::string Polyline(const std::vector<std::pair<int, int>>& points) {
    const auto decimal = [](int tenths) {
      const int size = std::abs(tenths);
      return absl::StrCat(tenths < 0 ? "-" : " ", size / 10, size % 10 == 0 ? "" : absl::StrCat(".", size % 10));
    };
    auto [x, y] = points.front();
    std::string path = absl::StrCat("M", x, decimal(y), points.size() == 1 ? "h0" : "l");
    for (std::size_t i = 1; i < points.size(); ++i) {
      if (i + 1 < points.size() && points[i].second == y && points[i + 1].second == y) continue;
      absl::StrAppend(&path, decimal(10 * (points[i].first - x)), decimal(points[i].second - y));
      std::tie(x, y) = points[i];
    }
    return path;
  }

  void Path(const std::string& look, const std::string& course) {
    if (!course.empty()) absl::SubstituteAndAppend(&svg_, R"(<path class="$0" d="$1"/>$2)", look, course, "\n");
  }

  void Text(int x, int y, const std::string& look, const std::string& text, std::string_view anchor = "") {
    absl::SubstituteAndAppend(&svg_, R"(<text class="$0" x="$1" y="$2"$3>$4</text>$5)", look, x, y,
                              anchor.empty() ? "" : " text-anchor=\"" + std::string(anchor) + "\"", XmlContent(text),
                              "\n");
  }

  const ServiceChart& chart_;
  LogAxis delays_;
  int per_block_ = 1;
  int width_ = 0;          // of a column
  std::size_t first_ = 0;  // column of the current block
  int y_ = 0;              // the lower edge of the drawing so far
  std::string svg_;
};

}  // namespace

std::string ServiceSvg(const ServiceChart& chart, SvgUse use) { return ServiceDrawing(chart).Draw(use); }

}  // namespace tools
