#include "tools/reports/pictures/margin_plot.h"

#include <algorithm>
#include <functional>

#include "absl/strings/str_cat.h"
#include "scenarios/format/text.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/xml.h"

namespace tools {
namespace {

constexpr int kPlotWidth = 1120;
constexpr int kAxisLeft = 230;
constexpr int kAxisRight = 660;
constexpr int kRowsTop = 76;
constexpr int kRowHeight = 22;

// The plot has its own white background, so that it is readable on a dark page too.
constexpr char kPlotStyle[] =
    "<style>text{font:13px sans-serif;fill:#16191d}.title{font-size:15px;font-weight:600}.end{text-anchor:end}"
    ".middle{text-anchor:middle}.grid{stroke:#d9dde3}.holds{fill:none;stroke:#0072b2;stroke-width:1.5}"
    ".breaks{stroke:#b83a00;stroke-width:2}.bad{fill:#b83a00;font-weight:600}.beyond{fill:#fbe3d6}</style>\n"
    "<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n";

std::string SvgText(int x, int y, const char* style, const std::string& text) {
  return absl::StrCat("<text x=\"", x, "\" y=\"", y + 4, "\" class=\"", style, "\">", XmlContent(text), "</text>\n");
}

std::string MarkOf(MarginResult::Kind kind, int x, int y) {
  if (kind == MarginResult::Kind::kHolds)
    return absl::StrCat(R"(<circle class="holds" r="4" cx=")", x, "\" cy=\"", y, "\"/>\n");
  if (kind == MarginResult::Kind::kNotJudged) return "";
  return absl::StrCat(R"(<path class="breaks" d="M)", x - 4, " ", y - 4, "l8 8m0-8l-8 8\"/>\n");
}

int XOf(const MarginRange& range, std::uint64_t value) {
  const unsigned __int128 along = static_cast<unsigned __int128>(value - range.low) * (kAxisRight - kAxisLeft);
  return kAxisLeft + static_cast<int>(along / (range.high - range.low));
}

std::string VerdictOf(const MarginRange& range, const Margin& margin) {
  if (margin.breaks_at)
    return "breaks at " + range.Text(*margin.breaks_at) + ": " + ViolatedRuns(margin.broken) +
           (margin.holds_again_at ? ", not monotone" : "");
  if (margin.holds_at)
    return ViolatedRuns(margin.held) + (range.downward ? " down to " : " up to ") + range.Text(*margin.holds_at);
  return margin.inconclusive_at ? "inconclusive" : "checked nothing";
}

std::string RowOf(const std::string& name, const MarginRange& range, const Margin& margin,
                  const std::vector<std::pair<std::uint64_t, Findings>>& tried, int y) {
  std::string row;
  if (margin.breaks_at) {
    const int from = XOf(range, *margin.breaks_at), to = XOf(range, range.end());
    absl::StrAppend(&row, R"(<rect class="beyond" height="16" x=")", std::min(from, to), "\" y=\"", y - 8,
                    "\" width=\"", std::abs(to - from), "\"/>\n");
  }
  absl::StrAppend(&row, R"(<path class="grid" d="M)", kAxisLeft, " ", y, "H", kAxisRight, "\"/>\n");
  for (const auto& [value, findings] : tried) {
    const auto found = findings.find(margin.invariant);
    if (found == findings.end()) continue;
    const bool in_doubt = found->second.violated == 0 && found->second.inconclusive != 0;
    row += in_doubt ? SvgText(XOf(range, value), y, "middle", "?") : MarkOf(found->second.kind, XOf(range, value), y);
  }
  return row + SvgText(kAxisLeft - 16, y, "end", name) +
         SvgText(kAxisRight + 16, y, margin.breaks_at ? "bad" : "", VerdictOf(range, margin));
}

}  // namespace

std::string MarginPlot(const MarginReport& report, const std::vector<std::pair<std::uint64_t, Findings>>& tried) {
  const MarginRange& range = report.range;
  std::vector<Margin> margins = report.margins;  // sorted so that the first to break comes first
  std::ranges::stable_sort(margins, {}, [&](const Margin& margin) {
    if (!margin.breaks_at) return std::pair{true, std::uint64_t{0}};
    return std::pair{false, range.downward ? range.high - *margin.breaks_at : *margin.breaks_at};
  });
  // The invariants that hold over the whole range, with a check in every run at its end, share a row.
  const auto holds = [&](const Margin& margin) {
    return !margin.breaks_at && !margin.inconclusive_at && margin.holds_at == range.end() &&
           margin.held.runs() * report.values == report.runs;
  };
  const auto first_holding = std::stable_partition(margins.begin(), margins.end(), std::not_fn(holds));
  const auto sharing = static_cast<std::size_t>(margins.end() - first_holding);
  if (sharing > 1) margins.resize(margins.size() - sharing + 1);
  const int bottom = kRowsTop + kRowHeight * static_cast<int>(margins.size());
  const std::string title = report.scenario + ": margin of " + range.path;
  std::string svg =
      absl::StrCat(R"(<svg xmlns="http://www.w3.org/2000/svg" role="img" width=")", kPlotWidth, "\" height=\"",
                   bottom + 24, "\" viewBox=\"0 0 ", kPlotWidth, " ", bottom + 24, "\">\n");
  absl::StrAppend(&svg, "<title>", XmlContent(title), "</title>\n", kPlotStyle, SvgText(16, 20, "title", title));
  svg += SvgText(16, 44, "", Count(report.values, "value") + ", " + Count(report.runs, "run"));
  svg += MarkOf(MarginResult::Kind::kHolds, kAxisLeft, 44) + SvgText(kAxisLeft + 10, 44, "", "no run violated it");
  svg +=
      MarkOf(MarginResult::Kind::kBroken, kAxisLeft + 200, 44) + SvgText(kAxisLeft + 210, 44, "", "a run violated it");
  svg += SvgText(kAxisLeft + 400, 44, "", "? a run was inconclusive");
  int free_from = 0;  // on the axis
  for (const std::uint64_t value : CoarseGrid(range.low, range.high)) {
    constexpr int kLabelWidth = 50;
    const int x = XOf(range, value);
    if (x < free_from) continue;
    free_from = x + kLabelWidth;
    absl::StrAppend(&svg, R"(<path class="grid" d="M)", x, " ", kRowsTop - 12, "V", bottom - 8, "\"/>\n",
                    SvgText(x, bottom + 4, "middle", range.Text(value)));
  }
  int y = kRowsTop;
  for (const Margin& margin : margins) {
    const std::string name = sharing > 1 && holds(margin) ? Count(sharing, "invariant") : margin.invariant;
    svg += RowOf(name, range, margin, tried, std::exchange(y, y + kRowHeight));
  }
  return svg + "</svg>\n";
}

}  // namespace tools
