#include "tools/import/chain.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/import/addresses.h"

namespace tools::importing {
namespace {

// A route, and the collector that it leads to.
struct Edge {
  const Collector* from;
  Route route;
  const Collector* to = nullptr;  // null: the backend
  bool wanted = true;             // by --pipeline and --exporter
  bool certain = false;           // `to` is from --link or a Service
  bool taken = false;

  [[nodiscard]] bool open() const { return wanted && route.delivers && !certain && to == nullptr; }
};

class Linker {
 public:
  Linker(const ImportOptions& options, Findings& findings) : options_(options), findings_(findings) {}

  void Add(const Collector& collector) {
    findings_.tier = collector.name;
    std::vector<Route> routes = RoutesOf(collector, findings_);
    if (routes.empty()) return findings_.Ignored(collector.root().where, collector.name + " receives no traces");
    collectors_.push_back(&collector);
    names_.push_back(collector.name);
    const auto pipeline = OptionFor(options_.pipelines, collector.name),
               exporter = OptionFor(options_.exporters, collector.name);
    std::vector<std::string> refused;
    for (Route& route : routes) {
      const bool wanted =
          (!pipeline || HasId(route.pipelines, *pipeline)) && (!exporter || route.exporter.id == *exporter);
      if (!wanted) refused.push_back(SafeName(route.pipelines.back().id) + " to " + SafeName(route.exporter.id));
      edges_.push_back({&collector, std::move(route), nullptr, wanted});
    }
    if (refused.size() == routes.size())
      findings_.Error({.key = exporter ? "--exporter" : "--pipeline"},
                      collector.name + " has only these routes: " + Commas(refused));
  }

  std::vector<Hop> Link() {
    if (collectors_.empty())
      findings_.Error({Commas(options_.files)}, "no pipeline under service.pipelines receives traces");
    CheckOptionNames("--pipeline", options_.pipelines, names_, findings_);
    CheckOptionNames("--exporter", options_.exporters, names_, findings_);
    CheckOptionNames("--link", options_.links, names_, findings_);
    for (Edge& edge : edges_) Resolve(edge);
    Guess([](const Component& exporter, const Collector& to) { return AddressOf(exporter).labels[0] == to.name; });
    Guess([](const Component& exporter, const Collector& to) {
      return to.services.empty() && Resembles(AddressOf(exporter), to);
    });
    Guess([](const Component& exporter, const Collector& to) { return exporter.balances() && to.services.empty(); });
    for (Edge& edge : edges_) {
      if (edge.open() && edge.route.exporter.balances() && ReturnsToItself(edge)) edge.to = edge.from;
    }
    const std::vector<const Collector*> heads = Heads();
    if (findings_.ok() && heads.size() != 1) RefuseHeads(heads);
    if (!findings_.ok()) return {};
    std::vector<Hop> chain = Walk(*heads[0]);
    for (const Edge& edge : edges_) {
      if (!edge.taken) NoteLeftOut(edge, chain);
    }
    return chain;
  }

 private:
  // Whether another pipeline of the same collector listens on the exporter's port, and its own pipeline does not.
  [[nodiscard]] bool ReturnsToItself(const Edge& edge) const {
    const auto listens = [&](const Edge& next) {
      return next.from == edge.from && ListenerFor(edge.route.exporter, *next.from, next.route).exists();
    };
    return !listens(edge) && std::any_of(edges_.begin(), edges_.end(), listens);
  }

  void Resolve(Edge& edge) {
    if (!edge.route.delivers) return;
    const std::optional<std::string> given = OptionFor(options_.links, edge.from->name);
    const Address address = AddressOf(edge.route.exporter);
    for (const Collector* to : collectors_) {
      const bool local = to == edge.from && Among(address.labels[0], "localhost 127 0");
      const bool named = given ? *given == to->name : local || ServiceAt(address, *to) != nullptr;
      if (named && (to != edge.from || ReturnsToItself(edge))) edge.to = to;
    }
    edge.certain = given || edge.to != nullptr;
    if (given && *given != "backend" && std::count(names_.begin(), names_.end(), *given) == 0)
      findings_.Error({.key = "--link"}, "want TIER=TARGET, where TARGET is backend or one of " + Commas(names_));
  }

  // The collectors to which no other exports.
  [[nodiscard]] std::vector<const Collector*> Heads() const {
    std::vector<const Collector*> heads = collectors_;
    for (const Edge& edge : edges_) {
      if (edge.to != edge.from) std::erase(heads, edge.to);
    }
    return heads;
  }

  // In the order of their distance, beginning with `head`.
  [[nodiscard]] std::vector<const Collector*> ReachedFrom(const Collector* head) const {
    std::vector<const Collector*> reached{head};
    for (std::size_t next = 0; next < reached.size();) {
      const Collector* from = reached[next++];
      for (const Edge& edge : edges_) {
        if (edge.from == from && edge.to != nullptr && std::count(reached.begin(), reached.end(), edge.to) == 0)
          reached.push_back(edge.to);
      }
    }
    return reached;
  }

  // Links each exporter that fits exactly one collector without a sender. Two that fit each other stay unlinked.
  void Guess(bool (*fits)(const Component& exporter, const Collector& to)) {
    std::vector<std::vector<const Collector*>> groups;
    for (const Collector* head : Heads()) groups.push_back(ReachedFrom(head));
    std::vector<Edge*> guessed;
    for (Edge& edge : edges_) {
      std::vector<const Collector*> fitting;
      for (const auto& group : groups) {
        if (edge.open() && std::count(group.begin(), group.end(), edge.from) == 0 &&
            fits(edge.route.exporter, *group[0]))
          fitting.push_back(group[0]);
      }
      if (fitting.size() != 1) continue;
      edge.to = fitting[0];
      guessed.push_back(&edge);
    }
    if (!Heads().empty()) return;
    for (Edge* edge : guessed) edge->to = nullptr;
  }

  void RefuseCycle() {
    findings_.Error({}, "the collectors export in a cycle: name the last with --link TIER=backend");
  }

  void RefuseHeads(const std::vector<const Collector*>& heads) {
    if (heads.empty()) return RefuseCycle();
    std::vector<std::string> all, first;
    all.reserve(heads.size());
    for (const Collector* head : heads) all.push_back(head->name);
    for (const Collector* reached : ReachedFrom(heads[0])) first.push_back(reached->name);
    std::string only = Commas(first);
    std::erase(only, ' ');
    findings_.Error(
        {}, absl::StrCat("a scenario has one first tier, but no endpoint names any of ", Commas(all),
                         ": link them, as in --link ", first.back(), "=", all[1], ", or choose, as in --only ", only));
  }

  // Prefers the route that the sender addresses, then one that leads on, then the one with the most to model.
  Edge* Choose(const Collector& collector, const Edge* sender) {
    const auto rank = [&](const Edge& edge) {
      const Route& route = edge.route;
      return std::tuple(sender != nullptr && ListenerFor(sender->route.exporter, collector, route).exists(),
                        edge.to == edge.from, edge.to != nullptr, route.delivers,
                        HasType(route.processors, "tail_sampling"), HasType(route.receivers, "otlp"),
                        route.exporter.balances() || route.exporter.type.starts_with("otlp"));
    };
    const bool again = sender != nullptr && sender->from == &collector;
    Edge* best = nullptr;
    for (Edge& edge : edges_) {
      if (edge.from == &collector && (edge.wanted || again) && (best == nullptr || rank(*best) < rank(edge)))
        best = &edge;
    }
    return best;
  }

  std::vector<Hop> Walk(const Collector& head) {
    std::vector<Hop> chain;
    for (Edge* edge = Choose(head, nullptr); edge != nullptr;
         edge = edge->to == nullptr ? nullptr : Choose(*edge->to, edge)) {
      if (std::exchange(edge->taken, true)) {
        RefuseCycle();
        return {};
      }
      const std::string& name = edge->from->name;
      const bool again = HopOf(chain, edge->from) != nullptr;
      findings_.tier = again ? UniqueName(name, names_) : name;
      chain.push_back({findings_.tier, edge->from, edge->route});
      if (again)
        findings_.NotModelled(edge->route.pipelines[0].config.where,
                              absl::StrCat("runs as the tier ", findings_.tier,
                                           ", which shares neither memory nor restarts with ", name));
      const Component& exporter = edge->route.exporter;
      if (edge->to == nullptr && exporter.balances()) {
        chain.push_back({UniqueName("members", names_), nullptr});
        findings_.NotModelled(
            exporter.config.where,
            "no file describes its members, so they pass each request straight to the backend: add their file");
      } else if (!edge->certain && edge->route.delivers) {
        findings_.Assumed(exporter.config.where,
                          absl::StrCat("sends to ", edge->to == nullptr ? "the backend" : edge->to->name, " (--link ",
                                       name, "=TIER)"));
      }
    }
    return chain;
  }

  static const Hop* HopOf(const std::vector<Hop>& chain, const Collector* collector) {
    const auto found =
        std::find_if(chain.begin(), chain.end(), [&](const Hop& hop) { return hop.collector == collector; });
    return found == chain.end() ? nullptr : &*found;
  }

  void NoteLeftOut(const Edge& edge, const std::vector<Hop>& chain) {
    const std::string& name = findings_.tier = edge.from->name;
    const Hop* hop = HopOf(chain, edge.from);
    // The route that leads to it has a note of its own.
    if (hop == nullptr)
      return findings_.NotModelled(edge.from->root().where, name + " is not on the simulated route", kNoRisk);
    const Component& exporter = edge.route.exporter;
    if (!edge.route.delivers) return findings_.Ignored(exporter.config.where, "sends no spans to a backend");
    const unsigned risks = edge.wanted ? kRiskWithoutFault : kNoRisk;  // an option may exclude it on purpose
    for (const Component& pipeline : edge.route.pipelines) {
      if (HasId(hop->route.pipelines, pipeline.id)) continue;
      return findings_.NotModelled(pipeline.config.where,
                                   absl::StrCat("only one route is simulated, and gets all spans (--pipeline ", name,
                                                "=", SafeName(pipeline.id), ")"),
                                   risks);
    }
    findings_.NotModelled(
        exporter.config.where,
        absl::StrCat("only one exporter is simulated; this one also takes memory and may refuse spans (--exporter ",
                     name, "=", SafeName(exporter.id), ")"),
        risks);
  }

  const ImportOptions& options_;
  Findings& findings_;
  std::vector<const Collector*> collectors_;  // those with traces
  std::vector<std::string> names_;
  std::vector<Edge> edges_;
};

}  // namespace

std::vector<Hop> LinkCollectors(const std::vector<Collector>& collectors, const ImportOptions& options,
                                Findings& findings) {
  Linker linker(options, findings);
  for (const Collector& collector : collectors) linker.Add(collector);
  return findings.ok() ? linker.Link() : std::vector<Hop>{};
}

}  // namespace tools::importing
