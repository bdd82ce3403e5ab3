// The addresses that exporters send to and receivers listen on. They are compared and never shown: any part of a URL
// may be a token.
#pragma once

#include <string>
#include <vector>

#include "tools/inputs/collector_config/routes.h"

namespace tools::importing {

struct Address {
  std::vector<std::string> labels{""};  // of the host name; one empty label: unknown
  std::string port{};
};

Address AddressOf(const Component& exporter);
// "grpc" or "http".
std::string TransportOf(const Component& exporter);
// By its name alone. An unknown address counts as outside.
bool IsInsideCluster(const Address& address);
// Null if the address names no Service of the collector.
const KubernetesService* ServiceAt(const Address& address, const Collector& collector);
// Whether the host has a distinctive word of the collector's name, as otel-gateway has of gateway-config.
bool Resembles(const Address& address, const Collector& collector);
// The block of the route's receiver that listens on the exporter's port and transport. Absent if there is none.
Cursor ListenerFor(const Component& exporter, const Collector& collector, const Route& route);
// Why the exporter's requests cannot reach that receiver: its port, its interface or TLS. Empty: nothing is known.
std::string ObstacleToLink(const Component& exporter, const Collector& collector, const Route& route);

}  // namespace tools::importing
