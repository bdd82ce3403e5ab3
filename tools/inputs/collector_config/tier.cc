// The settings of a tier that are not in its pipeline. Each comes from an option, a manifest or an assumption.
#include "tools/inputs/collector_config/tier.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/params.h"
#include "tools/inputs/collector_config/addresses.h"
#include "tools/inputs/collector_config/branches.h"

namespace tools::importing {
namespace {

// From 1 MiB to 1 TiB.
std::optional<std::uint64_t> ParseMebibytes(const std::string& text) {
  const std::uint64_t mebibytes = ParseQuantity(text).value_or(0) >> 20;
  return mebibytes > 0 && mebibytes <= 1 << 20 ? std::optional(mebibytes) : std::nullopt;
}

struct TierWriter {
  const Hop& hop;
  const Collector& collector;
  const Component& sender;  // the exporter before it; without a type: applications
  const ImportOptions& options;
  Block& tier;
  Findings& findings;

  [[nodiscard]] std::optional<std::string> Given(const std::vector<std::string>& option) const {
    const auto own = OptionFor(option, hop.name);
    return own ? own : OptionFor(option, collector.name);
  }
  [[nodiscard]] YamlKey Option(const char* option, const char* value) const {
    return {.key = absl::StrCat(option, " ", hop.name, "=", value)};
  }
  void Assume(const std::string& text, const YamlKey& option) const {
    findings.Assumed({}, absl::StrCat(hop.name, " ", text), option.key);
  }
  [[nodiscard]] std::string Kind() const { return Given(options.kind).value_or(collector.kind); }
  [[nodiscard]] Cursor Resolver() const { return sender.balances() ? sender.config["resolver"] : Cursor{}; }

  [[nodiscard]] std::uint64_t WriteNodes() const {
    constexpr std::uint64_t kMost = ::collector::tiers::kMostMembers;
    YamlKey where = Option("--replicas", "N");
    const Cursor listed = Resolver()["static"]["hostnames"];
    std::uint64_t nodes = 2;
    if (const auto given = Given(options.replicas)) {
      nodes = core::ParseCount(*given).value_or(0);
      if (nodes == 0 || nodes > kMost) findings.Error({.key = "--replicas"}, absl::StrCat("want 1..", kMost));
    } else if (listed.Is(Yaml::Kind::kList)) {
      nodes = listed.value->children.size();
      where = listed.where;
    } else if (!collector.replicas.where.file.empty() && !Among(Kind(), "daemonset sidecar")) {
      nodes = findings.Count(collector.replicas).value_or(1);
      if (collector.replicas.where.key.ends_with("minReplicas")) Assume("stays at its autoscaler's minimum", where);
      where = collector.replicas.where;
    } else if (HasType(hop.route.processors, "tail_sampling") && !sender.balances() &&
               !Among(Kind(), "daemonset sidecar")) {
      nodes = 1;
      Assume("has 1 replica, since several samplers need a balancer", where);
    } else {
      Assume("has 2 replicas", where);
    }
    const std::uint64_t used = std::clamp<std::uint64_t>(nodes, 1, kMost);
    if (used != nodes)
      findings.NotModelled(where, absl::StrCat("runs as ", used, " replicas, not ", nodes, ": scale --rate to match"));
    if (!where.file.empty())
      findings.Modelled(where, absl::StrCat(used, used == 1 ? " replica of " : " replicas of ", hop.name));
    tier.Set("nodes", std::to_string(used), where);
    return used;
  }

  void WriteMemory() const {
    const YamlKey option = Option("--memory", "SIZE");
    const auto given = Given(options.memory);
    const YamlKey& where = given || collector.memory.where.file.empty() ? option : collector.memory.where;
    const auto in_percent = [](const Component& processor) {
      return processor.type == "memory_limiter" && processor.config["limit_percentage"].set() &&
             (!processor.config["limit_mib"].set() || processor.config["limit_mib"].text() == "0");
    };
    std::optional<std::uint64_t> mebibytes;
    if (given || findings.Has(collector.memory, Yaml::Kind::kScalar, "a size")) {
      mebibytes = ParseMebibytes(given.value_or(collector.memory.text()));
      if (!mebibytes) findings.Error(where, "want a size from 1Mi to 1Ti, such as 512Mi or 2Gi");
      if (!given) findings.Modelled(where, absl::StrCat(mebibytes.value_or(0), " MiB"));
    } else if (std::any_of(hop.route.processors.begin(), hop.route.processors.end(), in_percent)) {
      mebibytes = 2048;
      Assume("has 2Gi of memory, the base of limit_percentage", option);
    } else {
      Assume("is never killed for its memory", option);
    }
    tier.Set("memory_mib", mebibytes ? std::to_string(*mebibytes) : "", where);
  }

  void WriteGracePeriod() const {
    YamlKey where = Option("--grace-period", "TIME");
    std::optional<core::Duration> period = std::chrono::seconds(30);  // the default of Kubernetes
    if (const auto given = Given(options.grace_period)) {
      period = ParseGoDuration(*given);
    } else if (!collector.grace_period.where.file.empty()) {
      where = collector.grace_period.where;
      const std::string text = absl::StrCat(findings.Count(collector.grace_period).value_or(30), "s");
      period = ParseGoDuration(text);
      findings.Modelled(where, text);
    } else {
      Assume("has 30s to shut down", where);
    }
    if (!period) return findings.Error(where, "want a duration such as 30s");
    tier.Set("grace_period", InQuotes(core::FormatDuration(*period)), where);
  }

  // A ring is made of the resolver's answers. Every new pod has a new IP address, but a StatefulSet's keeps its name
  // (loadbalancingexporter, return_hostnames).
  void WriteAddress() const {
    constexpr const char* kKinds = "deployment daemonset statefulset sidecar host";
    const YamlKey option = Option("--kind", "KIND");
    if (!Kind().empty() && !Among(Kind(), kKinds))
      findings.Error({.key = "--kind"}, "want one of " + Commas(SplitWords(kKinds)));
    tier.Locate("new_address", option);
    if (!sender.balances() || Resolver()["static"].set() || Kind() == "host") return;
    if (Kind() == "statefulset" && findings.Flag(Resolver()["k8s"]["return_hostnames"]).value_or(false)) return;
    if (Kind().empty()) Assume("is a Deployment, so a restart changes its address", option);
    tier.to.Add("new_address", "true", "a restart moves a replica on the balancer's ring");
  }

  // Kubernetes, "Deployments": by default a quarter of the pods may be extra, rounded up, and a quarter unavailable,
  // rounded down.
  void NoteRollout(std::uint64_t nodes) const {
    if (Kind() != "deployment" || collector.kind != "deployment") return;
    const auto pods = [&](const char* key, std::uint64_t rounding) {
      const std::string text = collector.rolling_update[key].set() ? collector.rolling_update[key].text() : "25%";
      if (!text.ends_with('%')) return ParseScaled(text, 0).value_or(0);
      return (std::min<std::uint64_t>(ParseScaled(text.substr(0, text.size() - 1), 0).value_or(0), 100) * nodes +
              rounding) /
             100;
    };
    if (collector.strategy.text() == "Recreate" || pods("maxUnavailable", 0) >= nodes) {
      findings.result.rollouts[hop.name] = Rollout::kAllAtOnce;
      const Cursor cause = collector.strategy.text() == "Recreate" ? collector.strategy : collector.rolling_update;
      findings.Modelled(cause.where, "an update stops all replicas at once");
    } else if (pods("maxSurge", 99) > 0) {
      findings.result.rollouts[hop.name] = Rollout::kNewFirst;
    }
  }

  // The Service of a DaemonSet usually leads only to the pod on the sender's own machine.
  [[nodiscard]] bool IsBehindService() const {
    if (!Among(Kind(), "deployment statefulset") || sender.balances()) return false;
    if (sender.type.empty()) {
      const auto leads_on = [&](const KubernetesService& one) { return Kind() == "deployment" || !one.headless; };
      return collector.has_unnamed_service || std::ranges::any_of(collector.services, leads_on);
    }
    const KubernetesService* service = ServiceAt(AddressOf(sender), collector);
    return service != nullptr && !service->headless;
  }

  void WriteSpread(std::uint64_t nodes) const {
    if (IsBehindService()) {
      tier.to.Add("service", "true", "a new connection leads to a replica that is ready");
      if (nodes > 1) findings.Assumed({}, "the Service of " + hop.name + " spreads the first connections evenly");
      return;
    }
    if (nodes == 1 || sender.type.empty()) return;
    const KubernetesService* service = ServiceAt(AddressOf(sender), collector);
    if (service != nullptr && !service->headless && !Resolver()["k8s"].set()) {
      findings.NotModelled(
          sender.config.where,
          "its Service is not headless, so a real connection stays with one replica; here it sees all of " + hop.name,
          kRiskUnderLoad);
    } else if (service == nullptr && !sender.balances()) {
      findings.Assumed(sender.config.where, "its endpoint resolves to every replica of " + hop.name);
    }
  }

  [[nodiscard]] Cursor Listener(const std::string& transport) const {
    Cursor addressed = ListenerFor(sender, collector, hop.route);
    if (addressed.exists() && transport == TransportOf(sender)) return addressed;
    for (const Component& receiver : hop.route.receivers) {
      Cursor listener = receiver.config["protocols"][transport];
      if (Among(receiver.type, "otlp otelarrow") && listener.exists()) return listener;
    }
    return {};
  }

  void WriteReceivers() const {
    for (const auto& [transport, limit] :
         {std::pair("grpc", "max_recv_msg_size_mib"), std::pair("http", "max_request_body_size")}) {
      Block listener(Listener(transport), tier.to, tier.path, findings);
      if (listener.from.exists()) {
        listener.Counts(limit);
        // An SDK has one stream at a time.
        listener.NotModelled(sender.type.empty() ? "middlewares" : "max_concurrent_streams middlewares",
                             "the receiver takes any number of requests", kRiskWithoutFault);
        findings.Modelled(listener.from.where, "the limit on a request's size");
      } else if (!sender.type.empty() && TransportOf(sender) == transport) {
        findings.NotModelled(sender.config.where, absl::StrCat(hop.name, " has no OTLP receiver for ", transport,
                                                               ", but runs as if it had"));
      }
    }
    for (const Component& receiver : hop.route.receivers) {
      if (receiver.type == "otlp") continue;
      if (HasType(hop.route.receivers, "otlp")) {
        findings.Ignored(receiver.config.where, "all spans arrive by OTLP");
      } else {
        findings.NotModelled(receiver.config.where, "runs as an OTLP receiver", kNoRisk);
      }
    }
  }

  // `--link` may stand for a proxy that changes the port or ends TLS.
  void CheckLink() const {
    if (hop.from == nullptr || OptionFor(options.links, hop.from->name)) return;
    const std::string obstacle = ObstacleToLink(sender, collector, hop.route);
    if (!obstacle.empty()) findings.NotModelled(sender.config.where, "cannot connect to " + hop.name + ": " + obstacle);
  }

  void NoteConnector(const Component& connector) const {
    const YamlKey& where = connector.config.where;
    const auto stands_by = [&](const Exit& exit) { return exit.standby && HasId(exit.route.connectors, connector.id); };
    const auto alternates = [&](const Exit& exit) {
      return exit.alternates && exit.route.connectors.back().id == connector.id;
    };
    if (connector.type == "forward") return findings.Modelled(where, "joins two pipelines");
    if (connector.type == "datadog") return findings.Modelled(where, "counts spans, and passes them on");
    if (std::ranges::any_of(hop.exits, alternates))
      return findings.Modelled(where, "gives each request to the next exporter");
    if (std::ranges::any_of(hop.exits, stands_by)) {
      findings.Modelled(where, "hands a failed request to its next level");
      return findings.Assumed(where, "an outage hits only its first level, which every request tries first");
    }
    // These only divide the spans. A route that is left out has a note of its own.
    const bool divides = connector.type == "routing" || connector.takes_turns();
    findings.NotModelled(where, "runs as `forward`: every span takes each simulated route",
                         divides ? kRiskOfFalseLoad : kRiskEitherWay);
  }

  void NoteSurroundings() const {
    for (const Exit& exit : hop.exits) {
      for (const Component& connector : exit.route.connectors) NoteConnector(connector);
      const auto is_stalled = [&](const Exit& other) { return MayStallOwnBatch(exit.route, other.route); };
      if (std::ranges::any_of(hop.exits, is_stalled)) {
        findings.NotModelled(exit.route.exporter.config.where,
                             "may stall its pipeline's batch processor, which here all pipelines share",
                             kRiskUnderLoad | kRiskOfFalseLoad);
      }
    }
    const Cursor service = collector.root()["service"];
    for (const Cursor& pipeline : service["pipelines"].Children()) {
      if (pipeline.set() && TypeOfId(pipeline.value->key) != "traces")
        findings.Assumed(service["pipelines"].where, "the pipelines of other signals take no memory");
    }
    if (service["telemetry"].set()) findings.Ignored(service.where, "telemetry");
    for (const Cursor& id : service["extensions"].Children()) {
      const Cursor extension = collector.root()["extensions"][id.text()];
      if (!extension.exists() || TypeOfId(id.text()).ends_with("_storage")) continue;
      if (TypeOfId(id.text()) == "memory_limiter") {
        findings.NotModelled(extension.where, "only the processor of this name limits memory");
      } else {
        findings.Ignored(extension.where, "holds no spans");
      }
    }
  }
};

const Hop* DeciderOf(const std::vector<Hop>& chain) {
  for (const char* type : {"tail_sampling", "groupbytrace"}) {
    for (const Hop& hop : chain) {
      if (HasType(hop.route.processors, type)) return &hop;
    }
  }
  return nullptr;
}

bool IsBackend(const std::string& target, const std::vector<Hop>& chain) {
  const auto hop = std::ranges::find(chain, target, &Hop::name);
  return hop == chain.end() || hop->role == Hop::Role::kStore || hop->role == Hop::Role::kPrimary;
}

void WriteRelay(const Hop& hop, Field& tier) {
  Field& exporter = tier.Add("exporters");
  exporter.Add("endpoint", InQuotes(hop.exits[0].target));
  exporter.Add("sending_queue").Add("enabled", "false");
  exporter.Add("retry_on_failure").Add("enabled", "false");
}

void WriteBackend(const Hop& hop, Field& tier, Imported& result) {
  tier.comment = "the backend of " + hop.sender.config.where.key;
  result.backends.push_back(hop.name);
  if (hop.role == Hop::Role::kStore) tier.Add("store");
  if (hop.role == Hop::Role::kPrimary) WriteRelay(hop, tier);
}

std::vector<std::vector<std::string>> PathsOf(const std::vector<Hop>& hops) {
  const auto follow = [&hops](const std::string& from, const std::string& to) {
    std::vector<std::string> path{from, to};
    for (const Hop& hop : hops) {
      if (hop.name == path.back() && !hop.exits.empty()) path.push_back(hop.exits[0].target);
    }
    return path;
  };
  std::vector<std::vector<std::string>> paths{follow("applications", hops[0].name)};
  for (const Hop& hop : hops) {
    for (std::size_t place = 1; place < hop.exits.size(); ++place)
      paths.push_back(follow(hop.name, hop.exits[place].target));
  }
  return paths;
}

// A failover's later levels share the destination of its first, and stay up.
std::vector<std::string> OutageTargets(const std::vector<Hop>& hops) {
  std::vector<std::string> targets{kBackend};
  for (const Hop& hop : hops) {
    if (hop.role == Hop::Role::kStore || hop.role == Hop::Role::kPrimary) targets.push_back(hop.name);
  }
  for (const Hop& hop : hops) {
    if (hop.role == Hop::Role::kPrimary) std::erase(targets, hop.exits[0].target);
  }
  for (std::string& target : targets) target.insert(0, target == kBackend ? "" : "tier:");
  return targets;
}

}  // namespace

Tiers WriteTiers(const std::vector<Hop>& chain, const ImportOptions& options, Findings& findings) {
  Tiers tiers;
  const Collector unknown{};
  std::vector<std::string>& names = findings.result.tiers;
  for (const Hop& hop : chain) {
    findings.tier = names.emplace_back(hop.name);
    Block tier({}, tiers.fields.emplace_back(Field{"tiers"}), hop.name, findings);
    tier.to.Add("name", InQuotes(hop.name));
    tier.to.Add("like", InQuotes("collector"), "a field that is left out has the Collector's default");
    if (hop.role == Hop::Role::kStore || hop.role == Hop::Role::kPrimary) {
      WriteBackend(hop, tier.to, findings.result);
      continue;
    }
    const TierWriter writer{hop,     hop.collector == nullptr ? unknown : *hop.collector, hop.sender, options, tier,
                            findings};
    const bool is_first = &hop == chain.data();
    const std::uint64_t nodes = writer.WriteNodes();
    if (is_first) tiers.first_nodes = nodes;
    writer.WriteSpread(nodes);
    writer.WriteMemory();
    writer.WriteGracePeriod();
    writer.WriteAddress();
    if (hop.role == Hop::Role::kMembers) {
      tier.to.comment = "stands in for the balancer's members";
      WriteRelay(hop, tier.to);
      continue;
    }
    const YamlKey& pipeline = hop.route.pipelines[0].config.where;
    tier.to.comment = pipeline.file + ": " + pipeline.key;
    writer.WriteReceivers();
    writer.CheckLink();
    writer.NoteRollout(nodes);
    WriteProcessors(hop, DeciderOf(chain), options, tier, tiers);
    for (std::size_t place = 0; place < hop.exits.size(); ++place) {
      Block exporter = WriteExporter(hop, place, tier);
      if (IsBackend(hop.exits[place].target, chain)) WriteLatency(hop, hop.exits[place], options, exporter);
    }
    writer.NoteSurroundings();
  }
  findings.result.outage_targets = OutageTargets(chain);
  findings.result.paths = PathsOf(chain);
  findings.tier.clear();
  CheckOptionNames("--replicas", options.replicas, names, findings);
  CheckOptionNames("--memory", options.memory, names, findings);
  CheckOptionNames("--grace-period", options.grace_period, names, findings);
  CheckOptionNames("--kind", options.kind, names, findings);
  CheckOptionNames("--matches", options.matches, tiers.guessed_policies, findings);
  return tiers;
}

std::string ShareOption(const std::string& option, const std::string& typed, Findings& findings) {
  const absl::StatusOr<std::uint32_t> share = core::ParsePartsPerBillion(typed);
  if (!share.ok()) findings.Error({.key = option}, "want a share from 0% to 100%");
  return core::FormatPartsPerBillion(share.value_or(0));
}

}  // namespace tools::importing
