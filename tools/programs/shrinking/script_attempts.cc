#include "tools/programs/shrinking/script_attempts.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "protocols/core/chooser.h"
#include "tools/programs/shrinking/script_edits.h"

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
void AtFirstLandmark(const Script& script, Fault& fault) {
  if (!fault.landmark) return AtSameAction(script, fault);
  const Duration restart = LastRestartBy(script, fault.begin), time = fault.begin - fault.landmark->after;
  const auto first = std::ranges::find_if(
      script.requests, [&](const Request& one) { return one.answered && restart <= one.at && one.at <= time; });
  fault.when = fault.landmark;
  fault.when->since = first == script.requests.end() ? std::max(restart, LastWriteBy(script, time)) : first->at;
}

// A write is never less durable than at its acknowledgement.
void AtLastReply(const Script& script, Fault& fault) {
  const Duration write = LastWriteBy(script, fault.begin);
  if (write <= LastRestartBy(script, fault.begin)) return AtSameAction(script, fault);
  fault.when = {.what = "Replied", .from = {}, .node = {}, .since = write, .pattern = "write"};
}

void AtWorstMoment(const Script& script, Fault& fault) {
  if (fault.is_crash()) (script.key ? AtLastReply : AtFirstLandmark)(script, fault);
}

// A power failure's random losses change with every edit. A lost write needs nothing to be kept, and a landmark
// usually needs its own change.
void AtWorstMomentWithoutLuck(const Script& script, Fault& fault) {
  AtWorstMoment(script, fault);
  const auto is_fixed = [](const core::Parameter& one) { return one.key == "keeps" && one.value != "random"; };
  if (!fault.is_crash() || std::ranges::any_of(fault.params, is_fixed)) return;
  if (script.key || fault.landmark) fault.params = {{"keeps", script.key ? "synced" : "all"}};
}

// The disk has the most to lose or tear just before its sync.
void AtNextWrite(const Script& script, Fault& fault) {
  const Duration write = LastWriteBy(script, fault.begin);
  if (!fault.is_crash() || write <= LastRestartBy(script, fault.begin)) return;
  fault.when = {.what = "Wrote", .from = {}, .node = {}, .since = write};
}

struct Approach {
  void (*aim)(const Script&, Fault&);
  bool keeps_seed;
};
// One for each of the first attempts. Later attempts draw one for each fault.
constexpr std::array kApproaches{Approach{AtSameAction, true},     Approach{AtWorstMomentWithoutLuck, true},
                                 Approach{AtWorstMoment, false},   Approach{Unchanged, true},
                                 Approach{AtFirstLandmark, false}, Approach{AtSameTime, false}};

// Each edit gets other seeds, since one seed may be unlucky for all of them.
std::uint64_t OtherSeed(const Script& script, std::uint32_t number) {
  constexpr std::uint64_t kSeeds = 1'000'000;
  const auto faults = static_cast<std::uint32_t>(script.faults.size());
  return core::Seeded(script.seed).Choose({core::Purpose::kSwarm, number, faults, script.requests.size()}, kSeeds);
}

void TargetLeader(Fault& fault) {
  const bool names_a_node = fault.when && fault.when->node;
  if (fault.targets.empty() && !names_a_node && fault.nodes.size() == 1 && fault.nodes[0] == fault.leader)
    fault.targets = {"leader"};
}

// Without the earlier faults, the first leader stays in office. So it takes the part of the later one.
Script UnderFirstLeader(Script script) {
  if (!script.has_equal_nodes() || !script.first_leader || script.faults.empty() || !script.faults[0].leader)
    return script;
  return Exchanged(script, *script.first_leader, *script.faults[0].leader);
}

}  // namespace

Script Attempt(Script script, std::uint32_t number) {
  const bool is_drawn = number >= kApproaches.size();
  if (is_drawn || !kApproaches[number].keeps_seed) script.seed = OtherSeed(script, number);
  core::Seeded dice(script.seed);
  for (std::uint32_t place = 0; place < script.faults.size(); ++place) {
    const std::uint64_t drawn = dice.Choose({core::Purpose::kSwarm, place}, kApproaches.size());
    const auto aim = kApproaches[is_drawn ? drawn : number].aim;
    aim(script, script.faults[place]);
    if (aim != Unchanged) TargetLeader(script.faults[place]);
  }
  return UnderFirstLeader(std::move(script));
}

std::vector<Script> WithEachAim(const Script& script) {
  std::vector<Script> versions;
  for (const auto aim : {AtWorstMomentWithoutLuck, AtSameAction, Unchanged, AtFirstLandmark, AtNextWrite}) {
    for (Fault& fault : versions.emplace_back(script).faults) {
      aim(script, fault);
      // Under another seed, another node may act first.
      if (script.nodes() > 1 && script.has_equal_nodes() && fault.when && fault.nodes.size() == 1 &&
          fault.when->node == fault.nodes[0] && fault.nodes[0] == fault.leader) {
        fault.when->node.reset();
        fault.targets = {"trigger"};
      }
      TargetLeader(fault);
    }
  }
  return versions;
}

std::vector<Script> WithPlainerTrigger(const Script& script, std::size_t place) {
  std::vector<Script> versions;
  const Fault& fault = script.faults[place];
  if (!fault.when || fault.when->after == Duration{}) return versions;
  const auto another = [&]() -> Fault& { return versions.emplace_back(script).faults[place]; };
  if (script.key && fault.is_crash()) AtLastReply(script, another());
  another().when->after = {};
  another().when->after = std::chrono::ceil<std::chrono::milliseconds>(fault.when->after);
  return versions;
}

}  // namespace tools::scripts
