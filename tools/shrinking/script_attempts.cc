#include "tools/shrinking/script_attempts.h"

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/core/chooser.h"
#include "tools/shrinking/script_edits.h"

namespace tools::scripts {
namespace {

using core::Duration;

void AtSameTime(const Script& /*script*/, Fault& fault) { fault.when.reset(); }
void Unchanged(const Script& /*script*/, Fault& /*fault*/) {}

// Repeats the crash exactly if nothing before it has changed.
void AtSameAction(const Script& script, Fault& fault) {
  if (!fault.is_crash() || !fault.action) return AtSameTime(script, fault);
  fault.when = fault.action;
  fault.when->since = StimulusOf(script, fault);
}

// A snapshot follows a certain number of writes, rather than a certain write.
void AtFirstSuchAction(const Script& script, Fault& fault) {
  if (!fault.action) return;
  const Duration restart = LastRestartBy(script, fault.begin), stimulus = StimulusOf(script, fault);
  const auto first = std::ranges::find_if(script.requests, [&](const Request& one) { return one.at >= restart; });
  fault.when = fault.action;
  fault.when->occurrence = 1;
  fault.when->since = first == script.requests.end() ? stimulus : std::min(first->at, stimulus);
}

// A write is never less durable than at its acknowledgement.
void AtLastReply(const Script& script, Fault& fault) {
  const Duration write = LastWriteBy(script, fault.begin);
  if (write <= LastRestartBy(script, fault.begin)) return AtSameAction(script, fault);
  fault.when = {.what = "Replied", .from = {}, .node = {}, .since = write, .pattern = "write"};
}

void AtWorstMoment(const Script& script, Fault& fault) {
  if (fault.is_crash()) (script.key ? AtLastReply : AtFirstSuchAction)(script, fault);
}

constexpr std::array kTimings{AtSameAction, AtWorstMoment, Unchanged, AtSameTime};
constexpr std::uint32_t kAttemptsWithOwnSeed = 3;

void TargetLeader(Fault& fault) {
  const bool names_a_node = fault.when && fault.when->node;
  if (fault.targets.empty() && !names_a_node && fault.nodes.size() == 1 && fault.nodes[0] == fault.leader)
    fault.targets = {"leader"};
}

// Without the earlier faults, the first leader stays in office. So it takes the part of the later one.
Script UnderFirstLeader(Script script) {
  if (!script.has_equal_nodes() || !script.first_leader || script.faults.empty() || !script.faults[0].leader)
    return script;
  const std::uint32_t first = core::Number(*script.first_leader), later = core::Number(*script.faults[0].leader);
  return Renumbered(std::move(script), [=](std::uint32_t node) {
    if (node == first) return later;
    return node == later ? first : node;
  });
}

}  // namespace

Script Attempt(Script script, std::uint32_t number) {
  if (number >= kAttemptsWithOwnSeed) script.seed += number;
  core::Seeded dice(script.seed);
  for (std::uint32_t place = 0; place < script.faults.size(); ++place) {
    const std::uint64_t drawn = dice.Choose({core::Purpose::kSwarm, place}, kTimings.size());
    const auto timing = kTimings[number < kAttemptsWithOwnSeed ? number : drawn];
    timing(script, script.faults[place]);
    if (timing != Unchanged) TargetLeader(script.faults[place]);
  }
  return UnderFirstLeader(std::move(script));
}

}  // namespace tools::scripts
