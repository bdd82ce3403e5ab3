#include "tools/programs/services/excuses.h"

#include <algorithm>
#include <optional>
#include <set>

#include "sim/faults/fault.h"

namespace tools::programs::services {
namespace {

using sim::programs::WireExport;
using sim::programs::WireLife;

// An SDK may abandon the wait before a retry when it shuts down. That wait is up to 5 s, with jitter.
constexpr core::Duration kLongestBackOff = std::chrono::seconds(6);

// Besides the backend, a node depends on those that it exports to. If none was seen, it may be any receiver.
std::set<std::uint32_t> SinksOf(std::uint32_t node, const WireLog& log, const Circumstances& circumstances) {
  std::set<std::uint32_t> sinks;
  for (const WireExport& sent : log.exports) {
    if (sent.from == node) sinks.insert(sent.to);
  }
  const bool has_exported = !sinks.empty();
  for (std::uint32_t member = 0; member < circumstances.plan.nodes && !has_exported; ++member) {
    if (circumstances.connections.collectors[member]) sinks.insert(member);
  }
  for (const OtlpReceiver& receiver : circumstances.connections.receivers) {
    if (!has_exported) sinks.insert(receiver.node);
  }
  sinks.insert(circumstances.plan.nodes);
  sinks.erase(node);
  return sinks;
}

// The nodes that the parameter `with` names. Nothing: it is absent, or names no single node or program.
std::optional<std::set<std::uint32_t>> OtherEndsOf(const sim::FaultWindow& window, const Circumstances& circumstances) {
  const auto with = std::ranges::find(window.params, sim::kWithParameter.name, &core::Parameter::key);
  std::set<std::uint32_t> ends;
  for (std::uint32_t node = 0; with != window.params.end() && node <= circumstances.plan.nodes; ++node) {
    if (with->value == core::Text(core::NodeId{node}) || with->value == circumstances.ProgramOf(node))
      ends.insert(node);
  }
  return ends.empty() ? std::nullopt : std::optional(ends);
}

bool Disturbs(const sim::FaultWindow& window, std::uint32_t node, const std::set<std::uint32_t>& sinks,
              const Circumstances& circumstances) {
  const sim::FaultKind& kind = *sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(window.kind))];
  if (kind.traits.moves_clocks) return false;
  if (kind.cuts_links && std::ranges::count(window.params, "shape", &core::Parameter::key) > 0) return true;
  const std::optional<std::set<std::uint32_t>> others = OtherEndsOf(window, circumstances);
  const auto is_sink = [&](std::uint32_t other) { return sinks.contains(other); };
  // An SDK needs no disk, and an operator's work cuts no link.
  const bool hinders_sender = kind.traits.stop == sim::FaultTraits::Stop::kNone && !window.kind.starts_with("disk_") &&
                              window.kind != "operation" && kind.traits.disk == sim::FaultTraits::Disk::kIntact;
  return std::ranges::any_of(window.nodes, [&](core::NodeId victim) {
    if (core::Number(victim) == node) return hinders_sender && (!others || std::ranges::any_of(*others, is_sink));
    return is_sink(core::Number(victim)) && (!others || others->contains(node));
  });
}

std::vector<core::Between> Joined(std::vector<core::Between> times) {
  std::ranges::sort(times, {}, &core::Between::min);
  std::vector<core::Between> joined;
  for (const core::Between& time : times) {
    if (joined.empty() || time.min - joined.back().max >= kLongOutage) joined.push_back(time);
    joined.back().max = std::max(joined.back().max, time.max);
  }
  return joined;
}

}  // namespace

Excuses::Excuses(const WireLog& log, const Circumstances& circumstances) : log_(log) {
  for (std::uint32_t node = 0; node < circumstances.plan.nodes; ++node) {
    const std::set<std::uint32_t> sinks = SinksOf(node, log, circumstances);
    std::vector<core::Between> times;
    for (const sim::FaultWindow& window : circumstances.windows) {
      if (Disturbs(window, node, sinks, circumstances)) times.push_back({window.begin, window.end});
    }
    for (const WireExport& sent : log.exports) {
      if (sent.from == node && sent.answer == WireExport::Answer::kRetry)
        times.push_back({sent.read.time, sent.answered.time + sent.retry_after});
    }
    outages_.push_back(Joined(std::move(times)));
  }
}

sim::programs::MissingSpan::Fate Excuses::FateOf(std::uint32_t node, core::Duration alive, core::Duration since) const {
  using Fate = sim::programs::MissingSpan::Fate;
  const WireLife* const life = LifeAt(log_, node, alive);
  if (life == nullptr) return Fate::kLost;
  if (life->was_killed) return Fate::kKilled;
  if (HasLongOutage(node, since, life->ended.value_or(core::Duration::max()))) return Fate::kOutage;
  if (!life->ended) return Fate::kLost;
  const core::Duration stop = life->terminated.value_or(*life->ended);
  const auto hinders_flush = [&](const core::Between& outage) {
    return outage.min <= *life->ended && outage.max >= std::max(stop - kLongestBackOff, since);
  };
  return std::ranges::any_of(outages_[node], hinders_flush) ? Fate::kOutage : Fate::kLostInShutdown;
}

bool Excuses::HasLongOutage(std::uint32_t node, core::Duration from, core::Duration until) const {
  return std::ranges::any_of(outages_[node], [&](const core::Between& outage) {
    return outage.max - outage.min >= kLongOutage && outage.min <= until && outage.max >= from;
  });
}

const WireLife* LifeAt(const WireLog& log, std::uint32_t node, core::Duration time) {
  const auto later = std::ranges::upper_bound(log.lives[node], time, {}, &WireLife::began);
  return later == log.lives[node].begin() ? nullptr : &later[-1];
}

}  // namespace tools::programs::services
