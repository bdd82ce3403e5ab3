#include "tools/reports/explaining/span_acts.h"

#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/tracing/span.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

struct LikeActs {
  SpanAct first;
  std::set<std::uint64_t> spans{};
  bool is_folded = false;  // into an earlier line
};

auto KeyOfAct(const SpanAct& act) {
  return std::tuple(act.line.lanes.front(), act.line.text, act.rest, act.line.remark);
}
using ActKey = decltype(KeyOfAct({}));

std::vector<LikeActs> GroupByEvent(std::vector<SpanAct> acts) {
  std::vector<LikeActs> groups;
  std::map<std::pair<std::uint64_t, ActKey>, std::size_t> places;
  for (SpanAct& act : acts) {
    const std::uint64_t span = act.span;
    std::size_t& place = places.try_emplace({act.line.event, KeyOfAct(act)}, groups.size()).first->second;
    if (span == 0 || (place < groups.size() && act.is_never_folded && groups[place].spans.contains(span)))
      place = groups.size();
    if (place == groups.size()) groups.push_back({std::move(act)});
    if (span != 0) groups[place].spans.insert(span);
  }
  return groups;
}

// A few repeats keep their lines, which show the time between two retries.
void FoldRepeats(std::vector<LikeActs>& groups, const sim::Timeline& timeline) {
  constexpr std::size_t kFewRepeats = 3;
  std::map<std::tuple<std::uint32_t, ActKey, std::set<std::uint64_t>>, std::vector<LikeActs*>> series;
  std::map<Lane, std::uint32_t> crashes;
  auto state = timeline.states.begin();
  for (LikeActs& group : groups) {
    const Line& line = group.first.line;
    for (; state != timeline.states.end() && state->event < line.event; ++state)
      crashes[state->node] += state->name == "down" ? 1 : 0;
    if (!group.spans.empty() && !group.first.is_never_folded && line.event + 1 < timeline.events.size())
      series[{crashes[line.lanes.front()], KeyOfAct(group.first), group.spans}].push_back(&group);
  }
  for (const auto& [key, repeats] : series) {
    Line& line = repeats.front()->first.line;
    if (repeats.size() <= (line.detail == Detail::kReplica ? 1 : kFewRepeats)) continue;
    AddRemark(line, Count(repeats.size(), "time") + ", until " + Rounded(repeats.back()->first.line.time));
    for (LikeActs* repeat : repeats) repeat->is_folded = repeat != repeats.front();
  }
}

// A leader sends a span to all of its followers, and each stores it. Under gossip, each may have another sender.
void FoldReceivers(std::vector<LikeActs>& groups, const sim::Timeline& timeline, bool by_sender) {
  std::map<std::tuple<std::string, std::string, std::set<std::uint64_t>>, std::vector<LikeActs*>> alike;
  for (LikeActs& group : groups) {
    const Line& line = group.first.line;
    if ((line.kind == Kind::kMessage || line.detail == Detail::kReplica) && !group.is_folded && !group.spans.empty() &&
        (by_sender || line.remark.empty()) && line.event + 1 < timeline.events.size())
      alike[{line.text, by_sender ? group.first.rest : "", group.spans}].push_back(&group);
  }
  for (const auto& [key, receivers] : alike) {
    std::set<Lane> nodes;
    for (const LikeActs* one : receivers) nodes.insert(one->first.line.lanes.front());
    if (nodes.size() <= kMostNamed) continue;
    receivers.front()->first.line.remark = "so do " + Count(nodes.size() - 1, "other node") +
                                           (by_sender ? "" : " from various senders") + ", until " +
                                           Rounded(receivers.back()->first.line.time);
    for (LikeActs* one : receivers) one->is_folded = one != receivers.front();
  }
}

}  // namespace

std::vector<Line> LinesOfActs(std::vector<SpanAct> acts, const sim::Timeline& timeline, bool is_alone) {
  std::vector<LikeActs> groups = GroupByEvent(std::move(acts));
  FoldRepeats(groups, timeline);
  for (const bool by_sender : {true, false}) FoldReceivers(groups, timeline, by_sender);
  std::vector<Line> lines;
  for (auto& [act, spans, is_folded] : groups) {
    if (is_folded) continue;
    const std::string object = is_alone            ? "the span"
                               : spans.size() == 1 ? "span " + tracing::ToHex(tracing::SpanId{act.span})
                                                   : Count(spans.size(), "span");
    if (!spans.empty()) absl::StrAppend(&act.line.text, " ", object, act.rest);
    lines.push_back(std::move(act.line));
  }
  return lines;
}

}  // namespace tools::story
