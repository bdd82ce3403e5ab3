#include "scenarios/format/seed_summary.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/stall_list.h"

namespace scenarios {
namespace {

std::string InSeconds(const std::string& time) {
  return core::Text(core::ParseDuration(time).value_or(core::Duration{}));
}

std::string SummaryOfWindow(const faultline::scenarios::Window& window) {
  std::string text = window.kind();
  for (const std::uint32_t node : window.nodes()) absl::StrAppend(&text, " n", node);
  if (!window.targets().empty()) absl::StrAppend(&text, " (", absl::StrJoin(window.targets(), ", "), ")");
  if (!window.when().empty()) absl::StrAppend(&text, " when ", window.when());
  return absl::StrCat(text, ", ", InSeconds(window.begin()), "..", InSeconds(window.end()));
}

std::string SummaryOfLoad(const faultline::scenarios::SeedFile& file) {
  const auto counted = [](int count, const char* noun) {
    return absl::StrCat(count, " ", noun, count == 1 ? "" : "s");
  };
  const faultline::scenarios::Traces& traces = file.scenario().traces();
  if (file.has_requests()) return counted(file.requests().request_size(), "request") + " during the fault phase";
  if (!file.scenario().has_traces()) return "";
  std::string text = "spans";
  for (const auto& tier : traces.tiers()) absl::StrAppend(&text, text == "spans" ? " through " : ", ", tier.name());
  return text;
}

}  // namespace

std::string RateText(const faultline::scenarios::Rate& rate) {
  return absl::StrCat("violated by ", rate.violated(), " of ", rate.runs(), " other seed", rate.runs() == 1 ? "" : "s");
}

std::string SummaryOf(const faultline::scenarios::SeedFile& file) {
  constexpr int kMostFaults = 6;
  if (file.expected().monitor().empty()) return "";
  std::string text = "#\n";
  const auto add = [&text](const char* label, const std::string& line) {
    if (!line.empty()) absl::StrAppend(&text, "# ", label, Printable(line), "\n");
  };
  add("violates  ", file.expected().monitor() + ": " + file.expected().explanation());
  if (file.windows().empty()) add("fault     ", "none");
  for (int i = 0; i < std::min(file.windows_size(), kMostFaults); ++i)
    add("fault     ", SummaryOfWindow(file.windows(i)));
  if (file.windows_size() > kMostFaults)
    add("          ", absl::StrCat("and ", file.windows_size() - kMostFaults, " more"));
  for (const std::string& line : StallLines(file)) add("threads   ", line);
  add("load      ", SummaryOfLoad(file));
  if (file.rate().runs() > 0) add("rate      ", RateText(file.rate()));
  if (file.has_search()) add("found     ", "in run " + file.search().runs() + " of the search at the end of this file");
  return text + "\n";
}

}  // namespace scenarios
