// Links the collectors into a tree of tiers, from the applications to the backends.
//
// A tier has one row of processors, and one path to each destination. Routes that fit this are simulated together. The
// notes name every route that is left out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/inputs/collector_config/routes.h"

namespace tools::importing {

inline constexpr const char* kBackend = "backend";

// One exporter of a hop.
struct Exit {
  Route route;
  std::string target;       // a later hop, or kBackend
  bool standby = false;     // it gets only the requests that the previous exit fails
  bool alternates = false;  // it takes turns with the previous exit
};

struct Hop {
  enum class Role : std::uint8_t {
    kCollector,
    kMembers,  // of a balancer, which no file describes; they pass requests on
    kPrimary,  // the first backend of a failover. It passes requests on, so it can be down while the others are not
    kStore,    // a further backend
  };
  std::string name;  // of the tier
  Role role{};
  const Collector* collector = nullptr;  // only with kCollector
  Route route{};                         // its receivers and processors run
  std::vector<Exit> exits{};
  Component sender{};               // the exporter before it; without a type: applications
  const Collector* from = nullptr;  // that has `sender`
};

// The first hop gets the applications' spans. Every other comes after its sender.
std::vector<Hop> LinkCollectors(const std::vector<Collector>& collectors, const ImportOptions& options,
                                Findings& findings);

}  // namespace tools::importing
