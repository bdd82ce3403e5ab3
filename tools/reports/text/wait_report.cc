#include "tools/reports/text/wait_report.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "protocols/core/text.h"
#include "scenarios/format/seed_file.h"
#include "sim/results/service_levels.h"
#include "tools/reports/comparing/figures.h"
#include "tools/reports/explaining/told_wait.h"
#include "tools/reports/text/figure_report.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools {
namespace wait_report {
namespace {

std::string ReasonText(sim::WaitReason reason) {
  const std::string culprit(sim::NameOf(reason.culprit));
  return std::string(WordsOf(reason.state)) + (culprit.empty() ? "" : " (" + culprit + ")");
}

std::string RightAligned(const std::string& text, std::size_t width) {
  return std::string(width - std::min(width, text.size()), ' ') + text;
}

// A request's way and that of its prompt answer are one step.
std::vector<sim::WaitStep> Joined(const std::vector<sim::WaitStep>& steps) {
  std::vector<sim::WaitStep> joined;
  for (const sim::WaitStep& step : steps) {
    if (joined.empty() || joined.back().reason != step.reason || joined.back().node != step.node)
      joined.push_back(step);
    else
      joined.back().length += step.length;
  }
  return joined;
}

std::string NodeText(const sim::WaitStep& step, const sim::Report& report) {
  const bool is_on_its_way =
      step.reason.state == sim::WaitState::kNetwork || step.reason.state == sim::WaitState::kTimeout;
  if (step.node == UINT32_MAX) return "";
  const bool names_place = WordsOf(step.reason.state).starts_with("at ");
  return (is_on_its_way ? ", to or from " : names_place ? ", " : ", at ") + NameOfNode(report.node_names, step.node);
}

std::string WindowText(const sim::FaultWindow& window, const sim::Report& report) {
  constexpr std::size_t kMostNamed = 7;
  std::string text = window.kind + " " + scenarios::RoundedWindow(window.begin, window.end);
  if (window.nodes.size() > kMostNamed) return text + " of " + Count(window.nodes.size(), "node");
  for (const core::NodeId node : window.nodes) text += " " + NameOfNode(report.node_names, core::Number(node));
  return text;
}

void WriteReason(sim::WaitReason reason, FieldWriter& out) {
  out.Text("state", sim::kWaitStateNames[static_cast<std::size_t>(reason.state)]);
  if (reason.culprit != sim::Culprit::kNone) out.Text("cause", sim::NameOf(reason.culprit));
}

}  // namespace
}  // namespace wait_report

// It leaves out the reasons below a fiftieth of the longest, and those that do not fit into a line.
std::string SlowestText(const sim::WaitSums& waits) {
  constexpr std::size_t kWidth = 86;
  constexpr int kLeastPart = 50;
  const std::vector<std::pair<sim::WaitReason, core::Duration>> means = waits.OfSlowest();
  std::string text;
  for (const auto& [reason, time] : means) {
    const std::string part =
        absl::StrCat(text.empty() ? "" : ", ", BriefSeconds(time), " s ", wait_report::ReasonText(reason));
    if (time * kLeastPart < means.front().second || text.size() + part.size() > kWidth) break;
    text += part;
  }
  return text;
}

std::string ToldWaitText(const sim::Report& report) {
  constexpr std::size_t kTimeWidth = 13;
  if (!report.levels || !report.levels->told_wait) return "";
  const sim::Wait& wait = *report.levels->told_wait;
  const std::string subject =
      wait.span ? "the span was stored " + Rounded(wait.length) + " after its end"
                : core::Texts("the slowest request, ", wait.request,
                              wait.is_served ? ", was served after " : ", failed after ", Rounded(wait.length));
  std::string text = "wait          " + subject + "\n         from        lasts\n";
  core::Duration at = wait.began;
  for (const sim::WaitStep& step : wait_report::Joined(wait.steps)) {
    absl::StrAppend(&text, wait_report::RightAligned(Rounded(at), kTimeWidth),
                    wait_report::RightAligned(Rounded(step.length), kTimeWidth), "  ",
                    wait_report::ReasonText(step.reason), wait_report::NodeText(step, report), "\n");
    at += step.length;
  }
  std::string label = "touched by    ";
  const std::vector<const sim::FaultWindow*> windows = story::FaultsThatTouched(wait, report.windows);
  for (const sim::FaultWindow* window : windows)
    text += std::exchange(label, std::string(label.size(), ' ')) + wait_report::WindowText(*window, report) + "\n";
  return windows.empty() && !report.windows.empty() ? text + label + "no fault\n" : text;
}

void WriteSlowest(const sim::WaitSums& waits, FieldWriter& out) {
  out.Key("slowest");
  out.BeginArray();
  for (const auto& [reason, time] : waits.OfSlowest()) {
    out.BeginObject();
    wait_report::WriteReason(reason, out);
    out.Time("mean_ns", time);
    out.EndObject();
  }
  out.EndArray();
}

void WriteToldWait(std::string_view key, const sim::Report& report, FieldWriter& out) {
  if (!report.levels || !report.levels->told_wait) return;
  out.Key(key);
  out.BeginArray();
  core::Duration at = report.levels->told_wait->began;
  for (const sim::WaitStep& step : report.levels->told_wait->steps) {
    out.BeginObject();
    wait_report::WriteReason(step.reason, out);
    if (step.node != UINT32_MAX) out.Text("node", core::Text(core::NodeId{step.node}));
    out.Time("from_ns", std::exchange(at, at + step.length));
    out.Time("length_ns", step.length);
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace tools
