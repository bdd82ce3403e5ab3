#include "tools/inputs/collector_config/chain.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/facts/tier_facts.h"
#include "tools/inputs/collector_config/addresses.h"
#include "tools/inputs/collector_config/branches.h"
#include "tools/inputs/collector_config/links.h"

namespace tools::importing {
namespace {

// Edges, of which each leads to the collector of the next.
using Path = std::vector<Edge*>;

class Tree {
 public:
  Tree(Links links, Findings& findings) : links_(std::move(links)), findings_(findings) {}

  std::vector<Hop> Grow() {
    const Path trunk = PathFrom(Choose(*links_.head, nullptr));
    if (trunk.empty()) RefuseCycle(findings_);
    if (!findings_.ok()) return {};
    Follow(trunk, AddCollector(*trunk[0], {}, nullptr), /*is_trunk=*/true);
    for (std::size_t place = 0; place < hops_.size(); ++place) AddBranches(place);
    for (const Edge& edge : links_.edges) {
      if (!edge.taken) NoteLeftOut(edge);
    }
    return std::move(hops_);
  }

 private:
  // Prefers the route that the sender addresses, then one that leads on, then the one with the most to model.
  Edge* Choose(const Collector& collector, const Edge* sender) {
    const auto rank = [&](const Edge& edge) {
      const Route& route = edge.route;
      const std::optional<FailoverLevel> failover = FailoverLevelOf(route);
      return std::tuple(sender != nullptr && ListenerFor(sender->route.exporter, collector, route).exists(),
                        edge.to == edge.from, !failover || failover->level == 0, edge.to != nullptr, route.delivers,
                        HasType(route.processors, "tail_sampling"), HasType(route.receivers, "otlp"),
                        route.exporter.balances() || route.exporter.type.starts_with("otlp"));
    };
    const bool again = sender != nullptr && sender->from == &collector;
    Edge* best = nullptr;
    for (Edge& edge : links_.edges) {
      if (edge.from == &collector && (edge.wanted || again) && (best == nullptr || rank(*best) < rank(edge)))
        best = &edge;
    }
    return best;
  }

  // Empty if it runs in a cycle.
  Path PathFrom(Edge* edge) {
    Path path;
    for (; edge != nullptr; edge = edge->to == nullptr ? nullptr : Choose(*edge->to, edge)) {
      if (std::ranges::count(path, edge) > 0) return {};
      path.push_back(edge);
    }
    return path;
  }

  std::size_t AddCollector(const Edge& edge, const Component& sender, const Collector* from) {
    const std::string& name = edge.from->name;
    const bool again = HopOf(edge.from) != nullptr;
    findings_.tier = again ? UniqueName(name, links_.names) : name;
    hops_.push_back({findings_.tier, Hop::Role::kCollector, edge.from, edge.route, {}, sender, from});
    if (again) {
      findings_.NotModelled(
          edge.route.pipelines[0].config.where,
          absl::StrCat("runs as the tier ", findings_.tier, ", which shares neither memory nor restarts with ", name));
    }
    return hops_.size() - 1;
  }

  std::size_t AddStandIn(Hop::Role role, const std::string& wish, const Edge& edge) {
    hops_.push_back({UniqueName(wish, links_.names), role, nullptr, {}, {}, edge.route.exporter, edge.from});
    return hops_.size() - 1;
  }

  // `place` is the hop of the path's first edge.
  void Follow(const Path& path, std::size_t place, bool is_trunk) {
    for (std::size_t step = 0; step + 1 < path.size(); ++step) {
      const std::size_t next = AddCollector(*path[step + 1], path[step]->route.exporter, path[step]->from);
      Take(*path[step], std::exchange(place, next), hops_[next].name);
    }
    Edge& last = *path.back();
    const Path levels = LevelsFrom(last, is_trunk ? 0 : 1);
    const bool balances = last.route.exporter.balances();
    std::size_t between = place;
    if (balances) between = AddStandIn(Hop::Role::kMembers, "members", last);
    if (!levels.empty()) between = AddStandIn(Hop::Role::kPrimary, "primary", last);
    const std::string end = is_trunk ? kBackend : hops_[AddStandIn(Hop::Role::kStore, "backend", last)].name;
    if (between != place) hops_[between].exits.push_back({{}, end});
    Take(last, place, between == place ? end : hops_[between].name);
    for (std::size_t level = 1; level < levels.size(); ++level) Take(*levels[level], place, end, /*standby=*/true);
    for (Edge* other : AlternatesOf(last)) {
      Take(*other, place, end);
      hops_[place].exits.back().alternates = true;
    }
    if (!balances) return;
    findings_.NotModelled(
        last.route.exporter.config.where,
        "no file describes its members, so they pass each request straight to the backend: add their file");
  }

  void Take(Edge& edge, std::size_t place, const std::string& target, bool standby = false) {
    edge.taken = true;
    hops_[place].exits.push_back({edge.route, target, standby});
    findings_.tier = hops_[place].name;
    if (edge.certain || !edge.route.delivers || (edge.to == nullptr && edge.route.exporter.balances())) return;
    const char* backend = hops_[place].exits.size() == 1 ? "the backend" : "another backend";
    findings_.Assumed(
        edge.route.exporter.config.where,
        absl::StrCat("sends to ", edge.to == nullptr ? backend : edge.to->name, ", and to no other Collector"),
        "--link " + edge.from->name + "=TIER");
  }

  // The edges of all levels, if `first` is the first level of a failover and each level is one exporter to a backend.
  // `more_tiers` must fit too.
  Path LevelsFrom(const Edge& first, std::size_t more_tiers) {
    const std::optional<FailoverLevel> own = FailoverLevelOf(first.route);
    if (!own || own->level > 0 || hops_.size() + 1 + more_tiers > facts::kMostTiers) return {};
    Path levels(own->levels, nullptr);
    for (Edge& edge : links_.edges) {
      if (edge.from != first.from || !HasId(edge.route.connectors, own->connector->id)) continue;
      const std::optional<FailoverLevel> other = FailoverLevelOf(edge.route);
      if (other && !edge.route.delivers) continue;
      const bool fits = other && edge.wanted && edge.to == nullptr && !edge.route.exporter.balances() &&
                        ProcessesAlike(first.route, edge.route);
      if (!fits || std::exchange(levels[other->level], &edge) != nullptr) return {};
    }
    return levels.size() > 1 && std::ranges::count(levels, nullptr) == 0 ? levels : Path{};
  }

  // The other edges of a round robin, if each of its pipelines is one exporter to a backend.
  Path AlternatesOf(const Edge& first) {
    if (!EndsInRoundRobin(first.route)) return {};
    Path others;
    std::map<std::string, int> exporters;  // by pipeline
    for (Edge& edge : links_.edges) {
      if (edge.from != first.from || !HasId(edge.route.connectors, first.route.connectors.back().id)) continue;
      exporters[edge.route.pipelines.back().id] += edge.route.delivers ? 1 : 0;
      if (!edge.route.delivers) continue;
      const auto shares_queue = [&](const Edge* other) { return other->route.exporter.id == edge.route.exporter.id; };
      const bool fits =
          edge.wanted && edge.to == nullptr && !edge.route.exporter.balances() && EndsInRoundRobin(edge.route);
      if (!fits || std::ranges::any_of(others, shares_queue)) return {};
      others.push_back(&edge);
    }
    std::erase(others, &first);
    return std::ranges::all_of(exporters, [](const auto& entry) { return entry.second == 1; }) ? others : Path{};
  }

  void AddBranches(std::size_t place) {
    for (Edge& edge : links_.edges) {
      if (!MayBranch(hops_[place], edge)) continue;
      const Path path = PathFrom(&edge);
      const auto is_new = [this](const Edge* step) { return step->to == nullptr || HopOf(step->to) == nullptr; };
      if (path.empty() || !std::ranges::all_of(path, is_new)) continue;
      if (HasType(edge.route.connectors, "failover") && LevelsFrom(edge, 1).empty()) continue;
      const std::size_t tiers = path.size() + (path.back()->route.exporter.balances() ? 1 : 0);
      if (hops_.size() + tiers <= facts::kMostTiers) Follow(path, place, /*is_trunk=*/false);
    }
  }

  static bool MayBranch(const Hop& hop, const Edge& edge) {
    if (edge.from != hop.collector || edge.taken || !edge.wanted || !edge.route.delivers) return false;
    return SharesReceiver(hop.route, edge.route) && ProcessesAlike(hop.route, edge.route) && !HasExporter(hop, edge);
  }

  static bool HasExporter(const Hop& hop, const Edge& edge) {
    const auto is_same = [&](const Exit& exit) { return exit.route.exporter.id == edge.route.exporter.id; };
    return std::ranges::any_of(hop.exits, is_same);
  }

  [[nodiscard]] const Hop* HopOf(const Collector* collector) const {
    const auto found = std::ranges::find(hops_, collector, &Hop::collector);
    return found == hops_.end() ? nullptr : &*found;
  }

  // A round robin that feeds only other signals takes nothing from the backends.
  [[nodiscard]] bool IsDeadEndOfRoundRobin(const Edge& edge) const {
    const auto connector = std::ranges::find_if(edge.route.connectors, &Component::takes_turns);
    if (connector == edge.route.connectors.end()) return false;
    const Component& pipeline =
        edge.route.pipelines[static_cast<std::size_t>(connector - edge.route.connectors.begin()) + 1];
    const auto delivers = [&](std::vector<Component> Route::*part, const std::string& id) {
      return std::ranges::any_of(links_.edges, [&](const Edge& other) {
        return other.from == edge.from && other.route.delivers && HasId(other.route.*part, id);
      });
    };
    return delivers(&Route::connectors, connector->id) && !delivers(&Route::pipelines, pipeline.id);
  }

  void NoteLeftOut(const Edge& edge) {
    const std::string& name = findings_.tier = edge.from->name;
    const Hop* hop = HopOf(edge.from);
    // The route that leads to it has a note of its own.
    if (hop == nullptr)
      return findings_.NotModelled(edge.from->root().where, name + " is not on the simulated route", kNoRisk);
    const Component& exporter = edge.route.exporter;
    if (IsDeadEndOfRoundRobin(edge))
      return findings_.NotModelled(edge.route.pipelines.back().config.where,
                                   "gets its turn, but sends no spans to a backend");
    if (!edge.route.delivers) return findings_.Ignored(exporter.config.where, "sends no spans to a backend");
    const unsigned risks = edge.wanted ? kRiskWithoutFault : kNoRisk;  // an option may exclude it on purpose
    for (const Component& pipeline : edge.route.pipelines) {
      if (HasId(hop->route.pipelines, pipeline.id)) continue;
      return findings_.NotModelled(
          pipeline.config.where,
          absl::StrCat("its route to ", SafeName(exporter.id), " is left out, and the others get all spans"), risks,
          absl::StrCat("--pipeline ", name, "=", SafeName(pipeline.id)));
    }
    findings_.NotModelled(exporter.config.where, "is left out, but it also takes memory and may refuse spans", risks,
                          absl::StrCat("--exporter ", name, "=", SafeName(exporter.id)));
  }

  Links links_;
  Findings& findings_;
  std::vector<Hop> hops_;
};

}  // namespace

std::vector<Hop> LinkCollectors(const std::vector<Collector>& collectors, const ImportOptions& options,
                                Findings& findings) {
  Links links = FindLinks(collectors, options, findings);
  if (!findings.ok()) return {};
  links.names.emplace_back(kBackend);
  return Tree(std::move(links), findings).Grow();
}

}  // namespace tools::importing
