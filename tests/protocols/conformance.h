// Cases that run our own protocols through the conformance suite. A new protocol puts its cases in a
// conformance_*_test.cc.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/collector/collector.h"
#include "protocols/machines/span_store.h"
#include "tools/conformance/suite.h"

namespace conformance {

// Tunes a configuration so that a storm of a few seconds reaches rare paths. The default changes nothing; a protocol's
// cases may specialise it.
template <class Config>
struct Tightened {
  static void Apply(Config&) {}
};

// Like RUN_OF_PROGRAM, for the collectors over this substrate.
#define COLLECTORS_OF_PROGRAM(...) extern template const collector::CollectorType& collector::TypeOver<__VA_ARGS__>()

// Collectors over some substrate, fed by three services that call one another.
template <class Substrate>
struct Collectors {
  static Trial Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    plan.faults.push_back({"export_refusal",
                           {},
                           sim::Latency::Uniform(700ms, 1500ms),
                           sim::Latency::Uniform(100ms, 500ms),
                           {"any"},
                           {{"retry_after", "100ms"}}});
    collector::Traffic traffic;
    traffic.generated = {3, {50ms, 150ms}, 2, 2, {1ms, 20ms}};
    traffic.exporter.schedule_delay = 200ms;
    traffic.exporter.timeout = 500ms;
    traffic.exporter.initial_backoff = 100ms;
    traffic.exporter.max_backoff = 400ms;
    auto assignment = std::make_shared<collector::Assignment>(collector::Assign(traffic));
    const sim::Shape shape{members, members + assignment->applications()};
    typename Substrate::Config substrate;
    substrate.nodes = members;
    Tightened<typename Substrate::Config>::Apply(substrate);
    plan.electorate = substrate.Electorate();
    const collector::Config config{core::Any::Of(substrate), members, std::make_shared<collector::Traffic>(traffic),
                                   assignment, plan.storm};
    return {.plan = std::make_shared<sim::Plan>(plan),
            .nodes = {&collector::TypeOver<Substrate>(), core::Any::Of(config), shape},
            .silent = SilentUnder(config),
            .durable =
                [](const core::AnyNode& node) {
                  return core::NodeAs<Substrate>(collector::SubstrateOf(node)).DurableFingerprint();
                },
            .never_sent = 4};  // two between tiers, and two of readers
  }
};

inline void AddClients(sim::Plan& plan) {
  plan.workload.clients = 4;
  plan.workload.think = {10ms, 50ms};
  plan.workload.timeout = 500ms;
}

// A replication protocol without consensus, on its own. Clients get their reply when two nodes have the write.
template <class Spreading>
struct WithoutAgreement {
  using Node = Spreading;
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    AddClients(plan);
    typename Node::Config config;
    config.nodes = members;
    config.acks = 2;
    Tightened<typename Node::Config>::Apply(config);
    plan.electorate = config.Electorate();
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

// Small messages and short journals.
template <class Config>
void TightenReplica(Config& config) {
  config.max_batch = 2;
  config.checkpoint_every = 10;
}
// Frequent snapshots, so that lagging nodes need them.
template <class Config>
void TightenSnapshots(Config& config) {
  config.snapshot_every = 20;
  config.snapshot_keep = 2;
  config.snapshot_chunk = 4;
}

}  // namespace conformance
