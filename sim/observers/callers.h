// Callers: the one place that tracks waiting and served callers. It informs the observers that need to know.
//
// Liveness asks whether a calm cluster has stopped. Service asks whether a healthy majority serves its callers during
// the storm. Meter gives the figures of work and healing.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/types.h"
#include "sim/observers/liveness.h"
#include "sim/observers/meter.h"
#include "sim/observers/service.h"

namespace sim {

struct Callers {
  Callers(std::uint32_t nodes, std::uint32_t clients)
      : first_client(nodes), liveness(nodes, clients), service(nodes + clients) {}

  std::uint32_t first_client;  // its endpoint
  Liveness liveness;
  Service service;
  std::optional<Meter> meter;  // only if requested

  // A client waits from its first request until it is served or becomes idle, however often it tries.
  void Asked(std::uint32_t client, std::uint64_t sequence, core::TrueTime now) {
    liveness.Asked(client, now);
    service.Wait(true, now, first_client + client);
    if (meter) meter->Asked(first_client + client, sequence, now);
  }
  void Served(std::uint32_t client, core::TrueTime now) {
    liveness.Served(client, now);
    service.Served(now, first_client + client);
    service.Wait(false, now, first_client + client);
    if (meter) meter->Served(first_client + client, now);
  }
  void BecomeIdle(std::uint32_t client, core::TrueTime now) {
    liveness.BecomeIdle(client, now);
    service.Wait(false, now, first_client + client);
    if (meter) meter->BecomeIdle(first_client + client, now);
  }

  // Nodes outside the cluster are callers too (caller_update.h).
  template <class F>
  [[gnu::always_inline]] void Learn(std::uint32_t node, const F& f, core::TrueTime now) {
    liveness.Learn(node, f, now);
    service.Learn(node, f, now);
    if (meter) meter->Learn(node, f, now);
  }
  void Crashed(std::uint32_t node, core::TrueTime now) {
    liveness.Crashed(node, now);
    service.Crashed(node, now);
    if (meter) meter->Crashed(node, now);
  }
};

}  // namespace sim
