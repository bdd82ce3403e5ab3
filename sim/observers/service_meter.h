// ServiceMeter: measures service for each kind of request, at each hop. Every command takes its outages from here.
//
// An answer ends an outage only for its own group of callers (outages.h). So a read does not end an outage of writes,
// one region does not hide another, and a gateway that queues its spans does not hide its backend.
//
// This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/core/facts/election_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/types.h"
#include "sim/observers/caller_update.h"
#include "sim/observers/outage_rule.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

struct Physics;

class ServiceMeter {
 public:
  // One group of all callers.
  ServiceMeter(OutageRule rule, std::uint32_t endpoints);
  ServiceMeter(const ServiceMeter& other);
  ServiceMeter(ServiceMeter&& other) noexcept;
  ServiceMeter& operator=(const ServiceMeter& other);
  ServiceMeter& operator=(ServiceMeter&& other) noexcept;
  ~ServiceMeter();

  // Adds the regions and the hops. Call it first. The plan must outlive the meter and its copies.
  void Watch(const Plan& plan, const Physics& physics);
  void SetObserver(ServiceObserver& observer);

  // --- applications and collectors ---------------------------------------------------

  template <class F>
  void Learn(std::uint32_t /*caller*/, const F& /*f*/, core::TrueTime /*now*/) {}
  template <FactOfCaller F>
  void Learn(std::uint32_t caller, const F& f, core::TrueTime now) {
    const CallerUpdate update = CallerUpdateOf(f);
    if (!update.relay && update.step != CallerUpdate::Step::kCreated) Update(caller, update, now);
  }
  void Learn(std::uint32_t collector, const facts::QueueChanged& f, core::TrueTime now);
  void Learn(std::uint32_t collector, const facts::AttemptEnded& f, core::TrueTime now);
  void Learn(std::uint32_t member, const facts::LeaderElected& f, core::TrueTime now);

  // --- clients, by their endpoints; see Outages ----------------------------------------

  void Asked(std::uint32_t client, core::TrueTime now);
  // Follows Asked, if the request reads or writes.
  void AskedTo(std::uint32_t client, bool only_reads, core::TrueTime now);
  void Served(std::uint32_t client, core::TrueTime now);
  void Refused(std::uint32_t client, core::TrueTime now);
  void TimedOut(std::uint32_t client, core::TrueTime now);

  // --- the engine ----------------------------------------------------------------------

  void Left(std::uint32_t node);
  void LostPacket(std::uint32_t from, std::uint32_t to, core::TrueTime now);
  void WaitsAtPausedNode(std::uint32_t endpoint);
  void FaultBegan(core::TrueTime now);
  // Call it whenever a fault has acted, or a node has gone down or come up.
  void LookAtFaults(const Physics& physics);
  void EndStorm(core::TrueTime now);

  // Fills `levels.services`, and the fields of `report` about outages.
  void Measure(core::TrueTime now, ServiceLevels& levels, ServiceReport& report) const;

 private:
  struct State;

  void Update(std::uint32_t application, const CallerUpdate& update, core::TrueTime now);

  std::unique_ptr<State> state_;
};

}  // namespace sim
