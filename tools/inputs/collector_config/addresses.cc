#include "tools/inputs/collector_config/addresses.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace tools::importing {
namespace {

Address ParseAddress(std::string text, const std::string& default_port) {
  constexpr std::size_t kLongest = 2048;
  if (text.size() > kLongest) return {};
  if (text.starts_with("dns:")) text.erase(0, std::max<std::size_t>(4, text.rfind('/') + 1));
  if (const std::size_t scheme = text.find("://"); scheme != std::string::npos)
    text.erase(0, text.find_first_not_of('/', scheme + 1));
  text = text.substr(0, text.find_first_of("/?#"));
  text.erase(0, text.rfind('@') + 1);
  const std::size_t colon = text.rfind(':');
  return {absl::StrSplit(absl::AsciiStrToLower(text.substr(0, colon)), '.'),
          colon == std::string::npos ? default_port : text.substr(colon + 1)};
}

// A host from an unknown variable does not hide the port after it.
Address AddressAt(const Cursor& endpoint, const std::string& default_port) {
  if (!endpoint.Is(Yaml::Kind::kUnknown)) return ParseAddress(endpoint.text(), default_port);
  return ParseAddress(endpoint.value->known_part, default_port);
}

Cursor FirstOf(const Cursor& list) { return list.Children().empty() ? list : list.Children().front(); }

std::string WordsOfName(const std::string& name) {
  return absl::StrReplaceAll(absl::AsciiStrToLower(name), {{"-", " "}, {"_", " "}});
}

bool IsLoopback(const Address& address) { return Among(address.labels[0], "localhost 127 [::1]"); }

// A gRPC client uses TLS unless it is `insecure` and has no authority (config/configtls, ClientConfig.LoadTLSConfig).
// An HTTP client follows its URL. Unset: a variable hides the answer.
std::optional<bool> SpeaksTls(const Component& exporter) {
  const Cursor client = exporter.balances() ? exporter.config["protocol"]["otlp"] : exporter.config;
  const Cursor endpoint = client[client["traces_endpoint"].set() ? "traces_endpoint" : "endpoint"], tls = client["tls"];
  if (endpoint.text().starts_with("https://")) return true;
  if (TransportOf(exporter) == "http") return endpoint.text().empty() ? std::nullopt : std::optional(false);
  if (tls["insecure"].Is(Yaml::Kind::kUnknown)) return std::nullopt;
  return !Among(tls["insecure"].text(), "true True TRUE") || tls["ca_file"].set() || tls["ca_pem"].set();
}

}  // namespace

Address AddressOf(const Component& exporter) {
  const Cursor& config = exporter.config;
  if (exporter.type == "kafka") return AddressAt(FirstOf(config["brokers"]), "");
  if (!exporter.balances())
    return AddressAt(config[config["traces_endpoint"].set() ? "traces_endpoint" : "endpoint"], "");
  const Cursor resolver = config["resolver"];
  const auto port = [](const Cursor& at) { return at.text().empty() ? "4317" : at.text(); };
  if (resolver["static"].set()) return AddressAt(FirstOf(resolver["static"]["hostnames"]), "4317");
  if (resolver["dns"].set()) return AddressAt(resolver["dns"]["hostname"], port(resolver["dns"]["port"]));
  if (resolver["k8s"].set()) return AddressAt(resolver["k8s"]["service"], port(FirstOf(resolver["k8s"]["ports"])));
  return AddressAt(resolver["aws_cloud_map"]["service_name"], port(resolver["aws_cloud_map"]["port"]));
}

std::string TransportOf(const Component& exporter) {
  return exporter.balances() || Among(exporter.type, "otlp otlp_grpc otelarrow jaeger opencensus coralogix googlecloud")
             ? "grpc"
             : "http";
}

// Private addresses are those of RFC 1918. A name of two labels is a Service and its namespace, or a domain.
bool IsInsideCluster(const Address& address) {
  const std::vector<std::string>& labels = address.labels;
  if (IsLoopback(address) || std::ranges::count(labels, "svc") > 0 || Among(labels.back(), "local internal"))
    return true;
  if (labels.size() == 1) return !labels[0].empty() && !labels[0].starts_with('[');
  if (labels.size() == 2)
    return labels[1].size() > 2 && !Among(labels[1], "com net org cloud app dev info tech xyz example");
  if (labels.size() == 3 && labels[0].starts_with(labels[1] + "-"))
    return IsInsideCluster({{labels[1], labels[2]}});  // a pod
  const std::uint64_t second = ParseScaled(labels[1], 0).value_or(0);
  return Among(labels[0], "0 10") || (labels[0] == "192" && second == 168) ||
         (labels[0] == "172" && second >= 16 && second < 32);
}

// Kubernetes names a Service SERVICE.NAMESPACE.svc, and a StatefulSet's pod POD.SERVICE.NAMESPACE.svc.
const KubernetesService* ServiceAt(const Address& address, const Collector& collector) {
  const std::vector<std::string>& labels = address.labels;
  for (const KubernetesService& service : collector.services) {
    const std::size_t at = service.headless && labels[0] != service.name ? 1 : 0;
    if (at >= labels.size() || labels[at] != service.name) continue;
    if (at + 2 < labels.size() && labels[at + 2] != "svc") continue;
    if (at + 1 == labels.size() || collector.name_space.empty() || labels[at + 1].empty() ||
        labels[at + 1] == collector.name_space)
      return &service;
  }
  return nullptr;
}

bool Resembles(const Address& address, const Collector& collector) {
  const std::string host = WordsOfName(address.labels[0]);
  for (const std::string& word : SplitWords(WordsOfName(collector.name))) {
    if (word.size() > 1 && Among(word, host) &&
        !Among(word, "otel otelcol otlp opentelemetry collector config conf values"))
      return true;
  }
  return host == WordsOfName(collector.name);
}

Cursor ListenerFor(const Component& exporter, const Collector& collector, const Route& route) {
  const Address address = AddressOf(exporter);
  std::string port = address.port;
  if (const KubernetesService* service = ServiceAt(address, collector); service != nullptr && !service->headless) {
    for (const Cursor& mapping : service->ports.Children()) {
      if (mapping["port"].text() == address.port && ParseScaled(mapping["targetPort"].text(), 0))
        port = mapping["targetPort"].text();
    }
  }
  const std::string transport = TransportOf(exporter);
  for (const Component& receiver : route.receivers) {
    Cursor listener = receiver.config["protocols"][transport];
    if (!listener.exists() || !Among(receiver.type, "otlp otelarrow")) continue;
    if (AddressAt(listener["endpoint"], transport == "grpc" ? "4317" : "4318").port == port) return listener;
  }
  return {};
}

std::string ObstacleToLink(const Component& exporter, const Collector& collector, const Route& route) {
  const Address address = AddressOf(exporter);
  const Cursor listener = ListenerFor(exporter, collector, route);
  if (!listener.exists()) {
    const bool is_hidden = std::ranges::any_of(route.receivers, [&](const Component& receiver) {
      const Cursor endpoint = receiver.config["protocols"][TransportOf(exporter)]["endpoint"];
      return endpoint.Is(Yaml::Kind::kUnknown) && AddressAt(endpoint, "").port.empty();
    });
    return address.port.empty() || is_hidden ? "" : "no receiver for " + TransportOf(exporter) + " has that port";
  }
  // The default is localhost since Collector 0.104.
  const Cursor endpoint = listener["endpoint"];
  const bool is_local = endpoint.set() ? IsLoopback(AddressAt(endpoint, "")) : !collector.opens_receivers;
  if (is_local && !IsLoopback(address)) return "its receiver listens on localhost only";
  const std::optional<bool> speaks_tls = SpeaksTls(exporter);
  if (!speaks_tls || *speaks_tls == listener["tls"].set()) return "";
  return *speaks_tls ? "the exporter uses TLS, and the receiver does not"
                     : "the receiver uses TLS, and the exporter does not";
}

}  // namespace tools::importing
