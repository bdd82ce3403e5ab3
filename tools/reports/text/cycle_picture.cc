#include "tools/reports/text/cycle_picture.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/wrapping.h"
#include "tools/reports/text/xml.h"

namespace tools {
namespace cycle_picture {
namespace {

using consistency::Counterexample;
using consistency::History;

constexpr std::size_t kMostDrawn = 40;  // operations; the sentences name them all
constexpr std::size_t kColumns = 96;

std::string NameOf(const consistency::Operation& operation) {
  return absl::StrCat(operation.function == consistency::Function::kTransaction ? "T" : "line ", operation.line);
}

std::string LabelOf(const History& history, const Counterexample::Edge& edge) {
  return scenarios::Printable(edge.key ? absl::StrCat(std::string(edge.kind), " on key ", history.keys[*edge.key])
                                       : std::string(edge.kind));
}

std::vector<std::string> LinesOf(const std::string& text) {
  return absl::StrSplit(WrappedText(text, kColumns, 0, ""), '\n');
}

// Draws from top to bottom. All sizes are in pixels.
class Canvas {
 public:
  void Paragraph(const std::string& text, const char* style) {
    for (const std::string& line : LinesOf(text)) Write(kMargin, top_ += kLine, line, style);
    top_ += kLine / 2;
  }

  // Returns the height of its middle.
  int Box(const History& history, const consistency::Operation& operation, const char* fill) {
    const std::vector<std::string> lines = LinesOf(consistency::Text(history, operation));
    const int height = kLine * (static_cast<int>(lines.size()) + 1) + kLine / 2 + 4, middle = top_ + height / 2;
    absl::StrAppend(&body_, R"(<rect x=")", kLeft, R"(" y=")", top_, R"(" width=")", kWidth - kLeft - kMargin,
                    R"(" height=")", height, R"(" rx="6" stroke="#8792a2" fill=")", fill, R"("/>)", "\n");
    Write(kLeft + kIndent, top_ + kLine, absl::StrCat(NameOf(operation), ", process ", operation.process),
          R"( font-weight="bold")");
    for (int row = 0; row < std::ssize(lines); ++row)
      Write(kLeft + kIndent, top_ + kLine * (row + 2), lines[static_cast<std::size_t>(row)], "");
    top_ += height;
    return middle;
  }

  // To the next box, or else back to the left side of a box at this height.
  void Arrow(const std::string& label, std::optional<int> back_to) {
    constexpr int kLength = 44, kAt = kLeft + 40;
    const std::string way = back_to ? absl::StrCat("v", kLength - 8, "H", kMargin, "V", *back_to, "H", kLeft - 2)
                                    : absl::StrCat("v", kLength - 2);
    absl::StrAppend(&body_, R"(<path d="M)", kAt, " ", top_, way,
                    R"svg(" fill="none" stroke="#b42318" stroke-width="2" marker-end="url(#head)"/>)svg", "\n");
    Write(kAt + kIndent, top_ + kLength / 2 + 4, label, R"( fill="#b42318")");
    top_ += kLength;
  }

  void Skip() { top_ += kLine / 2; }

  [[nodiscard]] std::string Svg() const {
    return absl::StrCat(
        R"(<svg xmlns="http://www.w3.org/2000/svg" width=")", kWidth, R"(" height=")", top_ + kMargin,
        R"(" font-family="monospace" font-size="13" fill="#1a1f36">)", "\n",
        R"(<marker id="head" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="5" markerHeight="5" orient="auto">)",
        R"(<path d="M0 0L8 4L0 8z" fill="#b42318"/></marker>)", "\n",
        R"(<rect width="100%" height="100%" fill="white"/>)", "\n", body_, "</svg>\n");
  }

 private:
  static constexpr int kWidth = 860, kMargin = 20, kLeft = 56, kIndent = 12, kLine = 18;

  void Write(int left, int base, const std::string& text, const char* style) {
    absl::StrAppend(&body_, R"(<text x=")", left, R"(" y=")", base, "\"", style, ">", XmlContent(text), "</text>\n");
  }

  std::string body_;
  int top_ = kMargin / 2;
};

}  // namespace
}  // namespace cycle_picture

std::string CycleText(const consistency::History& history, const consistency::Counterexample& counterexample) {
  if (counterexample.cycle.size() > cycle_picture::kMostDrawn) return "";
  std::string text;
  for (const consistency::Counterexample::Edge& edge : counterexample.cycle) {
    absl::StrAppend(&text, text.empty() ? "  +-> " : "  |    v\n  |   ",
                    cycle_picture::NameOf(history.operations[edge.from]), "\n  |    | ",
                    cycle_picture::LabelOf(history, edge), "\n");
  }
  return text + "  +----+\n";
}

std::string CounterexampleSvg(const consistency::History& history, const consistency::Counterexample& counterexample) {
  using cycle_picture::kMostDrawn;
  cycle_picture::Canvas canvas;
  const auto& cycle = counterexample.cycle;
  if (!counterexample.sentences.empty()) canvas.Paragraph(counterexample.sentences.front(), R"( font-weight="bold")");
  std::optional<int> first;
  for (std::size_t place = 0; place < cycle.size() && cycle.size() <= kMostDrawn; ++place) {
    const int middle = canvas.Box(history, history.operations[cycle[place].from], "#fef3f2");
    first = first.value_or(middle);
    canvas.Arrow(cycle_picture::LabelOf(history, cycle[place]), place + 1 == cycle.size() ? first : std::nullopt);
  }
  for (std::size_t place = 0; place < std::min(counterexample.operations.size(), kMostDrawn); ++place) {
    const std::uint32_t operation = counterexample.operations[place];
    if (first && std::ranges::count(cycle, operation, &consistency::Counterexample::Edge::from) > 0) continue;
    canvas.Skip();
    canvas.Box(history, history.operations[operation], "#f6f8fa");
  }
  canvas.Skip();
  for (std::size_t place = 1; place < counterexample.sentences.size(); ++place)
    canvas.Paragraph(counterexample.sentences[place], "");
  return canvas.Svg();
}

}  // namespace tools
