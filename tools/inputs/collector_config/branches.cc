#include "tools/inputs/collector_config/branches.h"

#include <algorithm>
#include <string>
#include <vector>

namespace tools::importing {
namespace {

std::vector<std::string> HoldersOf(const Route& route) {
  std::vector<std::string> ids;
  for (const Component& processor : route.processors) {
    if (Among(processor.type, kModelledProcessors)) ids.push_back(processor.id);
  }
  return ids;
}

bool HoldsSpans(const Component& pipeline, const Route& route) {
  return std::ranges::any_of(pipeline.config["processors"].Children(), [&](const Cursor& id) {
    const auto processor = std::ranges::find(route.processors, id.text(), &Component::id);
    return processor != route.processors.end() && Among(processor->type, kModelledProcessors);
  });
}

}  // namespace

bool SharesReceiver(const Route& one, const Route& other) {
  return std::ranges::any_of(one.receivers, [&](const Component& each) { return HasId(other.receivers, each.id); });
}

// Each pipeline has its own instance of a processor. For a sampler, that is a second copy of all pending traces.
bool ProcessesAlike(const Route& one, const Route& other) {
  const bool holds_traces = HasType(one.processors, "tail_sampling") || HasType(one.processors, "groupbytrace");
  return HoldersOf(one) == HoldersOf(other) && (!holds_traces || one.pipelines[0].id == other.pipelines[0].id);
}

bool MayStallOwnBatch(const Route& one, const Route& other) {
  const auto has_batch = [&](const Component& pipeline) {
    const auto is_batch = [&](const Cursor& id) {
      const auto processor = std::ranges::find(one.processors, id.text(), &Component::id);
      return processor != one.processors.end() && processor->type == "batch";
    };
    return !HasId(other.pipelines, pipeline.id) &&
           std::ranges::any_of(pipeline.config["processors"].Children(), is_batch);
  };
  const Cursor queue = one.exporter.queue();
  const bool waits = Among(queue["enabled"].text(), "false False FALSE") ||
                     Among(queue["block_on_overflow"].text(), "true True TRUE") ||
                     Among(queue["wait_for_result"].text(), "true True TRUE");
  return waits && std::ranges::any_of(one.pipelines, has_batch);
}

bool EndsInRoundRobin(const Route& route) {
  return std::ranges::count_if(route.connectors, &Component::takes_turns) == 1 &&
         route.connectors.back().takes_turns() && !HoldsSpans(route.pipelines.back(), route);
}

std::optional<FailoverLevel> FailoverLevelOf(const Route& route) {
  if (std::ranges::count(route.connectors, "failover", &Component::type) != 1) return std::nullopt;
  const auto connector = std::ranges::find(route.connectors, "failover", &Component::type);
  for (const Cursor& key : connector->config.Children()) {
    if (!Among(key.value->key, "priority_levels retry_interval retry_gap max_retries")) return std::nullopt;
  }
  const std::vector<Cursor> levels = connector->config["priority_levels"].Children();
  const auto is_single = [](const Cursor& level) { return level.Children().size() == 1; };
  if (!std::ranges::all_of(levels, is_single)) return std::nullopt;
  const Component& pipeline = route.pipelines[static_cast<std::size_t>(connector - route.connectors.begin()) + 1];
  const auto own =
      std::ranges::find(levels, pipeline.id, [](const Cursor& level) { return level.Children()[0].text(); });
  // A processor after the connector acknowledges a request, and so hides its failure.
  if (HoldsSpans(pipeline, route)) return std::nullopt;
  if (own == levels.end() || connector + 1 != route.connectors.end()) return std::nullopt;
  return FailoverLevel{&*connector, static_cast<std::size_t>(own - levels.begin()), levels.size()};
}

}  // namespace tools::importing
