#include "tools/shrinking/programs/script_scenes.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>

#include "tools/shrinking/programs/script_edits.h"

namespace tools::scripts {
namespace {

using core::Duration;
using core::NodeId;

// A cluster completes a request within a step, and is idle again after a rest.
constexpr std::chrono::milliseconds kSceneStep{100}, kSceneRest{1000};
constexpr std::uint32_t kSceneNodes = 3, kKindsOfRequests = 4, kScenesOfASeed = 6;

Script EmptyScene(Script script) {
  script.faults.clear();
  script.requests.clear();
  return WithClients(std::move(script), 1);
}

Fault& AddKill(Script& scene, NodeId node, Duration begin, Duration length) {
  return scene.faults.emplace_back(Fault{{"crash", 0, 0, begin, begin + length, {node}, {{"keeps", "all"}}}});
}

// The clients take turns.
void AddRequest(Script& scene, Duration at, NodeId node, Request::Operation operation) {
  const auto before = static_cast<std::uint32_t>(scene.requests.size());
  const std::uint32_t clients = scene.frame.scenario().workload().clients();
  scene.requests.push_back(
      {{before % clients, before / clients + 1, at, 0, core::Number(node), operation, scene.key.value_or(0)}});
}

Script CatchUpScene(const Script& script, int writes) {
  Script scene = WithDefaultHardware(WithNodes(EmptyScene(script), kSceneNodes));
  const NodeId late{0}, other{1};
  const Duration begin = script.ready + kSceneRest, restart = begin + writes * kSceneStep;
  AddKill(scene, late, {}, restart);
  for (int i = 0; i < writes; ++i) AddRequest(scene, begin + i * kSceneStep, other, Request::Operation::kWrite);
  sim::Trigger& step = AddKill(scene, late, restart, kSceneStep).when.emplace(*script.interrupted);
  step.node = late;
  step.since = restart;
  scene.storm = restart + begin;
  return scene;
}

struct Failover {
  Election former, deposed, successor;
  Fault fault;
};

std::optional<Failover> LastEarlyFailover(const Script& script) {
  const std::vector<Election>& all = script.elections;
  std::optional<Failover> found;
  for (const Fault& fault : script.faults) {
    const auto next = std::ranges::upper_bound(all, fault.begin, {}, &Election::time);
    if (next - all.begin() < 2 || next == all.end() || next->time >= fault.end) continue;
    const Election& last = next[-1];
    if (fault.begin - last.time <= kSceneStep && fault.Hits(last.winner) && !fault.Hits(next->winner))
      found = Failover{next[-2], last, *next, fault};
  }
  return found;
}

// Repeats the last kinds of requests before the old election. Each comes twice, so that one queues behind the other.
// A follower that left its request unanswered was probably behind, so it becomes slow.
void AddWaitingRequests(Script& scene, const Script& script, const Election& old, Duration election) {
  scene.frame.mutable_scenario()->mutable_workload()->set_clients(2 * kKindsOfRequests);
  std::set<std::pair<NodeId, Request::Operation>> kinds;
  std::optional<NodeId> slow;
  for (auto one = script.requests.rbegin(); one != script.requests.rend() && kinds.size() < kKindsOfRequests; ++one) {
    const NodeId node{one->node};
    if (one->at > old.time) continue;
    kinds.emplace(node, one->operation);
    if (!slow && !one->answered && node != old.winner) slow = node;
  }
  for (const Duration lead : {kSceneStep, kSceneStep / 2}) {
    for (const auto& [node, operation] : kinds) AddRequest(scene, election - lead, node, operation);
  }
  if (slow)
    scene.faults.push_back({{"slow_cpu", 0, 0, election, election + kSceneStep, {*slow}, {{"by", "100us..1ms"}}}});
}

// The fault lasts until the end, which allows the next election a third more time.
void AddDeposingFault(Script& scene, const Failover& old, Duration election) {
  Fault& fault = scene.faults.emplace_back(old.fault);
  fault.targets.clear();
  fault.begin += election - old.deposed.time;
  fault.end = scene.storm = fault.begin + (old.successor.time - old.fault.begin) * 4 / 3;
  if (!fault.when) return;
  fault.when->since = election - kSceneStep;
  fault.when->occurrence = 1;
}

// The successor overwrites the key, and the deposed leader is asked for it. Retransmissions decide which message
// reaches that node first, so the scenes heal after different times, up to twice the old one.
std::vector<Script> WithEndings(const Script& start, const Failover& old, const Election& successor) {
  std::vector<Script> scenes(kScenesOfASeed, start);
  for (std::uint32_t i = 0; i < kScenesOfASeed; ++i) {
    Script& scene = scenes[i];
    const Duration rest = 2 * (old.fault.end - old.successor.time) * (i + 1) / kScenesOfASeed;
    AddRequest(scene, successor.time + rest / 3, successor.winner, Request::Operation::kWrite);
    AddRequest(scene, successor.time + 2 * rest / 3, old.deposed.winner, Request::Operation::kRead);
    scene.faults.back().end = scene.storm = successor.time + rest;
  }
  return scenes;
}

std::optional<Election> FirstElectionAfter(const std::vector<Election>& elections, Duration time) {
  const auto found = std::ranges::upper_bound(elections, time, {}, &Election::time);
  return found == elections.end() ? std::nullopt : std::optional(*found);
}

bool SuitsAScene(const Script& script) {
  return script.has_equal_nodes() && script.nodes() >= kSceneNodes && script.ready != Duration::max();
}

}  // namespace

std::vector<Script> CatchUpScenes(const Script& script) {
  constexpr int kSeveralWrites = 9;
  if (!script.interrupted || !SuitsAScene(script)) return {};
  return {CatchUpScene(script, 1), CatchUpScene(script, kSeveralWrites)};
}

std::vector<Script> FailoverScenes(const Script& script, std::uint64_t seed, Rehearse rehearse) {
  if (!script.key || !SuitsAScene(script) || !LastEarlyFailover(script)) return {};
  Script scene = EmptyScene(script);
  scene.seed = seed;
  const Duration kill = script.ready + kSceneRest;
  AddKill(scene, {}, kill, kSceneStep).targets = {"leader"};
  scene.storm = kill + kSceneStep;
  const std::vector<Election> elections = rehearse(scene);
  const std::optional<Election> second = FirstElectionAfter(elections, kill);
  if (!second) return {};

  Script cast = Exchanged(script, LastEarlyFailover(script)->former.winner, elections.front().winner);
  cast = Exchanged(cast, LastEarlyFailover(cast)->deposed.winner, second->winner);
  const Failover old = *LastEarlyFailover(cast);
  AddWaitingRequests(scene, cast, old.deposed, second->time);
  AddDeposingFault(scene, old, second->time);
  const std::optional<Election> third = FirstElectionAfter(rehearse(scene), second->time + kSceneStep);
  if (!third || third->time > scene.storm) return {};
  return WithEndings(scene, old, *third);
}

}  // namespace tools::scripts
