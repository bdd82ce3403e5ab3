#include "sim/observers/recorder.h"

#include <algorithm>
#include <utility>

namespace sim {

void Recorder::Add(std::uint64_t event, core::Duration now, Entry entry) {
  if (!options.timeline || options.timeline->lines) {
    std::string& line = lines.emplace_back(std::to_string(event) + " ");
    core::AppendDuration(line, now);
    line.append("  ").append(TextOf(entry));
  }
  if (!options.timeline) return;
  if (entry.phrase == nullptr) return entries.push_back(std::move(entry));
  // In a timeline, the like facts of an event share an entry.
  const auto is_like = [&](const Entry& other) { return other.phrase == entry.phrase && other.node == entry.node; };
  const auto like = std::ranges::find_if(entries, is_like);
  if (like == entries.end()) return entries.push_back(std::move(entry));
  like->count = entry.phrase->is_level ? entry.count : like->count + entry.count;
  like->content.clear();
}

void Recorder::Add(std::uint64_t event, core::Duration now, const EntrySource& source) {
  if (source.fact != nullptr && options.fact_words != nullptr) {
    Entry entry{.kind = source.kind, .node = core::NodeId{source.node}, .type = source.type};
    if (options.fact_words(source, entry)) return Add(event, now, std::move(entry));
  }
  Add(event, now, EntryOf(source));
}

}  // namespace sim
