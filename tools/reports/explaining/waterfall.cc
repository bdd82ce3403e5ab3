#include "tools/reports/explaining/waterfall.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "tools/running/names.h"

namespace tools {

Waterfall::Span RowOfSpan(const SpanLabel& label, std::uint64_t parent) {
  const auto time_of = [](std::uint64_t stamp) { return core::Duration{std::min<std::uint64_t>(stamp, INT64_MAX)}; };
  Waterfall::Span row{label.id, parent, label.service, label.name, time_of(label.start)};
  if (label.start != 0 && label.end >= label.start) row.length = time_of(label.end) - row.start;
  return row;
}

void Arrange(Waterfall& waterfall) {
  std::vector<Waterfall::Span> spans = std::exchange(waterfall.spans, {});
  if (spans.empty()) return;
  std::ranges::stable_sort(spans, {}, &Waterfall::Span::start);
  const core::Duration origin = spans.front().start;
  std::set<std::uint64_t> ids;
  std::map<std::uint64_t, std::vector<std::size_t>> children;
  for (std::size_t i = 0; i < spans.size(); ++i) {
    spans[i].start -= origin;
    ids.insert(spans[i].id);
    children[spans[i].parent].push_back(i);
  }
  std::vector<bool> is_placed(spans.size());
  const auto place_tree = [&](std::size_t root) {
    is_placed[root] = true;
    for (std::vector<std::size_t> ahead{root}; !ahead.empty();) {
      const Waterfall::Span& span = waterfall.spans.emplace_back(spans[ahead.back()]);
      ahead.pop_back();
      const auto first = static_cast<std::ptrdiff_t>(ahead.size());
      for (const std::size_t child : children[span.id]) {
        if (is_placed[child]) continue;
        is_placed[child] = true;
        spans[child].depth = span.depth + 1;
        if (!spans[child].is_call) spans[child].early = std::max(span.start - spans[child].start, core::Duration{});
        ahead.push_back(child);
      }
      std::reverse(ahead.begin() + first, ahead.end());  // the earliest child is taken next
    }
  };
  for (std::size_t i = 0; i < spans.size(); ++i) {
    spans[i].is_orphan = spans[i].parent != 0 && !ids.contains(spans[i].parent);
    if (!is_placed[i] && (spans[i].parent == 0 || spans[i].is_orphan)) place_tree(i);
  }
  // Recorded spans may be each other's parents.
  for (std::size_t i = 0; i < spans.size(); ++i) {
    if (!is_placed[i]) place_tree(i);
  }
}

}  // namespace tools
