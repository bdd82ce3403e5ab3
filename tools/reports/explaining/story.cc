// A story's sentences, and the choice among them.
#include "tools/reports/explaining/story.h"

#include <algorithm>
#include <climits>
#include <functional>

#include "absl/strings/str_cat.h"
#include "invariants/consistency/check.h"
#include "invariants/traits.h"
#include "tools/findings/log_lines.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/running/names.h"

namespace tools::story {
namespace {

std::string WithSubjects(const Story& story, const Line& line, const std::string& text) {
  if (line.kind == Kind::kFault || line.lanes.empty()) return text;
  std::string subjects = story.GroupName(line.lanes);
  if (subjects.empty()) {
    for (const Lane lane : line.lanes) {
      if (!subjects.empty()) subjects += lane == line.lanes.back() ? " and " : ", ";
      subjects += story.NameOf(lane);
    }
  }
  return subjects + " " + (line.lanes.size() > 1 ? line.plural : text);
}

// A Maelstrom operation counts as called only when it arrives.
void MarkProof(Story& story, const consistency::Operation& operation) {
  const auto after = std::ranges::upper_bound(story.lines, core::Duration{operation.called_ns}, {}, &Line::time);
  const auto request = std::find_if(std::reverse_iterator(after), story.lines.rend(), [&](const Line& line) {
    return line.kind == Kind::kRequest && line.lanes.front() == story.nodes + operation.process;
  });
  if (request != story.lines.rend()) request->proves = true;
}

// Marks the writes whose key and value the violation names, and the last read of that key.
void MarkProofByKey(Story& story) {
  const core::Details& details = story.details;
  bool named = false;
  Line* last_read = nullptr;
  for (Line& line : story.lines) {
    if (line.kind != Kind::kRequest || line.key != details.key) continue;
    if (named && line.detail == Detail::kRead && story.Succeeds(line)) last_read = &line;
    if (line.detail == Detail::kWrite && std::ranges::count(details.values, line.value) > 0) named = line.proves = true;
  }
  if (last_read != nullptr) last_read->proves = true;
}

}  // namespace

Lane Story::LaneOf(std::uint32_t endpoint) const {
  return endpoint < nodes + client_machines ? endpoint : endpoint - client_machines;
}

std::string Story::NameOf(Lane lane) const {
  return lane < nodes ? NameOfNode(names, lane) : "c" + std::to_string(lane - nodes);
}

std::string Story::GroupName(std::vector<Lane> lanes) const {
  constexpr std::size_t kExamples = 3;
  if (lanes.size() <= kMostNamed) return "";
  std::ranges::sort(lanes);
  // The members of a cluster come first, and have no name but their number.
  Lane members = 0;
  while (members < nodes && (members >= names.size() || names[members].empty())) ++members;
  const Lane all = lanes.back() < members ? members : lanes.back() < nodes ? nodes : 0;
  if (lanes.size() == all) return absl::StrCat("all ", all, " nodes");
  const auto some_of = [this](const std::vector<Lane>& some) {
    std::string text;
    for (std::size_t i = 0; i < some.size() && i < kExamples; ++i) text += (i > 0 ? ", " : "") + NameOf(some[i]);
    return some.size() > kExamples ? text + ", …" : text;
  };
  if (all == 0) return absl::StrCat(lanes.size(), " nodes and clients (", some_of(lanes), ")");
  std::vector<Lane> rest;
  for (Lane lane = 0; lane < all; ++lane) {
    if (!std::ranges::binary_search(lanes, lane)) rest.push_back(lane);
  }
  return absl::StrCat(lanes.size(), " of ", all, " nodes (",
                      rest.size() < lanes.size() ? "all but " + some_of(rest) : some_of(lanes), ")");
}

std::string Story::Sentence(const Line& line) const {
  return WithSubjects(*this, line, line.text) + (line.remark.empty() ? "" : " (" + line.remark + ")");
}

std::string Story::Brief(const Line& line) const {
  return Caption(line) + (line.kind == Kind::kLog || line.remark.empty() ? "" : " (" + line.remark + ")");
}

std::string Story::Shortened(const Line& line) const {
  return line.kind == Kind::kLog ? Caption(line) : WithShortLists(Sentence(line), decisive);
}

std::string Story::Caption(const Line& line) const {
  if (line.kind != Kind::kLog) return WithSubjects(*this, line, line.brief.empty() ? line.text : line.brief);
  return WithSubjects(*this, line, "logs: " + programs::GistOf(line.log));
}

bool Story::Succeeds(const Line& line) const {
  return line.kind == Kind::kRequest && line.sequel.value_or(told) < told && !lines[*line.sequel].failed;
}

// Lines of one rank belong together, so either all or none of them are chosen.
std::vector<const Line*> Story::Choose(std::size_t most) const {
  const auto rank_of = [&](const Line& line) {
    return line.is_required && most >= most_explained ? INT_MAX : line.rank;
  };
  std::vector<int> ranks(told);
  for (std::size_t i = 0; i < told; ++i) ranks[i] = rank_of(lines[i]);
  std::sort(ranks.begin(), ranks.end(), std::greater());
  const int too_low = most < told ? ranks[most] : 0;
  std::vector<const Line*> chosen;
  for (std::size_t i = 0; i < told; ++i) {
    if (most == kAllLines || rank_of(lines[i]) > too_low) chosen.push_back(&lines[i]);
  }
  return chosen;
}

void Conclude(Story& story, std::uint64_t last_event, const sim::Report& report, const consistency::History& history,
              const std::optional<consistency::Counterexample>& seen) {
  story.told = std::ranges::upper_bound(story.lines, last_event, {}, &Line::event) - story.lines.begin();
  if (!report.violation || report.violation->event != last_event) return;
  story.details = report.violation->details;
  story.violation = story.details.unquoted.empty() ? SentenceOf(*report.violation) : story.details.unquoted;
  if (seen) {
    for (const std::uint32_t operation : seen->operations) MarkProof(story, history.operations[operation]);
  }
  // A checker's counterexample omits a failed write, which leaves only the read of its value.
  if (!seen || seen->operations.size() == 1) MarkProofByKey(story);
}

bool IsStall(const sim::Violation& violation) {
  const auto has = [&](invariants::Traits traits) { return invariants::HasTraits(violation.monitor, traits); };
  const bool is_of_work =
      has(invariants::kOfHealedCore) || has(invariants::kOfService) || has(invariants::kOfStandstill);
  return is_of_work && !has(invariants::kOfLosses) && !violation.details.span;
}

}  // namespace tools::story
