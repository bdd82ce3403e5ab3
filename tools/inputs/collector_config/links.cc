#include "tools/inputs/collector_config/links.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/inputs/collector_config/addresses.h"

namespace tools::importing {
namespace {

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

  Links Link() {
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
    return {std::move(edges_), heads[0], std::move(names_)};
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

  void RefuseHeads(const std::vector<const Collector*>& heads) {
    if (heads.empty()) return RefuseCycle(findings_);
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

  const ImportOptions& options_;
  Findings& findings_;
  std::vector<const Collector*> collectors_;  // those with traces
  std::vector<std::string> names_;
  std::vector<Edge> edges_;
};

}  // namespace

Links FindLinks(const std::vector<Collector>& collectors, const ImportOptions& options, Findings& findings) {
  Linker linker(options, findings);
  for (const Collector& collector : collectors) linker.Add(collector);
  return findings.ok() ? linker.Link() : Links{};
}

void RefuseCycle(Findings& findings) {
  findings.Error({}, "the collectors export in a cycle: name the last with --link TIER=backend");
}

}  // namespace tools::importing
